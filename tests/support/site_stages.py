# SPDX-License-Identifier: GPL-3.0-or-later
"""Folders of the voting site, each with an election at one stage and the site's database. They are built once per run.

All are made on a stopped clock: the vote lasts from `OPENS` for an hour.
"""

from __future__ import annotations

import io
import shutil
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine
from django.core.management import call_command
from django.utils import timezone

from evote import Office
from evote._core.manifest.hospital_election_drafts import hospital_draft, invented_demonstration_draft
from evote._core.record.ballot_reference import Receipt, Reference
from evote.box import BallotBox
from evote.manifest import Section
from evote.office import EligibilityRules, read_roll
from evote.office.setup.candidate_list_editing import attach_text
from evote.office.setup.sealing import seal_election
from evote.testing.demo.scripted_bureau import hold_ceremony, hold_tally
from evote.web._hosting.result_publishing import publish
from support import all_question_kinds, edge_case_election, honest_server, preference_election
from support.credentials import Issuer
from support.django_in_process import configured, site_environment
from support.folders import copy_folder
from support.shared import built_once
from voting_site.demo import HEADER, NO_SYNTHETIC_VOTERS, VOTERS, make_election, make_from_draft

OPENS = int(datetime(2026, 3, 17, 9, tzinfo=UTC).timestamp())
NOW, CLOSES, DAY_BEFORE = OPENS + 60, OPENS + 3600, OPENS - 86_400
HOSPITAL_FILES = Path(__file__).parents[2] / "examples" / "hospital"
CROWD = [f"v{number}" for number in range(20)]
WITHOUT_ACCOUNT = ["0012", "1005", "1006", "member", *CROWD]
"""On the roll of the contest `cd`, beside the demonstration's four voters."""
MANY = [
    dict(zip(HEADER.split(","), row.split(","), strict=True))
    for row in (
        f"{2000 + n},VOTER{n:03},{50000 + n},Voter {n},+33 6 00 00 01 {n:02},,,cspm-1;csn,{20000000000 + n}"
        for n in range(40)
    )
]
"""The voters of the stage `many-voters`, whose grace period is `SHORT_GRACE` seconds: less than a session."""
SHORT_GRACE = 120
FEW = MANY[:5]
OFFICERS = {"member": "bureau", "cell": "supervision", "helper": "help-desk"}
PASSWORD = "one that she chose herself"


def stage(factory: pytest.TempPathFactory, name: str) -> Path:
    """Return the folder of a stage. Copy it before changing anything."""
    earlier, step = _STEPS[name]
    start = stage(factory, earlier) if earlier else None

    def build(folder: Path) -> None:
        if start:
            copy_folder(start, folder)
        with time_machine.travel(moment_of(name), tick=False):
            step(folder)

    return built_once(factory, f"site-{name}", build)


def moment_of(name: str) -> int:
    return DAY_BEFORE if name in ("sealed", "sections") else NOW


def cast(election: Path, voter: str, contest: str = "cspm-1", choice: str = "blank") -> Receipt:
    """Vote, and publish the ballot."""
    with BallotBox.open(election) as box:
        receipt = box.cast(voter, honest_server.encrypt(box, voter, contest, choice).to_bytes())
        box.publish(forced=True)
    return receipt


def receipt_in(folder: Path, name: str) -> Receipt:
    """Return a receipt of the stage `voted` or a later one: `kept` is in the log, `lost` was cast into a copy of the box."""
    reference, code = (folder / f"{name}.receipt").read_text().split()
    return Receipt(Reference.parse(reference), code)


def close(folder: Path) -> None:
    with BallotBox.open(folder / "election") as box:
        box.close_vote()


def count(folder: Path) -> None:
    close(folder)
    hold_tally(folder / "election", workers=1)


