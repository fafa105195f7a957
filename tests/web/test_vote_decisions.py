# SPDX-License-Identifier: GPL-3.0-or-later
"""Each decision on a `Vote` takes effect, says whom it awaits, or raises (RMT-21)."""

from __future__ import annotations

import errno
from collections.abc import Iterator
from datetime import timedelta
from importlib import import_module
from pathlib import Path
from unittest.mock import Mock, patch
from uuid import UUID

import pytest

from evote import Choice, KeyPolicy
from evote.errors import ParameterError, StateError
from evote.manifest import Contest
from evote.testing import Sandbox
from evote.web import Tie
from support.embedded import MEMBERS, Host, hosting
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft

SERVER = KeyPolicy.server_held("The club")
DAY = 86_400
REASON = "A power cut."


@pytest.fixture
def notify() -> Mock:
    return Mock()


@pytest.fixture
def host(tmp_path: Path, notify: Mock) -> Iterator[Host]:
    with hosting(tmp_path / "votes", notify=notify) as made:
        yield made


def told(notify: Mock, kind: str) -> list:
    return [call.args[0] for call in notify.call_args_list if call.args[0].kind == kind]


def argument_at_fault(call, *given, **named) -> str:
    with pytest.raises(ParameterError) as refused:
        call(*given, **named)
    return refused.value.argument


def test_extension_survives_a_late_scheduler_and_one_by_the_office_lapses_with_an_alert(host, notify) -> None:
    vote = host.open()
    for wrong in (vote.closes, vote.closes + timedelta(days=3650), vote.closes.replace(tzinfo=None), None):
        assert argument_at_fault(vote.extend_vote, wrong, reason=REASON) == "closes"
    assert argument_at_fault(vote.extend_vote, CLOSES + DAY, reason=" ") == "reason"
    vote.extend_vote(CLOSES + DAY, reason=REASON)
    host.at(GRACE_ENDS + 1)
    assert vote.status().stage == "voting"

    vote.office.extend_vote(CLOSES + 2 * DAY, reason=REASON)
    host.at(GRACE_ENDS + DAY + 1)
    assert (vote.status().stage, [alert.kind for alert in vote.status().alerts]) == ("ended", ["lapsed"])
    host.at(host.clock.now + DAY - 1)
    host.at(vote.idle_until())
    assert not vote.status().alerts
    assert ["The extension" in one.text for one in told(notify, "lapsed")] == [True]


def test_decision_that_the_server_cannot_sign_raises_and_can_be_repeated_at_once(host) -> None:
    vote = host.open(draft=hosted_draft(SERVER, early_closing=True))
    with patch("evote.office.remote.steps.prepare_duty", side_effect=OSError(errno.ENOSPC, "")):
        with pytest.raises(StateError, match=r"was withdrawn.*No space"):
            vote.extend_vote(CLOSES + DAY, reason=REASON)
        for decide in (vote.close_early, vote.cancel_vote):
            with pytest.raises(StateError, match="keeps trying"):
                decide(reason=REASON)
            vote.withdraw_decision()
    assert vote.closes.timestamp() == CLOSES
    vote.extend_vote(CLOSES + DAY, reason=REASON)
    assert (vote.closes.timestamp(), vote.status().alerts) == (CLOSES + DAY, ())


def test_server_accepts_software_at_once_and_its_alert_names_no_trustees(host, notify) -> None:
    vote = host.open()
    with patch.object(import_module("evote.software"), "software_digest", return_value=bytes(32)):
        host.at(OPENS + 3600)
        assert ["trustees" in one.text for one in told(notify, "software")] == [False]
        vote.extend_vote(CLOSES + DAY, reason=REASON)
        vote.accept_software(reason="An upgrade.")
        assert (vote.office.election.software.digest, vote.status().alerts) == (bytes(32), ())


