# SPDX-License-Identifier: GPL-3.0-or-later
"""A target for every parser of bytes from outside.

A target takes any bytes and may raise an `EvoteError`; whatever else it raises is a fault of the library. What a parser
accepts must give the same bytes again, and what somebody signed or proved must be accepted as it was and in no other form.
"""

from __future__ import annotations

import asyncio
import hashlib
import io
import json
import re
import tarfile
import tempfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from itertools import chain
from pathlib import Path
from typing import Any
from unittest.mock import patch

from evote._core.crypto.cosignatures import WitnessKey, add_cosignatures, read_cosignatures
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.crypto.signed_notes import NoteKey, open_note
from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import Document, canonical_json
from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote._core.manifest.validation import verify_election
from evote._core.proofs.ballot_validity import SelectionWitness, verify_selection
from evote._core.record.archive import Archive, ArchivedFile
from evote._core.record.attendance_list import read_attendance_list, write_attendance_list
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Dispute, Reference, parse_code
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.key_share import KeyShareFile
from evote._core.record.log_entry import Entry
from evote._core.record.log_tiles import (
    is_log_path,
    pack_ballot,
    pack_entries,
    parse_tile_path,
    unpack_entries,
)
from evote._core.record.paper import PaperAct
from evote._core.record.signatures import ActSignature
from evote.ballot import BallotChecker, Choice
from evote.ballot.audit_codes import BallotOpening
from evote.ballot.receipt_qr_code import reference_url
from evote.cli.terminal.secret_input import read_codes
from evote.cli.verify import inspect_file
from evote.cli.verify.selftest_specimens import ARCHIVE, unpack
from evote.encoding import decode_base64url
from evote.errors import CouldNotCheck, EvoteError, FaultyTrustee, ParameterError
from evote.keys import SealedElection
from evote.keys.dkg.cheater_identification import OpenedAttempt, assign_blame
from evote.keys.dkg.messages import sign_message
from evote.keys.dkg.offline_trustee import combine_subshares
from evote.keys.dkg.participant import DealMessages
from evote.keys.share_encryption import open_key_share
from evote.manifest import Draft
from evote.office.archive.reader import audit_bundle, open_bundle
from evote.office.readers.roll.reading import parse_roll
from evote.office.setup.list_import import import_lists
from evote.storage import read_files
from evote.storage.credentials.files import VoterKeys, read_notes
from evote.storage.election.ballot_bundle_reader import read_ballots
from evote.storage.election.ballot_lookup import check_reference_in, find_code_in
from evote.storage.election.packed_record import open_if_packed
from evote.storage.election.witness.server import Submission, Witness
from evote.verify import audit_record
from evote.verify.claims.missing_ballot_dispute import settle_dispute
from fuzz.corpus import (
    as_bytes,
    documents_in,
    drafted,
    elections,
    record,
    record_path,
    site,
    texts,
    vectors,
    workplace,
)
from records.honest import Election, questions
from support.board_election import make_draft, propose
from support.credentials import Issuer
from support.dkg import Attempt, absentee, invited, seeded
from support.questions import contest, judgment, ranking
from support.second_verifier import ELECTIONS as SECOND_ELECTIONS
from support.second_verifier import answer
from support.simulator import OPENS
from vectors.library_outputs import ANSWERS, plain, resealed

NOW = OPENS + 60


@dataclass(frozen=True)
class Target:
    """A parser under test.

    Attributes:
        parse: Takes any bytes.
        seeds: Right input to start from.
        changes: How many random changes the quick test makes.
    """

    parse: Callable[[bytes], None]
    seeds: Callable[[], Iterable[bytes]]
    changes: int


TARGETS: dict[str, Target] = {}


def refused(target: Target, data: bytes) -> bool:
    """Give data to a target; tell whether it was refused as it should be."""
    try:
        target.parse(data)
    except EvoteError as error:
        str(error.phrase)
        return True
    return False


def target(
    seeds: Callable[[], Iterable[bytes]], changes: int = 300
) -> Callable[..., Callable[[bytes], None]]:
    """Enter a function into `TARGETS`."""

    def enter(parse: Callable[[bytes], None]) -> Callable[[bytes], None]:
        TARGETS[parse.__name__] = Target(parse, seeds, changes)
        return parse

    return enter


def text_of(data: bytes) -> str:
    """Return bytes as a text that a person typed: the system hands on what is not UTF-8."""
    return data.decode("utf-8", "surrogateescape")


