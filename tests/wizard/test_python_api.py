# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole election from Python: examples/in_a_folder.py, and one whose acts are signed on other machines."""

from __future__ import annotations

import re
import runpy
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from importlib.util import find_spec
from pathlib import Path

import playwright
import pytest

from evote import (
    BallotBox,
    Choice,
    Draft,
    KeyPolicy,
    Office,
    ParameterError,
    StateError,
    Trustee,
    encrypt_ballot,
    verify_record,
)
from evote._core import params
from evote._core.crypto.password_encryption import TOY_COST
from evote.manifest import Contest, Timetable
from evote.office import prepare_duty
from support.public_api import python_reference

ROOT = Path(__file__).parents[2]
SAID = "together 8 ('First', 'Second')\nrenewal 4 ('Third',)\n"
CODES = {"a": "tilleul où dort Ésope", "b": "sept carafes à l'ombre", "c": "vélo jaune sans guidon"}


@pytest.fixture
def tutorial(tmp_path) -> Path:
    """The tutorial's program with toy keys, in a file."""
    program = (ROOT / "examples" / "in_a_folder.py").read_text()
    (file := tmp_path / "program.py").write_text(
        program.replace("Draft.make(", 'Draft.make(parameters="toy-512",')
    )
    return file


@pytest.mark.e2e
def test_python_tutorial_runs_and_imports_only_documented_names(
    tutorial, tmp_path, monkeypatch, capsys
) -> None:
    program = tutorial.read_text()
    reference = python_reference()
    monkeypatch.chdir(tmp_path)
    runpy.run_path(str(tutorial), run_name="__main__")
    assert capsys.readouterr().out == SAID
    assert "Works council" in (tmp_path / "minutes.html").read_text()
    for names in re.findall(r"(?m)^from evote\S* import (.*)", program):
        assert all(f"### {name}\n" in reference for name in names.split(", "))


@pytest.mark.exhaustive
def test_python_tutorial_passes_type_checkers_and_runs_as_script(tutorial, tmp_path) -> None:
    assert subprocess.check_output([sys.executable, tutorial], cwd=tmp_path, text=True) == SAID
    subprocess.run([sys.executable, "-m", "mypy", "--strict", tutorial], cwd=ROOT, check=True)
    node = Path(playwright.__file__).parent / "driver" / "node"
    checker = (
        Path(find_spec("pyright").origin).parent / "dist" / "index.js"
    )  # the wrapper would download Node
    subprocess.run([node, checker, "--pythonpath", sys.executable, tutorial], cwd=tmp_path, check=True)


