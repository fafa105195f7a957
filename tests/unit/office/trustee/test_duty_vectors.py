# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks before a share is used give what the vectors say, and the vectors need every one of them."""

from __future__ import annotations

import json
from collections import ChainMap
from contextlib import suppress
from dataclasses import asdict, replace
from functools import cache, reduce
from operator import getitem
from pathlib import Path

import pytest

from evote import CouldNotCheck, ParameterError, StateError, TrusteeDevice, VerificationError
from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.signing import SigningKey
from evote._core.record.key_share import KeyShare
from evote.encoding import decode_base64url
from evote.office import announce_end
from evote.office.trustee import duties
from evote.office.trustee.memory import TrusteeMemory
from evote.office.trustee.proposal import Proposal, read_verified_closing, signable_acts
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.office.trustee.task import facts_of, updated, verify_settled
from evote.office.trustee.task_building import make_task
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.received_copy import SYNC, SYNC_INDEX
from evote.storage.files import paths_in, remove_file
from evote.verify.report import no_progress
from support.forgery import refused

FILES = [
    json.loads((Path(__file__).parents[3] / "vectors" / f"trustee-{name}.json").read_bytes())
    for name in ("duties", "endings", "paper", "memory")
]
VECTORS = {key: [case for file in FILES for case in file[key]] for key in ("accepted", "rejected")} | {
    key: dict(ChainMap(*(file[key] for file in FILES))) for key in ("records", "files")
}
EXPLANATIONS = {"may": "may explain a missing ballot", "cannot": "No restore or lost key explains"}
REFUSED = (StateError, VerificationError, CouldNotCheck)
ACCEPTED = {case["name"]: case for case in VECTORS["accepted"]}


def changed(case: dict) -> dict:
    given = json.loads(json.dumps(ACCEPTED[case["from"]]["given"]))
    reduce(getitem, case["at"][:-1], given)[case["at"][-1]] = case["value"]
    return given


CASES = {name: (case["given"], case["gives"]) for name, case in ACCEPTED.items()} | {
    f"{case['change']} (from {case['from']})": (changed(case), case["check"]) for case in VECTORS["rejected"]
}


@cache
def copy_of(record: str) -> StoragePath:
    files = {
        path: decode_base64url(VECTORS["files"][key]) for path, key in VECTORS["records"][record].items()
    }
    return StoragePath(MemoryStorage({**files, f"{SYNC}/{SYNC_INDEX}": b""}))


@cache
def verified(record: str, act: str, now: int):
    """Return a copy from a server, and the act or closing that was verified in it."""
    folder = copy_of(record)
    if act:
        return folder, Proposal.read(folder, act, clock=lambda: now)
    return folder, read_verified_closing(folder, 1, no_progress)


def supply(task, given: dict):
    if "decision" in given:
        return task.with_decision(given["decision"], given["need"])
    if "checking_list" in given:
        return task.with_checking_list(given["checking_list"])
    if "senders" in given:
        told = updated(task, (), replace(facts_of(task), decrypted=tuple(given["decrypted"])))
        return told.with_fingerprints(given["senders"])
    statements = {
        "second_opening": task.with_second_opening,
        "pasted_by_mistake": task.with_mistake_declared,
        "paper_sheets": task.with_paper_sheets,
        "no_complaints": task.with_no_complaints,
        "nobody_decrypted": task.with_nobody_decrypted,
    }
    if state := statements.get(next(iter(given))):
        return state()
    if "fingerprints" in given:
        with suppress(StateError):
            own = (
                [given["own_fingerprint"]] if task.asks_own_fingerprint and "own_fingerprint" in given else []
            )
            return task.with_fingerprints([*given["fingerprints"], *own])
        return task
    files = {f"{name}.csv": text.encode() for name, text in given["issuer_files"].items()}
    with suppress(VerificationError, CouldNotCheck):
        return task.with_issuer_files(StoragePath(MemoryStorage(files)), lambda: files["attendance.csv"])
    return task


class LastingMemory(MemoryStorage):
    """A storage that a device takes for a lasting one."""


def share_of(election, trustee: str):
    """Return a share without its secrets, which the vectors lack and no check reads."""
    return KeyShare(*election.keys.trustee(trustee), mpz(1), SigningKey.from_seed(bytes(32)))


def review_on_device(folder, subject, share, trustee: str, clock):
    """Stand in for `make_task`, with only the files that a board shows."""
    return TrusteeDevice(share_of(subject.election, trustee), share.parent).review(
        read_files(folder), clock()
    )


def after_earlier_duties(given: dict, make_task=make_task) -> StoragePath:
    """Return the place of a share, beside which the tool remembers what it has verified and signed."""
    share = StoragePath(LastingMemory()) / f"{given['trustee']}.share"
    for step in given["earlier"]:
        folder, subject = verified(step["record"], step["act"], step["now"])
        task = make_task(folder, subject, share, given["trustee"], clock=lambda step=step: step["now"])
        if step["signs"]:
            facts_of(task).memory.add_signed(given["trustee"], subject.act)
        if "release" in step:
            (openings,) = paths_in(share.parent, "*.openings")
            remove_file(openings)
    return share


