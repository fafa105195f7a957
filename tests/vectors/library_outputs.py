# SPDX-License-Identifier: GPL-3.0-or-later
"""What the library answers to the test vectors: one function for each file of `tests/vectors`, from what is given to what it gives.

Bytes are base64url, documents are JSON objects, as the folder's README says.
"""

from __future__ import annotations

import hashlib
import json
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

from evote._core.crypto.big_integer_arithmetic import encode_number, mpz, power, product
from evote._core.crypto.cosignatures import WitnessKey, WitnessSigner, read_cosignatures
from evote._core.crypto.fiat_shamir_transcript import framed_digest, hash_to_unit, u32
from evote._core.crypto.fixed_base_exponentiation import chain_power, signed_power
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.merkle import leaf_hash, root_of, verify_consistency, verify_inclusion
from evote._core.crypto.paillier_public_key import ModulusCertificate, PublicKey, verification_base
from evote._core.crypto.password_encryption import PasswordCost
from evote._core.crypto.signed_notes import NoteKey, NoteSigner, is_key_name, open_note, sign_note
from evote._core.crypto.signing import SigningKey, verify_signature
from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import Document, Part, canonical_json
from evote._core.encoding.fields import Text
from evote._core.manifest.ballot_encoding_plan import BallotPlan, QuestionCount, plan_ballot
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, verify_drawing
from evote._core.manifest.questions import Answer
from evote._core.manifest.roll_commitment import roll_digest
from evote._core.manifest.small_unit_merging import merge_small_units
from evote._core.manifest.validation import verify_manifest
from evote._core.params import parameter_set
from evote._core.proofs.ballot_statement import Clauses, Form
from evote._core.proofs.ballot_validity import (
    SelectionProof,
    SelectionStatement,
    SelectionWitness,
    encrypt_option,
    encrypt_selection,
    exponent_bits,
    prove_selection,
    verify_selection,
    verify_selections,
)
from evote._core.proofs.decryption import DecryptionStatement, verify_decryption
from evote._core.proofs.modulus_certificate import verify_modulus
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint, verify_same_box
from evote._core.protocol.ballot_verification import BallotAuditor, square_digest
from evote._core.protocol.drill_verification import drill_contexts, drill_seed, verify_drill
from evote._core.protocol.minutes_derivation import MinutesContext, derive_minutes, key_holders
from evote._core.protocol.outcome_derivation import counting_order, derive_outcome
from evote._core.protocol.paper_count import add_paper, verify_paper_act
from evote._core.protocol.roll_inclusion_check import verify_slot
from evote._core.protocol.seal_verification import verify_sealed_circle
from evote._core.protocol.sum_verification import (
    ClosingPoint,
    ContestCount,
    expected_sums,
    find_invalid_shares,
    share_item,
    sum_context,
    verify_counters,
    verify_result,
)
from evote._core.record.amendments import Amendment
from evote._core.record.attendance import AttendanceProof, attendance_mark, roll_entry
from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.ballot_reference import Receipt, Reference, parse_code, short_code, verify_reference
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.issuer_note import IssuerNote
from evote._core.record.key_share import (
    KeyShare,
    KeyShareFile,
    KeyShareSecret,
    ShareCheck,
    ShareDestruction,
    prove_share,
    sign_act,
    verify_statement,
)
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import (
    CircleRecord,
    Drill,
    DrillContribution,
    DrillShares,
    KeyRecord,
    ProvenShare,
)
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.log_tiles import TileEdge, entries_path, pack_entries, tile_path, tile_widths
from evote._core.record.operations_audit_log import ChainHead, Event, withdrawal
from evote._core.record.paper import PaperAct
from evote._core.record.roll import voter_salt
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.setup_verification import verify_seal
from evote._core.record.signed_acts import (
    BallotsHead,
    Closing,
    MinutesAct,
    Opening,
    Seal,
    merge_hours,
    turnout_span,
)
from evote._core.record.tally import DecryptionShare, Result, SeatsRecord, Sum
from evote._core.seats.trade_union_vote_shares import union_audience, votes_of_unions
from evote.ballot import BallotChecker, Choice, EncryptedBallot, encrypt, encrypt_ballot
from evote.ballot.audit_codes import BallotOpening, without_label, write_commitment
from evote.ballot.audit_label import label_for
from evote.ballot.prepare import seed_stream
from evote.ballot.receipt_qr_code import reference_url
from evote.credentials import Credential
from evote.encoding import decode_base64url
from evote.errors import VerificationError
from evote.keys.activation_codes import verify_new_code
from evote.keys.dkg.messages import decode_body
from evote.keys.dkg.offline_trustee import combine_subshares
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import (
    authentication_number,
    commitment_to,
    format_number,
    parse_number,
)
from evote.keys.share_encryption import open_key_share, seal_key_share
from evote.manifest import Contest, Manifest, QuestionContest, Threshold
from evote.office.ceremony.share_check_and_destruction import sign_destruction_statement, sign_share_check
from evote.seats import ListTally, allocate_seats
from evote.storage.credentials.files import VoterKeys, read_notes
from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.log_reader import LogReader
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.witness.server import Submission, consistency_refusal
from evote.tally.combine import open_sum
from evote.verify.claims.attendance_proof_checks import verify_attendance, verify_attendance_list
from evote.verify.claims.credential_checks import verify_credentials
from evote.verify.log_audit import DuplicateFinder
from evote.verify.signed_acts import verify_closing_act, verify_closing_form, verify_opening_act
from support.list_seats import derive_seats

