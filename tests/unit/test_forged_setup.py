# SPDX-License-Identifier: GPL-3.0-or-later
"""Every public way to load an election, crossed with every public use of it, under forged keys, manifests and seals."""

from __future__ import annotations

import copy
import inspect
import json
import pickle
import re
import tarfile
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import cache
from importlib import import_module
from types import SimpleNamespace

import pytest

from evote import (
    BallotBox,
    Choice,
    Office,
    PublicElection,
    RecordFolder,
    Trustee,
    ballot,
    keys,
    tally,
    verify,
)
from evote._core.crypto.big_integer_arithmetic import mpz, power
from evote._core.crypto.paillier_public_key import verification_base
from evote._core.protocol.ballot_verification import BallotAuditor
from evote._core.protocol.outcome_derivation import find_ties
from evote._core.protocol.seal_verification import verify_proposed_seal
from evote._core.protocol.sum_verification import mark_verified, opening_statement
from evote._core.record import key_verification, paths, setup_verification, verified_digests
from evote._core.record.amendments import Amendment, HoursChange
from evote._core.record.attendance import AttendanceNote
from evote._core.record.key_share import KeyShare
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import KeyRecord
from evote.cli.verify.selftest_specimens import ARCHIVE
from evote.credentials import Credential
from evote.errors import EvoteError, VerificationError
from evote.manifest import Contest, Manifest, toy_draft
from evote.office.documents.record_reader import read_contest_result
from evote.office.documents.render import render_candidate_lists
from evote.office.trustee.task_building import make_task
from evote.record import Seal
from evote.storage import MemoryStorage
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import write_durably
from evote.tally.combine import _make_result
from evote.verify.claims.credential_checks import verify_credentials
from evote.verify.claims.proposed_acts import (
    verify_proposed_closing,
    verify_proposed_minutes,
    verify_proposed_opening,
)
from support.public_api import public_names
from support.unverified_setup import setup_unverified

DRAFT = toy_draft(Contest.of_lists("Council", {"Blue": ["First"], "Green": ["Second"]}, seats=1))
VOTERS = [f"voter-{number}" for number in range(9)]
BLUE = Choice.list("blue")
FILES = {paths.SEAL: Seal, paths.MANIFEST: Manifest, paths.KEYS: KeyRecord}


@cache
def honest() -> SimpleNamespace:
    """Hold an honest election with the core, and keep whatever the functions under test take besides the election."""
    deal = keys.deal_keys(DRAFT)
    sealed = keys.seal_draft(DRAFT, deal, VOTERS)
    election, slot, usage = sealed.election, sealed.slot(VOTERS[0], "council"), tally.MemoryUsageLog()
    cast = ballot.encrypt_ballot(election, slot, BLUE)
    sums = tally.add_ballots(election, [cast.to_bytes()])
    shares = [tally.decrypt_sums(sums, share, usage) for share in deal.shares.values()]
    receipt = ballot.sign_receipt(election, sealed.service_keys.reference, cast.ballot)
    return SimpleNamespace(**locals(), result=tally.open_sums(sums, shares), share=deal.shares["chair"])


# Forgeries


def resealed(election: PublicElection, **documents) -> PublicElection:
    digests = {name: document.digest() for name, document in documents.items()}
    return replace(election, seal=election.seal.replace(**digests), **documents)