def test_trustees_are_awaited_and_the_organiser_hears_of_each_lapse(host, notify) -> None:
    vote, trustees = host.create(draft=hosted_draft(early_closing=True)), host.trustees("agm")
    trustees.run_until("voting")
    vote.close_early(OPENS + 600, reason=REASON)
    host.at(OPENS + 600)
    vote.extend_vote(CLOSES + DAY, reason=REASON)
    host.at(OPENS + 600)
    assert vote.closes.timestamp() == CLOSES
    assert tuple(one.recipients[0] for one in told(notify, "sign")[-3:]) == vote.status().awaited
    with pytest.raises(StateError, match=r"withdraw it first\.$"):
        vote.cancel_vote(reason=REASON)
    trustees.play("alice", "bruno")
    assert vote.closes.timestamp() == CLOSES + DAY
    with pytest.raises(StateError, match="No decision"):
        vote.withdraw_decision()

    vote.extend_vote(CLOSES + 2 * DAY, reason=REASON)
    host.at(CLOSES + DAY)
    assert ["early closing" in one.text for one in told(notify, "lapsed")] == [True, False]
    with pytest.raises(StateError, match="has passed"):
        vote.extend_vote(CLOSES + 2 * DAY, reason=REASON)


@pytest.mark.parametrize(
    "policy", [SERVER, pytest.param(None, marks=pytest.mark.e2e)], ids=["server", "trustees"]
)
def test_lots_are_recorded_with_what_the_vote_returns(host, policy, caplog) -> None:
    contest = Contest.of_lists("Council", {"Together": ["First"], "Renewal": ["Second"]}, seats=1)
    vote, played = host.create(draft=hosted_draft(policy, contests=[contest])), host.trustees("agm")
    tie = Tie("council", "Council", {"together": "Together", "renewal": "Renewal"})
    order, witnesses = ["renewal", "together"], ["Ada Roy"]
    assert (vote.lists_to_draw(), vote.open_ties()) == ((tie,), ())
    vote.draw_by_hand(tie.id, list(tie.options), witnesses=witnesses)
    played.run_until("tie", votes=order)
    host.at(host.clock.now)
    assert (vote.lists_to_draw(), vote.open_ties()) == ((), (tie,))
    assert "evote draw" not in caplog.text

    form = {"contest": tie.id, "order": order, "witnesses": witnesses}
    mistakes = {
        "contest": ["board"],
        "order": [order[:1] * 2],
        "witnesses": ["Ada", [" "], ["A" * 9999]],
        "remark": ["a" * 99999],
    }
    for argument, values in mistakes.items():
        for wrong in values:
            assert argument_at_fault(vote.draw_by_hand, **form | {argument: wrong}) == argument
    with pytest.raises(ParameterError, match="ids once: renewal, together"):
        vote.draw_by_hand(tie.id, list(tie.options.values()), witnesses=witnesses)
    assert list(vote.draw_by_hand(**form).order) == order
    with pytest.raises(StateError, match="No tie"):
        vote.draw_by_hand(tie.id, order[::-1], witnesses=witnesses)
    host.at(host.clock.now)
    assert vote.status().stage == ("ended" if policy else "minutes")


def test_each_new_tie_is_told_once_and_the_first_drawn_gets_the_seat(host, notify) -> None:
    contests = [
        Contest.of_lists("Titulaires", {"A": ["Both"], "B": ["Other"]}, seats=1),
        Contest.of_lists("Suppléants", {"A": ["Both", "Next"], "B": ["Last"]}, seats=1),
        Contest.of_lists("Council", {"A": ["One"], "B": ["Two"]}, seats=1),
    ]
    draft = hosted_draft(SERVER, contests=contests, proxy_limit=1)
    rows = [{"voter_id": voter, "contests": [one.id for one in contests]} for voter in MEMBERS]
    with Sandbox(host.votes) as sandbox:
        vote = host.votes.create("agm", draft, voters=rows, prepare=lambda new: new.add_proxy("2", "1"))
        sandbox.open("agm")
        with pytest.raises(ParameterError, match="contest must be one of"):
            sandbox.cast("agm", 1, Choice.list("a"))
        for contest in contests:
            sandbox.cast("agm", 1, Choice.list("a"), contest=contest.id)
            sandbox.cast("agm", 2, Choice.list("b"), contest=contest.id, holder=1)
        assert (vote.state_of(1), vote.state_of(2)) == ("voted", "represented")
        sandbox.count("agm")
        for tie, order, times in (("council", "ba", 1), ("titulaires", "ab", 1), ("suppleants", "ab", 2)):
            assert len(told(notify, "tie")) == times
            vote.draw_by_hand(tie, list(order), witnesses=["Ada Roy"])
            host.votes.tick()
        outcomes = [result.questions[0].outcome for result in host.votes.results("agm").values()]
    elected = [name for outcome in outcomes for one in outcome.lists for name in one.elected]
    assert (elected, len({one.id for one in told(notify, "tie")})) == (["Both", "Next", "Two"], 2)


