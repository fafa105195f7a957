# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees of `Elections`: who holds the key after a change, their links, their ids, and what they are told."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch
from uuid import UUID

import pytest

from evote import Choice, Draft, KeyPolicy, ParameterError
from evote.manifest import Contest
from evote.office.remote.refusal import ExchangeRefusal
from evote.storage import read_files
from evote.testing import Sandbox
from evote.web import Notification, Vote
from support.embedded import MEMBERS, Host, hosting
from support.hosted import hosted_draft

ACCOUNTS = {"j.smith": "Jo Smith", "ada@example.org": "Ada Roy", 7: "Cy Lam"}
IDS = ["j-smith", "ada-example-org", "7"]
SERVER = KeyPolicy.server_held("The club")
UNFILLED = Contest.of_lists("Council", {"Together": ["First"]}, seats=2)


def draft(policy: KeyPolicy | None = None, **fields: object):
    return hosted_draft(policy or KeyPolicy.of(ACCOUNTS, threshold=2), **fields)


class Mail:
    """A host's `notify`, which sends links as the guide's does."""

    def __init__(self) -> None:
        self.told: list[Notification] = []
        self.tokens: dict[str, str] = {}
        self.sends_links, self.failures = True, 0

    def __call__(self, notification: Notification) -> None:
        if notification.kind == "link" and self.sends_links:
            (account,) = notification.accounts
            token = self.votes[notification.vote].issue_token(account)
            if self.failures:
                self.failures -= 1
                raise ConnectionError
            self.tokens[account] = token
        self.told.append(notification)

    def take(self, kind: str) -> list[str]:
        """Tick, and return who has been told this since the last such call."""
        self.votes.tick()
        taken = [one for one in self.told if one.kind == kind]
        self.told = [one for one in self.told if one.kind != kind]
        self.texts = [one.text for one in taken]
        return [account for one in taken for account in one.accounts or ["organiser"]]


@pytest.fixture
def mail() -> Mail:
    return Mail()


@pytest.fixture
def host(tmp_path: Path, mail: Mail) -> Iterator[Host]:
    with hosting(tmp_path / "votes", notify=mail, languages=["en"]) as made:
        mail.votes = made.votes
        yield made


@pytest.fixture
def vote(host: Host) -> Vote:
    return host.votes.create("agm", draft(), voters=MEMBERS)


def choices(vote: Vote) -> tuple[str, bool, bool]:
    return vote.status().meeting, vote.uses_own_copy(), vote.status().stores_shares


def distrust_server(vote: Vote) -> None:
    vote.open_key_meeting(own_copy=True, store_shares=False)


def test_key_goes_to_the_server_only_on_request_and_the_trustees_are_told(host, vote, mail) -> None:
    """RMT-21."""
    assert mail.take("link") == list(map(str, ACCOUNTS))
    before = read_files(vote.office.folder)
    for call in (
        lambda: vote.change(draft=draft(SERVER), reason="A typo."),
        lambda: vote.change(draft=draft(SERVER), reason="A typo.", accept_server_key="no"),
        lambda: vote.change(reason="A typo.", prepare=lambda one: one.change(draft=draft(SERVER), reason="")),
    ):
        with pytest.raises(ParameterError, match="accept_server_key=True") as refusal:
            call()
        assert refusal.value.argument == "draft"
    assert read_files(vote.office.folder) == before

    vote.change(draft=draft(SERVER), reason="The trustees have resigned.", accept_server_key=True)
    assert mail.take("removed") == list(map(str, ACCOUNTS))
    assert "The server now holds the key" in mail.texts[0]
    assert (vote.status().server_held, vote.status().stage, mail.take("removed")) == (True, "scheduled", [])

    former = mail.tokens["j.smith"]
    vote.change(draft=draft(), reason="They are back.")
    assert mail.take("link") == list(map(str, ACCOUNTS))
    assert vote.identify(mail.tokens["j.smith"]) == "j-smith"
    with pytest.raises(ExchangeRefusal):
        vote.identify(former)


def test_only_a_removed_trustee_is_told_and_only_a_void_link_is_replaced(vote: Vote, mail: Mail) -> None:
    mail.take("link")
    # Ada's name is corrected, and another account comes to have Jo's id.
    others = {"J.Smith": "Jo Smith", "ada@example.org": "Ada Roi", 7: "Cy Lam"}
    vote.change(draft=draft(KeyPolicy.of(others, threshold=2)), reason="Another trustee.")
    assert (mail.take("removed"), mail.take("link")) == (["j.smith"], ["J.Smith", "ada@example.org"])
    vote.change(draft=vote.draft.replace(title="New"), reason="A typo.")  # its policy comes from a file
    assert (mail.take("removed"), mail.take("link")) == ([], [])
    assert vote.identify(vote.issue_token("J.Smith")) == "j-smith"
    vote.revoke_token("ada@example.org")
    assert "ada@example.org" not in mail.take("link")