def _seal(folder: Path) -> None:
    others = "".join(f"{voter},,,A {voter},,,,cd,\n" for voter in WITHOUT_ACCOUNT)
    make_election(folder / "election", "toy-512", VOTERS + others, opens_in=OPENS - DAY_BEFORE)
    (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
    _make_accounts(folder)


def _make_accounts(folder: Path) -> None:
    with configured(site_environment(folder)):
        from django.contrib.auth.models import User

        said = io.StringIO()
        call_command("load_accounts", str(folder / "voters.csv"), stdout=said, stderr=said)
        for name, role in OFFICERS.items():
            call_command("make_officer", name, role=role, all_votes=True, password_alone=True, stdout=said)
            officer = User.objects.get(username=name)
            officer.set_password(PASSWORD)
            officer.last_login = timezone.now()
            officer.save()


def open_vote(folder: Path) -> None:
    with BallotBox.open(folder / "election") as box:
        box.open_vote()


def _vote(folder: Path) -> None:
    election = folder / "election"
    kept = cast(election, "1001")
    cast(election, "1003", "cspm-3", "cedre-saule")
    lost = cast(copy_folder(election, folder / "copy"), "1002", "csn")
    shutil.rmtree(folder / "copy")
    for name, receipt in {"kept": kept, "lost": lost}.items():
        (folder / f"{name}.receipt").write_text(f"{receipt.reference} {receipt.code}")


def _with_public_log(folder: Path) -> None:
    draft = invented_demonstration_draft(OPENS, "toy-512", 5)
    draft = draft.replace(publication=draft.publication.replace(audience="public"))
    make_election(folder / "election", "toy-512", draft=draft)
    (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
    _make_accounts(folder)


def _with_sections(folder: Path) -> None:
    """Seal the demonstration with two sections in `csn`, each a unit. Only Anna is in the first."""
    draft = invented_demonstration_draft(OPENS, "toy-512", 5)
    sections = [Section.make(id=name.lower(), name=name) for name in ("Nord", "Sud")]
    contests = [one.replace(sections=sections) if one.id == "csn" else one for one in draft.contests]
    whole = next(one for one in draft.counting.units if one.id == "csn")
    units = [one for one in draft.counting.units if one != whole]
    units.append(whole.replace(id="csn-nord", sections=["nord"], merge_into="csn-sud"))
    units.append(whole.replace(id="csn-sud", sections=["sud"]))
    draft = draft.replace(contests=contests, counting=draft.counting.replace(units=units))
    voters = VOTERS.replace(";csn", ";csn:sud").replace("csn:sud", "csn:nord", 1)
    make_election(folder / "election", "toy-512", voters, opens_in=OPENS - DAY_BEFORE, draft=draft)
    (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
    _make_accounts(folder)


def _with_hospital_files(folder: Path) -> None:
    """Open the hospital doctors' election from the example files. Its accounts are left to the test."""
    election, candidates = folder / "election", HOSPITAL_FILES / "candidats.csv"
    office = Office.create(election, hospital_draft(OPENS).replace(parameters="toy-512"))
    office.import_lists(candidates.read_bytes(), professions=HOSPITAL_FILES / "professions")
    personnel = (HOSPITAL_FILES / "personnel.csv").read_bytes()
    office.import_roll(read_roll(personnel, office.draft, EligibilityRules.of_cspm_2024()))
    hold_ceremony(election)
    seal_election(election, reason="")
    open_vote(folder)


def _with_many_voters(folder: Path) -> None:
    draft = invented_demonstration_draft(OPENS, "toy-512", 5)
    draft = draft.replace(timetable=draft.timetable.replace(grace_ends=CLOSES + SHORT_GRACE))
    voters = "\n".join([HEADER, *(",".join(one.values()) for one in MANY), ""])
    make_election(folder / "election", "toy-512", voters, draft=draft)
    (folder / "voters.csv").write_text(voters, encoding="utf-8")
    _make_accounts(folder)


def issuer() -> Issuer:
    """Return the issuer of the stage `letters`, whose voters are the demonstration's and `FEW`."""
    typed = ["1001", *(one["voter"] for one in FEW)]
    return Issuer(
        invented_demonstration_draft(OPENS, "toy-512", 5).origin,
        [*typed, "1002", "1003", "1004"],
        typed=typed,
    )


def _sealing_with_letters(letters: Issuer, giver: str):
    """Have the demonstration import an issuer's keys before it seals, and a proxy for its first voter."""
    seal = Office.seal

    def import_and_seal(office: Office):
        office.import_keys(letters.keys)
        assert office.accept_notes(letters.proxy(giver, "1001")).accepted
        return seal(office)

    return patch.object(Office, "seal", import_and_seal)


def _with_letters(folder: Path) -> None:
    draft = invented_demonstration_draft(OPENS, "toy-512", 5)
    draft = draft.replace(timetable=draft.timetable.replace(grace_ends=CLOSES + SHORT_GRACE), proxy_limit=1)
    voters = VOTERS + "".join(",".join(one.values()) + "\n" for one in FEW)
    with _sealing_with_letters(issuer(), FEW[0]["voter"]):
        make_election(folder / "election", "toy-512", voters, draft=draft)
    (folder / "voters.csv").write_text(voters, encoding="utf-8")
    _make_accounts(folder)


def _with_questions(folder: Path) -> None:
    make_from_draft(folder, all_question_kinds.draft(OPENS), all_question_kinds.CROWD)
    _make_accounts(folder)


def _with_preferences(folder: Path, parameters: str = "toy-512") -> None:
    make_from_draft(folder, preference_election.draft(OPENS, parameters), NO_SYNTHETIC_VOTERS)
    _make_accounts(folder)


def _with_shuffled_names(folder: Path) -> None:
    make_from_draft(folder, preference_election.shuffled_draft(OPENS), NO_SYNTHETIC_VOTERS)
    _make_accounts(folder)


def preferences_issuer() -> Issuer:
    """Return the issuer of the stage `preferences-letters`, in which Anna holds Hugo's proxy."""
    return Issuer(preference_election.draft(OPENS).origin, ["1001", "1002", "1003", "1004"], typed=["1001"])


def _with_preferences_and_letters(folder: Path) -> None:
    draft = preference_election.draft(OPENS, contests=1).replace(proxy_limit=1)
    with _sealing_with_letters(preferences_issuer(), "1002"):
        make_from_draft(folder, draft, NO_SYNTHETIC_VOTERS)
    _make_accounts(folder)


def _with_verdicts(folder: Path) -> None:
    def bind_texts(election: Path, _draft: object) -> None:
        for question, file in (("assemblee.statuts", "statuts.pdf"), ("assemblee.accord", "accord.html")):
            (folder / file).write_bytes(b"%PDF the text")
            attach_text(election, question, folder / file)

    with patch("voting_site.demo.bind_professions", bind_texts):
        make_from_draft(folder, edge_case_election.draft(OPENS), edge_case_election.CROWD)
    _make_accounts(folder)


_STEPS: dict[str, tuple[str, Callable[[Path], object]]] = {  # the stage before, and what leads on from it
    "sealed": ("", _seal),
    "open": ("sealed", open_vote),
    "voted": ("open", _vote),
    "counted": ("voted", count),
    "published": ("counted", lambda folder: publish(folder / "election")),
    "public-log": ("", _with_public_log),
    "sections": ("", _with_sections),
    "hospital": ("", _with_hospital_files),
    "many-voters": ("", _with_many_voters),
    "letters": ("", _with_letters),
    "questions": ("", _with_questions),
    "preferences": ("", _with_preferences),
    "preferences-full-size": ("", lambda folder: _with_preferences(folder, "evote-3072")),
    "preferences-letters": ("", _with_preferences_and_letters),
    "shuffled": ("", _with_shuffled_names),
    "verdicts": ("", _with_verdicts),
    "verdicts-counted": ("verdicts", count),
}
