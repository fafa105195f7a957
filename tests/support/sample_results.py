# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample results for documents: three colleges with ties, lots, a vacancy, a common list and incidents.

No ballot is cast here: seats and minutes are derived from counts, as after a count. All people and lists are made up.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.counting_plan import CountingPlan
from evote._core.manifest.templates import sample_key_policy
from evote._core.manifest.timetable import Publication
from evote._core.protocol.minutes_derivation import MinutesContext, derive_minutes
from evote._core.protocol.outcome_derivation import tie_subject
from evote._core.protocol.sum_verification import ClosingPoint
from evote._core.record.amendments import Amendment, HoursChange, ReferenceKeyChange
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.key_share import ShareDestruction
from evote._core.record.minutes import KeyHolder
from evote._core.record.operations_audit_log import ChainHead, Event
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import TrusteeSignature
from evote._core.record.signed_acts import (
    HOUR,
    BallotsHead,
    Closing,
    ContestMinutes,
    ContestTurnout,
    MinutesAct,
    Opening,
    Seal,
    UnitMarks,
    merge_hours,
    turnout_span,
)
from evote.manifest import Candidate, CandidateList, Contest, Draft, Section, Timetable, Unit, drawn_by_hand
from evote.office.documents.record_reader import ContestResult, RecordContents
from evote.verify.report import Report
from support.list_seats import derive_seats, tied_lists
from support.simulator import dealt, sealed_manifest

OPENS = 1_795_507_200  # Tuesday 24 November 2026, 9:00 in Paris
CLOSES = OPENS + 7 * 24 * HOUR + 8 * HOUR
LATER = CLOSES + 2 * HOUR
REGISTERED = {"hu": 6_318, "ph": 23_456, "contractuels": 1_204}
COUNTS = {
    "hu": (61, 840, 420, 420, 0),
    "ph": (523, 3_608, 2_290, 800, 412, 179),
    "contractuels": (12, 301, 95, 40),
}
LISTS = {
    "hu": (
        ("Union des hospitalo-universitaires", 5, ()),
        (
            "Collectif Recherche, enseignement et soins – liste d’ouverture soutenue par l’Intersyndicale",
            5,
            (),
        ),
        ("Avenir hospitalier et universitaire", 5, ()),
        ("Liste indépendante « Çà et là »", 5, ()),
    ),
    "ph": (
        (
            "Action praticiens – Coordination médicale – Fédération santé (liste commune)",
            5,
            (("Action praticiens", 5), ("Coordination médicale", 3), ("Fédération santé", 2)),
        ),
        ("Confédération des médecins hospitaliers et intersyndicat des praticiens hospitaliers", 5, ()),
        ("Jeunes praticiens", 5, ()),
        ("Syndicat national des médecins, chirurgiens, spécialistes, biologistes et pharmaciens", 5, ()),
        ("Ingénieurs, cadres, médecins et techniciens", 5, ()),
    ),
    "contractuels": (
        ("Praticiens contractuels unis", 2, ()),
        ("Statut et carrières", 3, ()),
        ("Liste d’union", 3, ()),
    ),
}
TITLES = {
    "hu": ("CSPM, collège 1", "Personnels enseignants et hospitaliers"),
    "ph": ("CSPM, collège 2", "Praticiens hospitaliers"),
    "contractuels": ("CSPM, collège 3", "Praticiens contractuels"),
}
SEATS = {"hu": 7, "ph": 5, "contractuels": 4}
FIRST = (
    "Agnès",
    "Benoît",
    "Chloé",
    "Dorothée",
    "Étienne",
    "Françoise",
    "Gaël",
    "Héloïse",
    "Irène",
    "Jérôme",
    "Laëtitia",
)
LAST = (
    "d’Alembert", "Bézier", "Curien", "Le Guen", "Œuvrard", "Noël-Lefèbvre", "de La Bruyère", "N’Diaye", "Müller",
    "Peyronnet", "Saint-Exupéry", "Ümit", "Żeleński",
)  # fmt: skip


def names() -> Iterator[str]:
    """Yield made-up names with all kinds of French letters."""
    for number in itertools.count():
        yield f"{FIRST[number * 5 % len(FIRST)]} {LAST[number * 4 % len(LAST)]}"


def contest(contest_id: str, people: Iterator[str], ranks: Iterator[int]) -> Contest:
    """Return one of the three contests."""
    title, college = TITLES[contest_id]
    return Contest.make(
        id=contest_id,
        title=title,
        body="Conseil supérieur des personnels médicaux, odontologistes et pharmaceutiques",
        college=college,
        ballot="list",
        lists=tuple(
            CandidateList.make(
                id=f"liste-{number}",
                name=name,
                affiliation=name,
                unions=tuple(Partner.make(name=union, parts=parts) for union, parts in key),
                candidates=tuple(
                    Candidate.make(name=next(people), age_rank=next(ranks)) for _ in range(size)
                ),
                professions=(),
            )
            for number, (name, size, key) in enumerate(LISTS[contest_id], 1)
        ),
        drawing=(),
        seats=SEATS[contest_id],
        method="largest-remainder" if contest_id == "contractuels" else "highest-average",
        tie_rule=("most-votes", "most-candidates", "lot"),
        incomplete="vacant",
        sections=(Section.make(id="france", name="France entière"),),
        accept_small=False,
    )


