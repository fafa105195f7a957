# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of what a trustee's tool has seen and signed before a duty, written from the specification."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, Final

from evote._core.record.amendments import CancelChange, SuspendChange
from evote._core.record.ballot_reference import Reference
from evote._core.record.paper import PaperAct
from evote._core.record.signatures import SignedAct
from vectors.cases.elections import CLOSES, OPENS
from vectors.cases.file import VectorFile
from vectors.cases.trustee_copies import NEW_KEY, NEW_SIGNER, PAPER_ENDS, Copies
from vectors.cases.trustee_duties import ACCEPTED, COMPARED, OTHER, Cases

COUNTED: Final = CLOSES + 60
OBJECTION: Final = "[Anne Lefevre] I object."
KEY_AMENDMENT: Final = "l’acte modificatif 1 (nouvelle clé des accusés)"


def line_on(what: str, act: SignedAct) -> str:
    """Return Garnier's line of RMT-24. The elections' first language is French."""
    digest = act.signed_bytes().hex()[:16]
    return f"Paul Garnier a signé {what}, qui ne figure pas dans ce dossier (règle RMT-24, acte {digest})."


def files() -> Iterator[VectorFile]:
    """Yield the file."""
    vote = Copies("memory", remarks="")
    elections = {
        "vote": vote,
        "fewer": Copies("memory", ballots=2),
        "restored": Copies("memory", lost=True),
        "cancelled": Copies("memory", cancelled=True),
        "told": Copies("memory", remarks=line_on(KEY_AMENDMENT, vote.amendment(NEW_KEY))),
        "resealed": Copies("resealed", supersedes=vote.election.id),
        "unrelated": Copies("unrelated"),
        "corrected": Copies("corrected", paper=True),
    }
    vote.propose("amend-1/voting", "voting", NEW_KEY)
    vote.propose("amend-1/ballots", "close", NEW_KEY)
    vote.propose("amend-1/closed", "closed", NEW_KEY)
    rules = ("BAK-23", "BRD-15", "CAN-2", "CKP-2", "CKP-3", "RMT-11", "RMT-15", "RMT-22", "RMT-24", "RMT-25")
    cases = Cases("trustee-memory", rules, elections)
    _one_log(cases)
    _cancellation(cases)
    _one_election(cases)
    _second_opening(cases)
    _unknown_key(cases)
    _lost_key(cases)
    _own_fingerprint(cases)
    _uncompared(cases)
    _signed_amendment(cases)
    _signed_correction(cases)
    _announcement(cases)
    yield cases.file


def _one_log(cases: Cases) -> None:
    saw_ballots = [cases.step("vote", "amend-1/ballots")]
    cases.add(
        "sign the closing of the log that was seen", "vote", "close", COMPARED, earlier=saw_ballots, needs=[]
    )
    cases.file.reject("BRD-15", "a shorter log", ["record"], cases.record("fewer", "close"))
    cases.file.reject(
        "BRD-15", "a longer log with another history", ["record"], cases.record("restored", "close")
    )
    cases.add(
        "sign an amendment of the log that was seen", "vote", "amend-1/ballots", earlier=saw_ballots, needs=[]
    )
    cases.file.reject(
        "BRD-15", "an amendment of a shorter log", ["record"], cases.record("vote", "amend-1/voting")
    )
    cases.add(
        "9: decrypt a cancelled vote",
        "cancelled",
        "closed/cancelled",
        COMPARED,
        now=COUNTED,
        needs=["dispute"],
    )
    cases.add("decrypt a log that has grown", "vote", "closed", COMPARED, earlier=saw_ballots, needs=[])
    cases.file.reject(
        "BRD-15",
        "a log that lacks a key that was seen",
        ["earlier"],
        [cases.step("restored", "close", now=COUNTED)],
    )
    saw_cancellation = [cases.step("cancelled", "closed/cancelled", now=COUNTED)]
    cases.file.reject("BRD-15", "a shorter log hides a cancellation", ["earlier"], saw_cancellation)


def _cancellation(cases: Cases) -> None:
    cases.elections["vote"].propose("amend-1/cancel", "voting", CancelChange.make())
    name, longer = "9: cancel on a shorter log", [cases.step("vote", "amend-1/ballots")]
    cases.add(name, "vote", "amend-1/cancel", earlier=longer, needs=["nobody-decrypted"])
    cases.file.reject("RMT-15", "9: the election was replaced", ["earlier"], [cases.step("resealed", "open")])
    name, cancelled = "the longer log stays in the memory", [*longer, cases.step("vote", "amend-1/cancel")]
    cases.add(name, "vote", "amend-1/ballots", earlier=cancelled, needs=[])
    cases.file.reject(
        "BRD-15", "so the shorter one serves nothing else", ["record"], cases.record("vote", "amend-1/voting")
    )