def test_new_software_awaits_a_quorum_of_trustees(host, notify) -> None:
    vote, trustees = host.create(draft=hosted_draft()), host.trustees("agm")
    trustees.run_until("voting")
    for person in vote.status().participants:
        vote.issue_token(person.id)
    with patch.object(import_module("evote.software"), "software_digest", return_value=bytes(32)):
        vote.accept_software(reason="An upgrade.")
        host.at(OPENS + 600)
        assert tuple(one.recipients[0] for one in told(notify, "sign")) == vote.status().awaited != ()
        for trustee, is_accepted in (("alice", False), ("bruno", True)):
            trustees.play(trustee)
            assert (vote.office.election.software.digest == bytes(32)) == is_accepted
        assert vote.status().alerts == ()


def test_proxies_take_exact_ids_until_the_opening(host) -> None:
    vote = host.create()
    vote.allow_proxies(1)
    vote.submit()
    host.at(START)
    assert argument_at_fault(vote.add_proxy, "01", "2") == "giver"
    assert argument_at_fault(vote.add_proxy, "1", "Bo Duc") == "holder"
    vote.add_proxy("1", "2")
    host.at(OPENS)
    assert vote.proxies() == {"1": "2"}
    with pytest.raises(StateError, match="has opened"):
        vote.add_proxy("3", "4")
    vote.revoke_proxy("1")
    assert vote.proxies() == {}


def test_revoking_by_a_wrong_id_says_what_is_wrong(host) -> None:
    vote = host.create()
    vote.allow_proxies(1)
    vote.add_proxy("1", "2")
    assert argument_at_fault(vote.revoke_proxy, "01") == "giver"
    with pytest.raises(ParameterError, match="Nobody on the roll"):
        vote.revoke_proxy("Ada Roy")
    with pytest.raises(ParameterError, match="not its holder"):
        vote.revoke_proxy("2")
    assert vote.proxies() == {"1": "2"}


def test_refusal_of_a_late_proxy_limit_names_a_way_that_works(host) -> None:
    vote = host.votes.create("agm", hosted_draft(SERVER), voters=MEMBERS)
    host.at(START)
    with pytest.raises(StateError, match=r"prepare .* change"):
        vote.allow_proxies(1)
    vote.change(reason="Proxies are allowed.", prepare=lambda new: new.allow_proxies(1))
    vote.add_proxy("1", "2")
    host.at(OPENS)
    assert vote.state_of("1") == "represented"


def test_proxies_take_primary_keys_as_the_roll_does(host) -> None:
    key = UUID(int=7)
    vote = host.votes.create(
        "agm",
        hosted_draft(SERVER),
        voters={1: "Ada Roy", key: "Bo Duc"},
        prepare=lambda new: new.allow_proxies(1),
    )
    for giver, holder in ((1, key), (key, 1)):
        vote.add_proxy(giver, holder)
        assert vote.proxies() == {str(giver): str(holder)}
        vote.revoke_proxy(giver)


def test_refusals_can_be_shown_in_a_form(host) -> None:
    contest = Contest.of_lists("Council", {"Together": ["First"]}, seats=1)
    vote = host.votes.create("agm", hosted_draft(SERVER, contests=[contest]), voters=MEMBERS)
    for decide in (vote.change, vote.cancel_vote):
        with pytest.raises(ParameterError, match="on one line"):
            decide(reason="A power\r\ncut.")
    host.at(OPENS)
    with pytest.raises(StateError, match="its voters"):
        vote.change(voters=MEMBERS | {"5": "Eve Noy"}, reason="A new member.")
    host.cast("1", "together")
    host.count()
    with pytest.raises(StateError, match="no second round") as refused:
        vote.second_round("again")
    assert str(vote.office.folder) not in str(refused.value)


def test_deleted_vote_says_so_and_leaves_no_folder(host) -> None:
    vote = host.open()
    later = vote.closes + timedelta(hours=1)
    host.votes.delete("agm")
    for call in (vote.status, lambda: vote.closes, lambda: vote.extend_vote(later, reason=REASON)):
        with pytest.raises(StateError, match="no longer a vote called agm"):
            call()
    assert not (host.folder / "elections/agm").exists()
