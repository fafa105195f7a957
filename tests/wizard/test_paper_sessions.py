# SPDX-License-Identifier: GPL-3.0-or-later
"""Every guided session carries an election with paper votes to its end, through a correction (PAP-2, PAP-3)."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from unittest.mock import MagicMock

import pytest
import time_machine

from evote import Office, StateError, Trustee
from evote.manifest import Contest
from evote.office import RemoteElection, prepare_duty
from evote.office.documents.paper_table import write_count_table
from evote.office.documents.seal_text import describe_hours
from evote.office.trustee.proposal import Proposal
from evote.office.trustee.task import following
from evote.office.wizard.remote.session import run_remote_session
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.tally import run_tally
from evote.office.wizard.trustee_machine_session import run_trustee_session
from evote.office.wizard.ui import WizardUI
from evote.record import PaperContest, PaperQuestion
from evote.storage.election.record_folder import ElectionFolder
from support.hosted import CODE, OPENS, HostedElection
from support.paper import COUNT, ONE_MORE, ONLINE, PAPER, paper_at, paper_draft
from support.remote_in_process import answering_with
from support.trustee_front_ends import evote, link, share

__all__ = ["paper_at"]
SWAPPED = COUNT.replace(questions=[COUNT.questions[0].replace(votes=[11, 6, 8])])
REASON, CHANGED = "A and B were swapped.", "A: 6 [CHANGED; previously: 11]"
QUORUM = ("Alice Martin (", "Bruno Petit (")


@pytest.fixture(autouse=True)
def clock(tmp_path, monkeypatch):
    """The trustees' clock, at the end of the paper vote; the working folder has their `code`."""
    monkeypatch.chdir(tmp_path)
    Path("code").write_text(CODE)
    with time_machine.travel(PAPER.ends, tick=False) as traveller:
        yield traveller


class Sitting:
    """One run of a session, with these choices; a function among them is called when its turn comes.

    The session is `office`, `station`, a trustee's id, or `stick:` and an id. Whoever sits there confirms all but
    observations and what they `decline`, and quits when they have nothing left to choose.
    """

    def __init__(
        self,
        hosted: HostedElection,
        session: str,
        *choices: str | Callable[[], object],
        decline: str = "Destroy",
        hours: Sequence[str] = (),
    ) -> None:
        self.ui = ui = MagicMock(spec=WizardUI, language="en", is_terminal=session == "office")
        self._left, who = list(choices), session.removeprefix("stick:")
        ui.choose.side_effect, ui.pause.side_effect = self._choose, [None, QuitSession]
        ui.confirm.side_effect = lambda asked: "observations" not in str(asked) and decline not in str(asked)
        answers = {"Reason": lambda: REASON, "When": iter(hours).__next__}
        ui.ask.side_effect = lambda asked: answers.get(str(asked).split()[0], lambda: "none")()
        ui.ask_receipts.return_value, ui.ask_hidden.return_value = "", CODE
        ui.ask_path.side_effect = lambda asked, _: Path("roll.csv" if "roll file" in str(asked) else ".")
        ui.ask_share_file.side_effect = lambda asked, *_: hosted.share_file(
            str(asked).split()[3].lower() if session in ("office", "station") else who
        )
        self.has_finished = False
        with suppress(QuitSession):
            if session == "office":
                run_tally(Office(hosted.folder, signed=True), ui)
            elif session != who:
                Office(hosted.folder).export("stick")
                run_trustee_session(Path("stick"), ui)
                assert Office(hosted.folder).collect("stick")
            else:
                with answering_with(hosted.app):
                    run_remote_session(RemoteElection(link(hosted, who)), Path(who), ui)
            self.has_finished = True
        self.said = "\n".join(str(call.args[0]) for call in ui.method_calls if call.args)
        assert not self._left, self.said

    def _choose(self, _, entries) -> int:
        while self._left and callable(self._left[0]):
            self._left.pop(0)()
        for text in (*self._left[:1], "Ours is sent"):
            if places := [place for place, entry in enumerate(entries) if text in str(entry)]:
                self._left = self._left[text in self._left :]
                return places[0]
        raise QuitSession


