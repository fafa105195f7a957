# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a whole toy election: three trustees, a witness, drawings of lots, amendments, minutes, an archive.

A step is a command, or a call of the public interface. All paths are relative, so that it runs in any copy of its folder.
"""

from __future__ import annotations

import shlex
import shutil
from collections.abc import Callable, Iterator
from contextlib import chdir, contextmanager, nullcontext
from dataclasses import dataclass, replace
from io import FileIO
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine
from click.testing import CliRunner

import evote
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.manifest.templates import small_list_election
from evote._core.manifest.timetable import Publication
from evote.cli import main
from evote.errors import REFUSALS
from evote.frontend.files import snapshot_election
from evote.keys.dkg.session_parameters import Invitation
from evote.manifest import PaperVoting, Timetable
from evote.office.ceremony.dealer_key_generation import save_deal
from evote.office.documents.paper_table import write_count_table
from evote.office.restore import restore_election
from evote.office.wizard.dkg_steps import read_absent_keys
from evote.record import PaperContest, PaperQuestion
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from evote.storage.files import file_names
from evote.web._hosting.backup.file import BackupWriter
from support.dkg import Attempt
from support.folders import copy_folder
from support.hosted import hosted_draft
from support.remote_in_process import LINK, FileServer, answering
from support.seeding import seed_secrets
from support.simulator import PROFESSION, contest, draft
from support.witnesses import name_witnesses

NOW = 1_900_000_800
_BUREAU = small_list_election(NOW).policy.groups[0]
POLICY = small_list_election(NOW).policy.replace(
    groups=(_BUREAU.replace(threshold=2, members=_BUREAU.members[:3]),)
)
TRUSTEES = [member.id for _, member in POLICY.members]


@dataclass(frozen=True)
class StepResult:
    """A step's exit status, standard output and standard error."""

    status: int
    out: str = ""
    err: str = ""


@dataclass(frozen=True)
class Step:
    """One step of the scenario: the command line in `name`, or the function `call`.

    `status` is its expected exit status, `then` prepares files for later steps, and `at` is the time.
    """

    name: str
    status: int = 0
    call: Callable[[], object] | None = None
    then: Callable[[StepResult], object] = id
    at: int = NOW

    def run(self) -> StepResult:
        cheap = patch(
            "evote.office.issuer.encrypted_store.STANDARD_COST", TOY_COST
        )  # the issuer has no toy mode
        with time_machine.travel(self.at, tick=False), cheap:
            return self._call() if self.call else command(self.name)

    def _call(self) -> StepResult:
        try:
            return StepResult(0, str(self.call()))
        except (evote.CouldNotCheck, MemoryError, KeyboardInterrupt) as error:
            return StepResult(3, err=f"evote: {error}\n")
        except REFUSALS as error:
            return StepResult(1, err=f"evote: {error}\n")


def command(line: str) -> StepResult:
    """Run an evote command in this process; `@name` stands for the contents of the file `name`."""
    words = [
        read_without_fault(word[1:]).decode() if word.startswith("@") else word for word in shlex.split(line)
    ]
    with answering(_server_with("stick")) if words[0] == "sync" else nullcontext():
        result = CliRunner().invoke(main, words, catch_exceptions=False)
    return StepResult(result.exit_code, result.stdout, result.stderr)


def _server_with(folder: str) -> FileServer:
    """Return a server that offers an export, from the list of its files that an earlier step saved."""
    names = read_without_fault(f"{folder}.names").decode().split()
    return FileServer({name: read_without_fault(f"{folder}/{name}") for name in names}, FIRST_TRUSTEE)


def read_without_fault(name: str) -> bytes:
    """Read a file for the test itself, without passing a fault point."""
    with FileIO(name) as file:
        return file.read()


