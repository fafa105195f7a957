# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of the trustee's page (clients/js/trustee/keys): its Node tests, and agreement with the library.

They cover the page's arithmetic (RMT-2), the number (RMT-3), refusals (RMT-5) and share files (RMT-6).
"""

from __future__ import annotations

import hashlib
import json
import random
import re
import shutil
import subprocess
import sys
import unicodedata
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace
from typing import Any, get_args

import pytest

from evote import KeyPolicy, ParameterError, verify_record
from evote._core.crypto.password_encryption import PasswordCost, _code_bytes
from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.trustee_threshold_policy import ShapeRule, verify_policy
from evote.keys.dealer import deal_keys
from evote.keys.dkg.cheater_identification import BlameVerdict, OpenedAttempt, assign_blame
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.share_encryption import seal_key_share
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee.proposal import read_verified_closing
from evote.verify.report import no_progress
from support.dkg import bureau_of
from support.hosted import CODE, OPENS, TRUSTEES, HostedElection, hosted_draft
from support.node import CLIENT, FRUGAL, node, npm, run
from support.waiting import wait_until

TESTS = CLIENT / "test" / "keys"


def run_tests(*names: str) -> Counter[str]:
    """Run Node test files, and return how many tests passed, failed or were skipped."""
    told = run("node", "--test", "--test-reporter=tap", *(TESTS / f"{name}.test.js" for name in names))
    counts = re.findall(r"^# (pass|fail|skipped|cancelled) (\d+)$", told, re.MULTILINE)
    return +Counter({outcome: int(count) for outcome, count in counts})


class PageError(Exception):
    def __init__(self, check: str = "", code: str = "", stack: str = "") -> None:
        super().__init__(stack)
        self.check, self.code = check, code


class Page:
    """Runs the commands of `test/keys/trustee.js`."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self._process = process

    def __call__(self, *command: object) -> Any:
        print(json.dumps(command), file=self._process.stdin, flush=True)
        answer = json.loads(self._process.stdout.readline())
        if "error" in answer:
            raise PageError(**answer["error"])
        return answer["result"]


@pytest.fixture
def page() -> Iterator[Page]:
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
    with subprocess.Popen([node(), TESTS / "trustee.js"], **pipes) as process:
        yield Page(process)
        process.kill()


@pytest.fixture
def fixed_attempt(monkeypatch) -> None:
    """Fix the invitation, as the secrets are, so that every run makes the same search."""
    monkeypatch.setattr("evote.keys.dkg.session_parameters.secrets", SimpleNamespace(token_bytes=bytes))