def _one_election(cases: Cases) -> None:
    sealed, opened = [cases.step("vote", "open")], [cases.step("vote", "amend-1/voting")]
    cases.add("open the election that replaces the one seen", "resealed", "open", earlier=sealed, needs=[])
    cases.file.reject("RMT-22", "the one seen was opened", ["earlier"], opened)
    cases.file.reject("RMT-15", "it replaces none", ["record"], cases.record("unrelated", "open"))
    signed = [*sealed, cases.step("unrelated", "seal", signs=True)]
    cases.add(
        "open another election whose seal was signed here", "unrelated", "open", earlier=signed, needs=[]
    )
    cases.add("decrypt the election that was seen", "vote", "closed", COMPARED, earlier=sealed, needs=[])
    cases.file.reject("RMT-15", "it was seen replaced", ["earlier"], [cases.step("resealed", "open")])
    cases.add("1: sign a seal for a key that was only sealed", "unrelated", "seal", earlier=sealed, needs=[])
    cases.file.reject("RMT-22", "1: the key's election was opened", ["earlier"], opened)


def _second_opening(cases: Cases) -> None:
    late = OPENS + 3600
    read = cases.step("vote", "open", now=OPENS - 3600)
    signed = read | {"signs": True}
    ahead = cases.step("vote", "open/later", signs=True, now=late)
    old = signed | {"release": "0.5.0"}
    for name, election, stage, earlier, now, is_asked in (
        ("the same seal, once the opening's time has come", "vote", "seal", [signed], OPENS, True),
        ("another seal, once it has come", "unrelated", "seal", [signed], OPENS, True),
        ("another seal, a second earlier", "unrelated", "seal", [signed], OPENS - 1, False),
        ("a later opening of the same election", "vote", "open/later", [signed], late, True),
        ("the opening of a new seal", "resealed", "open", [signed], OPENS, True),
        ("the opening of a new seal, in advance", "resealed", "open", [signed], OPENS - 1, False),
        ("the same opening again", "vote", "open", [signed], late, False),
        ("an opening in place of one that was only read", "vote", "open/later", [read], late, False),
        ("a seal after an opening that was only read", "vote", "seal", [read], late, False),
        ("an opening in place of one from clocks that ran ahead", "vote", "open", [ahead], OPENS, False),
        ("a seal, when one of two openings has come", "vote", "seal", [ahead, signed], OPENS, True),
        ("the same seal, after 0.5.0 signed the opening", "vote", "seal", [old], OPENS, True),
        ("the same seal before its hour, after 0.5.0", "vote", "seal", [old], OPENS - 1, False),
        ("a seal that says nothing of that hour, after 0.5.0", "unrelated", "seal", [old], OPENS - 1, True),
        ("the opening again, after 0.5.0", "vote", "open", [old], late, False),
    ):
        shown: dict[str, Any] = {"earlier": earlier, "now": now}
        cases.add(f"1: {name}", election, stage, needs=["second-opening"] if is_asked else [], **shown)
        if is_asked:
            cases.add(f"1: {name}, by decision", election, stage, {"second_opening": True}, needs=[], **shown)


def _uncompared(cases: Cases) -> None:
    own = cases.elections["vote"].fingerprint
    decision = {"decision": "She cannot be reached.", "need": "uncompared"}
    nothing = {"senders": {}, "decrypted": ["lefevre"]}
    for name, inputs, needs in (
        ("nothing has come, and nobody has decrypted", [nothing | {"decrypted": []}], []),
        ("nothing has come from one who has decrypted", [nothing], ["uncompared"]),
        ("only another trustee's has come", [nothing | {"senders": {"moreau": own}}], ["uncompared"]),
        ("it comes later", [nothing, nothing | {"senders": {"lefevre": own}}], []),
        ("the bureau goes on without it", [nothing, decision], []),
        ("the trustee decrypts again", [nothing | {"decrypted": ["garnier"]}], []),
    ):
        cases.add(f"6: {name}", "vote", "closed", *inputs, needs=needs)