def under_power_of_three(exponent: int, parameters: str) -> tuple[PublicElection, list[KeyShare]]:
    """Return the honest election under the modulus 3^exponent, with shares 5 + 7i that fit its commitments."""
    own, n = honest().election, mpz(3) ** exponent
    modulus = int(n).to_bytes(n.bit_length() // 8)
    record = own.keys.replace(parameters=parameters, modulus=modulus, share_bits=n.bit_length())
    key, v = record.public_key, verification_base(record.public_key, record.clearing)
    commitments = [key.number_bytes(power(v, mpz(coefficient), n)) for coefficient in (5, 7)]
    certificate = {"roots": (), "square_roots": ()}
    record = record.replace(
        groups=[record.groups[0].replace(commitments=commitments)], certificate=certificate
    )
    shares = [
        KeyShare(*record.trustee(name), mpz(5 + 7 * share.trustee.index), share.signing_key)
        for name, share in honest().deal.shares.items()
    ]
    return resealed(own, keys=record, manifest=own.manifest.replace(parameters=parameters)), shares


@cache
def specimens() -> dict[str, tuple[PublicElection, list[str]]]:
    """Return the real election of the self-test and those with a forged set-up, and the rules that they break."""
    with tarfile.open(ARCHIVE) as archive:
        files = {member.name: archive.extractfile(member).read() for member in archive}
    rules = re.compile(r"(MOD|MAN|QST)-\d+|KEY-(6|7|8|14)|ELG-4|WGT-[178]")
    return {
        entry["name"]: (
            PublicElection(
                *(kind.from_bytes(files[f"{entry['name']}/{name}"]) for name, kind in FILES.items())
            ),
            entry["checks"],
        )
        for entry in json.loads(files["index.json"])
        if any(map(rules.fullmatch, entry["checks"])) or entry["name"] in ("real", "circle-of-a-dealer")
    }


def real_with_signatures(signatures: Callable[[tuple], tuple]) -> PublicElection:
    real = specimens()["real"][0]
    return replace(real, seal=real.seal.replace(signatures=signatures(real.seal.signatures)))


@cache
def forgeries() -> dict[str, tuple[PublicElection, list[str]]]:
    own = honest().election
    alone = own.keys.groups[0].replace(threshold=1, commitments=own.keys.groups[0].commitments[:1])
    made = {
        "modulus 3^1292": (under_power_of_three(1292, "evote-2048")[0], "MOD-3"),
        "short key": (resealed(own, manifest=own.manifest.replace(parameters="evote-3072")), "KEY-8"),
        "one holder": (resealed(own, keys=own.keys.replace(groups=[alone])), "KEY-8"),
        "short masks": (resealed(own, keys=own.keys.replace(share_bits=8)), "KEY-7"),
        "toy key for real": (resealed(own, manifest=own.manifest.replace(mode="REAL")), "MAN-11"),
        "one service key": (replace(own, seal=own.seal.replace(log_key=own.seal.register_key)), "ACT-1"),
        "unsigned": (real_with_signatures(lambda _: ()), "ACT-8"),
        "signed alone": (real_with_signatures(lambda signed: signed[:1]), "ACT-8"),
        "falsely signed": (
            real_with_signatures(
                lambda signed: (signed[0].replace(signature=signed[1].signature), *signed[1:])
            ),
            "ACT-8",
        ),
    }
    of_selftest = {name: specimen for name, specimen in specimens().items() if name != "real"}
    return of_selftest | {name: (election, [rule]) for name, (election, rule) in made.items()}


# Ways to load


def files_of(election: PublicElection) -> dict[str, bytes]:
    documents = (election.seal, election.manifest, election.keys)
    return {name: document.to_bytes() for name, document in zip(FILES, documents, strict=True)}


@cache
def closed_office() -> tuple[Office, Trustee, verify.VerifiedClosing]:
    office = Office.create(MemoryStorage(), DRAFT)
    office.import_roll({"voter_id": voter, "name": voter} for voter in VOTERS)
    codes = {name: f"Tqv8 wmx3 rkz5 {name}" for name in ("chair", "clerk", "observer")}
    files = office.deal_keys(codes, MemoryStorage())
    trustees = [Trustee.open(office.folder, files[name], code) for name, code in codes.items()]
    office.drill(trustees)
    office.seal()
    office.open_vote()
    office.close_vote()
    return office, trustees[0], office.start_count()


def office_with(election: PublicElection) -> Office:
    """Put an election into the closed office's record, and into the backups from which it would repair that."""
    office = closed_office()[0]
    for name, data in files_of(election).items():
        write_durably(office.folder / "record" / name, data)
        write_durably(ElectionFolder(office.folder).copies / "record" / name, data)
    return office


def from_ballot_box(election: PublicElection) -> PublicElection:
    with BallotBox.open(office_with(election).folder) as box:
        return box.public


def by_model_copy(election: PublicElection) -> PublicElection:
    """Derive it from verified documents by pydantic's copy, which neither validates nor knows of cached values."""
    own = honest().election
    pairs = zip(
        (own.seal, own.manifest, own.keys), (election.seal, election.manifest, election.keys), strict=True
    )
    return PublicElection(
        *(
            old.model_copy(update={name: getattr(new, name) for name in type(new).model_fields})
            for old, new in pairs
        )
    )


def closing_of(election: PublicElection) -> verify.VerifiedClosing:
    closing = closed_office()[2]
    return replace(closing, election=election, point=honest().sums.point, sums=dict(honest().sums.sums))


def decrypt_in_office(election: PublicElection) -> None:
    _, trustee, closing = closed_office()
    task = make_task(office_with(closing.election).folder, closing)
    office_with(election)
    trustee.perform(replace(task, closing=closing_of(election)), common_machine=True)


def in_record(election: PublicElection):
    return office_with(election).record


CHECKING_LOADERS = {
    "PublicElection.from_bytes": lambda e: PublicElection.from_bytes(*files_of(e).values()),
    "RecordFolder.election": lambda e: RecordFolder(files_of(e)).election(),
    "ElectionFolder.election": lambda e: ElectionFolder(office_with(e).folder).election(),
    "Office.election": lambda e: office_with(e).election,
}
"""They refuse everything but a seal that only lacks valid signatures."""
LOADERS = CHECKING_LOADERS | {
    "PublicElection.__init__": lambda e: PublicElection(e.seal, e.manifest, e.keys),
    "dataclasses.replace": lambda e: replace(
        honest().election, seal=e.seal, manifest=e.manifest, keys=e.keys
    ),
    "model_copy": by_model_copy,
    "pickle": lambda e: pickle.loads(pickle.dumps(copy.deepcopy(e))),
}

# Uses

NOTE = AttendanceNote.make(contest="council", voter=VOTERS[0], minute=60)
LATER = HoursChange.make(closes=DRAFT.timetable.closes + 60, grace_ends=DRAFT.timetable.closes + 60)
USES = {
    "encrypt_ballot": lambda e, h: ballot.encrypt_ballot(e, h.slot, BLUE),
    "prepare_ballot": lambda e, h: ballot.prepare_ballot(e, h.slot, BLUE),
    "verify_ballot": lambda e, h: ballot.verify_ballot(e, h.cast.to_bytes()),
    "sign_receipt": lambda e, h: ballot.sign_receipt(e, h.sealed.service_keys.reference, h.cast.ballot),
    "verify_reference": lambda e, h: ballot.verify_reference(e, h.receipt.reference),
    "EncryptedBallot.__init__": lambda e, h: ballot.EncryptedBallot(e, h.cast.ballot).check_receipt(
        h.receipt
    ),
    "without_label": lambda e, h: ballot.without_label(
        e, ballot.prepare_ballot(h.election, h.slot, BLUE).audit()
    ),
    "BallotChecker.__init__": lambda e, _: ballot.BallotChecker(e),
    "BallotAuditor.__init__": lambda e, _: BallotAuditor(e),
    "add_ballots": lambda e, h: tally.add_ballots(e, [h.cast.to_bytes()]),
    "VerifiedSums.__init__": lambda e, _: tally.VerifiedSums(e, []),
    "decrypt_sums": lambda e, h: tally.decrypt_sums(mark_verified(closing_of(e)), h.share, h.usage, 1e10),
    "open_sums": lambda e, h: tally.open_sums(closing_of(e), h.shares),
    "TallyResult.of": lambda e, h: tally.TallyResult.of(e, h.sums.sums, h.result.openings, h.result.shares),
    "verify_tally": lambda e, h: verify.verify_tally(e, [h.cast.to_bytes()], h.result),
    "find_ties": lambda e, h: find_ties(e, h.result.counts[0]),
    "finish_seal": lambda e, h: keys.finish_seal(replace(h.sealed, election=e), []),
    "AttendanceNote.to_text": lambda e, _: NOTE.to_text(e),
    "AttendanceNote.sign": lambda e, h: NOTE.sign(e, h.sealed.service_keys.register),
    "AttendanceNote.from_note": lambda e, h: NOTE.from_note(
        NOTE.sign(h.election, h.sealed.service_keys.register), e
    ),
    "PublicElection.verify_proposed": lambda e, _: e.verify_proposed(
        Amendment.make(
            election=e.id, number=1, time=DRAFT.timetable.opens, reason="why", change=LATER, signatures=()
        )
    ),
}
"""Each succeeds with the honest election."""
OTHER_USES = {
    "Credential.verify_slot": lambda e, h: Credential(bytes(32)).verify_slot(e, h.slot),
    "Credential.sign_mark": lambda e, h: Credential(bytes(32)).sign_mark(e, h.slot),
    "verify_credentials": lambda e, _: verify_credentials(e, None, [], None),
    "read_contest_result": lambda e, _: read_contest_result(RecordFolder({}), e, e.manifest.contests[0]),
    "RecordFolder.log": lambda e, _: RecordFolder({}).log(e),
    "RecordFolder.log_files": lambda e, _: next(RecordFolder({}).log_files(e)),
    "RecordFolder.closing_checkpoint": lambda e, _: RecordFolder({}).closing_checkpoint(e),
}
"""They need voting codes or a record to succeed, and must refuse the election before they notice."""
USES_OF_A_PROPOSAL = {
    "sign_seal": lambda e, h: keys.sign_seal(e, h.sealed.drill, h.share),
    "render_candidate_lists": lambda e, _: render_candidate_lists(e, "en"),
}
USES_OF_A_FOLDER = {
    "BallotBox.public": from_ballot_box,
    "verify_closing": lambda e: verify.verify_closing(in_record(e)),
    "verify_proposed_opening": lambda e: verify_proposed_opening(in_record(e), closed_office()[2].opening),
    "verify_proposed_closing": lambda e: verify_proposed_closing(in_record(e), closed_office()[2].closing),
    "verify_proposed_minutes": lambda e: verify_proposed_minutes(in_record(e), None),
    "Office.start_count": lambda e: office_with(e).start_count(),
    "Trustee.perform": decrypt_in_office,
}
"""The rest of that record belongs to the honest election, so any rule may be the one that refuses it."""
NOT_CROSSED = {
    "makes the election, and returns it only if it is valid": (
        "Office.seal Office.propose_secret seal_draft propose_seal"
    ),
    "only holds the election": (
        "PreparedBallot.__init__ SealedElection.__init__ Task.__init__ Task.election VerifiedClosing.__init__"
    ),
    "reads what is sealed, and neither encrypts nor verifies a ballot or a sum": (
        "PublicElection.course PublicElection.is_suspended PublicElection.plan"
    ),
    "gives the inputs of the proofs, which assume a verified key": (
        "PublicElection.statement PublicElection.selection_item"
    ),
    "holds the service's own election, which propose_seal and from_secret_bytes have verified": (
        "Board.__init__ Board.election SqlBoard.__init__ SqlBoard.create SqlBoard.election"
    ),
}


def callables(name: str, value: object) -> Iterator[tuple[str, Callable]]:
    """Yield a public function, or the constructor and the public methods and properties of a class."""
    if inspect.isclass(value):
        for member, found in inspect.getmembers_static(value):
            if (member == "__init__" or not member.startswith("_")) and not inspect.isclass(found):
                inner = (getattr(found, wrapped, None) for wrapped in ("__func__", "fget", "func"))
                yield from callables(f"{name}.{member}", next(filter(inspect.isfunction, inner), found))
    elif callable(value) and inspect.isfunction(inspect.unwrap(value)):
        yield name, inspect.unwrap(value)


def test_every_public_function_that_takes_or_returns_an_election_is_crossed() -> None:
    taken = re.compile(r"\b(PublicElection|SealedElection|VerifiedSums|VerifiedClosing|EncryptedBallot)\b")
    returned = re.compile(r"\b(PublicElection|SealedElection|VerifiedClosing)\b")
    found = set()
    for module, names in public_names().items():
        for public in names:
            for name, function in callables(public, getattr(import_module(module), public)):
                annotations = function.__annotations__.items()
                if any(
                    (returned if key == "return" else taken).search(str(kind)) for key, kind in annotations
                ):
                    found.add(name)
    methods = (name for name, member in vars(PublicElection).items() if inspect.isfunction(member))
    found |= {f"PublicElection.{name}" for name in methods if not name.startswith("_")}
    crossed = {*LOADERS, *USES, *OTHER_USES, *USES_OF_A_PROPOSAL, *USES_OF_A_FOLDER}
    exempt = set(" ".join(NOT_CROSSED.values()).split())
    assert found - crossed == exempt


def refusing_rule(call: Callable, *arguments: object) -> str:
    try:
        call(*arguments)
    except VerificationError as error:
        return error.check
    return "none"


def test_honest_election_passes_every_loader_and_use() -> None:
    for load in LOADERS.values():
        assert load(honest().election) == honest().election
    for name, use in (USES | USES_OF_A_PROPOSAL).items():
        assert refusing_rule(use, LOADERS["pickle"](honest().election), honest()) == "none", name


def judging_once(check: Callable) -> Callable:
    """Cache the verdict of a pure check of one document, even a refusal. The library's own caches stay above it."""
    refusals: dict[bytes, EvoteError] = {}

    def judge(document) -> None:
        if (digest := document.digest()) in refusals:
            raise copy.copy(refusals[digest])
        try:
            check(document)
        except EvoteError as error:
            refusals[digest] = copy.copy(error)
            raise

    return judge


def test_no_way_to_load_and_use_a_forged_election_gives_a_ballot_a_share_or_a_result(monkeypatch) -> None:
    for module, check in ((key_verification, "_verify_key"), (setup_verification, "verify_manifest")):
        monkeypatch.setattr(module, check, judging_once(getattr(module, check)))
    assert {"prime-power", "moved-lists", "key-of-another-mode", "service-as-issuer"} < forgeries().keys()
    for forgery, (forged, rules) in forgeries().items():
        is_proposal = rules == ["ACT-8"]
        uses = USES | OTHER_USES | ({} if is_proposal else USES_OF_A_PROPOSAL)
        for loader, load in LOADERS.items():
            if loader in CHECKING_LOADERS and not is_proposal:
                assert refusing_rule(load, forged) in rules, (forgery, loader)
                continue
            election = load(forged)
            for name, use in uses.items():
                assert refusing_rule(use, election, honest()) in rules, (forgery, loader, name)
        for name, use in USES_OF_A_FOLDER.items():
            assert refusing_rule(use, forged) != "none", (forgery, name)


def test_proposed_seal_with_a_forged_set_up_is_refused() -> None:
    for forged, rules in forgeries().values():
        if rules != ["ACT-8"]:
            with pytest.raises((VerificationError, ValueError)) as caught:
                verify_proposed_seal(forged, honest().sealed.drill)
            assert caught.value.check in (rules if forged.manifest.seals_weights else ["ACT-1"])


def root_modulo_power_of_three(value: mpz, n: mpz) -> mpz:
    """Return R with R^n = value modulo n^2, one ternary digit at a time."""
    root, place = value % 3, 3
    while place < n:
        while power(root, n, 3 * place * n) != value % (3 * place * n):
            root += place
        place *= 3
    return root


def test_nine_votes_for_blue_do_not_verify_as_green_under_a_prime_power() -> None:
    """Modulo 3^323, a ciphertext fixes its plaintext only modulo 3."""
    election, shares = under_power_of_three(323, "toy-512")
    with setup_unverified():
        slots = [honest().sealed.slot(voter, "council") for voter in VOTERS]
        ballots = [ballot.encrypt_ballot(election, slot, BLUE).to_bytes() for slot in slots]
        sums, key = tally.add_ballots(election, ballots), election.key
        posted = [tally.decrypt_sums(sums, share, tally.MemoryUsageLog())[0] for share in shares]
        total = sums.sums["council"]
        green = mpz(9) << 2 * election.manifest.digit_bits("council")
        blinding = opening_statement(election, total).ciphertext * key.message_power(-green) % key.square
        opening = _make_result(election, total, green, root_modulo_power_of_three(blinding, key.n))
        result = tally.TallyResult.of(election, sums.sums, {"council": opening}, posted)
        verify.verify_tally(election, ballots, result)  # every proof holds
    assert result.votes == {"council": {"blue": 0, "green": 9}}
    assert refusing_rule(verify.verify_tally, election, ballots, result) == "MOD-3"


def test_key_and_manifest_are_checked_once_for_any_number_of_seals_and_copies(monkeypatch) -> None:
    own, calls = honest().election, []
    for module, cached, check in (
        (key_verification, "_valid_keys", "verify_modulus"),
        (setup_verification, "_valid_manifests", "verify_manifest"),
    ):
        monkeypatch.setattr(module, cached, verified_digests.VerifiedDigests())
        monkeypatch.setattr(module, check, lambda *_, check=check: calls.append(check))
    for number in (1, 2, 2):
        sealed_again = replace(own, seal=own.seal.replace(supersedes=[own.id], reason=f"Attempt {number}"))
        tally.add_ballots(RecordFolder(files_of(sealed_again)).election(), [])
    verify_key_record(own.keys, DRAFT)
    assert calls == ["verify_manifest", "verify_modulus"]


def test_memory_of_checks_is_bounded(monkeypatch) -> None:
    monkeypatch.setattr(verified_digests, "_MAX_DIGESTS", 2)
    memory, digests = verified_digests.VerifiedDigests(), [b"a", b"b", b"c"]
    for digest in digests:
        memory.add(digest)
    assert [digest in memory for digest in digests] == [False, True, True]


def test_model_copy_of_a_key_record_does_not_keep_the_former_key() -> None:
    """Otherwise a forged key could hide behind the digest of a valid one."""
    valid, forged = honest().election.keys, under_power_of_three(323, "toy-512")[0].keys
    fields = {name: getattr(valid, name) for name in KeyRecord.model_fields}
    assert forged.public_key != valid.public_key
    for deep in (False, True):
        assert forged.model_copy(update=fields, deep=deep).public_key == valid.public_key