@contextmanager
def working_in(folder: Path) -> Iterator[None]:
    """Change into a folder, with the state folder inside it and messages in English."""
    with chdir(folder), pytest.MonkeyPatch.context() as patch:
        patch.setenv("EVOTE_STATE_HOME", "state")
        patch.setenv("LANGUAGE", "en")
        yield


def _write_draft_and_inputs(_: StepResult) -> None:
    plan = draft(
        (contest("one", 2, seats=1).replace(tie_rule=("lot",)),),
        origin=small_list_election(NOW).origin,
        policy=POLICY,
        timetable=Timetable.make(opens=NOW - 60, closes=NOW + 7200, grace_ends=NOW + 7800),
        publication=Publication.make(times=(NOW + 3600,), audience="bureau", delay=600),
        witnesses=name_witnesses(Path(), [""]),
        witness_quorum=1,
    )
    write_draft(Path("e"), plan)
    Path("copy").mkdir()
    write_draft(Path("copy"), plan)
    Path("e/professions/a.txt").write_bytes(PROFESSION)
    texts = {
        "roll.csv": "voter_id,name,contests\n"
        + "".join(f"{one},{one},one\n" for one in ("ada", "bea", "cyd")),
        "proxies.csv": "giver,holder\nada,bea\n",
        "lists.csv": "contest,list,name,affiliation,unions,candidate,age\none,a,A,,,Anne A,1\none,b,B,,,Bob B,2\n",
        "codes": "".join(f"{one}\thidden words number {n}\n" for n, one in enumerate(TRUSTEES)),
        "b.pdf": "%PDF-1.4\n%%EOF\n",
        "words": "some words of my own\n",
        **{f"{one}.code": f"hidden words number {n}\n" for n, one in enumerate(TRUSTEES)},
    }
    for name, text in texts.items():
        Path(name).write_text(text)


def _keep_receipt(result: StepResult) -> None:
    for name in ("Code", "Reference"):
        Path(name.lower()).write_text(result.out.partition(f"{name}:")[2].split()[0])


def _write_ballot(_: StepResult) -> None:
    with evote.BallotBox.open("e", clock=lambda: NOW) as box:
        ballot = evote.encrypt_ballot(box.public, box.slot("bea", "one"), evote.Choice("b"))
    Path("bea.ballot").write_bytes(ballot.to_bytes())


def share(trustee: str) -> str:
    """Return the options that open a trustee's share."""
    return f"--share shares/{trustee}.share --code-file {trustee}.code"


def _per_trustee(line: str, trustees: list[str] = TRUSTEES) -> list[Step]:
    return [Step(f"{line} {share(one)}") for one in trustees]


def _box_step(name: str, call: Callable[[evote.BallotBox], object], **options) -> Step:
    def opened() -> object:
        with evote.BallotBox.open("e") as box:
            return call(box)

    return Step(f"BallotBox.{name}", call=opened, **options)


def _read_log() -> object:
    record = evote.RecordFolder("e/record")
    log = record.log(record.election())
    return (
        log.verify_log(),
        log.root_at(1).hex(),
        len(log.inclusion_proof(0)),
        log.verify_extends(log.checkpoint),
    )


def _drawing_steps(step: str) -> list[Step]:
    return [
        Step(f"draw {step} e --contest one --participant {one} --phrase-file words") for one in ("Ada", "Bea")
    ]


def _generate_distributed_key(_: StepResult) -> None:
    """Generate a distributed key in `copy` with its first trustee absent, and save a failed attempt's openings."""
    folder = Path("copy")
    shutil.rmtree("away")
    with pytest.MonkeyPatch.context() as patch:  # the search depends on the absent holder's keys too
        seed_secrets("snapshots", patch.setattr)
        command(EXPECT)
        invitation = Invitation.of(read_draft(folder), absent=read_absent_keys(folder), observers=["Ada"])
    made = Attempt(invitation).run().participants[0].result
    save_deal(
        folder, made.keys, beside={"circle.json": made.circle.to_bytes(), "sent.json": made.sent.to_bytes()}
    )
    (folder / "ceremony" / "opened.json").write_bytes(Attempt(invitation).run("products").opened().to_bytes())
    next(Path("away").iterdir()).rename("away/mine.expected")