def test_another_account_with_the_same_id_and_name_leads_to_a_new_key(host, vote: Vote, mail: Mail) -> None:
    mail.take("link")
    host.trustees("agm").deal_on_laptop()
    others = {"J.Smith": "Jo Smith", "ada@example.org": "Ada Roy", 7: "Cy Lam"}
    vote.change(draft=draft(KeyPolicy.of(others, threshold=2)), reason="A wrong account.")
    assert (mail.take("removed"), mail.take("link"), vote.status().meeting) == (
        ["j.smith"],
        ["J.Smith"],
        "online",
    )


@pytest.mark.parametrize("step", ["Office.revise", "_update_trustees"])
def test_interrupted_change_tells_nobody_who_never_was_a_trustee(vote: Vote, mail: Mail, step: str) -> None:
    mail.take("link")
    first = vote.draft
    others = KeyPolicy.of({"x.y": "Xi Yu", "ada@example.org": "Ada Roy", 7: "Cy Lam"}, threshold=2)
    with (
        patch(f"evote.web.elections.setup.change.{step}", side_effect=KeyboardInterrupt),
        pytest.raises(KeyboardInterrupt),
    ):
        vote.change(draft=draft(others), reason="Another trustee.")
    vote.change(draft=Draft.from_bytes(first.to_bytes()), reason="As before.")
    assert (mail.take("removed"), mail.take("link")) == ([], [])
    assert vote.identify(mail.tokens["j.smith"]) == vote.identify(vote.issue_token("j.smith"))


def test_another_vote_can_take_the_policy_with_its_accounts(host: Host, vote: Vote, mail: Mail) -> None:
    mail.take("link")
    (group,) = vote.draft.policy.groups
    members = [member.replace(role="delegate") for member in group.members]
    policy = vote.draft.policy.replace(groups=[group.replace(members=members)])
    host.votes.create("other", draft(policy, origin="club.example.org/other"), voters=MEMBERS)
    assert mail.take("link") == list(map(str, ACCOUNTS))


def test_trustees_are_told_of_a_change_through_the_office_and_in_an_earlier_releases_vote(vote, mail) -> None:
    (vote.office.folder / "private/exchange/trustee-accounts.json").unlink()
    vote.change(draft=draft(KeyPolicy.of({"a": "A", "b": "B", 7: "Cy Lam"}, threshold=2)), reason="Others.")
    assert mail.take("removed") == IDS[:2]
    vote.unfreeze()
    vote.office.revise(draft(SERVER))
    vote.submit()
    assert mail.take("removed") == ["a", "b", "7"]


def test_host_uses_its_own_ids_and_released_fields_keep_the_policys(host, vote: Vote, mail: Mail) -> None:
    host.votes.tick()
    joins = [one for one in mail.told if one.kind == "join"]
    assert [(*one.recipients, *one.accounts) for one in joins] == list(
        zip(IDS, map(str, ACCOUNTS), strict=True)
    )
    assert list(vote.status().awaited) == [member.id for _, member in vote.draft.policy.members] == IDS
    assert vote.draft.policy == draft().policy
    assert b"j.smith" not in draft().to_bytes()
    for given, trustee in (*zip(ACCOUNTS, IDS, strict=True), ("j-smith", "j-smith")):
        assert vote.identify(vote.issue_token(given)) == trustee
    for stranger in ("J.Smith", "j_smith", UUID(int=7), None):
        with pytest.raises(ParameterError, match="No trustee"):
            vote.issue_token(stranger)


def test_link_is_asked_for_again_if_its_mail_fails_even_by_another_process(host, vote, mail) -> None:
    mail.failures = 3
    assert mail.take("link") == []
    vote.revoke_token(7)
    mail.tokens["ada@example.org"] = vote.issue_token("ada@example.org")  # the organiser hands it over
    with hosting(host.folder, notify=mail) as restarted:
        mail.votes = restarted.votes
        assert (mail.take("link"), mail.take("link")) == (["j.smith"], [])
    assert [vote.identify(token) for token in mail.tokens.values()] == ["ada-example-org", "j-smith"]
    assert [str(alert.text).partition(": ")[2] for alert in vote.status().alerts] == ["Cy Lam."]