Given = Mapping[str, Any]
Gives = dict[str, Any]
ELECTIONS: dict[str, PublicElection] = {}
"""The elections of `elections.json`, by name: the other files only name them."""

text_of, bytes_of = encode_base64url, decode_base64url


def plain(document: Part) -> Any:
    """Return a document, or a part of one, as JSON values."""
    return json.loads(document.to_bytes())


def read(kind: type[Document], value: object) -> Any:
    """Read a document from JSON values, by way of its canonical bytes."""
    return kind.from_bytes(canonical_json(value))


def number_of(text: str) -> mpz:
    return mpz(int.from_bytes(bytes_of(text), "big"))


def election_of(given: Given) -> PublicElection:
    """Return the election that a case names, with its amendments."""
    acts = tuple(read(Amendment, one) for one in given.get("amendments", ()))
    return replace(ELECTIONS[given["election"]], amendments=acts)


def key_of(given: Given) -> PublicKey:
    return PublicKey(parameter_set(given["parameters"]), number_of(given["modulus"]))


# Encoding and hashing


def base64url(given: Given) -> Gives:
    return {"hex": bytes_of(given["text"]).hex()}


def documents(given: Given) -> Gives:
    data = given["text"].encode() if "text" in given else bytes.fromhex(given["hex"])
    return {"digest": text_of(Event.from_bytes(data).digest())}


class Words(Part):
    """A text as any document may hold one."""

    text: Text


def texts(given: Given) -> Gives:
    return {"names_a_key": is_key_name(Words.make(**given).text)}


def framing(given: Given) -> Gives:
    return {"digest": text_of(framed_digest(given["domain"], map(bytes_of, given["items"])))}


def signatures(given: Given) -> Gives:
    key = NoteKey("key", bytes.fromhex(given["key"]))
    verify_signature(key.public, given["message"].encode(), bytes.fromhex(given["signature"]), check="BRD-6")
    return {"verifies": True}


def derived_units(given: Given) -> Gives:
    width = len(bytes_of(given["modulus"]))
    unit = hash_to_unit(number_of(given["modulus"]), width, bytes_of(given["label"]), given["index"])
    return {"unit": text_of(encode_number(unit, width))}


# Keys


def public_keys(given: Given) -> Gives:
    key = key_of(given)
    return {
        "h": text_of(key.number_bytes(key.root_base)),
        "H": text_of(key.ciphertext_bytes(key.base)),
        "v": text_of(key.number_bytes(verification_base(key, given["delta"]))),
    }


def moduli(given: Given) -> Gives:
    values = [[number_of(one) for one in given["certificate"][name]] for name in ("roots", "square_roots")]
    verify_modulus(key_of(given), ModulusCertificate(*map(tuple, values)))
    return {}


def encryption(given: Given) -> Gives:
    key = key_of(given)
    ciphertext = encrypt_option(key, number_of(given["message"]), number_of(given["alpha"]), chain_power(key))
    return {"ciphertext": text_of(key.ciphertext_bytes(ciphertext))}


def key_records(given: Given) -> Gives:
    keys = read(KeyRecord, given["keys"])
    verify_key_record(keys, ELECTIONS[given["election"]].manifest)
    number_bytes = keys.public_key.number_bytes
    return {
        "digest": text_of(keys.digest()),
        "verification_keys": [
            [g, i, text_of(number_bytes(one.verification_key))] for (g, i), one in keys.positions.items()
        ],
    }


def drills(given: Given) -> Gives:
    keys, drill = ELECTIONS[given["election"]].keys, read(Drill, given["drill"])
    verify_drill(keys, drill)
    seed = drill_seed(keys, drill.contributions)
    return {
        "label": text_of(seed),
        "first_value": text_of(keys.public_key.number_bytes(drill_contexts(keys, seed)[0].value)),
    }