def draft() -> Draft:
    """Return the draft of the election."""
    people = names()
    contests = tuple(contest(one, people, itertools.count(1)) for one in COUNTS)
    return Draft.make(
        mode="TEST",
        parameters="toy-512",
        origin="vote.example.org/exemple",
        event="Élections professionnelles des praticiens hospitaliers – novembre 2026",
        title="Conseil supérieur des personnels médicaux (CSPM)",
        languages=("fr", "en"),
        timetable=Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=CLOSES + 1200),
        publication=Publication.make(times=(), audience="bureau", delay=3600),
        eligibility="register",
        contests=contests,
        policy=sample_key_policy(),
        counting=CountingPlan.make(
            minimum=10,
            units=tuple(
                Unit.make(id=one, contest=one, sections=("france",), merge_into="") for one in COUNTS
            ),
        ),
        witnesses=(),
        witness_quorum=0,
    )


def hours(voters: int) -> dict[int, int]:
    """Spread voters over the vote: many by day, few by night."""
    slots = range(OPENS, LATER, HOUR)
    weights = {slot: (0 if (slot // HOUR + 1) % 24 < 6 else 1 + (slot // HOUR * 7919) % 23) for slot in slots}
    total, left, given = sum(weights.values()), voters, {}
    for slot, weight in weights.items():
        given[slot] = voters * weight // total
        left -= given[slot]
    given[OPENS] += left
    return given


def election() -> PublicElection:
    """Return the sealed election, with a later closing and a new reference key."""
    deal, _, drill = dealt()
    manifest = sealed_manifest(draft(), {one: (number, number) for one, number in REGISTERED.items()})
    origin = manifest.origin
    keys = [NoteSigner.generate(origin + part).note_key.to_text() for part in ("", "/reference", "/register")]
    sealed = Seal.make(
        manifest=manifest.digest(),
        keys=deal.record.digest(),
        drill=drill.digest(),
        log_key=keys[0],
        reference_key=keys[1],
        register_key=keys[2],
        supersedes=(b"o" * 32,),
        reason="Liste « Çà et là » ajoutée après le premier scellement.",
        signatures=(),
    )
    bare = PublicElection(sealed, manifest, deal.record)
    changes = (
        (
            OPENS + 30 * HOUR,
            "Coupure du réseau de l’hôpital le 25 novembre, de 13 h à 15 h.",
            HoursChange.make(closes=LATER, grace_ends=LATER + 1200),
        ),
        (
            OPENS + 50 * HOUR,
            "Clé de signature des références perdue lors du remplacement d’un serveur.",
            ReferenceKeyChange.make(
                key=NoteSigner.generate(origin + "/reference").note_key.to_text(), cause="lost"
            ),
        ),
    )
    acts = tuple(
        Amendment.make(
            election=bare.id, number=number, time=time, reason=reason, change=change, signatures=()
        )
        for number, (time, reason, change) in enumerate(changes, 1)
    )
    return PublicElection(sealed, manifest, deal.record, acts)


def closing(found: PublicElection) -> Closing:
    """Return the closing with its turnout."""
    span = turnout_span(OPENS + 75, LATER + 61, LATER + 1200)
    marks = {one: sum(counts) for one, counts in COUNTS.items()}
    return Closing.make(
        election=found.id,
        time=LATER + 61,
        early=False,
        signatures=(),
        register_signature=b"",
        ballots=BallotsHead.make(size=7, root=b"b" * 32),
        marks=tuple(
            UnitMarks.make(unit=one, voters=voters, weight=voters, root=b"m" * 32)
            for one, voters in marks.items()
        ),
        turnout=tuple(
            ContestTurnout.make(contest=one, cells=merge_hours(hours(voters), span, 10))
            for one, voters in marks.items()
        ),
    )


def events(found: PublicElection) -> tuple[Event, ...]:
    """Return the operations."""
    name = f"Election {found.id.hex()[:16]}."
    hours = found.timetable
    closes, ends = (
        f"{datetime.fromtimestamp(one, UTC):%Y-%m-%dT%H:%M:%SZ}" for one in (hours.closes, hours.grace_ends)
    )
    later = f"closes {closes}, grace ends {ends}"
    told = (
        (OPENS - 90 * HOUR, "mairie-dsi", "roll-imported", "", "30978 voters, 30978 ballots to cast."),
        (OPENS - 26 * HOUR, "A. Lefèvre", "sealed", "", name),
        (OPENS + 60, "A. Lefèvre", "opened", "", name),
        (OPENS + 29 * HOUR, "service", "alert", "", "late-publication"),
        (
            OPENS + 30 * HOUR,
            "A. Lefèvre",
            "amended",
            "Coupure du réseau de l’hôpital.",
            f"Amendment 1: {later}. Act {found.id.hex()[:16]}.",
        ),
        (
            OPENS + 50 * HOUR,
            "P. Garnier",
            "amended",
            "Clé perdue.",
            f"Amendment 2: reference key lost. Act {found.id.hex()[:16]}.",
        ),
        (LATER + 60, "A. Lefèvre", "closed", "", name),
        (LATER + 600, "P. Garnier", "tally-started", "", name),
        (LATER + 2400, "P. Garnier", "tally-finished", "", name),
    )
    end, made = ChainHead(), []
    for time, actor, operation, reason, detail in told:
        event = Event.make(
            number=end.number + 1,
            previous=end.digest,
            time=time // 60 * 60,
            actor=actor,
            operation=operation,
            reason=reason,
            detail=detail,
        )
        end = end.after(event)
        made.append(event)
    return tuple(made)


STEPS = (
    ("Seal, manifest and keys belong together", "ACT-1 ENC", 1),
    ("The manifest follows the rules", "MAN", 1),
    ("The key is well formed and follows the policy", "KEY MOD", 1),
    ("The key opens with every required quorum", "DRL DEC", 1),
    ("The log is complete and signed", "BRD", 10_024),
    ("Every ballot is canonical, known, proved and unique", "BAL SEL", 10_001),
    ("The acts are signed and agree with the ballots", "ACT AMD", 4),
    ("Every file is known and committed", "REC", 41),
    ("The operations are chained, in the order of the log", "EVT", 9),
    ("The sums match the ballots and the sealed plan", "SUM", 4),
    ("Every decryption share is valid", "SHR DEC", 12),
    ("Every opening is valid and gives its counts", "RES OPN", 3),
    ("Seats and minutes follow from the counts", "SEA MIN", 6),
    ("The record is complete and ended", "END", 1),
)


def report(found: PublicElection) -> Report:
    """Return a report in which everything is right."""
    made = Report("end", "end", found.id.hex())
    made.note("This is a test election: it binds nobody.")
    for title, checks, count in STEPS:
        with made.step(title, checks) as step:
            step.count = count
    return made


def act(found: PublicElection, contests: Sequence[ContestResult]) -> MinutesAct:
    """Return the act of the minutes, with signatures that nobody verifies here."""
    return MinutesAct.make(
        election=found.id,
        time=LATER + 7200,
        minutes=tuple(
            ContestMinutes.make(contest=one.contest.id, digest=one.minutes.digest()) for one in contests
        ),
        remarks="M. Roux regrette que la coupure du réseau n’ait pas été annoncée aux électeurs.\n"
        "Aucune réclamation n’a été déposée avant la signature.",
        signatures=tuple(
            TrusteeSignature.make(trustee=one, signature=b"s" * 64)
            for one in ("lefevre", "moreau", "petit", "roux")
        ),
    )


def reading(order: Sequence[str] = ("liste-3", "liste-2")) -> RecordContents:
    """Return the whole election as documents read it; `order` is drawn where a tie needs it."""
    found = election()
    opening = Opening.make(
        election=found.id,
        time=OPENS + 75,
        early=False,
        signatures=(),
        register_signature=b"",
        ballots=0,
        marks=0,
    )
    close = closing(found)
    machines = {"garnier": "common", "moreau": "own", "roux": "own"}
    holders = tuple(
        KeyHolder.make(trustee=one.id, name=one.name, role=one.role, machine=machines[one.id])
        for one in found.keys.trustees
        if one.id in machines
    )
    course = MinutesContext(opening, close, ClosingPoint(10_024, b"c" * 32, len(found.amendments)), holders)
    contests = []
    for one in found.manifest.contests:
        counts = COUNTS[one.id]
        tied = tied_lists(found, one, counts)
        drawing = None
        if tied:
            people = (
                "Anne Lefèvre, présidente, a tiré",
                "Claire Petit et Samir Roux, délégués, y ont assisté",
            )
            drawing = drawn_by_hand(
                tie_subject(found, one.id, tied), order, people, "Deux bulletins pliés, une urne vide."
            )
        seats = derive_seats(found, one, counts, drawing)
        contests.append(
            ContestResult(
                one, derive_minutes(found, one, course, seats), {one.id: drawing} if drawing else {}, 0
            )
        )
    return RecordContents(
        election=found,
        report=report(found),
        opening=opening,
        closing=close,
        checkpoint=Checkpoint(found.manifest.origin, 10_024, b"c" * 32),
        contests=tuple(contests),
        events=events(found),
        act=act(found, contests),
        destroyed=tuple(
            ShareDestruction.make(
                election=found.id, trustee=one, time=LATER + 7500, signature=b"s" * 64, method=method
            )
            for one, method in (("garnier", "overwritten"), ("moreau", "by-hand"))
        ),
        ended=True,
    )