def named(files: dict[str, bytes]) -> list[bytes]:
    """Return files as seeds: a line with the path, then the content."""
    return [name.encode() + b"\n" + data for name, data in files.items()]


# What voters and strangers send


@target(lambda: as_bytes(given["ballot"] for given in vectors("ballots")))
def ballots(data: bytes) -> None:
    """Nobody makes a second valid ballot out of a valid one."""
    for election in elections().values():
        ballot = Ballot.from_bytes(data)
        with suppress(EvoteError):
            verify_selection(*election.selection_item(ballot))
            assert data in TARGETS["ballots"].seeds()


@cache
def asked() -> Election:
    """Return a counted election with questions of every kind."""
    world = questions(workplace() / "questions")
    world.finish()
    return world


@target(lambda: asked().ballots)
def question_ballots(data: bytes) -> None:
    """Nobody makes a second valid ballot of questions out of a valid one."""
    verify_selection(*asked().election.selection_item(Ballot.from_bytes(data)))
    assert data in asked().ballots


@target(lambda: [b"motion=o1 grade=o3 approval=o1,o2", b"blank"])
def choices(data: bytes) -> None:
    """What is typed as a choice is refused, or has a pick for every clause."""
    plan = asked().election.plan("meeting")
    picks = plan.picks(Choice.from_text(text_of(data), plan.contest).answers_to(plan.contest))
    assert all(0 <= pick < len(clause) for pick, clause in zip(picks, plan.clauses.clauses, strict=True))


@target(lambda: [b"a=o2,o1=o3 b=o1:good,o2:#2", b"a=o3>o1 b=blank"])
def preferences(data: bytes) -> None:
    """Typed ranks and grades are refused, or satisfy every clause."""
    both = contest(ranking(3, "a"), judgment(2, "b"))
    answers = Choice.from_text(text_of(data), both).answers_to(both)
    plan = plan_ballot(both, 4, 254)
    try:
        SelectionWitness(plan.picks(answers), (0,) * plan.clauses.ciphertexts).openings(plan.clauses)
    except ParameterError as error:
        raise AssertionError("a lawful answer has no proof") from error


def requests() -> Iterator[bytes]:
    """Yield a request to each path."""
    here = site()
    reference = canonical_json({"reference": str(here.pending.reference)})
    yield from (b"POST /v1/ballot cyd\n" + here.uncast, b"POST /v1/receipt\n" + here.cast)
    yield from (b'POST /v1/slot dan\n{"contest":"two"}', b"POST /v1/reference\n" + reference)
    yield b"POST /v1/code\n" + canonical_json({"code": here.published.code})
    for path in sorted(here.app.openapi()["paths"]):
        yield f"GET {path} ada\n".encode()


@target(requests, changes=150)
def web_requests(data: bytes) -> None:
    """A line with method, path and voter, then the body: whatever comes, the service does not fail."""
    head, _, body = data.partition(b"\n")
    method, path, voter = (*head.split(b" "), b"", b"", b"")[:3]
    scope = {
        "type": "http", "asgi": {"version": "3.0"}, "http_version": "1.1", "scheme": "http", "root_path": "",
        "method": method.decode("latin-1"), "path": path.decode("utf-8", "replace"), "raw_path": path, "query_string": b"",
        "headers": [(b"authorization", b"Bearer " + voter), (b"content-type", b"application/json"), (b"bureau", b"garnier")],
        "client": ("127.0.0.1", 1), "server": ("127.0.0.1", 2),
    }  # fmt: skip
    answers: list[dict[str, Any]] = []

    async def receive() -> dict[str, Any]:
        return {"type": "http.request", "body": body, "more_body": False}

    async def send(message: dict[str, Any]) -> None:
        answers.append(message)

    asyncio.run(site().app(scope, receive, send))
    assert answers[0]["status"] != 500, answers


@target(lambda: texts("references", "text"))
def references(data: bytes) -> None:
    """A reference as pasted, looked up in a record."""
    text, here = text_of(data), site()
    check_reference_in(here.record, here.box.public, text, NOW)
    reference = Reference.parse(text)
    assert Reference.parse(str(reference)) == reference


@target(lambda: texts("codes", "typed"))
def short_codes(data: bytes) -> None:
    """A short code as typed, looked up in a record."""
    here = site()
    find_code_in(here.record, here.box.public, text_of(data))
    code = parse_code(text_of(data))
    assert parse_code(code) == code


