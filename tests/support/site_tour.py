# SPDX-License-Identifier: GPL-3.0-or-later
"""Walks through every page of the voting site, in any browser. Each yields a page's name while that page is shown."""

from __future__ import annotations

import re
from collections.abc import Iterator

from support.site_browser import Person
from support.site_stages import PASSWORD


def public_pages(person: Person) -> Iterator[str]:
    """What anybody can read."""
    person.visit()
    yield "home"
    person.click("Lists and candidates")
    person.heading("Lists and candidates")
    yield "lists"
    person.follow("main li a")
    person.reads("All lists, to print")
    yield "candidates"
    for page, title in {
        "advice": "Voting safely",
        "program": "Check the software",
        "eligibility": "Who can vote",
        "legal-notice": "Legal notice",
        "personal-data": "Personal data",
        "accessibility": "Accessibility",
    }.items():
        person.follow(f"footer a[href='/{page}/']")
        person.heading(title)
        yield page
    person.visit("/nowhere/")
    person.heading("This page does not exist")
    yield "not-found"


def signing_in(person: Person) -> Iterator[str]:
    """Both ways, with a lost identifier and a wrong code."""
    person.visit()
    person.follow(".opening .button")
    person.heading("Sign in")
    yield "sign-in"
    person.follow(".where summary")
    yield "where-to-find"
    person.click("I cannot find my voter ID")
    person.heading("Recover your voter ID")
    yield "lost-identifier"
    person.write("RPPS number", person.identity["rpps"])
    person.write("Ordre registration number", person.identity["number"])
    person.click("Send me my voter ID")
    person.reads("If both numbers are yours")
    yield "identifier-mailed"
    person.show_identity()
    yield "professional-number"
    code = person.ask_for_code()
    yield "code"
    person.write("Sign-in code", "1234 5678")
    person.click("Sign in")
    person.reads("This sign-in code is wrong")
    yield "wrong-code"
    person.write("Sign-in code", code)
    person.click("Sign in")
    person.list_ballots()
    yield "ballots"


def voting(person: Person, references: list[str]) -> Iterator[str]:
    """Cast every ballot, check the first, and leave; the references are added to a list."""
    contests = person.identity["contests"].split(";")
    person.open_ballot(contests[0])
    person.reads("Choose one list, or vote blank.")
    address = person.run("return location.pathname")
    yield "choice"
    person.choose("olivier")
    person.reads("Confirm my vote")
    yield "recap"
    references.append(person.confirm())
    code = person.text("#receipt .code")
    yield "acknowledgement"
    for _ in contests[1:]:
        person.copy_reference()
        person.reads("Copied")
        person.click("Go to the next ballot")
        person.choose("blank")
        references.append(person.confirm())
    person.copy_reference()
    person.reads("Copied")
    person.forget_shown_receipts()
    person.visit(address)
    person.reads("The attendance list shows that you have voted. Your vote is final")
    yield "voted"
    person.click("Send the proof")
    person.reads("Your proof of voting was sent to")
    yield "attendance"
    person.click("Back to my ballots")
    person.heading("You have finished voting.")
    yield "all-voted"
    person.open_profile()
    yield "profile"
    person.click("Sign out")
    person.heading("You are signed out")
    yield "signed-out"
    person.click("Check that your ballot is in the box")
    person.heading("Check a ballot")
    yield "proof"
    check(person, code[:-1], "This tracking code is mistyped")
    yield "proof-mistyped"
    check(person, references[-1], "Your ballot was found")
    yield "proof-recorded"
    person.click("Check a proof of voting")
    person.heading("Check a proof of voting")
    yield "attendance-check"


def check(person: Person, typed: str, verdict: str) -> None:
    """Check a reference or a code on the page that is open."""
    person.write("Tracking code or ballot reference", typed)
    person.follow("#check button:enabled")
    person.reads(verdict)


def the_guide(person: Person, references: list[str]) -> Iterator[str]:
    """All that a voter sees while the vote is open."""
    yield from public_pages(person)
    yield from signing_in(person)
    yield from voting(person, references)


def after_the_count(person: Person, reference: str) -> Iterator[str]:
    """The results, and one's own ballot among those counted."""
    person.visit()
    person.reads("The votes have been counted.")
    yield "after"
    person.click("See the results")
    person.heading("Minutes and downloads")
    yield "results"
    person.visit("/proof/")
    check(person, reference, "Your ballot is in the ballot box")
    yield "proof-counted"


def entering_the_office(person: Person, name: str, role: str) -> Iterator[str]:
    """Become an officer, and sign in for the first time."""
    made = person.site.manage("make_officer", name, "--role", role, "--password-alone")
    person.visit("/office/")
    person.heading("Election office")
    yield "office-sign-in"
    person.page.fill("[name=username]", name)
    person.page.fill("[name=password]", re.search(r"first sign-in: (\S+)", made)[1])
    person.click("Sign in")
    person.heading("Choose your password")
    yield "office-password"
    for field in ("new_password1", "new_password2"):
        person.page.fill(f"[name={field}]", PASSWORD)
    person.click("Save my password")


def the_office(person: Person) -> Iterator[str]:
    """The help desk's pages, then the bureau's; in Chromium alone."""
    yield from entering_the_office(person, "assistance", "help-desk")
    person.heading("Look up a tracking code")
    yield "help-desk"
    person.visit("/bureau/")
    person.heading("You cannot open this page")
    yield "forbidden"
    person.visit("/help-desk/identifiers/")
    person.write("Name or number", person.identity["number"])
    person.click("Find the voter")
    person.reads("Resend the voter ID")
    yield "accounts"
    person.click("Resend the voter ID")
    person.reads("The voter ID was sent")
    person.click("Sign out")
    person.heading("You are signed out")
    list(entering_the_office(person, "president", "bureau"))
    person.click("Run a check now")
    person.reads("No anomaly found")
    yield "bureau"
    person.click("Look up whether a voter has voted")
    person.write("Professional number, or number on the roll", person.identity["number"])
    person.click("Find the voter")
    person.click("Show attendance, and log it")
    person.page.locator(".verdict").wait_for()
    yield "bureau-attendance"