def test_trustee_without_a_link_is_an_alert_and_a_revoked_link_is_not_replaced(host, vote, mail) -> None:
    """RMT-19."""
    mail.sends_links = False
    host.votes.tick()
    assert (mail.take("link"), mail.take("no-link")) == (list(map(str, ACCOUNTS)), ["organiser"])
    for account in ACCOUNTS:
        vote.issue_token(account)
    assert (mail.take("link"), vote.status().alerts) == ([], ())
    vote.revoke_token("j.smith")
    assert (mail.take("link"), [alert.kind for alert in vote.status().alerts]) == ([], ["no-link"])
    assert any(one.endswith("issue_token, to: j.smith.") for one in host.votes.check())
    vote.issue_token(vote.STATION)
    assert (mail.take("link"), vote.status().alerts) == ([], ())


def test_change_keeps_the_choices_of_the_key_meeting_and_takes_those_of_prepare(
    host: Host, vote: Vote
) -> None:
    """RMT-27."""
    vote.change(reason="Own copies.", prepare=distrust_server)
    assert choices(vote) == ("online", True, False)
    vote.cancel_key_meeting()
    host.votes.tick()
    vote.change(reason="An observer.", prepare=lambda one: one.open_key_meeting(observers=["Olga"]))
    assert (choices(vote), len(vote.status().participants)) == (("online", True, False), 4)
    host.trustees("agm").deal_on_laptop(own_copy=True, store_shares=False)
    vote.change(reason="A typo.", draft=draft(title="New"), prepare=distrust_server)
    host.votes.tick()
    assert vote.status().stage == "drill"  # they keep their key
    vote.change(draft=draft(KeyPolicy.of(ACCOUNTS | {"di": "Di Li"}, threshold=3)), reason="A trustee.")
    host.votes.tick()
    assert choices(vote) == ("online", True, False)


def test_sandbox_plays_trustees_through_two_rounds_and_none_destroys_a_share_early(host: Host, mail) -> None:
    """ARC-6."""
    with Sandbox(host.votes) as sandbox:
        vote = host.votes.create(
            "agm", draft(contests=[UNFILLED], checking_minutes=60), voters=MEMBERS, prepare=distrust_server
        )
        sandbox.open("agm")
        sandbox.cast("agm", 1, Choice.list("together"))
        vote.extend_vote(int(vote.closes.timestamp()) + 7200, reason="A power cut.")
        sandbox.count("agm")
        assert (vote.status().server_held, len(vote.office.election.amendments)) == (False, 1)
        assert (mail.take("result"), mail.take("destroy")) == (["organiser"], [])
        mail.take("link")

        with pytest.raises(ParameterError, match="accept_server_key"):
            vote.second_round(
                "other", prepare=lambda one: one.change(draft=one.draft.replace(policy=SERVER), reason="")
            )
        contests = [Contest.of_lists("Council", {"Together": ["Second"]}, seats=1)]
        second = vote.second_round(
            "second", prepare=lambda one: one.change(draft=one.draft.replace(contests=contests), reason="")
        )
        assert (mail.take("link"), choices(second)) == (list(map(str, ACCOUNTS)), ("online", True, False))
        assert second.identify(mail.tokens["j.smith"]) == "j-smith"

        vote.close_file(by="Ada Roy")
        assert mail.take("destroy") == list(map(str, ACCOUNTS))
        with hosting(sandbox.folder, notify=mail) as restarted:
            restarted.at(sandbox.now.timestamp())
        assert (mail.take("destroy"), mail.take("removed")) == ([], [])


def test_title_that_was_copied_follows_a_correction(host: Host, vote: Vote, mail: Mail) -> None:
    vote.change(draft=vote.draft.replace(title="Corrected"), reason="A typo.")
    mail.take("join")
    assert (vote.draft.event, {text.split("\n")[0] for text in mail.texts}) == ("Corrected", {"Corrected"})
    vote.change(draft=vote.draft.replace(event="Its own name"), reason="A name.")
    vote.change(draft=vote.draft.replace(title="The club"), reason="A title.")
    assert (vote.draft.event, vote.title) == ("Its own name", "The club")


def test_trustee_is_asked_to_open_their_link_only_once_it_has_been_sent(vote, mail) -> None:
    mail.failures = 1
    (late,) = set(map(str, ACCOUNTS)) - set(mail.take("join"))
    assert (mail.take("join"), mail.tokens.keys() >= {late}) == ([late], True)