@target(lambda: [f"{given['host']}\n{given['reference']}".encode() for given in vectors("qr-codes")])
def qr_texts(data: bytes) -> None:
    """A line with the host and a reference: the text of the QR code is read as the same reference."""
    host, _, text = text_of(data).partition("\n")
    reference = Reference.parse(text)
    assert Reference.parse(reference_url(reference, host)) == reference


@target(lambda: [site().complaint().to_bytes()])
def disputes(data: bytes) -> None:
    """A dispute file; whatever is made of it, the box is not called altered."""
    here = site()
    found = settle_dispute(here.record, here.box.public, Dispute.from_bytes(data), NOW)
    assert found.finding != "altered"


# The log and its witnesses


@target(lambda: texts("notes", "note"))
def notes(data: bytes) -> None:
    """A signed note: nobody changes its text."""
    keys = {NoteKey.from_text(one) for given in vectors("notes") for one in given["keys"]}
    assert open_note(data, sorted(keys, key=NoteKey.to_text)) in {
        given["note"].rpartition("\n\n")[0] + "\n" for given in vectors("notes")
    }


@target(lambda: texts("checkpoints", "note"))
def checkpoints(data: bytes) -> None:
    """A signed checkpoint: nobody changes its text."""
    found = Checkpoint.from_note(data, NoteKey.from_text(vectors("checkpoints")[0]["key"]))
    assert any(found.to_text() in given["note"] for given in vectors("checkpoints"))


@target(lambda: texts("checkpoints", "note"))
def checkpoint_texts(data: bytes) -> None:
    """The text of a checkpoint, before anybody has signed it."""
    text = text_of(data).partition("\n\n")[0] + "\n"
    assert Checkpoint.from_text(text).to_text() == text


@target(lambda: texts("note-keys", "text"))
def note_keys(data: bytes) -> None:
    """The text of a public key, of a log or of a witness."""
    for kind in (NoteKey, WitnessKey):
        with suppress(EvoteError):
            assert kind.from_text(text_of(data)).to_text().encode() == data


@target(lambda: texts("cosignatures", "note"))
def cosignatures(data: bytes) -> None:
    """A cosigned checkpoint, and lines to be added to one."""
    given = vectors("cosignatures")[0]
    keys = [WitnessKey.from_text(one) for one in given["witnesses"]]
    added = add_cosignatures(given["note"].encode(), text_of(data).split("\n"), keys)
    assert read_cosignatures(added, keys)
    read_cosignatures(data, keys)


@target(lambda: texts("witness-requests", "body"))
def witness_requests(data: bytes) -> None:
    """What a witness is asked to cosign."""
    folder = workplace() / "witness"
    if not folder.exists():
        Witness.create(folder, "union.example.org")
    logs = {given["key"] for given in vectors("witness-requests")}
    assert Witness(folder, [NoteKey.from_text(min(logs))]).add_checkpoint(data).status < 500
    assert Submission.from_bytes(data).to_bytes() == data


@target(lambda: record()["tile/entries/000.p/" + width_of_log()].splitlines(keepends=True))
def entries(data: bytes) -> None:
    """A line of the log."""
    line = data[2:]
    assert Entry.from_bytes(line).to_bytes() == line


def width_of_log() -> str:
    """Return how many entries the right record has."""
    return record()["checkpoint"].split(b"\n")[1].decode()


@target(lambda: [bytes([int(width_of_log())]) + record()["tile/entries/000.p/" + width_of_log()]])
def entry_bundles(data: bytes) -> None:
    """A byte with the width, then the bundle."""
    assert pack_entries(unpack_entries(data[1:], sum(data[:1]))) == data[1:]


@target(lambda: [record()["ballots/000.p/" + width_of_log()]])
def ballot_bundles(data: bytes) -> None:
    """A bundle of ballots: nothing but what its entries name."""
    width = int(width_of_log())
    lines = unpack_entries(record()["tile/entries/000.p/" + width_of_log()], width)
    digests = [Entry.from_bytes(line).ballot_digest for line in lines]
    with patch("evote.storage.election.ballot_bundle_reader.open_file", lambda *_: io.BytesIO(data)):
        assert b"".join(map(pack_ballot, read_ballots("", 0, width, 0, digests))) == data


@target(lambda: [name.encode() for name in record() if name.startswith(("tile/", "ballots/"))])
def places(data: bytes) -> None:
    """The path of a tile or bundle."""
    path = text_of(data)
    level, number, width = parse_tile_path(path)
    assert level < 10
    assert number < 10**18
    assert width < 1000
    is_log_path(path, 1 << 40)


# Documents