@pytest.mark.e2e
def test_organiser_api_reports_correct_next_step_throughout_real_election(tmp_path, monkeypatch) -> None:
    monkeypatch.setitem(params._SETS, "toy-512", replace(params.parameter_set("toy-512"), toy=False))
    monkeypatch.setattr("evote.office.ceremony.dealer_key_generation.STANDARD_COST", TOY_COST)
    opens, stick = int(time.time()) - 60, tmp_path / "stick"
    draft = Draft.make(
        mode="REAL",
        parameters="toy-512",
        title="Council",
        origin="vote.example.org",
        timetable=Timetable.make(opens=opens, closes=opens + 3600),
        contests=[Contest.of_lists("Council", {"X": ["One"], "Y": ["Two"]}, seats=1)],
        policy=KeyPolicy.of({one: f"Holder {one}" for one in CODES}, threshold=2),
    )
    office = Office.create(tmp_path / "election", draft)

    def do(step: str, *given, **named):
        assert office.agenda().step == step
        return getattr(office, step)(*given, **named)

    def visit(ids: str) -> Iterator[Trustee]:
        office.export(stick)
        yield from (Trustee.open(stick, files[one], CODES[one]) for one in ids)
        assert not office.collect(stick).refused

    def signed(step: str, **named):
        if step == "count":  # the bureau sees the result before it signs
            assert do(step).unsigned.check == "ACT-8"
        elif step != "amend":
            with pytest.raises(StateError) as refused:
                do(step, **named)
            assert refused.value.check == "ACT-8"
        assert (office.agenda().step, office.agenda().waits[0].missing) == ("sign", ("a", "b", "c"))
        for holder in visit("ab"):
            (duty,) = holder.duties()
            task = prepare_duty(holder.folder, duty, holder.file, clock=holder.clock)
            act = task.proposal
            assert office.agenda().who == "trustees"
            shows_digest = act.summary("fr").endswith(act.act.signed_bytes().hex(" ", 2))
            assert shows_digest == act.name.startswith(("amend", "minutes"))
            assert "Act: " in act.summary()
            assert [(one.step, one.act) for one in holder.duties()] == [("sign", act.name)]
            changed = act.act.replace(**{"drill" if step == "seal" else "election": bytes(32)})
            with pytest.raises(StateError, match="has changed"):
                holder.perform(replace(task, proposal=replace(act, act=changed)))
            holder.perform(task.with_fingerprints([]) if task.fingerprint else task)
        return do(step)

    do("import_roll", "id,name\n" + "".join(f"{n},Voter\n" for n in range(10)))
    assert office.import_lists("contest,list,candidate\ncouncil,X,One\ncouncil,Y,Three\n").to_draw == (
        "council",
    )
    with pytest.raises(ParameterError, match="no code for a"):
        office.deal_keys({}, tmp_path / "shares")
    files = do("deal_keys", CODES, tmp_path / "shares")
    for holder in visit("abcabc"):
        holder.drill()
    assert office.agenda().who == "office"
    do("drill")
    table = office.drawing("council")
    for name in "ab":
        table.commit(name, "some words")
    table.announce()
    for name in "ab":
        table.reveal(name, "some words")
    assert office.finish_drawing("council").order == tuple(one.id for one in office.draft.contests[0].lists)
    signed("seal")
    office.import_roll({"voter_id": n, "name": 'A "B", C'} for n in range(11))
    assert [one.kind for one in office.agenda().waits] == ["sealing"]
    office.revise(office.draft.replace(title="Staff council"))
    assert signed("seal", reason="One voter was missing").manifest.title == "Staff council"
    assert office.agenda().done == {"roll", "order", "key", "contributions", "drill", "seal"}
    assert Office.open(office.folder).signed
    signed("open_vote")
    office.suspend(reason="A mistake")
    proposal = office.folder / "acts" / "amend-1.json"
    whole = proposal.read_bytes()
    proposal.write_bytes(whole[:20])  # a damaged proposal blocks nothing else
    assert (office.agenda().step, office.agenda().waits[0].kind) == ("vote", "proposal")
    proposal.write_bytes(whole)
    office.withdraw("amend-1")
    with pytest.raises(ParameterError, match="zone"):
        office.extend_vote(datetime.now(), reason="An outage")
    office.extend_vote(datetime.fromtimestamp(opens + 3630, UTC), reason="An outage")
    signed("amend")
    assert office.election.timetable.closes == opens + 3630
    with BallotBox.open(office.folder) as box:
        for n in range(10):
            box.cast(
                str(n),
                encrypt_ballot(box.public, box.slot(str(n), "council"), Choice.list("xy"[n % 2])).to_bytes(),
            )
    assert office.agenda().step == "vote"
    monkeypatch.setattr(time, "time", lambda now=time.time: now() + 3600)
    monkeypatch.setattr(BallotBox, "open", partial(BallotBox.open, clock=time.time))
    signed("close_vote")
    do("start_count")
    for holder in visit("bc"):
        task = prepare_duty(holder.folder, "decrypt", holder.file, clock=holder.clock)
        other = replace(task.closing, point=replace(task.closing.point, root=bytes(32)))
        with pytest.raises(StateError, match="ballot box is not the one announced"):
            holder.perform(replace(task, closing=other))
        holder.perform(task.with_fingerprints(task.fingerprint.upper()))
        assert not holder.duties()
    with pytest.raises(StateError, match="lots must be drawn"):
        do("count")
    assert [(one.contest, set(one.lists)) for one in office.agenda().waits] == [("council", {"x", "y"})]
    office.draw_by_hand("council", ["y", "x"], witnesses=["Holder a"])
    assert {one.list: one.elected for one in signed("count").seats["council"].lists} == {
        "x": (),
        "y": ("Three",),
    }
    (office.record / "checkpoints" / "close").unlink()
    do("close_vote")  # writes it again
    assert office.agenda().step == "verify"
    verify_record(office.record)
    for holder in visit("a"):
        assert [one.step for one in holder.duties()] == ["destroy"]
        holder.destroy()
    assert not files["a"].exists()


def test_contest_and_key_policy_errors_describe_expected_argument_shape() -> None:
    with pytest.raises(ParameterError, match="list of names"):
        Contest.of_lists("Council", {"X": "Bob"}, seats=1)
    with pytest.raises(ParameterError, match="from id to name"):
        KeyPolicy.of(["a", "b"], threshold=2)


def test_contest_and_list_ids_are_derived_from_non_latin_and_long_names() -> None:
    contest = Contest.of_lists("Совет", {"Вместе": ["A"], "Très " * 20 + "long": ["B"]}, seats=1)
    assert [one.id[:9] for one in (contest, *contest.lists)] == ["contest", "list-1", "tres-tres"]