@pytest.mark.smoke
def test_page_keys_pass_the_quick_vectors(monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_SKIP_SLOW_VECTORS", "1")
    counts = run_tests("vectors", "workers")
    assert counts.pop("pass") > 90
    assert counts == Counter(skipped=8)


@pytest.mark.e2e
@pytest.mark.parametrize(("name", "least"), [("meeting", 24), ("arithmetic", 10), ("parsers", 26)])
def test_page_keys_pass_their_node_tests(name: str, least: int) -> None:
    """`meeting` holds the dishonest relays and chairs of RMT-3, and RMT-4, RMT-5 and RMT-7; `arithmetic` RMT-2."""
    counts = run_tests(name)
    assert counts.pop("pass") >= least
    assert not counts


@pytest.mark.exhaustive
def test_page_keys_pass_all_vectors_and_long_fuzzing(monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_FUZZ_ROUNDS", "600")
    assert set(run_tests("vectors", "parsers")) == {"pass"}


@pytest.mark.e2e
def test_page_refuses_every_cheat_and_python_blames_the_cheater_from_its_openings() -> None:
    outcomes = json.loads(run("node", *FRUGAL, TESTS / "run-cheats.js"))
    assert {outcome["check"] for outcome in outcomes} == {f"DKG-{number}" for number in range(1, 10)}
    for outcome in outcomes:
        assert (set(outcome["checks"]), outcome["accepted"]) == ({outcome["check"]}, 0), outcome["what"]
        if outcome["blamed"]:
            verdict = assign_blame(OpenedAttempt.from_bytes(canonical_json(outcome["opened"])))
            assert verdict == BlameVerdict("lie", (outcome["seat"],), outcome["blamed"]), outcome["what"]


def meet(hosted: HostedElection, page: Page, in_page: list[str], in_python: list[str]) -> None:
    """Hold a key meeting, in which some participants use the page's code and the others the library."""
    with ThreadPoolExecutor() as threads:
        python = threads.submit(hosted.join, *in_python)
        shown = page("join", [hosted.link(person) for person in in_page])
        wait_until(lambda: hosted.number, "the number")
        assert shown is None or shown.replace(" ", "") == hosted.number
        hosted.codes |= page("generate", hosted.number)
        python.result()
    hosted.exchange.advance()


def hold_election(hosted: HostedElection, page: Page, own: str, other: str, drillers: list[str]) -> None:
    """From the drill to the end, `own` uses the page's code and `other` the library; together they are a quorum."""

    def as_own(command: str, *given: object) -> Any:
        return page(command, hosted.link(own), hosted.codes.get(own, CODE), *given)

    def sign(act: str) -> None:
        as_own("sign", act)
        hosted.do(other, RemoteDuty("sign", act))
        hosted.exchange.advance()

    with pytest.raises(PageError) as raised:
        page("drill", hosted.link(own), "not the right code")
    assert raised.value.code == "wrong-code"
    awaited = as_own("drill", True)
    assert len(awaited) == len(drillers)
    hosted.play(*drillers)
    as_own("drill")
    posted = hosted.read(f"inbox/{own}/drill-shares.json")
    as_own("drill")
    assert hosted.read(f"inbox/{own}/drill-shares.json") == posted
    hosted.run_until("seal", players=drillers)
    as_own("drill")
    sign("seal")
    sign("open")
    election = encode_base64url(hosted.office.election.id)
    hosted.at(OPENS - 3600)
    assert RemoteDuty("check") in hosted.exchange.status().duties[own]
    as_own("check", election, hosted.clock.now)
    assert not hosted.exchange.status().duties.get(own)
    hosted.run_until("closing", players=())
    sign("close")
    (total,) = read_verified_closing(hosted.folder, 1, no_progress).sums.values()
    as_own("decrypt", json.loads(total.to_bytes()))
    hosted.run_until("minutes", players=[other])
    sign("minutes")
    hosted.exchange.end_log()
    hosted.run_until("ended", players=())
    assert page("verify", hosted.link(own), json.loads(total.to_bytes())) == {
        "keys": encode_base64url(hashlib.sha256(hosted.read("record/keys.json")).digest()),
        "trustees": sorted([own, other]),
        "quorum": True,
    }
    as_own("destroy", election, hosted.clock.now)
    assert json.loads(hosted.read(f"inbox/{own}/destroyed.json"))["method"] == "by-hand"
    verify_record(hosted.folder / "record")


@pytest.mark.exhaustive
@pytest.mark.usefixtures("fixed_attempt")
def test_page_and_python_make_a_key_and_use_each_others_share_files(tmp_path: Path, page: Page) -> None:
    """The page chairs. Afterwards the two swap: Python opens the page's file, and the page Python's."""
    hosted = HostedElection.create(tmp_path)
    hosted.exchange.open_key_meeting()
    with hosted.serve():
        meet(hosted, page, ["alice", "chloe"], ["bruno"])
        hold_election(hosted, page, "bruno", "alice", ["alice", "chloe"])


@pytest.mark.exhaustive
@pytest.mark.usefixtures("fixed_attempt")
def test_page_joins_an_even_circle_as_a_substitute_and_an_observer(tmp_path: Path, page: Page) -> None:
    members = [
        *(dict(member) for _, member in KeyPolicy.of(TRUSTEES, threshold=2).members),
        {"index": 3, "id": "denis", "name": "Denis Roux", "role": "substitute"},
    ]
    policy = KeyPolicy.make(groups=[{"id": "bureau", "name": "Bureau", "threshold": 2, "members": members}])
    hosted = HostedElection.create(tmp_path, hosted_draft(policy))
    hosted.exchange.open_key_meeting(observers=["First observer", "Second observer"])
    first, second = (person.id for person in hosted.exchange.status().participants[4:])
    with hosted.serve():
        meet(hosted, page, ["denis", first], [*TRUSTEES, second])
        hold_election(hosted, page, "denis", "bruno", ["alice", "bruno"])


@pytest.mark.e2e
def test_page_uses_a_dealers_share(tmp_path: Path, page: Page) -> None:
    hosted = HostedElection.create(tmp_path).run_until("drill")
    with hosted.serve():
        hold_election(hosted, page, "chloe", "alice", ["alice", "bruno"])


@pytest.mark.e2e
def test_server_and_python_accept_the_pages_opening_after_a_different_number(
    tmp_path: Path, page: Page
) -> None:
    hosted = HostedElection.create(tmp_path)
    hosted.exchange.open_key_meeting()
    with hosted.serve():
        shown = page("join", [hosted.link(person) for person in ("chloe", "alice", "bruno")])
        assert shown is None  # only the chair sees it
        ended = page("mishear", "000 000 000")
    assert (ended["code"], ended["opened"]) == ("different-number", True)
    opened = OpenedAttempt.from_bytes(canonical_json(ended["file"]))
    assert assign_blame(opened) == BlameVerdict("unopened", (1, 2))
    seat, attempt = hosted.seat("alice"), hosted.exchange.status().attempt
    assert seat.read_message(attempt, "0", 3) == opened.openings[2]
    assert not seat.senders(attempt, "2")[0]


@pytest.mark.e2e
def test_page_opens_a_share_file_with_several_lanes_and_an_odd_memory_cost(page: Page) -> None:
    dealt = deal_keys(hosted_draft())
    file = seal_key_share(dealt.record, "bruno", dealt.secrets["bruno"], CODE, PasswordCost(8195, 2, 3))
    assert page("open", *(encode_base64url(one.to_bytes()) for one in (dealt.record, file)), CODE) == "bruno"


@pytest.mark.e2e
def test_page_normalises_typed_codes_and_folds_names_as_python_does(page: Page) -> None:
    assigned = [
        chr(point)
        for point in range(sys.maxunicode + 1)
        if unicodedata.category(chr(point)) not in ("Cn", "Co", "Cs")
    ]
    special = [
        letter
        for letter in assigned
        if letter.isspace()
        or unicodedata.category(letter) in ("Cc", "Cf")
        or unicodedata.decomposition(letter)
    ]
    codes = [*(f"{letter}code{letter}" for letter in special), "😀" * 1024]
    assert page("normalize", codes) == [_code_bytes(code).decode() for code in codes]
    assert page("normalize", ["a" * 1025, "lone \ud800"]) == [None, None]
    cased = [
        letter for letter in assigned if len({letter, letter.lower(), letter.upper(), letter.casefold()}) > 1
    ]
    texts = [*cased, *(letter.casefold() for letter in cased), "ΟΔΟΣ", "οδοσ"]
    pairs = set(zip(page("fold", texts), map(str.casefold, texts), strict=True))
    assert len(pairs) == len({own for own, _ in pairs}) == len({python for _, python in pairs})


def random_policy(source: random.Random) -> KeyPolicy:
    names = ["Ana Roux", "ROUX, Âna", "roux ana", "Ben Petit", "Chloé", "chloe", "Dan", "Ève", "-", "+"]
    roles = ["president", "secretary", "delegate", "delegate", "delegate", "technician"]
    rules = get_args(ShapeRule)
    groups = []
    for group in range(source.randint(1, 2)):
        size = source.randint(1, 4)
        seats = [(index, source.choice(roles)) for index in range(1, size + 1)]
        seats += [(source.randint(1, size + 1), source.choice(["substitute", "substitute", "delegate"]))] * (
            source.random() < 0.3
        )
        members = [
            {"index": index, "id": f"t{group}-{i}", "name": source.choice(names), "role": role}
            for i, (index, role) in enumerate(seats)
        ]
        groups.append(
            {"id": f"g{group}", "name": "Group", "threshold": source.randint(1, size), "members": members}
        )
    return KeyPolicy.make(
        groups=groups,
        shape_rules=source.sample(rules, source.randint(0, 1)),
        accept_disjoint_quorums=source.random() < 0.5,
    )


def broken_rule(policy: KeyPolicy) -> str:
    try:
        verify_policy(policy)
    except ParameterError as error:
        return error.check
    return ""


@pytest.mark.e2e
def test_page_judges_policies_and_lists_unsafe_coalitions_as_python_does(page: Page) -> None:
    source = random.Random(0)
    policies = [random_policy(source) for _ in range(600)]
    expected = list(map(broken_rule, policies))
    assert set(expected) == {"", "MAN-7", "MAN-8", "MAN-9"}
    assert page("policies", [policy.model_dump(mode="json") for policy in policies]) == expected
    invitations = [Invitation.of(bureau_of(size), observers=["Guest"] * (size < 6)) for size in range(3, 10)]
    expected = [list(map(list, invitation.unsafe_coalitions())) for invitation in invitations]
    assert any(expected)
    assert page("coalitions", [json.loads(invitation.to_bytes()) for invitation in invitations]) == expected


@pytest.mark.e2e
@pytest.mark.merge
def test_vendored_noble_is_what_its_script_makes_of_the_pinned_packages(tmp_path: Path) -> None:
    copy = tmp_path / "client"
    shutil.copytree(
        CLIENT, copy, ignore=shutil.ignore_patterns("node_modules", "noble.js", "LICENSE-noble-*")
    )
    npm("ci", cwd=copy)
    run("node", "trustee/vendor/make.js", cwd=copy)
    fresh, committed = (
        {one.name: one.read_bytes() for one in top.glob("trustee/vendor/*")} for top in (copy, CLIENT)
    )
    assert fresh == committed, "Run `node trustee/vendor/make.js` in clients/js."