def _unknown_key(cases: Cases) -> None:
    vote = cases.elections["vote"]
    hidden, lost, found = vote.dropped("hidden", NEW_SIGNER), vote.dropped("lost"), vote.receipt(0)
    foreign = cases.elections["unrelated"].dropped("hidden", NEW_SIGNER)
    for name, text, verdicts, missing in (
        ("no ballot", hidden, ["unknown-key"], [hidden]),
        ("its ballot in the box", vote.receipt(0, NEW_SIGNER), ["invalid"], []),
        ("another election", foreign, ["invalid"], []),
        ("its end cut off", hidden[:158], ["invalid"], []),
        (
            "other receipts around it",
            f"{found}\n{hidden}\n{lost}",
            ["found", "unknown-key", "missing"],
            [hidden, lost],
        ),
    ):
        cases.add(
            f"5: an unknown key, with {name}",
            "vote",
            "closed",
            {"receipts": [text]},
            COMPARED,
            verdicts=[verdicts],
            needs=["missing-ballots"] if missing else [],
            after={"missing": missing},
        )
    remembered = {"missing": [hidden]}
    name = "5: an unknown key is remembered"
    cases.add(name, "vote", "closed", COMPARED, before=remembered, needs=["missing-ballots"])
    name = "5: the bureau takes the receipt for a forgery"
    cases.add(name, "vote", "closed", COMPARED, ACCEPTED, before=remembered, needs=[])


def _lost_key(cases: Cases) -> None:
    restored = cases.elections["restored"]
    before, after = restored.dropped("before"), restored.dropped("after", NEW_SIGNER)
    # The server can find a second key with the id of an amendment's. Here only the signature differs.
    colliding = str(replace(Reference.parse(after), signature=bytes(64)))
    cases.add(
        "5: a key with the id of an amendment's",
        "restored",
        "closed",
        {"receipts": [colliding]},
        COMPARED,
        verdicts=[["unknown-key"]],
        needs=["missing-ballots"],
        after={"missing": [colliding]},
    )
    for name, missing, explained in (
        ("before", [before], ["may"]),
        ("after", [after], ["cannot"]),
        ("before and after", [before, after], ["may", "cannot"]),
    ):
        cases.add(
            f"5: a ballot from {name} a restore is missing",
            "restored",
            "closed",
            COMPARED,
            before={"missing": missing},
            needs=["missing-ballots"],
            explained=explained,
        )


def _own_fingerprint(cases: Cases) -> None:
    own = cases.elections["vote"].fingerprint
    for name, first, needs in (("this box", own, []), ("another box", OTHER, ["difference"])):
        given = {"fingerprints": [own], "own_fingerprint": first}
        after = {"difference": bool(needs)}
        cases.add(
            f"6: the trustee's own first fingerprint was of {name}",
            "vote",
            "closed",
            given,
            needs=needs,
            after=after,
        )


def _signed_amendment(cases: Cases) -> None:
    signed = [cases.step("vote", "amend-1/voting", signs=True)]
    lines = [line_on(KEY_AMENDMENT, cases.elections["vote"].amendment(NEW_KEY))]
    lacks: dict[str, Any] = {"earlier": signed, "lacking": lines}
    cases.add("12: sign the same amendment again", "vote", "amend-1/voting", earlier=signed, needs=[])
    cases.add("12: decrypt a record that has it", "restored", "closed", COMPARED, earlier=signed, needs=[])
    cases.add("12: sign a closing that lacks it", "vote", "close", COMPARED, needs=[], **lacks)
    cases.add(
        "12: decrypt a record that lacks it", "vote", "closed", COMPARED, needs=[], statements=lines, **lacks
    )
    cases.add(
        "12: minutes without the line",
        "vote",
        "minutes",
        now=COUNTED,
        needs=["signed-acts"],
        statements=lines,
        **lacks,
    )
    cases.add("12: minutes with the line", "told", "minutes", now=COUNTED, needs=[], **lacks)
    cases.add(
        "12: an amendment that was only read",
        "vote",
        "minutes",
        now=COUNTED,
        earlier=[signed[0] | {"signs": False}],
        needs=[],
    )
    vote = cases.elections["vote"]
    vote.stages["closed/amending"] = vote.stages["amend-1/closed"]
    cases.add(
        "12: decrypt while it is still proposed",
        "vote",
        "closed/amending",
        COMPARED,
        now=COUNTED,
        needs=[],
        **lacks,
    )
    vote.propose("amend-1/stolen", "voting", NEW_KEY.replace(cause="stolen"))
    cases.add("12: sign another amendment in its place", "vote", "amend-1/stolen", needs=[], **lacks)
    vote.propose("amend-1/suspend", "voting", SuspendChange.make(contests=()))
    vote.stages["closed/lapsed"] = vote.stages["closed"] | {
        "acts/amend-1.json": vote.stages["amend-1/suspend"]["acts/amend-1.json"]
    }
    lapsed = [line_on("l’acte modificatif 1 (suspension)", vote.amendment(SuspendChange.make(contests=())))]
    cases.add(
        "12: a proposal that the closing has overtaken is left in place",
        "vote",
        "closed/lapsed",
        COMPARED,
        now=COUNTED,
        needs=[],
        earlier=[cases.step("vote", "amend-1/suspend", signs=True)],
        lacking=lapsed,
        statements=lapsed,
    )
    cases.add("12: sign a cancellation in its place", "vote", "amend-1/cancel", needs=[], **lacks)


