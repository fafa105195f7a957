# SPDX-License-Identifier: GPL-3.0-or-later
"""Both verifiers on whole records with paper votes: the rule that refuses each forgery, and the verdict (PAP-7)."""

from __future__ import annotations

import json
import sys
from collections import Counter
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest

from evote.cli.verify.selftest_sentences import SENTENCES
from evote.manifest import KeyPolicy
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.render import read_verified
from evote.verify import audit_record
from records.honest import sealed
from records.paper import COUNCIL, LISTS, STATION_AND_POST, enter, figures, sheet
from records.paper_forgeries import TWO_VOTES, real_with_paper, without_paper, without_post
from records.selftest_archive import unpacked
from records.test_hostile import run
from support.document_text import words
from support.second_verifier import SECOND, second_report
from support.simulator import contest

EXCEPT = "Verified, except for the paper ballots."


def packed(name: str) -> Path:
    return unpacked()[0] / name


@pytest.fixture(params=["evote", "second"])
def verify(request, monkeypatch, capsys):
    """Return a function that runs one of the two commands, and gives its exit status and output."""

    def first(*arguments: object) -> tuple[int, str]:
        answer = run("verify", "--workers", 1, *arguments)
        return answer.exit_code, answer.stdout

    def second(*arguments: object) -> tuple[int, str]:
        monkeypatch.setattr(sys, "argv", ["verify_record.py", *map(str, arguments)])
        monkeypatch.setattr(SECOND, "ProcessPoolExecutor", lambda **_: nullcontext(SimpleNamespace(map=map)))
        return SECOND.main(), capsys.readouterr().out

    return first if request.param == "evote" else second


@pytest.mark.sample(
    "paper",
    "paper-corrected",
    "paper-not-added",
    "paper-beyond-the-roll",
    "paper-without-a-quorum",
    "paper-extra-vote",
    "paper-correction-hidden",
    "paper-after-a-sum",
)
@pytest.mark.e2e
@pytest.mark.parametrize("name", [name for name in SENTENCES if name.startswith("paper")])
def test_both_verifiers_judge_each_paper_record_by_its_rule(name: str) -> None:
    specimen = unpacked()[1][name]
    first, second = (
        audit_record(packed(name), until=specimen.until),
        second_report(packed(name), specimen.until),
    )
    assert first.verified == specimen.right
    assert [finding.check for finding in first.failures[:1]] == specimen.checks
    assert [rule for rule, *_ in second.findings[:1]] == specimen.checks


@pytest.mark.sample("without_post-sheets1")
@pytest.mark.e2e
@pytest.mark.parametrize(
    ("start", "sheets"),
    [
        (without_paper, ()),
        (without_post, [one.replace(station=5, post=0, set_aside=0) for one in (COUNCIL, LISTS)]),
        (real_with_paper, [TWO_VOTES]),
    ],
)
def test_elections_of_the_paper_forgeries_verify_without_the_lie(tmp_path, start, sheets) -> None:
    world = start(tmp_path / "world")
    if sheets:
        enter(world, *sheets)
    world.finish()
    assert world.audit().verified
    assert second_report(world.record.path).findings == []


@pytest.mark.parametrize(("name", "is_corrected"), [("paper", False), ("paper-corrected", True)])
def test_minutes_list_a_corrected_paper_count_among_the_incidents(name: str, is_corrected: bool) -> None:
    text = words(minutes_printout(read_verified(packed(name), 1)))
    assert ("The paper count was corrected. The note on the result" in text) == is_corrected


def test_verdict_names_the_signers_the_note_and_the_correction(verify) -> None:
    status, text = verify(packed("paper-corrected"))
    assert (status, text.splitlines()[-1]) == (0, EXCEPT)
    assert "VERIFIED" not in text
    for part in (
        "7 electronic ballots is proved",
        "11 paper ballots were signed by Paul Garnier, Philippe Moreau",
        "cannot show that they match the papers, or that nobody voted both online and on paper",
        "One voter did not sign.",
        "when the electronic result could already be known",
        "Two figures were swapped.",
        "Former figures",
    ):
        assert " ".join(text.split()).count(part) == 1, part


def test_json_report_has_the_paper_ballots_and_claims_no_count_before_the_end(verify) -> None:
    report = json.loads(verify(packed("paper"), "--until", "closed", "--json")[1])
    assert (report["verified"], report["paper_ballots"]) == (True, 11)
    assert "were signed by" in report["paper"][0]
    assert not any("proved" in line or "added" in line for line in report["paper"])


@pytest.mark.sample("evote-paper-not-added-NOT VERIFIED", "second-paper-not-added-NOT VERIFIED")
@pytest.mark.e2e
@pytest.mark.parametrize(("name", "verdict"), [("plain", "VERIFIED"), ("paper-not-added", "NOT VERIFIED")])
def test_nothing_is_said_for_paper_figures_that_are_absent_or_refused(verify, name, verdict) -> None:
    report, text = json.loads(verify(packed(name), "--json")[1]), verify(packed(name))[1]
    assert (report["paper_ballots"], report["paper"], text.splitlines()[-1]) == (None, [], verdict)
    assert "were signed by" not in text


@pytest.mark.e2e
@pytest.mark.parametrize(("envelopes", "signers"), [(0, ()), (2, ("server",))])
def test_figures_that_no_trustee_signed_rest_on_the_organiser(verify, tmp_path, envelopes, signers) -> None:
    plan = {"policy": KeyPolicy.server_held("The server")} if signers else {}
    rolls = {"one-all": Counter({1: 9})}
    world = sealed(
        tmp_path / "world", rolls, (contest("one", 2),), signers, paper=STATION_AND_POST, minimum=3, **plan
    )
    world.trustees = signers or world.trustees
    world.open()
    enter(world, sheet("one", 0, envelopes, figures(envelopes, 0)))  # nobody voted online
    world.finish()
    text = " ".join(verify(world.record.path)[1].split())
    assert text.endswith(EXCEPT)
    assert f"{envelopes} paper ballots rest on the organiser's word alone" in text
    assert (f"only {envelopes} paper ballots" in text) == (envelopes > 0)


def test_explaining_a_rule_says_that_the_paper_figures_are_not_proved() -> None:
    answer = run("verify", packed("paper"), "--workers", 1, "--explain", "PAP-4")
    assert "cannot show that they match the papers" in " ".join(answer.stdout.split())


def test_inspect_describes_a_paper_act_and_the_paper_hours() -> None:
    assert "count of the paper ballots" in run("inspect", packed("paper") / "paper" / "1.json").stdout
    assert str(STATION_AND_POST.ends) not in run("inspect", packed("paper") / "manifest.json").stdout