def in_one_room(hosted: HostedElection) -> HostedElection:
    """Turn a server's folder into a bureau's own."""
    ElectionFolder(hosted.folder).hosting_state.unlink()
    return hosted


def filling(hosted: HostedElection, count: PaperContest) -> Callable[[], object]:
    table = write_count_table(hosted.office.election, [count], "en")
    return lambda: next(Path().glob("paper-count-*.csv")).write_bytes(table)


def assert_corrected_and_ended(hosted: HostedElection) -> None:
    report = hosted.office.verify()
    assert (report.verified, report.until, report.paper_ballots) == (True, "end", 28)
    assert [act.contests for act in hosted.office.paper_status().acts] == [(SWAPPED,), (COUNT,)]


def test_bureau_in_one_room_prints_enters_signs_and_corrects(paper_at) -> None:
    hosted = in_one_room(paper_at("paper"))
    sitting = Sitting(
        hosted,
        "office",
        *("Print the", "as a table", filling(hosted, COUNT.replace(envelopes=27)), "Enter the paper count"),
        *(filling(hosted, SWAPPED), "Try again", *QUORUM, *QUORUM),
        *(
            QUORUM[0],
            filling(hosted, COUNT),
            "Correct the paper count",
            *QUORUM,
            *QUORUM,
            "Nobody else signs",
        ),
    )
    assert sitting.has_finished
    assert sitting.ui.show_failure.call_count == 1
    assert "Envelopes (28) and signatures (27) differ" in sitting.said.partition("This is the result")[0]
    assert "before the online vote was closed" not in sitting.said
    assert sitting.said.count("This is the result") == 2
    corrected_result = sitting.said.partition(CHANGED)[2].partition("The minutes are signed")[0]
    assert "Elected: A2, A3, B1, C1" in corrected_result
    assert "rests on the committee's signatures" in corrected_result
    assert next(Path().glob("paper-sheets-*")).stat().st_mode & 0o077 == 0
    assert_corrected_and_ended(hosted)


@pytest.mark.sample("paper")
@pytest.mark.parametrize("stage", ["paper", pytest.param("minutes", marks=pytest.mark.e2e)])
def test_bureau_states_the_actual_hours(paper_at, stage: str) -> None:
    hosted, actual = in_one_room(paper_at(stage)), (PAPER.opens + 600, PAPER.ends - 600)
    if stage == "paper":
        hosted.office.enter_paper([COUNT])
    typed = ["at nine", *(datetime.fromtimestamp(hour, UTC).isoformat() for hour in actual)]
    Sitting(hosted, "office", "actual hours", "Try again", hours=typed)
    act = hosted.office.paper_status().proposed
    assert (act.opened, act.closed, act.contests) == (*actual, (COUNT,))
    assert act.reason == ("" if stage == "paper" else REASON)


@pytest.mark.e2e
def test_bureau_can_give_up_a_change_that_reveals_a_vote(paper_at) -> None:
    hosted = in_one_room(paper_at("paper"))
    proposed = hosted.office.enter_paper([COUNT])
    choices = "as a table", filling(hosted, ONE_MORE), "Change the figures"
    assert "differ by only 1 envelope" in Sitting(hosted, "office", *choices, decline="all the same").said
    assert hosted.office.paper_status().proposed == proposed