def _signed_correction(cases: Cases) -> None:
    copies, signed = (
        cases.elections["corrected"],
        [cases.step("corrected", "paper-2", signs=True, now=PAPER_ENDS)],
    )
    act = PaperAct.from_bytes(copies.stages["paper-2"]["acts/paper-2.json"])
    lines = [line_on("le dépouillement papier 2", act)]
    lacks: dict[str, Any] = {"earlier": signed, "lacking": lines, "now": PAPER_ENDS}
    cases.add(
        "12: decrypt without the correction",
        "corrected",
        "closed/counted",
        COMPARED,
        needs=[],
        statements=lines,
        **lacks,
    )
    other = act.replace(reason="Another reason.").to_bytes()
    copies.stages["paper-2/other"] = copies.stages["paper-2"] | {"acts/paper-2.json": other}
    cases.add(
        "12: sign another correction in its place",
        "corrected",
        "paper-2/other",
        needs=["paper-sheets"],
        **lacks,
    )


def _announcement(cases: Cases) -> None:
    vote = cases.elections["vote"]
    objected = vote.minutes.replace(remarks=OBJECTION)
    vote.stages["minutes/objection"] = vote.stages["minutes"] | {"acts/minutes.json": objected.to_bytes()}
    told = cases.elections["told"]
    told.stages["minutes/plain"] = told.stages["minutes"] | {
        "acts/minutes.json": told.minutes.replace(remarks="").to_bytes()
    }
    shorter = cases.step("told", "minutes/plain", signs=True, now=COUNTED)
    amendment = cases.step("vote", "amend-1/voting", signs=True)
    plain, objection = (
        cases.step("vote", stage, signs=True, now=COUNTED) for stage in ("minutes", "minutes/objection")
    )
    other_minutes = (
        "Paul Garnier a signé un autre procès-verbal, qui ne figure pas dans ce "
        f"dossier (acte {objected.signed_bytes().hex()[:16]})."
    )
    fewer_remarks = other_minutes.replace(
        objected.signed_bytes().hex()[:16], told.minutes.replace(remarks="").signed_bytes().hex()[:16]
    )
    cases.add(
        "12: minutes from which a signed objection is gone",
        "vote",
        "minutes",
        now=COUNTED,
        earlier=[objection],
        needs=[],
        dropped=[OBJECTION],
    )
    for name, election, earlier, lacking in (
        ("from a new device", "vote", [], []),
        ("the minutes that were signed", "vote", [plain], []),
        (
            "minutes that only add to those signed",
            "told",
            [cases.step("told", "minutes/plain", signs=True, now=COUNTED)],
            [],
        ),
        ("minutes that lack an objection", "vote", [plain, objection], [other_minutes]),
        ("unsigned minutes that lack an objection", "vote", [objection], [other_minutes]),
        ("minutes that were signed again, once the objection was taken back", "vote", [objection, plain], []),
        (
            "minutes with a line that later ones lack",
            "told",
            [cases.step("told", "minutes", signs=True, now=COUNTED), shorter],
            [fewer_remarks],
        ),
        ("minutes that mention a lacking amendment", "told", [amendment], []),
        ("minutes that do not", "vote", [amendment], [line_on(KEY_AMENDMENT, vote.amendment(NEW_KEY))]),
    ):
        copies = cases.elections[election]
        digest = copies.minutes.signed_bytes().hex()
        first = f"L’élection {copies.election.id.hex()} est terminée. L’empreinte de son procès-verbal est {digest}."
        checked = "Les sièges et les élus ont été vérifiés à partir des voix."
        given = {
            "record": cases.record(election, "ended"),
            "duty": "announce",
            "trustee": "garnier",
            "now": COUNTED,
            "earlier": earlier,
        }
        gives = {
            "digest": digest,
            "lacking": lacking,
            "text": "\n".join([first, checked, *(f"Réserve\u00a0: {line}" for line in lacking)]),
            "has_memory": bool(earlier),
        }
        cases.file.accepted.append({"name": f"announce {name}", "given": given, "gives": gives})
    cases.file.reject(
        "BRD-15", "another history was seen", ["earlier"], [cases.step("restored", "close", now=COUNTED)]
    )
