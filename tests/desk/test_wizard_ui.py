# SPDX-License-Identifier: GPL-3.0-or-later
"""The wizard's browser interface: how form answers are read and how output is displayed."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest

from evote import Report
from evote._core.manifest.templates import small_list_election
from evote.errors import StateError
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.ui import GoBack
from evote.phrases import Phrase
from evote.verify.report import Finding, Step
from support.desk_client import NOW, Laptop
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.laptop.wizard_thread import OutputLine, WizardThread
from voting_site.desk.laptop.wizard_ui import WebWizardUI

ASKED = Phrase("Asked")
pytestmark = pytest.mark.usefixtures("english")


@pytest.fixture
def talk(at: Laptop) -> WizardThread:
    return WizardThread(DeskElection(at.folder / "one"), "en", "Title", small_list_election(NOW))


def answering(talk: WizardThread, *answers: dict[str, object]) -> list[str]:
    """Answer the next questions at once; return a list that fills with their kinds."""
    left, kinds = list(answers), []
    talk.ask = lambda kind, *_, **__: kinds.append(kind) or left.pop(0)
    return kinds


def test_wizard_menu_accepts_only_offered_choices(talk: WizardThread) -> None:
    answering(talk, {}, {"way": "2"}, {"way": "1"}, {"way": "0"}, {"way": "-1"}, {"way": "2"})
    pages = WebWizardUI(talk)
    assert (pages.confirm(ASKED), pages.confirm(ASKED), pages.choose(ASKED, 3 * [ASKED])) == (False, True, 2)


def test_wizard_back_button_discards_typed_secret(talk: WizardThread) -> None:
    answering(talk, {"secret": " a b "}, {"secret": "a", "back": ""})
    assert [WebWizardUI(talk).ask_hidden(ASKED) for _ in range(2)] == [" a b ", ""]


@pytest.mark.parametrize("shape", ["digest", "list", "right", "wrong", "text"])
def test_wizard_waits_for_continue_click_after_output_to_be_read_aloud(
    talk: WizardThread, shape: str
) -> None:
    kinds = answering(talk, {})
    talk.say(shape, "")
    WebWizardUI(talk).begin_step("b", ASKED, "TEST", ["a", "b", "c"])
    assert kinds == ["continue"] * (shape != "text")
    assert talk.step_states == [("done", "a"), ("now", "b"), ("", "c")]


def test_wizard_shows_full_digest_in_groups_of_four(talk: WizardThread) -> None:
    WebWizardUI(talk).show_digest(digest := bytes(range(32)))
    assert talk.lines == [OutputLine("digest", [digest.hex()[at : at + 4] for at in range(0, 64, 4)])]


@pytest.mark.parametrize(
    ("failures", "shape", "verdict"), [([], "right", "VERIFIED"), (["x"], "wrong", "NOT VERIFIED")]
)
def test_wizard_report_marks_each_step_and_ends_with_verdict(
    talk: WizardThread, failures: list[str], shape: str, verdict: str
) -> None:
    step = Step(1, "Step", "", failures=[Finding("REC-2", "", one, Phrase(one)) for one in failures])
    WebWizardUI(talk).show_report(Report("end", "end", steps=[step], remarks=["few"]))
    assert [one.shape for one in talk.lines] == [shape, *["list"] * len(failures), "text", "text"]
    assert [str(one.content) for one in talk.lines[-2:]] == ["Note: few", verdict]


def test_wizard_path_prompt_allows_download_only_for_key_share(at: Laptop, talk: WizardThread) -> None:
    pages = WebWizardUI(talk)
    answering(
        talk, {"download": ""}, {"path": "x"}, {"typed": "", "path": "a\0"}, {"typed": "", "path": " '~/b' "}
    )
    assert pages.ask_path(ASKED, "folder") == at.machine / "b"
    answering(talk, {"download": ""}, {"back": ""})
    passing = pages.ask_path(ASKED, "share")
    assert (
        passing.stat().st_mode & 0o777,
        pages.is_temporary_copy(passing / "a"),
        pages.is_temporary_copy(at.machine),
    ) == (
        0o700,
        True,
        False,
    )
    with pytest.raises(GoBack):
        pages.ask_path(ASKED, "share")


def test_uploaded_key_share_is_private_and_deleted_at_next_menu(talk: WizardThread) -> None:
    answering(talk, {"file": b"sealed"}, {"way": "0"})
    share = (pages := WebWizardUI(talk)).ask_share_file(ASKED, None, lambda _: None)
    assert (share.read_bytes(), share.stat().st_mode & 0o777) == (b"sealed", 0o600)
    pages.choose(ASKED, [ASKED])
    assert not share.exists()


def test_downloaded_key_share_is_deleted_once_trustee_continues(talk: WizardThread) -> None:
    kinds, pages = answering(talk, {"download": ""}, {}), WebWizardUI(talk)
    (share := pages.ask_path(ASKED, "share") / "a.share").touch()
    pages.deliver_share(ASKED, share)
    assert (kinds, share.exists()) == (["folder", "download"], False)


def test_wizard_asks_again_for_remembered_key_share_file_only_after_it_fails(
    at: Laptop, talk: WizardThread
) -> None:
    (known := at.machine / "known.share").touch()
    answering(talk, {"secret": "code"}, {"typed": "", "path": "other.share"})
    pages = WebWizardUI(talk)

    def share() -> Path:
        return pages.ask_share_file(ASKED, known, lambda _: None)

    pages.show_failure(ASKED)
    pages.ask_hidden(ASKED)
    assert share() == known
    pages.show_failure(ASKED)
    assert (share(), share()) == (at.machine / "other.share", known)


def test_wizard_strips_blank_lines_from_observations(talk: WizardThread) -> None:
    kept = []
    answering(talk, {"text": "Un\r\n \r\nDeux"})
    assert (
        WebWizardUI(talk).ask_remarks(SimpleNamespace(save_draft=kept.append, load_draft=lambda: kept[-1]))
        == "Un\nDeux"
    )


def test_waiting_in_wizard_raises_quit_session_after_user_leaves(talk: WizardThread) -> None:
    talk.rest(0)
    talk.ended = True
    talk.leave()
    with pytest.raises(QuitSession):
        talk.rest(0)


@pytest.mark.parametrize(
    ("end", "shapes"),
    [
        (QuitSession(), []),
        (QuitSession(ASKED), ["text"]),
        (StateError("Refused.", check="ACT-8"), ["failure"]),
    ],
)
def test_stopped_wizard_shows_reason_unless_paused(
    talk: WizardThread, end: BaseException, shapes: list[str]
) -> None:
    def session() -> None:
        raise end

    talk.start(session)
    assert ([one.shape for one in talk.lines], talk.ended) == (shapes, not shapes)
    talk.answer("another serial", {})
    assert talk.ended == (not shapes)
    talk.leave()
    assert talk.ended