def test_postal_count_has_one_hour_and_is_corrected_instead_of_drawing_lots(tmp_path) -> None:
    contest = Contest.of_lists("Council", {"A": ["A1"], "B": ["B1"]}, seats=1).replace(accept_small=True)
    draft = paper_draft(contests=[contest], paper=PAPER.replace(channels=["post"], opens=PAPER.ends))
    hosted = in_one_room(HostedElection.create(tmp_path / "server", draft).run_until("paper", votes=["a"]))
    tied = PaperContest.make(
        contest="council", post=1, envelopes=1, questions=[PaperQuestion.make(votes=[0, 1])]
    )
    right = tied.replace(questions=[PaperQuestion.make(votes=[1, 0])])
    hosted.office.enter_paper([tied])
    said = Sitting(
        hosted,
        "office",
        *("actual hours", *QUORUM, *QUORUM),
        *("as a table", filling(hosted, right), "Correct the paper count", *QUORUM),
        hours=[datetime.fromtimestamp(OPENS, UTC).isoformat()],
    ).said
    assert said.index("There is a tie") < said.index("CHANGED") < said.index("This is the result")
    assert "before the online vote was closed" not in said
    act = hosted.office.paper_status().acts[-1]
    assert (act.opened, act.closed, act.contests) == (OPENS, OPENS, (right,))


@pytest.mark.e2e
def test_bureau_proposes_the_closing_unsigned_and_withdraws_figures_that_differ_from_the_sheets(
    paper_at,
) -> None:
    hosted = in_one_room(paper_at("voting"))
    choices = "as a table", filling(hosted, COUNT), "Enter the paper count", "Withdraw these figures"
    Sitting(hosted, "office", *choices, decline="match the sheets").ui.ask_hidden.assert_not_called()
    status = hosted.office.paper_status()
    assert (status.closing.signatures, status.latest) == ((), None)


@pytest.mark.e2e
def test_trustees_with_a_usb_drive_keep_their_shares_for_a_correction(paper_at) -> None:
    hosted = in_one_room(paper_at("paper"))

    def go_round(*choices: str) -> str:
        said = [Sitting(hosted, f"stick:{trustee}").said for trustee in ("alice", "bruno")]
        Sitting(hosted, "office", *choices)
        return said[0]

    Office(hosted.folder).enter_paper([SWAPPED])
    assert go_round().count("Signed by") == 2
    assert "has decrypted" in go_round()
    assert "minutes are adopted" in Sitting(hosted, "stick:alice").said
    assert "Nothing for" in Sitting(hosted, "stick:alice").said
    assert "can be corrected until" in evote("share", "destroy", "stick", *share(hosted), status=1)
    Office(hosted.folder).enter_paper([COUNT], reason=REASON)
    assert CHANGED in (said := go_round())
    assert "Destroy" not in said
    go_round("Nobody else signs")
    assert_corrected_and_ended(hosted)


@pytest.mark.e2e
def test_remote_trustee_prints_and_then_confirms_once_to_sign_and_decrypt(paper_at) -> None:
    hosted = paper_at("paper")
    Path("roll.csv").write_text("id,name\n1,Somebody Else\n")
    assert "That did not work" in Sitting(hosted, "alice", "own roll file").said
    assert not list(Path().glob("paper-sheets-*"))
    printing = Sitting(hosted, "alice", "Print the")
    assert printing.has_finished
    assert (printing.ui.begin_step.call_count, printing.ui.ask_hidden.call_count) == (1, 0)
    assert list(Path().glob("paper-sheets-*"))
    assert "already been fetched" in Sitting(hosted, "bruno", "Not now").said
    hosted.at(PAPER.ends)
    hosted.exchange.enter_paper([SWAPPED])
    hosted.play("bruno")
    ui = Sitting(hosted, "alice").ui
    assert (ui.begin_step.call_count, ui.confirm.call_count, ui.ask_hidden.call_count) == (1, 1, 1)
    assert hosted.exchange.status().decrypted == ("alice",)
    hosted.run_until("minutes").exchange.enter_paper([COUNT], reason=REASON)
    Sitting(hosted, "bruno")
    assert CHANGED in Sitting(hosted, "alice", "Sign the minutes").said
    for trustee in ("bruno", "chloe"):
        Sitting(hosted, trustee, "Sign the minutes")
    assert_corrected_and_ended(hosted)