FIRST_TRUSTEE = TRUSTEES[0]
EXPECT = f"ceremony expect copy --as {FIRST_TRUSTEE} --out away --code-file {FIRST_TRUSTEE}.code"


def _write_draft_with_proxies(_: StepResult) -> None:
    write_draft(
        Path("coded"), draft((contest("one"),), origin="vote.example.org/coded").replace(proxy_limit=1)
    )
    Path("passphrase").write_text("walnut harbour fiddle crayon\n")


def _open_vote(name: str, plan: evote.Draft) -> None:
    office = evote.Office.create(name, plan, clock=lambda: NOW)
    office.import_roll({"voter_id": number, "name": f"Voter {number}"} for number in range(5))
    codes = {one: f"hidden words number {n}" for n, one in enumerate(TRUSTEES)}
    files = office.deal_keys(codes, f"{name}-shares")
    office.drill(evote.Trustee.open(name, files[one], codes[one]) for one in TRUSTEES)
    office.seal()
    office.open_vote()


def _open_vote_with_endings(_: StepResult) -> None:
    _open_vote("short", hosted_draft(POLICY, opens=NOW - 60, early_closing=True, checking_minutes=15))
    copy_folder("short", "restored")
    assert restore_election(Path("restored"), [Path("short")], backup_time=NOW, clock=lambda: NOW) == "halted"


def _back_up(_: StepResult) -> None:
    Path("backup.key").write_text(bytes(32).hex())
    with Path("backup").open("wb") as file:
        writer = BackupWriter(file, bytes(32))
        snapshot_election(Path("short"), writer.write, clock=lambda: NOW)
        writer.finish()


def _open_vote_with_paper(_: StepResult) -> None:
    plan = hosted_draft(POLICY, opens=NOW - 60, origin="vote.example.org/mixed")
    ends = plan.timetable.grace_ends
    _open_vote("mixed", plan.with_paper(PaperVoting.make(channels=["post"], opens=ends, ends=ends)))


def _fill_in_counts(_: StepResult) -> None:
    for name, votes in (("count.csv", [2, 1]), ("correction.csv", [1, 2])):
        question = PaperQuestion.make(votes=votes)
        count = PaperContest.make(contest="council", post=3, envelopes=3, questions=[question])
        Path(name).write_bytes(write_count_table(evote.Office("mixed").election, [count], "en"))


def _sign_paper(trustee: str) -> Step:
    files = f"--share mixed-shares/{trustee}.share --code-file {trustee}.code"
    return Step(f"sign mixed --matches-sheets --workers 1 {files}")