def kinds() -> dict[str, list[type[Document]]]:
    """Return all classes of documents by the type that they read."""
    waiting, found = [Document], {}
    while waiting:
        kind = waiting.pop()
        waiting += kind.__subclasses__()
        if "type" in kind.model_fields and isinstance(kind.model_fields["type"].default, str):
            found.setdefault(kind.model_fields["type"].default, []).append(kind)
    return found


@target(lambda: [propose(make_draft()).to_secret_bytes()], changes=40)
def service_secrets(data: bytes) -> None:
    """The secret of a `Board`, as it is read after a restart."""
    SealedElection.from_secret_bytes(data).to_secret_bytes()


@cache
def circle() -> Attempt:
    """Return a finished attempt with an absent holder."""
    return Attempt(invited(3, absent=[absentee("h4")]), 21).run()


@target(lambda: [bytes([at]) + one[1][64:] for at, (_, one) in enumerate(circle().rounds)], changes=40)
def circle_messages(data: bytes) -> None:
    """The number of a round, then any body that a participant signs in it."""
    attempt = Attempt(circle().invitation, circle().seed)
    attempt.run(circle().rounds[sum(data[:1]) % len(circle().rounds)][0])
    seat = attempt.participants[1]
    seat.message = sign_message(
        attempt.keys[2], seat.transcript.chains[-1], seat.transcript.next_round, 2, data[1:]
    )
    attempt.participants[0].receive([one.message for one in attempt.participants])


@target(lambda: [Attempt(invited(3)).run("products").opened().to_bytes()], changes=100)
def circle_openings(data: bytes) -> None:
    """No change makes a liar of somebody."""
    assert assign_blame(OpenedAttempt.from_bytes(data)).kind in ("nobody", "unopened")


@target(lambda: [circle().participants[0].result.sent.to_bytes()], changes=100)
def circle_shares(data: bytes) -> None:
    """An absent holder gets their share or a refusal, and accuses nobody."""
    made = circle().participants[0].result
    try:
        combine_subshares(
            made.keys,
            made.circle,
            DealMessages.from_bytes(data),
            absentee("h4"),
            EncryptionKey(seeded("box", "h4")),
        )
    except FaultyTrustee as error:
        raise AssertionError(data) from error


def all_documents() -> list[bytes]:
    """Return every document of the record, of the test vectors, and what else there is."""
    found = chain.from_iterable(documents_in(vectors(name)) for name in ANSWERS)
    published = [data for name, data in record().items() if name.endswith(".json")]
    signature = ActSignature.make(act=bytes(32), trustee="moreau", signature=bytes(64))
    others = (
        small_list_election(OPENS),
        signature,
        site().complaint(),
        circle().participants[0].result.circle,
    )
    published += [path.read_bytes() for path in sorted(asked().record.path.glob("*/*.json"))]
    return [*published, *as_bytes(found), *(one.to_bytes() for one in others)]


@target(all_documents, changes=600)
def documents(data: bytes) -> None:
    """Every document, by the type that stands in it: one byte string each."""
    for name in set(re.findall(rb'"type":"(evote/[a-z-]+)"', data)):
        for kind in kinds().get(name.decode(), ()):
            with suppress(EvoteError):
                document = kind.from_bytes(data)
                assert document.to_bytes() == data
                assert document.replace() == document


WITH_DOCUMENTS = (
    "acts", "amendments", "attendance-proofs", "closings", "decryption-shares", "drills", "drawings", "elections", "events",
    "key-records", "manifests", "openings", "paper-hours", "results", "statements", "sums",
)  # fmt: skip


def shape(value: Any) -> Any:
    """Return a JSON value without what stands in its documents."""
    if isinstance(value, dict) and "type" in value:
        return {"type": value["type"]}
    if isinstance(value, dict):
        return {key: shape(one) for key, one in value.items()}
    return [shape(one) for one in value] if isinstance(value, list) else value


@target(
    lambda: [f"{name}\n".encode() + canonical_json(one) for name in WITH_DOCUMENTS for one in vectors(name)],
    changes=150,
)
def evidence(data: bytes) -> None:
    """Documents of a test vector, changed: what is computed from them refuses them."""
    name, _, text = data.partition(b"\n")
    elections()
    try:
        given = json.loads(text)
        canonical_json(given)
        known = name.decode() in WITH_DOCUMENTS and shape(given) in map(shape, vectors(name.decode()))
    except (ValueError, RecursionError):
        return
    if known:
        ANSWERS[name.decode()](given)


