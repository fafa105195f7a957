# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing lots through the commands: the order of the lists before the seal, a tie at the count."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.record import paths
from evote._core.record.tally import SeatsRecord
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import RecordFolder
from support.honest_server import copy, set_up
from support.shared import built_once
from support.simulator import contest, draft

from .conftest import on_both_terminals, present_draft, run, share_options, succeed, write_shares

PEOPLE = ("Anne Lefèvre", "Samir Roux")


def words(folder: Path, name: str) -> Path:
    path = folder.parent / f"{name.split(maxsplit=1)[0]}.words"
    path.write_text(f"the words of {name}\n")
    return path


def step(
    folder: Path, name: str, person: str = "", *, contest_id: str = "one", **options: object
) -> list[object]:
    """Return the arguments of a step of the drawing."""
    found: list[object] = ["draw", name, folder, "--contest", contest_id]
    if person:
        found += ["--participant", person, "--phrase-file", words(folder, person)]
    for option, value in options.items():
        found += [f"--{option}", value]
    return found


def draw(folder: Path, contest_id: str = "one") -> str:
    """Draw lots by all steps and return what the last one said."""
    for person in PEOPLE:
        succeed(*step(folder, "commit", person, contest_id=contest_id))
    succeed(*step(folder, "announce", contest_id=contest_id))
    for person in PEOPLE:
        succeed(*step(folder, "reveal", person, contest_id=contest_id))
    return succeed(*step(folder, "finish", contest_id=contest_id))


def refusal(*arguments: object) -> str:
    result = run(*arguments)
    assert result.exit_code == 1, (arguments, result.output)
    assert "Traceback" not in result.stderr
    return result.stderr


@pytest.fixture
def folder(at) -> Path:
    """An election folder that can be sealed."""
    return at("ready")


def test_drawn_list_order_is_stored_and_sealed(folder: Path) -> None:
    said = draw(folder)
    one = read_draft(folder).contest("one")
    order = [entry.id for entry in one.lists]
    assert [line.split(". List ")[1] for line in said.splitlines() if line[:1].isdigit()] == order
    assert one.drawing[0].order == tuple(order)
    assert draw_again_says(folder) == said
    succeed("seal", folder)
    sealed = RecordFolder(folder / "record").election().manifest.contest("one")
    assert sealed == one
    succeed("verify", folder / "record", "--until", "sealed")


def draw_again_says(folder: Path) -> str:
    return succeed(*step(folder, "finish"))


def test_drawing_of_lots_stores_the_commitments_whose_digest_was_announced(folder: Path) -> None:
    for person in PEOPLE:
        succeed(*step(folder, "commit", person))
    said = succeed(*step(folder, "announce"))
    assert succeed(*step(folder, "announce")) == said
    for person in PEOPLE:
        succeed(*step(folder, "reveal", person))
    succeed(*step(folder, "finish"))
    drawing = read_draft(folder).contest("one").drawing[0]
    digest = drawing.subject.commitments_digest(1, drawing.attempts[0].participants).hex()
    assert digest in "".join(said.split())


def test_announcement_names_the_contest_that_lacks_commitments(folder: Path) -> None:
    succeed(*step(folder, "commit", PEOPLE[0]))
    assert "must first commit for one." in refusal("draw", "announce", folder)


def test_seal_rejects_lists_reordered_after_drawing(folder: Path) -> None:
    draw(folder)
    path = folder / "manifest.json"
    fields = json.loads(path.read_text())
    fields["contests"][0]["lists"].reverse()
    path.write_text(json.dumps(fields))
    assert "[MAN-14]" in refusal("seal", folder)
    fields["contests"][0]["drawing"] = []  # what the refusal says to do
    path.write_text(json.dumps(fields))
    succeed("seal", folder)


def test_sealing_rejects_altered_result_of_drawing_of_lots(folder: Path) -> None:
    draw(folder)
    path = folder / "manifest.json"
    fields = json.loads(path.read_text())
    one = fields["contests"][0]
    one["lists"].reverse()
    one["drawing"][0]["order"].reverse()
    path.write_text(json.dumps(fields))
    assert "[LOT-4]" in refusal("seal", folder)