_ISSUER = "--out issuer --passphrase-file passphrase"
STEPS = [
    Step("new e --template small", then=_write_draft_and_inputs),
    Step("new rehearsal --from e"),
    Step(EXPECT, then=_generate_distributed_key),
    Step(f"ceremony fetch copy --expected away/mine.expected --code-file {FIRST_TRUSTEE}.code"),
    Step("ceremony open copy"),
    Step("stores rehearsal --register sqlite:///r.db --box sqlite:///b.db"),
    Step("witness new w --name witness.example/w"),
    Step("lists none rehearsal one"),
    Step("lists text rehearsal one b.pdf"),
    Step("lists import e lists.csv"),
    Step("setup rehearsal --candidates lists.csv --roll roll.csv --accept-small"),
    Step("lists rules e one"),
    Step("options e"),
    Step("lists profession e one b b.pdf"),
    *_drawing_steps("commit"),
    Step("draw announce e"),
    Step("draw void e"),
    Step("draw by-hand e --contest one --order b,a --witness Ada"),
    Step("roll import e roll.csv"),
    Step("roll show e"),
    Step("proxies allow e --limit 1"),
    Step("proxies import e proxies.csv"),
    Step("proxies show e"),
    Step("proxies revoke e --giver ada"),
    Step("ceremony deal e --out shares --codes codes"),
    Step(f"share show shares/{FIRST_TRUSTEE}.share"),
    *_per_trustee("ceremony check e"),
    Step("status e"),
    *_per_trustee("ceremony check e", TRUSTEES[:2]),
    Step("ceremony drill e"),
    Step("seal e --check"),
    Step("seal e --signed", 1),
    *_per_trustee("sign e", TRUSTEES[:2]),
    Step("seal e"),
    Step("lists print e --out lists --html"),
    _box_step("propose_opening", lambda box: box.propose_opening().time),
    Step("withdraw e open"),
    Step("open e", then=lambda _: copy_folder("e/record", "older")),
    Step("board monitor e/record --saved saved"),
    Step("vote e --voter ada --contest one --choice a --ballot ada.ballot", then=_keep_receipt),
    Step("check @reference --record e/record"),
    _box_step(
        "slot, status", lambda box: (box.slot("bea", "one").unit, box.status("bea")), then=_write_ballot
    ),
    Step("suspend e --reason why"),
    Step("amend apply e"),
    _box_step("cast, suspended", lambda box: box.cast("bea", read_without_fault("bea.ballot")), status=1),
    Step("resume e --reason why"),
    Step("amend apply e"),
    _box_step("cast", lambda box: box.cast("bea", read_without_fault("bea.ballot")).code),
    _box_step(
        "receipt, attendance_proof",
        lambda box: (box.receipt(read_without_fault("bea.ballot")).code, box.attendance_note("bea", "one")),
    ),
    Step("amend hours e --closes 2030-03-17T23:00+00:00 --reason why"),
    Step("withdraw e amend-3"),
    Step("amend software e --reason why", 1),
    Step("amend reference-key e --cause lost --reason why"),
    Step("amend apply e"),
    Step("publish e --now"),
    Step("witness cosign w0 e/record --out cosigned"),
    Step("board cosign e cosigned"),
    Step("integrity e"),
    _box_step(
        "check_reference, find",
        lambda box: (
            box.check_reference(read_without_fault("reference").decode()),
            box.find(read_without_fault("code").decode()),
        ),
    ),
    _box_step(
        "turnout, publish", lambda box: (box.phase, box.turnout(), box.turnout_by_hour(), box.publish())
    ),
    Step(f"share check e {share(FIRST_TRUSTEE)}"),
    Step("share status e"),
    Step("status e --json"),
    Step("board monitor e/record --saved saved"),
    Step("verify e/record --until open --since older --workers 1"),
    Step("close e"),
    Step("witness cosign w0 e/record --out cosigned"),
    Step("board cosign e cosigned"),
    Step("check @code --record e/record"),
    Step("check @reference --record e/record --ballot ada.ballot --complain dispute"),
    Step("check --record e/record --dispute dispute"),
    Step("attendance prove e --voter ada --contest one --out proof"),
    Step("attendance check proof --record e/record"),
    Step("attendance export e --reason why --out attendance"),
    Step("attendance check-list attendance --record e/record"),
    Step("attendance print e --reason why --out attendance.html"),
    Step("tally start e --workers 1"),
    Step("export e stick", then=lambda _: Path("stick.names").write_text("\n".join(file_names("stick")))),
    Step(f"sync {LINK} synced"),
    *_per_trustee("tally decrypt stick --workers 1", TRUSTEES[1:]),
    Step("collect e stick"),
    Step("status e"),
    Step("tally finish e --workers 1", 1),
    *_drawing_steps("commit"),
    Step(
        "draw announce e",
        then=lambda _: shutil.copy(next(Path("e/draws").glob("tie*/1/announced.json")), "announced"),
    ),
    Step("draw accept e announced"),
    *_drawing_steps("reveal"),
    Step("draw finish e"),
    Step("tally finish e --signed --remarks-file words --workers 1", 1),
    *_per_trustee("sign e --workers 1", [FIRST_TRUSTEE]),
    Step(f"share destroy e --workers 1 {share(FIRST_TRUSTEE)}"),
    Step("withdraw e minutes", 1),
    *_per_trustee("sign e --workers 1", TRUSTEES[2:]),
    Step("tally finish e --workers 1"),
    Step("tally announce e --workers 1"),
    Step("verify e/record --json --workers 1"),
    Step("audit_record", call=lambda: evote.audit_record("e/record").verified),
    Step("RecordFolder, LogReader", call=_read_log),
    Step("events e"),
    Step("inspect e/record/seal.json"),
    Step("minutes e --out minutes --html --workers 1"),
    Step("results e --csv --workers 1"),
    Step(f"share recode shares/{TRUSTEES[1]}.share --code-file {TRUSTEES[1]}.code --new-code-file words"),
    Step("archive e --out bundle.tar --codes codes --workers 1"),
    Step("archive verify bundle.tar"),
    Step(f"archive open-roll bundle.tar --out roll --code-file {FIRST_TRUSTEE}.code"),
    Step("council sheets e --out sheets --html --workers 1", 1),
    Step("new cse --template works-council"),
    Step("council details cse idcc=1486 share=40"),
    Step("council balance cse"),
    Step("checker e --out checker"),
    Step("new coded --template small", then=_write_draft_with_proxies),
    Step(f"letters make roll.csv --origin vote.example.org/coded {_ISSUER}"),
    Step("roll import coded roll.csv --keys issuer/keys.csv"),
    Step(f"letters replace --voter cyd {_ISSUER}"),
    Step(f"letters proxy proxies.csv --limit 1 {_ISSUER}"),
    Step("letters accept coded issuer/notes.csv", then=_open_vote_with_endings),
    Step("amend continue restored", then=_back_up),
    Step("attendance repair short backup --key-file backup.key"),
    Step(
        "amend close-early short --reason why",
        then=lambda _: [Step(f"{line} short").run() for line in ("amend apply", "close")],
    ),
    Step("tally list short --workers 1"),
    Step("abandon short --reason why", at=NOW + 300),
    Step("cancel short --reason why"),
    Step("amend apply short", then=_open_vote_with_paper),
    Step("close mixed --signed"),
    Step("paper mixed --print sheets.html"),
    Step("paper mixed --sheet empty.csv", then=_fill_in_counts),
    Step("paper mixed --enter correction.csv"),
    Step("paper mixed --enter count.csv"),
    replace(
        _sign_paper(FIRST_TRUSTEE), then=lambda _: [_sign_paper(TRUSTEES[1]).run(), Step("close mixed").run()]
    ),
    Step(
        "tally start mixed --workers 1", then=lambda _: Step("tally finish mixed --signed --workers 1").run()
    ),
    Step(
        "paper mixed --enter correction.csv --reason why",
        then=lambda _: [_sign_paper(one).run() for one in TRUSTEES[:2]],
    ),
    Step("tally finish mixed --signed --workers 1", 1),
    Step("paper mixed"),
    Step("purge e --delete --yes", at=NOW + 10**8),
]


def run_scenario(base: Path) -> None:
    """Run the whole scenario, saving the working folder as it was before each step in `base`, by step number."""
    (base / "now").mkdir(parents=True)
    with working_in(base / "now"):
        for number, step in enumerate(STEPS):
            copy_folder(".", base / str(number))
            result = step.run()
            assert result.status == step.status, (step.name, result)
            step.then(result)


def step_index(beginning: str, which: int = 0) -> int:
    """Return the index of the first step whose name starts with `beginning`; `which` selects another match."""
    return [number for number, step in enumerate(STEPS) if step.name.startswith(beginning)][which]
