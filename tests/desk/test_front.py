# SPDX-License-Identifier: GPL-3.0-or-later
"""What a session gets from each answer on a page, and what it leaves there to be read."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest

from evote.errors import StateError
from evote.manifest.template import small
from evote.phrases import Phrase
from evote.sessions.front import Back
from evote.sessions.guide import Leave
from support.desk_tab import NOW, Laptop
from voting_site.desk.conversation import Conversation, Line
from voting_site.desk.front import Pages
from voting_site.desk.shelf import Dossier

ASKED = Phrase("Asked")
pytestmark = pytest.mark.usefixtures("english")


@pytest.fixture
def talk(at: Laptop) -> Conversation:
    return Conversation(Dossier(at.folder / "one"), "en", "Title", small(NOW))


def answering(talk: Conversation, *answers: dict[str, object]) -> list[str]:
    """Answer the next questions at once; return a list that fills with their kinds."""
    left, kinds = list(answers), []
    talk.ask = lambda kind, *_, **__: kinds.append(kind) or left.pop(0)
    return kinds


def test_only_an_offered_way_is_an_answer(talk: Conversation) -> None:
    answering(talk, {}, {"way": "2"}, {"way": "1"}, {"way": "0"}, {"way": "-1"}, {"way": "2"})
    pages = Pages(talk)
    assert (pages.confirm(ASKED), pages.confirm(ASKED), pages.choose(ASKED, 3 * [ASKED])) == (False, True, 2)


def test_going_back_discards_a_typed_secret(talk: Conversation) -> None:
    answering(talk, {"secret": " a b "}, {"secret": "a", "back": ""})
    assert [Pages(talk).ask_hidden(ASKED) for _ in range(2)] == [" a b ", ""]


@pytest.mark.parametrize("shape", ["digest", "list", "right", "wrong", "text"])
def test_what_must_be_read_aloud_stays_until_somebody_goes_on(talk: Conversation, shape: str) -> None:
    kinds = answering(talk, {})
    talk.say(shape, "")
    Pages(talk).begin("b", ASKED, "TEST", ["a", "b", "c"])
    assert kinds == ["continue"] * (shape != "text")
    assert talk.way == [("done", "a"), ("now", "b"), ("", "c")]


def test_a_digest_is_shown_whole_in_groups_of_four(talk: Conversation) -> None:
    Pages(talk).show_digest(digest := bytes(range(32)))
    assert talk.lines == [Line("digest", [digest.hex()[at : at + 4] for at in range(0, 64, 4)])]


@pytest.mark.parametrize(
    ("failures", "shape", "verdict"), [([], "right", "VERIFIED"), (["x"], "wrong", "NOT VERIFIED")]
)
def test_a_report_marks_its_steps_and_ends_with_the_verdict(
    talk: Conversation, failures: list[str], shape: str, verdict: str
) -> None:
    step = SimpleNamespace(
        title="Step", failures=failures, shortened=[SimpleNamespace(phrase=one) for one in failures]
    )
    Pages(talk).show_report(SimpleNamespace(steps=[step], remarks=["few"], verified=not failures))
    assert [one.shape for one in talk.lines] == [shape, *["list"] * len(failures), "text", "text"]
    assert [str(one.content) for one in talk.lines[-2:]] == ["Note: few", verdict]


def test_only_a_share_may_be_downloaded_instead_of_written(at: Laptop, talk: Conversation) -> None:
    pages = Pages(talk)
    answering(
        talk, {"download": ""}, {"path": "x"}, {"typed": "", "path": "a\0"}, {"typed": "", "path": " '~/b' "}
    )
    assert pages.ask_path(ASKED, "folder") == at.machine / "b"
    answering(talk, {"download": ""}, {"back": ""})
    passing = pages.ask_path(ASKED, "home of a share")
    assert (passing.stat().st_mode & 0o777, pages.is_copy(passing / "a"), pages.is_copy(at.machine)) == (
        0o700,
        True,
        False,
    )
    with pytest.raises(Back):
        pages.ask_path(ASKED, "home of a share")


def test_an_uploaded_share_is_private_and_removed_at_the_next_menu(talk: Conversation) -> None:
    answering(talk, {"file": b"sealed"}, {"way": "0"})
    share = (pages := Pages(talk)).ask_share(ASKED, None, lambda _: None)
    assert (share.read_bytes(), share.stat().st_mode & 0o777) == (b"sealed", 0o600)
    pages.choose(ASKED, [ASKED])
    assert not share.exists()


def test_a_downloaded_share_is_removed_once_its_holder_goes_on(talk: Conversation) -> None:
    kinds, pages = answering(talk, {"download": ""}, {}), Pages(talk)
    (share := pages.ask_path(ASKED, "home of a share") / "a.share").touch()
    pages.hand_over(ASKED, share)
    assert (kinds, share.exists()) == (["place", "download"], False)


def test_a_known_share_is_asked_for_only_after_it_has_failed(at: Laptop, talk: Conversation) -> None:
    (known := at.machine / "known.share").touch()
    answering(talk, {"secret": "code"}, {"typed": "", "path": "other.share"})
    pages = Pages(talk)

    def share() -> Path:
        return pages.ask_share(ASKED, known, lambda _: None)

    pages.show_failure(ASKED)
    pages.ask_hidden(ASKED)
    assert share() == known
    pages.show_failure(ASKED)
    assert (share(), share()) == (at.machine / "other.share", known)


def test_observations_lose_their_empty_lines(talk: Conversation) -> None:
    kept = []
    answering(talk, {"text": "Un\r\n \r\nDeux"})
    assert (
        Pages(talk).ask_observations(SimpleNamespace(keep=kept.append, take_up=lambda: kept[-1]))
        == "Un\nDeux"
    )


def test_a_paused_session_stops_resting(talk: Conversation) -> None:
    talk.rest(0)
    talk.ended = True
    talk.leave()
    with pytest.raises(Leave):
        talk.rest(0)


@pytest.mark.parametrize(
    ("end", "shapes"),
    [(Leave(), []), (Leave(ASKED), ["text"]), (StateError("Refused.", check="ACT-8"), ["failure"])],
)
def test_a_session_that_stops_says_why_unless_it_was_only_paused(
    talk: Conversation, end: BaseException, shapes: list[str]
) -> None:
    def session() -> None:
        raise end

    talk.start(session)
    assert ([one.shape for one in talk.lines], talk.ended) == (shapes, not shapes)
    talk.answer("another serial", {})
    assert talk.ended == (not shapes)
    talk.leave()
    assert talk.ended