def test_draw_commands_out_of_order_are_rejected(folder: Path) -> None:
    assert "[MAN-1]" in refusal(*step(folder, "announce", contest_id="three"))
    assert "[LOT-6]" in refusal(*step(folder, "announce"))
    assert "[LOT-6]" in refusal(*step(folder, "finish"))
    succeed(*step(folder, "commit", PEOPLE[0]))
    assert "[LOT-6]" in refusal(*step(folder, "commit", PEOPLE[0]))
    assert "[LOT-6]" in refusal(*step(folder, "reveal", PEOPLE[0]))
    succeed(*step(folder, "commit", PEOPLE[1]))
    succeed(*step(folder, "announce"))
    assert "[LOT-6]" in refusal(*step(folder, "commit", "Somebody Late"))
    words(folder, PEOPLE[0]).write_text("other words")
    late = ["draw", "reveal", folder, "--contest", "one", "--participant", PEOPLE[0]]
    other = folder.parent / "other.words"
    other.write_text("other words")
    assert "[LOT-3]" in refusal(*late, "--phrase-file", other)
    succeed(*step(folder, "reveal", PEOPLE[0]))
    assert PEOPLE[1] in refusal(*step(folder, "finish"))
    assert PEOPLE[1] in succeed(*step(folder, "void"))
    draw(folder)
    drawing = read_draft(folder).contest("one").drawing[0]
    assert len(drawing.attempts) == 2


def test_draw_command_without_contest_option_draws_list_order_of_all_contests(folder: Path) -> None:
    def everything(name: str, person: str = "") -> str:
        return succeed(*(one for one in step(folder, name, person) if one not in ("--contest", "one")))

    succeed(*step(folder, "commit", PEOPLE[0]))  # one contest by itself, as after a crash
    for person in PEOPLE:
        everything("commit", person)
    assert "[LOT-6]" in refusal(
        *(one for one in step(folder, "commit", PEOPLE[0]) if one not in ("--contest", "one"))
    )
    said = everything("announce")
    assert "All contests together" in said
    assert (
        f"Next: evote draw reveal {folder} --participant NAME" in said
    )  # for all contests, as they were committed
    for person in PEOPLE:
        said = everything("reveal", person)
    assert f"Next: evote draw finish {folder}\n" in said
    everything("finish")
    assert all(one.drawing for one in read_draft(folder).contests)
    assert "[LOT-6]" in refusal("draw", "finish", folder)
    succeed("seal", folder)


@pytest.mark.parametrize("name", ["announce", "void", "reveal", "finish"])
def test_step_changes_no_contest_unless_all_are_ready(folder: Path, name: str) -> None:
    other = read_draft(folder).contests[1].id
    for person in PEOPLE:
        succeed(*step(folder, "commit", person))
    succeed(*step(folder, "commit", PEOPLE[0], contest_id=other))
    if name != "announce":
        succeed(*step(folder, "announce"))
    if name in ("reveal", "finish"):
        succeed(*step(folder, "commit", "Eva Weber", contest_id=other))
        succeed(*step(folder, "announce", contest_id=other))
    if name == "finish":
        for person in PEOPLE:
            succeed(*step(folder, "reveal", person))

    def files() -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in folder.rglob("*.json")}

    before = files()
    said = refusal(*step(folder, name, PEOPLE[1] if name == "reveal" else ""), "--contest", other)
    assert files() == before
    assert f"for {other}" in said


def test_manual_drawing_of_lots_stores_list_order_and_witness_names(folder: Path) -> None:
    hand = [
        "draw",
        "by-hand",
        folder,
        "--contest",
        "one",
        "--witness",
        "Anne Lefèvre",
        "--witness",
        "Samir Roux",
    ]
    assert "[LOT-1]" in refusal(*hand, "--order", "c,a")
    succeed(*hand, "--order", "c,a,b", "--remark", "Papers from a hat.")
    one = read_draft(folder).contest("one")
    assert [entry.id for entry in one.lists] == ["c", "a", "b"]
    assert (one.drawing[0].method, one.drawing[0].witnesses) == ("by-hand", PEOPLE)
    succeed("seal", folder)


def test_drawing_of_lots_accepts_commitment_and_reveal_from_participant_machine(
    folder: Path, tmp_path: Path
) -> None:
    own, salt = tmp_path / "own", tmp_path / "samir"
    succeed("export", folder, own)
    here = step(own, "commit", PEOPLE[1], secret=salt)
    assert str(own) in succeed(*here)
    commitment = next(own.rglob("commitment-*.json"))
    succeed("draw", "accept", folder, commitment)
    succeed(*step(folder, "commit", PEOPLE[0]))
    read_aloud = succeed(*step(folder, "announce")).split("read aloud and noted:\n")[1].splitlines()[:4]
    succeed("export", folder, own)  # what is announced comes along
    succeed("draw", "accept", own, next(own.rglob("announced.json")))
    reveal = step(own, "reveal", PEOPLE[1], secret=salt)
    assert "--announced" in refusal(*reveal)  # nobody is there to compare
    assert "[LOT-7]" in refusal(*reveal, "--announced", "0" * 64)
    assert not list(own.rglob("revelation-*.json"))
    succeed(*reveal, "--announced", " ".join(read_aloud))
    succeed(*step(folder, "reveal", PEOPLE[0]))
    succeed("draw", "accept", folder, next(own.rglob("revelation-*.json")))
    succeed(*step(folder, "finish"))
    assert read_draft(folder).contest("one").drawing


