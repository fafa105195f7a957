# SPDX-License-Identifier: GPL-3.0-or-later
"""An organiser offers further languages, and the roll gives voters theirs."""

from __future__ import annotations

import re
from pathlib import Path

import pypdfium2

from desk.test_hosted_election import SUBMIT, prepare_meeting
from support.form_client import Tab
from support.hosted_desk import hosting, mails_to
from voting_site.votes import find_vote, using_vote

ROLL = "Nom;Mail;Langue\n" + "".join(
    f"M{row};m{row}@example.org;{language}\n"
    for row, language in enumerate(("allemand", "", "it", "Klingon", "FR", "de", ""), 1)
)


def test_offered_languages_reach_invitations_letters_and_pages(tmp_path: Path) -> None:
    with hosting(tmp_path / "site") as site:
        from voting_site.accounts.models import vote_accounts
        from voting_site.mailings.individual import letters_of

        desk = prepare_meeting(site.desk).step("electors/").read(ROLL.encode())
        assert "is used instead: Klingon." in desk.step("electors/").text
        assert ("“Langue” as Language" in desk.text, "were ignored" in desk.text) == (True, False)
        assert desk.step("invitation/").page.select("[name^=offer-][checked]") == []
        desk.fill({"offer-de": True, "invitation_language": "nl"}).press("Update the preview")
        assert "Uw persoonlijke link" in desk.page.pre.text
        desk.save().press(SUBMIT)
        site.look()
        invitations = [mails_to(f"m{row}@example.org")[0] for row in range(1, 6)]
        links = [re.search(r"(?m)^(\w+) .* (https://\S+)#", text) for text in invitations]
        assert [link[1] for link in links] == ["Ihr", "Uw", "Uw", "Uw", "Votre"]
        voter = Tab(desk.application).visit(links[0][2])
        assert voter.page.h1.text == "Anmelden"
        assert [link["lang"] for link in voter.page.select("a[hreflang]")] == ["fr", "en", "nl"]
        with using_vote(find_vote("club")):
            letters = pypdfium2.PdfDocument(letters_of(list(vote_accounts().order_by("user__email")[:2])))
        german, dutch = (page.get_textpage().get_text_range() for page in letters)
        assert "So stimmen Sie ab" in german
        assert "Zo stemt u" in dutch

        desk.fill({"offer-de": False}).press("Save the languages")
        assert voter.visit(links[0][2]).page.h1.text == "Sign in"