@target(lambda: as_bytes(given["act"] for given in vectors("paper-acts")))
def paper_acts(data: bytes) -> None:
    """A proposed paper act: of those that can be read, both verifiers accept the same."""
    act, cases = plain(PaperAct.from_bytes(data)), vectors("paper-acts")
    closest = max(cases, key=lambda given: sum(given["act"][name] == act[name] for name in act))
    given, election = closest | {"act": act}, elections()[closest["election"]]
    SECOND_ELECTIONS[given["election"]] = {
        name: plain(getattr(election, name)) for name in ("seal", "manifest", "keys")
    }
    second, first = answer("paper-acts", given), None
    try:
        first = ANSWERS["paper-acts"](given)
    finally:
        assert first == (None if isinstance(second, str) else second)


@target(lambda: as_bytes(given["file"] for given in vectors("share-files")), changes=100)
def share_files(data: bytes) -> None:
    """A trustee's share file; how long a guess takes is written in it, so only cheap ones are opened."""
    file, given = KeyShareFile.from_bytes(data), vectors("share-files")[0]
    if file.sealed.memory_kib <= TOY_COST.memory_kib and file.sealed.passes == 1:
        open_key_share(elections()[given["election"]].keys, file, given["code"])
        assert data in TARGETS["share_files"].seeds()


@cache
def audited_elections() -> list[Any]:
    elections()
    return [resealed(given) for given in vectors("ballot-audits")]


@target(lambda: (f"{given['commitment']} {given['opening']}".encode() for given in vectors("ballot-audits")))
def audit_codes(data: bytes) -> None:
    """A commitment code and its opening code."""
    commitment, _, opening = text_of(data).partition(" ")
    cases = zip(vectors("ballot-audits"), audited_elections(), strict=True)
    given, election = max(cases, key=lambda case: sum(map(str.__eq__, case[0]["commitment"], commitment)))
    checker = BallotChecker(election)
    checker.record_commitment(commitment)
    checker.verify_opening(opening)
    assert commitment == given["commitment"]
    if opening != given["opening"]:  # RNK-2: unranked and ranked last are one ballot
        one, other = (BallotOpening.from_text(election, text) for text in (opening, given["opening"]))
        plan = election.plan(one.slot.contest)
        assert (one.slot, one.seed) == (other.slot, other.seed)
        assert any(answer.ranks for _, answer in one.choice.given)
        assert len({plan.picks(each.choice.answers_to(plan.contest)) for each in (one, other)}) == 1


@target(lambda: texts("base64url", "text"))
def base64url(data: bytes) -> None:
    """Text of bytes."""
    assert encode_base64url(decode_base64url(text_of(data))).encode() == data


# What people write and export


@target(
    lambda: [
        office_draft(),
        *(make(OPENS).to_bytes() for make in (small_list_election, *QUESTION_TEMPLATES.values())),
    ]
)
def drafts(data: bytes) -> None:
    """A manifest as edited."""
    draft = Draft.from_edited_text(data)
    verify_election(draft)
    assert Draft.from_bytes(draft.to_bytes()) == draft


def office_draft() -> bytes:
    """Return a manifest as it is given to be edited."""
    return (drafted() / "manifest.json").read_bytes()


@target(
    lambda: [
        b"voter_id,name,contests\nada,Ada,one;two:x\nbea,Bea,one;two:x:3\n",
        b"voter_id;name;contests\n1;;two:y\n",
    ]
)
def rolls(data: bytes) -> None:
    """A roll."""
    assert parse_roll(data, Draft.from_edited_text(office_draft())).voters > 0


LISTS = b"""contest,list,name,affiliation,unions,candidate,age
one,a,Liste A,CGT,CGT:2; FO:1,Ada Martin,31/05/1964
one,a,,,,Bo Durand,1965-05-31
one,b,Liste B,,,Cy Leroy,01/02/1970
"""


@target(
    lambda: [
        LISTS,
        LISTS.replace(b"31/05/1964", b"1").replace(b"1965-05-31", b"2").replace(b"01/02/1970", b"3"),
    ]
)
def lists(data: bytes) -> None:
    """Lists of candidates."""
    before = office_draft()
    try:
        assert import_lists(drafted(), data).contests
    finally:
        (drafted() / "manifest.json").write_bytes(before)


@target(lambda: texts("attendance-lists", "list"))
def attendance_lists(data: bytes) -> None:
    """The bureau's attendance list."""
    lines = read_attendance_list(data)
    assert read_attendance_list(write_attendance_list(lines)) == lines