def test_drawing_of_lots_refuses_reveal_when_commitments_differ_from_those_announced(
    folder: Path, tmp_path: Path
) -> None:
    """Announced to one person alone, it would let the bureau choose its own secret before the public drawing."""
    own, salt = tmp_path / "own", tmp_path / "samir"
    succeed("export", folder, own)
    succeed(*step(own, "commit", PEOPLE[1], secret=salt))
    (commitment,) = own.rglob("commitment-*.json")
    apart = tmp_path / "apart"
    shutil.copytree(folder, apart)
    for office in (folder, apart):
        succeed("draw", "accept", office, commitment)
        succeed(*step(office, "commit", PEOPLE[0]))
    read_aloud = succeed(*step(folder, "announce")).splitlines()
    first = read_aloud.index("All commitments for one together, to be read aloud and noted:") + 1
    noted = " ".join(read_aloud[first : first + 4])
    succeed(*step(apart, "announce"))
    (false,) = apart.glob("draws/*/1/announced.json")
    (true,) = folder.glob("draws/*/1/announced.json")
    here = commitment.parent / "announced.json"
    reveal = step(own, "reveal", PEOPLE[1], secret=salt)
    shutil.copy(false, here)
    assert "[LOT-7]" in refusal(*reveal, "--announced", noted)
    shutil.copy(true, here)
    succeed(*reveal, "--announced", noted)
    shutil.copy(false, here)
    assert "[LOT-7]" in refusal(*reveal, "--announced", noted)


def test_draw_reveal_requires_confirming_announcement_was_read_aloud(
    terminal, folder: Path, tmp_path: Path
) -> None:
    own, salt = tmp_path / "own", tmp_path / "samir"
    succeed("export", folder, own)
    succeed(*step(own, "commit", PEOPLE[1], secret=salt))
    succeed("draw", "accept", folder, next(own.rglob("commitment-*.json")))
    succeed(*step(folder, "commit", PEOPLE[0]))
    succeed(*step(folder, "announce"))
    succeed("export", folder, own)
    arguments = [str(one) for one in step(own, "reveal", PEOPLE[1], secret=salt)]
    for answer, status in (("no", 1), ("yes", 0)):
        person = terminal(tmp_path, *arguments)
        person.see("to be read aloud and noted:")
        person.answer("(yes/no)", answer)
        assert person.end() == status
        assert len(list(own.rglob("revelation-*.json"))) == 1 - status


@on_both_terminals()
def test_draw_passphrase_is_typed_twice_without_echo(terminal, folder: Path) -> None:
    def session(name: str, *answers: str) -> str:
        arguments = ["draw", name, str(folder), "--contest", "one", "--participant", PEOPLE[0]]
        person = terminal(folder.parent, *arguments)
        for question, answer in zip(("may be empty):", "Type it again:"), answers, strict=False):
            person.answer_hidden(question, answer)
        assert person.end() == 0, person.text
        return person.text

    assert "a secret phrase" not in session("commit", "a secret phrase", "a secret phrase")
    succeed(*step(folder, "commit", PEOPLE[1]))
    succeed(*step(folder, "announce"))
    session("reveal", "a secret phrase")


def test_drawing_list_order_is_rejected_after_vote_opens(folder: Path) -> None:
    succeed("seal", folder)
    succeed("open", folder)
    assert "[BOX-3]" in refusal(*step(folder, "commit", PEOPLE[0]))


# Ties at the count


