# SPDX-License-Identifier: GPL-3.0-or-later
"""What messages and letters say of the election, of its state, and of whom to contact."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.core import mail

from evote import RecordFolder
from support.desk_data import text_of_pdf
from support.site_browser import PEOPLE
from support.site_client import Stranger

ANNA, HUGO, *_ = PEOPLE.values()
TEST = "Test election. Results are not binding."


def in_english():
    from voting_site.accounts.models import active_accounts
    from voting_site.mailings import control

    control.change_invitation(language="en")
    return control.invitation(), active_accounts().get(identifier=ANNA["identifier"])


def test_sign_in_emails_name_the_election_the_test_and_the_contact(start_site) -> None:
    site = start_site(SUPPORT_EMAIL="aide@hôpital.example", SEND_TEXT="none")
    event = RecordFolder(site.election / "record").election().manifest.event
    anna = Stranger(site)
    anna.ask(ANNA["identifier"], ANNA["number"])
    assert anna.enters(re.search(r"\d{8}", mail.outbox[0].body)[0])
    assert [sent.subject for sent in mail.outbox] == [
        f"[Test] Your sign-in code: {event}",
        f"[Test] You signed in to vote: {event}",
    ]
    for sent in mail.outbox:
        first, *_, last = sent.body.splitlines()
        assert (first, sent.message()["Reply-To"]) == (TEST, "aide@xn--hpital-ixa.example")
        assert last == "Need help? aide@xn--hpital-ixa.example, 0 800 00 00 00 (9:00 to 18:00)"


def test_letter_and_text_message_name_the_test_and_the_contact(start_site) -> None:
    from voting_site.mailings import wording

    start_site(SUPPORT_EMAIL="help@example.org", SUPPORT_PHONE="")
    invitation, anna = in_english()
    letter, text = (
        text_of_pdf(wording.letters_for(invitation, [anna])),
        wording.routes_for(invitation, anna)[1].body,
    )
    assert (letter.startswith(TEST), "Need help? help@example.org" in letter) == (True, True)
    assert (text[:7], text.splitlines()[-1]) == ("[Test] ", "Help: help@example.org")


def test_invitation_repeated_after_the_closing_does_not_ask_to_vote(site) -> None:
    from voting_site.mailings import wording

    site.clock.shift(timedelta(days=60))
    for route in wording.routes_for(*in_english()):
        assert ("Voting is over." in route.body, "Voting runs" in route.body) == (True, False)


@pytest.mark.parametrize("typed", ["", "me", "a@b.org, c@d.org", "a@b.org\nBcc: c", "é@b.org", "a@b..org"])
def test_contact_must_be_one_plain_address(typed: str) -> None:
    from voting_site.reply_address import reply_address

    with pytest.raises(ValueError, match=r"one email address|idna"):
        reply_address(typed)