def share_files(given: Given) -> Gives:
    keys = ELECTIONS[given["election"]].keys
    share = open_key_share(keys, read(KeyShareFile, given["file"]), given["code"])
    return {
        "key_share": text_of(int(share.secret).to_bytes(keys.share_bits // 8)),
        "signing_seed": text_of(share.signing_key.seed_bytes()),
    }


def new_codes(given: Given) -> Gives:
    verify_new_code(given["code"], given["holder"])
    return {}


def statements(given: Given) -> Gives:
    kind, check = {
        "evote/share-check": (ShareCheck, "KEY-10"),
        "evote/share-destruction": (ShareDestruction, "KEY-12"),
    }[given["statement"]["type"]]
    election, statement = ELECTIONS[given["election"]], read(kind, given["statement"])
    verify_statement(election.keys, election.id, statement, check=check)
    return {"signed": text_of(statement.signed_bytes())}


# Elections and acts


def read_election(given: Given) -> PublicElection:
    """Return the election of its three documents."""
    return PublicElection(
        read(Seal, given["seal"]), read(Manifest, given["manifest"]), read(KeyRecord, given["keys"])
    )


def elections(given: Given) -> Gives:
    election = read_election(given)
    verify_seal(election)
    manifest = election.manifest
    return {
        "id": text_of(election.id),
        "contests": [
            {"id": one.id}
            | ({"options": one.options} if one.ballot == "list" else {})
            | {"digit_bits": manifest.digit_bits(one.id)}
            for one in manifest.contests
            if one.has_candidates
        ],
    }


def manifests(given: Given) -> Gives:
    manifest = read(Manifest, given["manifest"])
    verify_manifest(manifest)
    return {"digest": text_of(manifest.digest()), "roll": text_of(roll_digest(manifest.roll))}


def acts(given: Given) -> Gives:
    election, value = election_of(given), given["act"]
    kinds = {"evote/open": Opening, "evote/close": Closing, "evote/minutes-act": MinutesAct}
    act = read(kinds[value["type"]], value)
    gives = {"signed": text_of(act.signed_bytes()), "withdrawn": withdrawal(given["name"], act)}
    if isinstance(act, Opening):
        verify_opening_act(election, act)
    if isinstance(act, Closing):
        verify_closing_form(election, act)
    if isinstance(act, Opening | Closing):
        gives["signed_by_register"] = text_of(act.register_bytes())
    return gives


def closings(given: Given) -> Gives:
    election = election_of(given)
    auditor = BallotAuditor(election)
    for index, one in enumerate(given["ballots"]):
        auditor.add(index, canonical_json(one))
    auditor.finish()
    head = BallotsHead.make(size=given["head"]["size"], root=bytes_of(given["head"]["root"]))
    opening, closing = read(Opening, given["opening"]), read(Closing, given["closing"])
    verify_closing_act(election, opening, closing, head, auditor.tallies)
    return {}


def amendments(given: Given) -> Gives:
    now = election_of(given).in_force
    return {
        "reference_keys": [[one.key.to_text(), one.withdrawn] for one in now.reference_keys],
        "closes": now.timetable.closes,
        "grace_ends": now.timetable.grace_ends,
        "publication_times": list(now.publication_times),
        "software": plain(now.software),
        "suspended": sorted(now.suspended),
    }


def paper_hours(given: Given) -> Gives:
    now = election_of(given).in_force
    return {"closes": now.timetable.closes, "grace_ends": now.timetable.grace_ends, "paper": plain(now.paper)}


def paper_acts(given: Given) -> Gives:
    act = read(PaperAct, given["act"])
    verify_paper_act(election_of(given), read(Closing, given["closing"]), act, given["number"], signed=False)
    return {"signed": text_of(act.signed_bytes())}


def paper_totals(given: Given) -> Gives:
    return contest_outcomes(given)


def events(given: Given) -> Gives:
    end = ChainHead()
    for one in given["events"]:
        end = end.after(read(Event, one))
    return {"digest": text_of(end.digest)}


def turnout(given: Given) -> Gives:
    span = turnout_span(given["opened"], given["closed"], given["grace_ends"])
    cells = merge_hours(dict(given["marks"]), span, given["minimum"])
    return {"cells": [plain(cell) for cell in cells]}


# Ballots and references


class Draws:
    """A source of randomness that gives what a case says, in its order."""

    def __init__(self, draws: list[str]) -> None:
        self._draws: Iterator[str] = iter(draws)

    def __call__(self, bits: int) -> mpz:
        text = next(self._draws)
        assert 8 * len(bytes_of(text)) == bits
        return number_of(text)


def encrypted_ballots(given: Given) -> Gives:
    election, slot = election_of(given), Slot(**given["slot"])
    draws = Draws(given["draws"])
    with patch.object(encrypt, "random_bits", draws):
        made = encrypt_ballot(election, slot, Choice(given["choice"]))
    assert not list(draws._draws)
    return {"ballot": plain(made.ballot)}


def resealed(given: Given) -> PublicElection:
    """Return the named election, with the case's own seal and manifest if it has them."""
    election = election_of(given)
    return read_election({**given, "keys": plain(election.keys)}) if "seal" in given else election


def read_answer(given: Given) -> Answer:
    ranks, grades = (tuple(given.get(field, {}).items()) for field in ("ranks", "grades"))
    return Answer(tuple(given["marked"]), tuple(given["struck"]), ranks, grades)


def written_answers(answers: Mapping[str, Answer]) -> Gives:
    return {
        name: {"marked": list(one.marked), "struck": list(one.struck)}
        | {field: dict(pairs) for field, pairs in (("ranks", one.ranks), ("grades", one.grades)) if pairs}
        for name, one in answers.items()
    }


def seeded_ballots(given: Given) -> Gives:
    election, slot, seed = resealed(given), Slot(section="", **given["slot"]), bytes_of(given["seed"])
    answers = {name: read_answer(one) for name, one in given["answers"].items()}
    choice, stream, drawn = Choice("", given=tuple(answers.items())), seed_stream(seed), []

    def draw(bits: int) -> mpz:
        forced = given.get("forced", {}).get(str(len(drawn)))
        drawn.append(stream(bits))
        return number_of(forced) if forced else drawn[-1]

    made = encrypt.encrypt_at(election, slot, choice, draw)
    verify_selection(*election.selection_item(made.ballot))
    return {
        "commitment": write_commitment(election, made.leaf_hash),
        "opening": BallotOpening(slot, choice, seed).to_text(election),
        "draws": len(drawn),
    }


def ballot_audits(given: Given) -> Gives:
    checker = BallotChecker(resealed(given))
    checker.record_commitment(given["commitment"])
    held = checker.verify_opening(given["opening"])
    return {"contest": held.contest, "weight": held.weight, "answers": written_answers(held.answers)}


def labelled_ballots(given: Given) -> Gives:
    election, slot, seed = resealed(given), Slot(section="", **given["slot"]), bytes_of(given["seed"])
    choice = Choice("", given=tuple((name, read_answer(one)) for name, one in given["answers"].items()))
    opening = BallotOpening(slot, choice, seed, label_for(given["name"]))
    made = encrypt.encrypt_at(election, slot, choice, seed_stream(opening.unnamed().seed))
    code = opening.to_text(election)
    return {
        "label": opening.label,
        "commitment": write_commitment(election, made.leaf_hash),
        "opening": code,
        "unnamed": without_label(election, code),
    }


def labelled_audits(given: Given) -> Gives:
    checker = BallotChecker(resealed(given))
    checker.record_commitment(given["commitment"])
    return {"label": checker.verify_opening(given["opening"]).label}


def selections(given: Given) -> Gives:
    key, election = key_of(given), bytes_of(given["election"])
    fields = {name: given[name] for name in ("contest", "unit", "weight")}
    fields["clauses"] = Clauses.one_of(given["options"], given["digit_bits"])
    fields["ciphertexts"] = (number_of(given["ciphertext"]),)
    moves = [tuple(map(number_of, given["proof"][name])) for name in "aez"]
    verify_selection(SelectionStatement(key, election, **fields), SelectionProof(*moves))
    return {}


def ballots(given: Given) -> Gives:
    election, ballot = election_of(given), read(Ballot, given["ballot"])
    item = election.selection_item(ballot)
    verify_selection(*item)
    made = EncryptedBallot(election, ballot)
    return {
        "digest": text_of(hashlib.sha256(made.to_bytes()).digest()),
        "entry": Entry.of(Kind.BALLOT, made.to_bytes()).to_bytes().decode(),
        "leaf_hash": text_of(made.leaf_hash),
        "code": made.code,
        "square": text_of(square_digest(election, item[0].ciphertext)),
    }


def references(given: Given) -> Gives:
    reference = Reference.parse(given["text"])
    signed = verify_reference(election_of(given), reference)
    return {
        "contest": signed.contest,
        "leaf_hash": text_of(reference.leaf_hash),
        "publish_by": reference.publish_by,
        "withdrawn": signed.key.withdrawn,
    }


def confirmations(given: Given) -> Gives:
    files = {name: bytes_of(data) for name, data in given["log"].items()}
    if "closing" in given:
        files["close.json"] = canonical_json(given["closing"])
    verdict = check_reference_in(RecordFolder(files), election_of(given), given["reference"], now=0)
    return {
        name: getattr(verdict, name) for name in ("presence", "confirmed", "closing_signer", "closing_unread")
    }


def codes(given: Given) -> Gives:
    return {
        "code": short_code(bytes_of(given["election_id"]), bytes_of(given["leaf_hash"])),
        "read": parse_code(given["typed"]),
    }


def qr_codes(given: Given) -> Gives:
    return {"text": reference_url(Reference.parse(given["reference"]), given["host"])}


def receipts(given: Given) -> Gives:
    ballot = EncryptedBallot(election_of(given), read(Ballot, given["ballot"]))
    ballot.check_receipt(Receipt(Reference.parse(given["reference"]), given["code"]))
    return {}


# Notes and witnesses


def note_keys(given: Given) -> Gives:
    kind = {"notes": NoteKey, "cosignatures": WitnessKey}[given["signs"]]
    key = kind.from_text(given["text"])
    return {"name": key.name, "id": key.id.hex(), "public": text_of(key.public)}


def note_signatures(given: Given) -> Gives:
    signer = NoteSigner(given["name"], SigningKey.from_seed(bytes_of(given["seed"])))
    return {"key": signer.note_key.to_text(), "note": sign_note(given["text"], [signer]).decode()}


def notes(given: Given) -> Gives:
    return {"text": open_note(given["note"].encode(), [NoteKey.from_text(one) for one in given["keys"]])}


def checkpoints(given: Given) -> Gives:
    found = Checkpoint.from_note(given["note"].encode(), NoteKey.from_text(given["key"]))
    return {"size": found.size, "root": text_of(found.root)}


def cosigning(given: Given) -> Gives:
    signer = WitnessSigner(given["name"], SigningKey.from_seed(bytes_of(given["seed"])))
    return {"key": signer.witness_key.to_text(), "line": signer.cosign(given["text"], given["time"])}


def cosignatures(given: Given) -> Gives:
    witnesses = [WitnessKey.from_text(one) for one in given["witnesses"]]
    found = read_cosignatures(given["note"].encode(), witnesses)
    return {"times": {key.name: time for key, time in found.items()}}


def witness_requests(given: Given) -> Gives:
    asked = Submission.from_bytes(given["body"].encode())
    checkpoint = Checkpoint.from_note(asked.note, NoteKey.from_text(given["key"]))
    known = given["known"]
    before = Checkpoint(checkpoint.origin, known["size"], bytes_of(known["root"]))
    refusal = consistency_refusal(asked, checkpoint, before)
    return {"status": refusal.status if refusal else 200}


# Log


def trees(given: Given) -> Gives:
    leaves = [leaf_hash(one.encode()) for one in given["entries"]]
    return {"leaf_hashes": [text_of(leaf) for leaf in leaves], "root": text_of(root_of(leaves))}


def inclusion(given: Given) -> Gives:
    path = [bytes_of(one) for one in given["path"]]
    verify_inclusion(
        given["index"], given["size"], bytes_of(given["leaf_hash"]), path, bytes_of(given["root"])
    )
    return {}


def consistency(given: Given) -> Gives:
    old, new = given["old"], given["new"]
    path = [bytes_of(one) for one in given["path"]]
    verify_consistency(old["size"], bytes_of(old["root"]), new["size"], bytes_of(new["root"]), path)
    return {}


def tile_names(given: Given) -> Gives:
    return {"path": tile_path(given["level"], given["number"], given["width"])}


def tiles(given: Given) -> Gives:
    """The entries are those of ballots whose bytes are 0, 1, 2, … as four big-endian bytes."""
    lines = [Entry.of(Kind.BALLOT, u32(index)).to_bytes() for index in range(given["size"])]
    edge = TileEdge()
    made = [tile for line in lines for tile in edge.add(leaf_hash(line))]
    files = {tile.path: tile.data for tile in (*made, *edge.partial_tiles())}
    for number, width in tile_widths(len(lines)):
        files[entries_path(number, width)] = pack_entries(lines[256 * number :][:width])
    digests = {path: text_of(hashlib.sha256(data).digest()) for path, data in sorted(files.items())}
    return {"root": text_of(edge.root()), "digests": digests}


def logs(given: Given) -> Gives:
    with tempfile.TemporaryDirectory() as folder:
        for name, data in given["files"].items():
            path = Path(folder, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(bytes_of(data))
        reader = LogReader(Path(folder), NoteKey.from_text(given["key"]))
        items = list(reader.items())
    return {"kinds": [one.entry.kind.value for one in items], "root": text_of(reader.checkpoint.root)}


# Attendance


def attendance(given: Given) -> Gives:
    salt = voter_salt(bytes_of(given["roll_salt"]), given["contest"], given["voter"])
    election_id, unit, voter = bytes_of(given["election_id"]), given["unit"], given["voter"]
    return {
        "salt": text_of(salt),
        "entry": text_of(roll_entry(unit, voter, given["section"], given["weight"], salt)),
        "mark": text_of(attendance_mark(election_id, unit, voter, salt, voted=given["voted"])),
    }


def attendance_lists(given: Given) -> Gives:
    lines = read_attendance_list(given["list"].encode())
    verify_attendance_list(election_of(given), read(Closing, given["closing"]), lines)
    return {"voted": sorted({line.voter for line in lines if line.voted})}


def attendance_proofs(given: Given) -> Gives:
    proof = read(AttendanceProof, given["proof"])
    verify_attendance(election_of(given), read(Closing, given["closing"]), proof)
    return {"present": proof.present}


def places(given: Given) -> Gives:
    verify_slot(election_of(given), Slot(**given["slot"]))
    return {}


# Voter credentials


def served_election(given: Given) -> PublicElection:
    """Return the election of the seal and manifest that the service supplies."""
    service = given["service"]
    return PublicElection(
        read(Seal, service["seal"]), read(Manifest, service["manifest"]), election_of(given).keys
    )


def credential_keys(given: Given) -> Gives:
    credential = Credential.derive(given["code"], given["issuer"], given["voter"])
    return {"key": text_of(credential.public), "access": text_of(credential.access)}


def credential_notes(given: Given) -> Gives:
    note = IssuerNote.from_note(given["note"].encode(), given["issuer"])
    return {name: getattr(note, name) for name in ("origin", "voter", "number", "holder")} | {
        "key": text_of(note.key)
    }


def credential_manifests(given: Given) -> Gives:
    election = served_election(given)
    verify_seal(election)
    verify_manifest(election.manifest)
    return {"id": text_of(election.id)}


def credential_proofs(given: Given) -> Gives:
    proof = read(AttendanceProof, given["service"]["proof"])
    verify_attendance(served_election(given), read(Closing, given["service"]["closing"]), proof)
    return {"present": proof.present}


def credential_lists(given: Given) -> Gives:
    service, keys = given["service"], VoterKeys.from_csv(given["keys_csv"].encode())
    report = verify_credentials(
        served_election(given),
        read(Closing, service["closing"]) if "closing" in service else None,
        read_attendance_list(service["list"].encode()),
        keys,
        read_notes(given["notes_csv"].encode(), keys.issuer),
    )
    return {name: getattr(report, name) for name in ("marks", "replaced", "by_proxy")} | {
        "to_ask": sorted(report.to_ask)
    }


# Tally


def merges(given: Given) -> Gives:
    manifest = ELECTIONS[given["election"]].manifest
    contest, first = manifest.contests[0], manifest.counting.units[0]
    units = tuple(
        first.replace(id=one["id"], contest=contest.id, sections=(one["id"],), merge_into=one["merge_into"])
        for one in given["units"]
    )
    plan = manifest.replace(
        contests=(contest.replace(accept_small=given["accept_small"]),),
        counting=manifest.counting.replace(minimum=given["minimum"], units=units),
    )
    ballots = {
        one["id"]: one["ballots"] if isinstance(one["ballots"], int) else Counter(map(int, one["ballots"]))
        for one in given["units"]
    }
    groups = merge_small_units(plan, contest.id, ballots)
    return {"groups": [[unit.id for unit in group] for group in groups]}


def sums(given: Given) -> Gives:
    election = election_of(given)
    auditor = BallotAuditor(election)
    for index, one in enumerate(given["ballots"]):
        auditor.add(index, canonical_json(one))
    auditor.finish()
    with DuplicateFinder() as squares:
        squares.add(bytes(auditor.squares))
        for finding in [*auditor.findings, *squares.duplicates()]:
            raise VerificationError(finding.detail, check=finding.check)
    closing = ClosingPoint(given["closing_size"], bytes_of(given["closing_root"]), 0)
    return {"sums": [plain(one) for one in expected_sums(election, closing, auditor.tallies).values()]}


def decryption(given: Given) -> Gives:
    election, total = election_of(given), read(Sum, given["sum"])
    position, trustee = election.keys.trustee(given["trustee"])
    share = KeyShare(position, trustee, number_of(given["key_share"]), SigningKey.from_seed(bytes(32)))
    proven = prove_share(election.keys, share, sum_context(election, total), Draws([given["mask"]]))
    return {"proven": plain(proven)}


def decryption_proofs(given: Given) -> Gives:
    election, total = election_of(given), read(Sum, given["sum"])
    keys = election.keys
    position, _ = keys.trustee(given["trustee"])
    value, proof = ProvenShare.make(**{name: bytes_of(one) for name, one in given["proven"].items()}).numbers(
        keys
    )
    context = sum_context(election, total)
    statement = DecryptionStatement(keys.public_key, keys.clearing, keys.share_bits, position, context, value)
    verify_decryption(statement, proof)
    return {}


def decryption_shares(given: Given) -> Gives:
    share = read(DecryptionShare, given["share"])
    verify_decryption(*share_item(election_of(given), read(Sum, given["sum"]), share))
    return {"signed": text_of(share.signed_bytes())}


def openings(given: Given) -> Gives:
    election, total = election_of(given), read(Sum, given["sum"])
    shares = [read(DecryptionShare, one) for one in given["shares"]]
    for error in find_invalid_shares(election, {total.unit: total}, shares).values():
        raise error
    return {"result": plain(open_sum(election, total, shares))}


def results(given: Given) -> Gives:
    verify_result(election_of(given), read(Sum, given["sum"]), read(Result, given["result"]))
    return {}


def counts(given: Given) -> Gives:
    key, kind = key_of(given), Contest if "lists" in given["contest"] else QuestionContest
    contest = kind.from_edited_text(canonical_json(given["contest"]))
    plan = plan_ballot(contest, given["digit_bits"], key.n.bit_length() // 2 - 2)
    election, items = SimpleNamespace(id=bytes(32), key=key, plan=lambda _: plan), []
    for one in given["count"]["ballots"]:
        ballot = read(Ballot, one)
        place = election.id, contest.id, "one", ballot.weight
        statement = SelectionStatement(key, *place, plan.clauses, ballot.ciphertext_numbers(key))
        items.append((statement, ballot.proof_numbers(key)))
    verify_selections(items)
    opened = {one["unit"]: read(Result, one) for one in given["count"]["results"]}
    weight = sum(one.weight for one, _ in items)
    group = {"contest": contest.id, "version": plan.version, "units": ["one"], "weight": weight}
    for name, planned in plan.sums_of("one").items():
        factors = [power(one.encrypted(planned.form), one.weight, key.square) for one, _ in items]
        total = key.ciphertext_bytes(product(factors, key.square))
        verify_result(election, SimpleNamespace(**group, unit=name, ciphertext=total), opened[name])
    verify_counters(election, SimpleNamespace(**group, unit="one"), opened)
    return {}


# Seats and lots


def seats(given: Given) -> Gives:
    lists = [
        ListTally(one["id"], one["votes"], one["candidates"], tuple(one["ranks"])) for one in given["lists"]
    ]
    rules = {name: given[name] for name in ("method", "incomplete", "lots")}
    if "threshold" in given:
        rules["threshold"] = Threshold.make(**given["threshold"])
    found = allocate_seats(
        given["seats"], lists, given["tie_rule"], bonus_seats=given.get("bonus_seats"), **rules
    )
    steps = [
        {
            "seat": step.seat,
            "claims": [[one.id, one.numerator, one.denominator] for one in step.claims],
            "winner": step.winner,
            "decided_by": step.how,
            "tied": list(step.tied),
        }
        for step in found.steps
    ]
    return {
        **({"by_bonus": list(found.by_bonus)} if found.by_bonus else {}),
        "by_quotient": list(found.by_quotient),
        "steps": steps,
        "won": list(found.won),
        "seats": list(found.seats),
        "vacant": found.vacant,
        "lots_used": found.lots_used,
    }


def unions(given: Given) -> Gives:
    found = votes_of_unions([(one["votes"], dict(one["unions"])) for one in given["lists"]])
    return {"unions": [[name, votes.numerator, votes.denominator] for name, votes in found.items()]}


def seats_records(given: Given) -> Gives:
    election = election_of(given)
    contest = election.manifest.contest(given["contest"])
    (drawing,) = [read(Drawing, one) for one in given["drawing"]] or [None]
    return {"record": plain(derive_seats(election, contest, given["counts"] or None, drawing))}


def minutes(given: Given) -> Gives:
    election = election_of(given)
    total = read(Sum, given["sum"])
    point = ClosingPoint(total.closing_size, total.closing_root, len(election.amendments))
    holders = key_holders(election, [read(DecryptionShare, one) for one in given["shares"]])
    course = MinutesContext(read(Opening, given["opening"]), read(Closing, given["closing"]), point, holders)
    contest = election.manifest.contest(total.contest)
    return {"minutes": plain(derive_minutes(election, contest, course, read(SeatsRecord, given["seats"])))}


def drawings(given: Given) -> Gives:
    subject = {**given["subject"], "election": bytes_of(given["subject"]["election"])}
    drawing = read(Drawing, given["drawing"])
    verify_drawing(drawing, DrawingSubject.make(**{**subject, "items": tuple(subject["items"])}))
    return {"announcements": [text_of(one) for one in drawing.announced_digests()]}


def _plan_of(given: Given) -> BallotPlan:
    return plan_ballot(
        QuestionContest.from_edited_text(canonical_json(given["contest"])), given["digit_bits"], given["room"]
    )


def ballot_plans(given: Given) -> Gives:
    def written(form: Form) -> dict[str, str]:
        return {str(k): str(multiple) for k, multiple in form.items()}

    plan = _plan_of(given)
    return {
        "clauses": [list(map(written, clause)) for clause in plan.clauses.clauses],
        "sums": [{"form": written(form), "labels": list(map(list, labels))} for form, labels in plan.sums],
    }


def question_ballots(given: Given) -> Gives:
    election, plan, draws = election_of(given), _plan_of(given), Draws(given["draws"])
    key, clauses = election.key, plan.clauses
    picks = plan.picks([read_answer(one) for one in given["answers"]])
    witness = SelectionWitness(
        picks, tuple(draws(key.parameters.nonce_bits) for _ in range(clauses.ciphertexts))
    )
    powers = signed_power(key, exponent_bits(key, clauses))
    ciphertexts = encrypt_selection(key, clauses, witness, powers)
    statement = SelectionStatement(key, election.id, plan.contest.id, "one", 1, clauses, ciphertexts)
    proof = prove_selection(statement, witness, powers, draws)
    verify_selection(statement, proof)
    return {"ballot": plain(Ballot.of(statement, proof, plan.version))}


def question_outcomes(given: Given) -> Gives:
    contest, count = (
        QuestionContest.from_edited_text(canonical_json(given["contest"])),
        QuestionCount(**given["count"]),
    )
    counted = ContestCount(contest, (count,), given["registered"], withheld=False)
    return {"outcome": plain(derive_outcome(election_of(given), counted, {}).questions[0])}


def contest_outcomes(given: Given) -> Gives:
    manifest, outcomes = read(Manifest, given["manifest"]), {}
    verify_manifest(manifest)
    election = SimpleNamespace(id=bytes(32), manifest=manifest)
    counts = [
        ContestCount(
            one,
            tuple(QuestionCount(**each) for each in given["counts"][one.id]),
            manifest.weight_of(one.id),
            False,
            given.get("ballots", {}).get(one.id),
        )
        for one in manifest.contests
    ]
    if "act" in given:
        counts = add_paper(counts, read(PaperAct, given["act"]))
    for counted in counting_order(counts, outcomes):
        outcomes[counted.contest.id] = derive_outcome(election, counted, {}, outcomes)
    audience = union_audience(manifest, outcomes)
    return {
        "seats": {name: plain(one) for name, one in outcomes.items()},
        "audience": {
            one.union: [str(one.share), str(one.weight)] for one in (audience.unions if audience else ())
        },
    }


def sealed_circles(given: Given) -> Gives:
    election = read_election(given)
    verify_sealed_circle(election, read(CircleRecord, given["circle"]))
    return {"id": text_of(election.id)}


def circles(given: Given) -> Gives:
    invitation = read(Invitation, given["invitation"])
    seats = [
        DkgParticipant(
            invitation, me, bytes_of(one["secret"]), SigningKey.from_seed(bytes_of(one["signing_seed"]))
        )
        for me, one in enumerate(given["participants"], 1)
    ]
    rounds, shares = [], {}
    while not (finished := seats[0].result):
        for seat in (one for one in seats if one.message is None):
            if secret := seat.output()[1]:
                shares[invitation.participants[seat.index - 1].trustee] = text_of(secret.key_share)
            seat.sign_result()
        messages = [one.message for one in seats]
        name = decode_body(messages[0][64:], 1 << 20)[0].decode()
        rounds.append({"name": name, "messages": [text_of(one) for one in messages]})
        for seat in seats:
            seat.receive(messages)
    for public, one in zip(invitation.absent, given["absent"], strict=True):
        secret = combine_subshares(
            finished.keys, finished.circle, finished.sent, public, EncryptionKey(bytes_of(one["box_secret"]))
        )
        shares[public.trustee] = text_of(secret)
    return {
        "rounds": rounds,
        "keys": plain(finished.keys),
        "circle": plain(finished.circle),
        "shares": shares,
    }


# What a trustee's tool produces


def circle_sizes(given: Given) -> Gives:
    whole = circles({**given, "absent": []})

    def digest(data: bytes) -> str:
        return text_of(hashlib.sha256(data).digest())

    return {
        "attempt": whole["circle"]["attempt"],
        "rounds": [
            {"name": held["name"], "messages": [digest(bytes_of(message)) for message in held["messages"]]}
            for held in whole["rounds"]
        ],
        "keys": digest(canonical_json(whole["keys"])),
        "circle": digest(canonical_json(whole["circle"])),
        "shares": whole["shares"],
    }


def circle_numbers(given: Given) -> Gives:
    attempt, values = bytes_of(given["attempt"]), list(map(bytes_of, given["values"]))
    return {
        "commitments": [text_of(commitment_to(attempt, j, value)) for j, value in enumerate(values, 1)],
        "number": authentication_number(attempt, values),
    }


def typed_numbers(given: Given) -> Gives:
    return {"number": (number := parse_number(given["typed"])), "shown": format_number(number)}


def box_fingerprints(given: Given) -> Gives:
    head = BallotsHead.make(size=given["ballots"]["size"], root=bytes_of(given["ballots"]["root"]))
    fingerprint = box_fingerprint(bytes_of(given["election"]), head)
    verify_same_box(fingerprint, given.get("pasted", fingerprint))
    return {"fingerprint": fingerprint}


def _secret_of(given: Given) -> KeyShareSecret:
    return KeyShareSecret.make(**{name: bytes_of(given[name]) for name in ("key_share", "signing_seed")})


def _share_of(given: Given) -> KeyShare:
    return KeyShare.of(election_of(given).keys, given["trustee"], _secret_of(given))


def new_share_files(given: Given) -> Gives:
    cost = PasswordCost(given["memory_kib"], given["passes"], given["lanes"])
    with patch("secrets.token_bytes", side_effect=[bytes_of(given["salt"]), bytes_of(given["nonce"])]):
        file = seal_key_share(
            election_of(given).keys, given["trustee"], _secret_of(given), given["code"], cost
        )
    return {"file": plain(file)}


def drill_shares(given: Given) -> Gives:
    keys, share, masks = election_of(given).keys, _share_of(given), Draws(given["masks"])
    seed = drill_seed(keys, [read(DrillContribution, one) for one in given["contributions"]])
    made = DrillShares.make(
        keys=keys.digest(),
        seed=seed,
        group=share.position.group,
        member=share.position.member,
        values=[prove_share(keys, share, context, masks) for context in drill_contexts(keys, seed)],
    )
    return {"label": text_of(seed), "first_value": plain(made.values[0]), "digest": text_of(made.digest())}


def act_signatures(given: Given) -> Gives:
    election, share = election_of(given), _share_of(given)
    if "act" in given:
        kinds = {
            "evote/seal": Seal,
            "evote/open": Opening,
            "evote/close": Closing,
            "evote/minutes-act": MinutesAct,
        }
        act = read(kinds[given["act"]["type"]], given["act"])
        return {"posted": plain(sign_act(election.keys, act, share))}
    if "method" in given:
        return {"posted": plain(sign_destruction_statement(election, share, given["time"], given["method"]))}
    return {"posted": plain(sign_share_check(election, share, given["time"]))}


def signed_shares(given: Given) -> Gives:
    election, share, total = election_of(given), _share_of(given), read(Sum, given["sum"])
    unsigned = DecryptionShare.make(
        **{
            name: getattr(total, name)
            for name in ("version", "election", "closing_size", "closing_root", "unit")
        },
        trustee=given["trustee"],
        machine="own",
        proven=prove_share(election.keys, share, sum_context(election, total), Draws([given["mask"]])),
        signature=b"",
    )
    posted = unsigned.replace(signature=share.signing_key.sign(unsigned.signed_bytes()))
    verify_decryption(*share_item(election, total, posted))
    return {"posted": plain(posted)}


ANSWERS: dict[str, Callable[[Given], Gives]] = {
    one.__name__.replace("_", "-"): one
    for one in (
        base64url, texts, documents, framing, derived_units, signatures, moduli, public_keys, encryption, elections, manifests, key_records,
        drills, share_files, new_codes, statements, acts, closings, amendments, events, turnout, encrypted_ballots, selections, ballots,
        references, confirmations, codes, qr_codes, receipts, note_keys, note_signatures, notes, checkpoints, cosigning, cosignatures,
        witness_requests, trees, inclusion, consistency, tile_names, tiles, logs, attendance, attendance_proofs, places, attendance_lists, merges,
        credential_keys, credential_notes, credential_manifests, credential_proofs, credential_lists,
        sums, decryption, decryption_proofs, decryption_shares, openings, results, counts, seats, unions, seats_records, minutes, drawings,
        ballot_plans, question_ballots, seeded_ballots, ballot_audits, labelled_ballots, labelled_audits,
        question_outcomes, contest_outcomes, circles, sealed_circles,
        circle_sizes, circle_numbers, typed_numbers, box_fingerprints, new_share_files, drill_shares, act_signatures, signed_shares,
        paper_hours, paper_acts, paper_totals,
    )
}  # fmt: skip
"""File name without `.json` -> what the library makes of a case."""