@pytest.fixture
def tied(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Path:
    """A closed election whose quorum has decrypted; contest «one» has one seat and two equal lists."""
    return copy(built_once(tmp_path_factory, "cli-tied", make_tied) / "election", tmp_path / "election")


def make_tied(base: Path) -> None:
    plan = present_draft()
    by_lot = contest("one", lists=3, seats=1).replace(tie_rule=("most-votes", "lot"))
    plan = draft((by_lot, *plan.contests[1:]), timetable=plan.timetable, publication=plan.publication)
    made = set_up(base / "election", plan)
    write_shares(made)
    succeed("seal", made)
    succeed("open", made)
    for voter, choice in (("ada", "a"), ("bea", "c"), ("cyd", "blank")):
        succeed("vote", made, "--voter", voter, "--contest", "one", "--choice", choice)
    succeed("close", made)
    for trustee in ("garnier", "moreau", "roux"):
        succeed("tally", "decrypt", made, *share_options(made, trustee))


@pytest.mark.e2e
def test_tie_is_broken_by_commit_reveal_drawing_that_verifies(tied: Path) -> None:
    """LOT-8"""
    assert "[LOT-6]" in refusal(*step(tied, "commit", PEOPLE[0]))  # nobody knows of a tie yet
    said = refusal("tally", "finish", tied)
    assert "a, c in one" in said
    assert "evote draw commit" in said
    assert "[LOT-6]" in refusal(*step(tied, "commit", PEOPLE[0], contest_id="two"))
    status = json.loads(succeed("status", tied, "--json"))
    assert [one["kind"] for one in status["waits"]] == ["lots"]
    assert "evote draw commit" in str(status)
    draw(tied)
    assert json.loads(succeed("status", tied, "--json"))["waits"] == []
    said = succeed("tally", "finish", tied)
    record = RecordFolder(tied / "record")
    drawing = record.read(paths.lots_path("one"), Drawing)
    seats = record.read(paths.seats_path("one"), SeatsRecord)
    assert (seats.lots, seats.drawing) == (drawing.order, (drawing.digest(),))
    assert [one.list for one in seats.lists if one.seats] == [drawing.order[0]]
    assert drawing.announced_digests()[0].hex(" ", 2) in said  # for comparison with the paper
    assert (
        succeed("verify", record.path).count("Lots for the tie in Contest one were drawn from the secrets of")
        == 1
    )


@pytest.mark.e2e
def test_tie_broken_by_manual_drawing_of_lots_is_shown_to_signers_and_recorded(tied: Path) -> None:
    refusal("tally", "finish", tied)
    hand = ["draw", "by-hand", tied, "--witness", "Anne Lefèvre", "--witness", "Samir Roux"]
    assert "[LOT-6]" in refusal(*hand, "--contest", "two", "--order", "a,b")
    assert "[LOT-1]" in refusal(*hand, "--contest", "one", "--order", "a,b")
    succeed(*hand, "--contest", "one", "--order", "c,a")
    told = (
        "Lots for the tie in Contest one were drawn by hand: List c, List a. "
        "Drawn and witnessed by: Anne Lefèvre, Samir Roux."
    )
    waiting = run("tally", "finish", tied, "--signed")
    assert "[ACT-8]" in waiting.stderr
    share = ["--share", tied / "shares/moreau.share", "--code-file", tied / "shares/moreau.code"]
    assert "drawn by hand: List c, List a. Drawn and witnessed by: Anne" in succeed("sign", tied, *share)
    for trustee in ("garnier", "petit"):
        share = ["--share", tied / f"shares/{trustee}.share", "--code-file", tied / f"shares/{trustee}.code"]
        succeed("sign", tied, *share)
    assert told in succeed("tally", "finish", tied)
    drawing = RecordFolder(tied / "record").read(paths.lots_path("one"), Drawing)
    assert (drawing.method, drawing.witnesses, drawing.order) == ("by-hand", PEOPLE, ("c", "a"))


def test_started_commit_reveal_drawing_must_be_cancelled_before_manual_drawing(tied: Path) -> None:
    """The office forgets what several people have announced, and draws by hand: the names stay in the drawing."""
    refusal("tally", "finish", tied)
    for person in PEOPLE:
        succeed(*step(tied, "commit", person))
    succeed(*step(tied, "announce"))
    succeed(*step(tied, "reveal", PEOPLE[0]))
    shutil.rmtree(tied / "draws")
    refusal("tally", "finish", tied)
    hand = ["draw", "by-hand", tied, "--contest", "one", "--order", "c,a", "--witness", "Anne Lefèvre"]
    assert "[LOT-6]" in refusal(*hand)
    succeed(*step(tied, "void"))
    succeed(*hand)
    assert f"A drawing for the tie in Contest one from the secrets of {', '.join(PEOPLE)} is void" in succeed(
        "tally", "finish", tied
    )


def test_finished_drawing_of_lots_cannot_be_redone_manually(tied: Path) -> None:
    refusal("tally", "finish", tied)
    draw(tied)
    hand = ["draw", "by-hand", tied, "--contest", "one", "--witness", "Anne Lefèvre"]
    for order in ("a,c", "c,a"):
        assert "[LOT-6]" in refusal(*hand, "--order", order)
    succeed("tally", "finish", tied)


def test_tie_is_reported_in_words_that_fit_people_and_proposals_too(tied: Path) -> None:
    assert "There is a tie, and lots must be drawn: a, c in one" in refusal("tally", "finish", tied)