def announcement(given: dict) -> dict | str:
    share = after_earlier_duties(given)
    try:
        made = announce_end(copy_of(given["record"]), share)
    except REFUSED as error:
        return error.check
    return asdict(made) | {"lacking": list(made.lacking)}


def outcome(given: dict, make_task=make_task) -> dict | str:
    if given["duty"] == "announce":
        return announcement(given)
    try:
        folder, subject = verified(given["record"], given.get("act") or "", given["now"])
    except StateError as error:
        return error.check
    share, election, remembered = (
        after_earlier_duties(given, make_task),
        subject.election,
        given["remembered"],
    )
    memory = TrusteeMemory(election, share)
    if used := remembered["decrypted"]:
        usage = FileShareUsageLog.of_share_file(share, given["trustee"], election.keys.digest())
        usage.bind(election.keys.digest(), bytes.fromhex(used["election"]), bytes.fromhex(used["root"]))
    if remembered["shown"]:
        memory.show(remembered["shown"])
    memory.set_difference(found=remembered["difference"])
    memory.add_missing(remembered["missing"])
    memory.set_refusal(remembered["refused"])
    verdicts = []
    try:
        task = make_task(folder, subject, share, given["trustee"], clock=lambda: given["now"])
        for step in given["inputs"]:
            for text in step.get("receipts", ()):
                known, task = len(task.receipts), task.with_receipts(text)
                verdicts.append(list(task.receipts[known:]))
            task = task if "receipts" in step else supply(task, step)
    except REFUSED as error:
        return error.check
    stops = ""
    try:
        verify_settled(task)
    except StateError as error:
        stops = error.check
    of_minutes = {"dropped_remarks": facts_of(task).dropped_remarks()} if given["act"] == "minutes" else {}
    return {
        **of_minutes,
        "needs": list(task.needs),
        "stops": stops,
        "verdicts": verdicts,
        "small_count_warning": "show how th" in task.summary(),
        "lacking": list(task.lacking),
        "statements": facts_of(task).statements(),
        "explained": [name for name, words in EXPLANATIONS.items() if words in task.summary()],
        "remembered": {
            "shown": memory.shown or None,
            "difference": memory.has_difference,
            "missing": memory.missing,
            "refused": memory.refusal,
        },
    }


@pytest.mark.parametrize("name", CASES)
def test_duty_gives_what_the_vector_says(name: str) -> None:
    given, expected = CASES[name]
    assert outcome(given) == expected


def is_what_a_device_does_next(given: dict) -> bool:
    """A device is not told its duty: it takes the first act that awaits signatures, and otherwise decrypts."""
    return given["duty"] != "announce" and all(
        [*signable_acts(ActsFolder(copy_of(step["record"]))), ""][0] == (step["act"] or "")
        for step in (*given["earlier"], given)
    )


@pytest.mark.parametrize("every", [12, pytest.param(1, marks=pytest.mark.exhaustive)])
def test_trustee_device_gives_what_the_vectors_say(every: int) -> None:
    cases = [name for name, (given, _) in CASES.items() if is_what_a_device_does_next(given)]
    assert len(cases) > 0.8 * len(CASES)
    for name in cases[::every]:
        given, expected = CASES[name]
        assert outcome(given, review_on_device) == expected, name


def test_trustee_device_needs_a_lasting_memory_in_a_real_election() -> None:
    now = next(case["given"]["now"] for case in ACCEPTED.values() if case["given"]["record"] == "real/close")
    folder, proposal = verified("real/close", "close", now)
    for memory in (None, MemoryStorage(), {}):
        with refused(ParameterError, "SHR-5"):
            TrusteeDevice(share_of(proposal.election, "garnier"), memory).review(read_files(folder), now)


def test_real_election_takes_a_folder_for_the_offices_only_on_the_callers_word() -> None:
    now = next(case["given"]["now"] for case in ACCEPTED.values() if case["given"]["record"] == "real/close")
    _, proposal = verified("real/close", "close", now)
    files = {
        path: decode_base64url(VECTORS["files"][key])
        for path, key in VECTORS["records"]["real/close"].items()
    }
    folder = StoragePath(MemoryStorage({**files, "private/anything": b""}))
    assert make_task(folder, proposal, clock=lambda: now).needs == ()
    assert make_task(folder, proposal, folder / "share", "garnier", clock=lambda: now).needs == (
        "fingerprints",
    )
    with pytest.raises(StateError) as early:
        make_task(folder, proposal, clock=lambda: proposal.election.timetable.closes - 1)
    assert early.value.check == "RMT-10"


@pytest.mark.parametrize("number", range(1, len(duties.CHECKS) + 1))
def test_deleting_a_check_fails_one_of_its_vectors(number: int, monkeypatch) -> None:
    assert duties.CHECKS[number - 1].__doc__.startswith(f"{number}.")
    monkeypatch.setattr(duties, "CHECKS", duties.CHECKS[: number - 1] + duties.CHECKS[number:])
    own = (case for name, case in CASES.items() if name.startswith(f"{number}:"))
    assert any(outcome(given) != expected for given, expected in own)