ISSUER = Issuer("vote.example.org", "123")


@target(lambda: [ISSUER.keys.to_csv()])
def voter_keys(data: bytes) -> None:
    """The issuer's keys.csv."""
    assert {len(key) for key in VoterKeys.from_csv(data).keys.values()} == {32}


@target(lambda: [Issuer("vote.example.org", "").proxy("2", "1")])
def issuer_notes(data: bytes) -> None:
    """The issuer's notes.csv."""
    assert all((note.voter, note.holder) == ("2", "1") for note in read_notes(data, ISSUER.text))


@target(lambda: [b"garnier\tonly garnier knows\nmoreau\tonly moreau knows\n"])
def code_files(data: bytes) -> None:
    """Activation codes for unattended runs."""
    path = workplace() / "codes"
    path.write_bytes(data)
    assert all(isinstance(code, str) for code in read_codes(path).values())


# Whole records and bundles


@target(lambda: named(record()), changes=20)
def records(data: bytes) -> None:
    """A line with the path of a file, then what it holds instead: the verifier finds it, and says so."""
    name, _, content = data.partition(b"\n")
    right = record().get(text_of(name))
    if right is None:
        return
    path = record_path() / text_of(name)
    path.write_bytes(content)
    try:
        report = audit_record(record_path())
    finally:
        path.write_bytes(right)
    assert report.verified == (content == right) or path.name == "checkpoint"


@target(lambda: named(record()))
def inspected(data: bytes) -> None:
    """A line with the path of a file, then its content, in plain words."""
    name, _, content = data.partition(b"\n")
    path = Path("record", text_of(name))
    for line in inspect_file._formatter_for(path)(path, content, 6):
        # French punctuation needs the two no-break spaces, which cannot control a terminal.
        assert re.sub("[\u00a0\u202f]", " ", line).isprintable(), ascii(line)


@target(lambda: [ARCHIVE.read_bytes()], changes=5)
def selftest_archives(data: bytes) -> None:
    """The records that come with an installation: damage is found before anything is written."""
    path = workplace() / "records.tar.xz"
    path.write_bytes(data)
    with tempfile.TemporaryDirectory(dir=workplace()) as folder:
        try:
            unpack(Path(folder), path)
        except EvoteError:
            assert not list(Path(folder).iterdir())
            raise
    assert data == ARCHIVE.read_bytes()


def with_checksum(header: bytes) -> bytes:
    """Return a header of a tar file with the sum that belongs to it."""
    total = sum(header[:148]) + sum(header[156:]) + 8 * ord(" ")
    return header[:148] + b"%06o\0 " % total + header[156:]


def digest(data: bytes) -> bytes:
    """Return SHA-256."""
    return hashlib.sha256(data).digest()


def bundle(kind: int) -> bytes:
    """Return an archive bundle as a tar file."""
    files = {f"record/{name}": data for name, data in record().items() if name in ("seal.json", "README.txt")}
    contents = Archive.make(
        election=digest(files["record/seal.json"]),
        closed=NOW, made=NOW, signer="nobody", signature=b"",
        files=tuple(ArchivedFile.make(path=name, size=len(data), digest=digest(data)) for name, data in files.items()),
    )  # fmt: skip
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w", format=kind) as tar:
        for name, data in {"contents.json": contents.to_bytes(), **files}.items():
            member = tarfile.TarInfo(f"election/{name}")
            member.size = len(data)
            member.pax_headers = {"path": member.name}
            tar.addfile(member, io.BytesIO(data))
    return out.getvalue()


def tar_file(data: bytes) -> Path:
    """Write a tar file; checksums of headers are made right, so that what is in them is read."""
    blocks = [data[start : start + 512] for start in range(0, len(data), 512)]
    path = workplace() / "bundle.tar"
    path.write_bytes(b"".join(with_checksum(one) if one[257:262] == b"ustar" else one for one in blocks))
    return path


@target(lambda: map(bundle, (tarfile.USTAR_FORMAT, tarfile.GNU_FORMAT)))
def archives(data: bytes) -> None:
    """An archive bundle in a tar file."""
    with open_bundle(tar_file(data)) as found:
        audit_bundle(found)


@target(lambda: map(bundle, (tarfile.GNU_FORMAT, tarfile.PAX_FORMAT)))
def packed_records(data: bytes) -> None:
    """A tar file that is given as a record, with extended headers."""
    with suppress(CouldNotCheck):  # the answer for a damaged download
        read_files(open_if_packed(tar_file(data)))