@pytest.mark.exhaustive
def test_station_prints_signs_both_acts_in_one_turn_and_takes_a_correction(paper_at) -> None:
    hosted = paper_at("paper")
    assert "Come back with the count sheets" in Sitting(hosted, "station", "Print the").said
    hosted.at(PAPER.ends)
    hosted.exchange.enter_paper([SWAPPED])
    said = Sitting(
        hosted,
        "station",
        *(
            *QUORUM,
            *QUORUM,
            lambda: hosted.exchange.enter_paper([COUNT], reason=REASON),
            "Ask the voting site",
        ),
        *(*QUORUM, *QUORUM, "end the log"),
    ).said
    assert CHANGED in said
    assert (said.count("both match the sheets"), said.count("Send this fingerprint")) == (2, 1)
    assert_corrected_and_ended(hosted)


@pytest.mark.exhaustive
@pytest.mark.parametrize("session", ["alice", "station", "office"])
def test_checking_period_overlaps_the_paper_vote(session: str, tmp_path) -> None:
    hosted = HostedElection.create(tmp_path / "server", paper_draft(checking_minutes=15), voters=40)
    hosted.run_until("paper", votes=ONLINE[:5]).play("bruno")
    if session == "office":
        Sitting(in_one_room(hosted), session, "Sign the closing now", QUORUM[0], "Save the list")
        assert "send it at once" in Sitting(hosted, "stick:chloe", "Save the list", "Check receipts").said
        assert "send it at once" in evote("tally", "list", "stick", "--workers", 1)
        assert "signed the paper count" in evote("tally", "decrypt", "stick", *share(hosted), status=1)
    else:
        turn = QUORUM[: session == "station"]
        assert Sitting(hosted, session, "Not now", *turn, "Save the list", "Not now").has_finished
    assert len(list(Path().glob("tracking-codes-*.txt"))) == 1
    hosted.office.enter_paper([COUNT])
    if session == "alice":
        hosted.play("bruno")
        Sitting(hosted, session, "open the list")
    else:
        Sitting(hosted, session, *QUORUM, "open the list", QUORUM[0])
    assert "alice" not in hosted.office.agenda().missing("decryption-shares")
    assert hosted.office.agenda().step == "decrypt"


def test_correction_needs_its_own_statement_and_holds_back_the_minutes(paper_at) -> None:
    hosted = in_one_room(paper_at("minutes"))
    alice = Trustee.open(hosted.folder, hosted.share_file("alice"), CODE)
    alice.perform(minutes := prepare_duty(hosted.folder, "minutes", None))
    assert alice.duties() == []
    with pytest.raises(StateError, match="can be corrected until"):
        alice.destroy()
    hosted.office.enter_paper([SWAPPED], reason=REASON, opened=OPENS, closed=PAPER.ends - 60)
    with pytest.raises(StateError, match="before the minutes are signed"):
        alice.perform(minutes)
    assert [duty.act for duty in alice.duties()] == ["paper-2"]
    task = prepare_duty(hosted.folder, "paper-2", None)
    assert "before the online vote was closed" in task.summary()
    assert following(task, task.with_paper_sheets()).needs == ("paper-sheets",)
    assert hosted.office.paper_status().closing.signed_bytes() in task.lines
    assert (task.summary().count("CHANGED"), task.summary().count("Previously: Paper voting opened")) == (
        2,
        1,
    )


def test_seal_and_postponement_give_the_paper_hours(paper_at) -> None:
    office = paper_at("voting").office
    assert "The polling station opens" in str(list(describe_hours(office.election.manifest))[-1])
    later = PAPER.replace(opens=PAPER.opens + 86400, ends=PAPER.ends + 86400)
    office.extend_vote(office.election.timetable.closes + 86400, reason="An outage.", paper=later)
    summary = Proposal.read(office.folder, "amend-1", clock=lambda: OPENS).summary()
    assert summary.count("The polling station opens") == 2


def test_signer_of_the_closing_is_warned_while_people_vote_on_paper(paper_at) -> None:
    task = prepare_duty(paper_at("paper").folder, "close", None, clock=lambda: PAPER.ends - 1)
    assert "publishes the online turnout" in task.summary()
