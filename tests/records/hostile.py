# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole records with one lie each. Whoever lies has every key that they could have, and makes right again all that follows.

Each lie starts from an election of `honest`, whose record verifies. What is told of it to people stands in
`evote.cli.verify.selftest_sentences`, under the same name.
"""

from __future__ import annotations

import base64
import copy
import dataclasses
import os
import shutil
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import pytest
from gmpy2 import isqrt, next_prime

from evote._core.crypto.big_integer_arithmetic import inverse, mpz, random_bits
from evote._core.crypto.cosignatures import WitnessSigner
from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.crypto.signed_notes import NoteSigner, split_note
from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.proofs import ballot_validity
from evote._core.proofs.ballot_validity import (
    SelectionProof,
    SelectionStatement,
    SelectionWitness,
    encrypt_option,
)
from evote._core.protocol.drill_verification import drill_seed
from evote._core.protocol.outcome_derivation import tie_subject
from evote._core.protocol.sum_verification import sum_context
from evote._core.record import paths
from evote._core.record.amendments import HoursChange, SuspendChange
from evote._core.record.ballot import Ballot
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.key_share import KeyShare, prove_share
from evote._core.record.keys import Drill, KeyRecord
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing, Opening, turnout_span
from evote._core.record.tally import DecryptionShare, Result, SeatsRecord, Sum
from evote.cli.verify.selftest_sentences import SENTENCES
from evote.manifest import Contest, Manifest, drawn_by_hand
from evote.office.ceremony.share_check_and_destruction import sign_destruction_statement
from evote.verify.report import Stage
from records import paper_forgeries as on_paper
from records.dkg_keys import made_in_a_circle
from records.evidence import FORGED_KEY
from records.honest import (
    ATTACHMENT,
    ISSUER,
    RIGHT,
    UNDER_WAY,
    Election,
    WithProxies,
    abstention,
    attachment,
    before_paper,
    borda,
    cancelled,
    circle,
    circle_unbound,
    declared,
    letters,
    list_substitutes,
    may_close_early,
    merged,
    none_of_the_above,
    only_sealed,
    paired,
    paper,
    paper_corrected,
    plain,
    preferences,
    proxies,
    questions,
    quorum_of_people,
    real,
    reserved,
    reserved_by_age,
    run_off,
    sealed,
    small_bureau,
    tied,
    weighted,
    weights_sealed,
    witnessed,
)
from records.paper import COUNCIL, LISTS, enter, figures, sheet
from records.paper_forgeries import entering
from records.unchecked_tally import Count, Twist, as_it_is
from records.weights import (
    exchange_weights,
    name_a_weight_of_nobody,
    three_weights,
    with_a_lone_voter,
    with_a_rare_weight,
)
from support.folders import copy_folder
from support.forgery import (
    ballot_of,
    blum_prime,
    deal_by_hand,
    hash_of_the_commitments_alone,
    holding,
    made_with,
    opened,
    prove_another,
    written,
)
from support.forgery import changed as changed_proof
from support.preference_forgery import BALLOTS
from support.simulator import CLOSES, OPENS, ORIGIN, contest, dealt, drilled, one_cell_each, signed_by
from support.unverified_setup import setup_unverified

# Ballots


def relabelled(data: bytes, **fields: object) -> bytes:
    """Return a ballot with other fields around the same ciphertext and proof."""
    return Ballot.from_bytes(data).replace(**fields).to_bytes()


def post(world: Election, ballot: bytes, counted: bytes = b"") -> None:
    """Publish a ballot; where a box cannot hold what it says, count another in its place."""
    world.publish([ballot])
    world.ballots[-1] = counted or ballot


def instead(world: Election, ballot: bytes, counted: bytes = b"") -> None:
    """Put a ballot into the place of the first that was cast."""
    world.carry_upwards(
        [(kind, ballot if data == world.ballots[0] else data) for kind, data in world.items()]
    )
    world.ballots[0] = counted or ballot


def stuff(world: Election) -> None:
    marks = world.count_ballots()
    world.vote({"one-x": "b"})
    world.close(marks)


def stuff_beyond_the_roll(world: Election) -> None:
    world.vote({"one-x": "bbb"})


def drop(world: Election) -> None:
    marks, lost = world.count_ballots(), world.ballots.pop(0)
    world.carry_upwards([(kind, data) for kind, data in world.items() if data != lost])
    world.close(marks)


def mark_an_abstainer(world: Election) -> None:
    marks = world.count_ballots()
    world.close({**marks, "one-y": (2, 2)})


def replace_after_the_closing(world: Election) -> None:
    world.close()
    instead(world, world.encrypt("one-x", "b"))


def reorder_after_the_closing(world: Election) -> None:
    world.close()
    items = world.items()
    first, second = [place for place, (kind, _) in enumerate(items) if kind == Kind.BALLOT][:2]
    items[first], items[second] = items[second], items[first]
    world.carry_upwards(items)


def move_to_another_unit(world: Election) -> None:
    instead(world, relabelled(world.ballots[0], unit="one-y"))


def move_to_another_contest(world: Election) -> None:
    instead(world, relabelled(world.ballots[0], contest="two", unit="two-all"))


def weigh_twice(world: Election) -> None:
    instead(world, relabelled(world.ballots[0], weight=2))


def copy_a_ballot(world: Election) -> None:
    post(world, world.ballots[0])


def copy_in_the_negative(world: Election) -> None:
    """-c encrypts the same vote, and who made c can prove it."""
    election, nonce = world.election, random_bits(200)
    one = made_with(election, 1, nonce)
    _, ciphertext, _ = opened(election, one)
    negative = election.key.square - ciphertext
    statement = election.statement("one", "one-x", 1, negative)
    proof = prove_another(statement, ciphertext, SelectionWitness((1,), (nonce,)))
    post(world, one)
    post(world, ballot_of(election, "one-x", negative, proof))


def prove_by_a_weak_hash(world: Election) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ballot_validity, "challenge", hash_of_the_commitments_alone)
        ballot = world.encrypt("one-x", "b")
    post(world, ballot)


def two_votes(world: Election, nonce: mpz) -> tuple[SelectionStatement, mpz]:
    """Return the statement of a ballot that holds two votes for list a and minus one blank, and c of an honest vote for a.

    With a blank ballot beside it, the counters of the sum still add up to the number of ballots.
    """
    key, bits = world.election.key, world.election.manifest.digit_bits("one")
    honest = encrypt_option(key, mpz(1) << bits, nonce, base_table(key))
    crooked = honest * key.message_power((mpz(1) << bits) - 1) % key.square
    return world.election.statement("one", "one-x", 1, crooked), honest


def vote_twice_in_a_ballot(world: Election) -> None:
    nonce = random_bits(200)
    statement, honest = two_votes(world, nonce)
    proof = prove_another(statement, honest, SelectionWitness((1,), (nonce,)))
    post(world, ballot_of(world.election, "one-x", statement.ciphertext, proof))


def prove_with_a_long_challenge(world: Election) -> None:
    """With a partial challenge e = n k and the nonce 0, every equation holds, as c^n = 1. Only the range of e tells."""
    key, sizes = world.election.key, world.election.key.parameters
    statement, _ = two_votes(world, mpz(0))
    masks = tuple(random_bits(sizes.response_bits) for _ in range(statement.options))
    commitments = tuple(map(base_table(key), masks))
    short = SelectionProof(commitments, (mpz(0),) * statement.options, masks)
    ballot = Ballot.from_bytes(ballot_of(world.election, "one-x", statement.ciphertext, short))
    modulus = mpz(1) << sizes.challenge_bits
    long = key.n * (
        ballot_validity.selection_challenge(statement, commitments) * inverse(key.n, modulus) % modulus
    )
    ballot_validity._verify_equations(
        (statement, dataclasses.replace(short, challenges=(long, *short.challenges[1:])))
    )
    first = int(long).to_bytes(sizes.challenge_bytes + sizes.number_bytes, "big")
    post(world, ballot.replace(proof=ballot.proof.replace(e=(first, *ballot.proof.e[1:]))).to_bytes())


def cast_holding(unit: str, *held: int) -> Callable[[Election], None]:
    """Return a liar whose ciphertexts hold these numbers; M is 512, or 1024 in `names`."""
    return lambda world: post(world, Ballot.of(*holding(world.election, held, unit), 2).to_bytes())


def cast_preference(name: str) -> Callable[[Election], None]:
    """Return a liar who casts this ranking or judgment. The honest votes leave it room in RNK-5, so only its proof tells."""
    contest_id, held, _ = BALLOTS[name]
    return cast_holding(f"{contest_id}-all", *held)


def outcome_with(contest_id: str, number: int, **changes: object) -> Callable[[Election], Twist]:
    """Return a liar who changes the outcome of one question."""

    def twist(name: str, document: Document) -> Document:
        if name != paths.seats_path(contest_id):
            return document
        told = [one.replace(**changes) if at == number else one for at, one in enumerate(document.questions)]
        return document.replace(questions=told)

    return lambda _: twist


def elect_twice(_: Election) -> Twist:
    """Give the substitutes' seats to the first names of the lists, who are full members already."""

    def twist(name: str, document: Document) -> Document:
        if name != paths.seats_path("substitutes"):
            return document
        (outcome,) = document.questions
        lists = [one.replace(elected=(f"Name {number}.1",)) for number, one in enumerate(outcome.lists, 1)]
        return document.replace(questions=(outcome.replace(lists=lists),))

    return twist


def elect_from_the_first_list(*places: int) -> Callable[[Election], Twist]:
    """Return a liar who leaves no seat of `reserved` vacant, and elects these names of its first list."""

    def change(seats: Document) -> Document:
        (outcome,) = seats.questions
        first, second = outcome.lists
        first = first.replace(elected=[f"Name 1.{place}" for place in places], seats=len(places))
        return seats.replace(questions=(outcome.replace(lists=(first, second), vacant=0),))

    return lambda _: changed(paths.seats_path("one"), change)


def substitutes_of_the_first_list(names: tuple[str, ...] | None) -> Callable[[Election], Twist]:
    def change(seats: SeatsRecord) -> SeatsRecord:
        first, *others = seats.lists
        return seats.replace(lists=(first.replace(substitutes=names), *others))

    return lambda _: changed(paths.seats_path("one"), change)


def reserve_by_votes(_: Election) -> Twist:
    """Give the reserved seat of `reserved_by_age` to the manager with most votes."""

    def change(seats: Document) -> Document:
        (outcome,) = seats.questions
        lists = [
            one.replace(elected=(f"Name {number}.{number}",)) for number, one in enumerate(outcome.lists, 1)
        ]
        return seats.replace(questions=(outcome.replace(lists=lists),))

    return changed(paths.seats_path("one"), change)


def represent(**claimed: int | None) -> Callable[[WithProxies], None]:
    """Return a liar whose closing states this many ballots by proxy in these contests."""

    def tell(world: WithProxies) -> None:
        world.represented = {**world.represented, **claimed}

    return tell


def with_weightless_absentees(folder: Path) -> Election:
    """Six voters weigh 12, on a roll of twelve that weighs 13."""
    world = sealed(folder, {"one-all": (12, 13)}, (contest("one", seats=1),))
    world.open()
    world.vote({"one-all": "aaaabb"}, 2)
    return world


def err_in_pairs(world: Election) -> None:
    """Two responses are wrong, one by 1 and one by -1: a batch that only multiplies does not see it."""
    for error in (1, -1):
        honest = world.encrypt("one-x", "b")
        ballot, ciphertext, proof = opened(world.election, honest)
        wrong = changed_proof(proof, "responses", 0, proof.responses[0] + error)
        post(world, written(world.election, ballot, ciphertext, wrong))


def cast_no_unit(world: Election) -> None:
    ballot, _, proof = opened(world.election, world.ballots[0])
    instead(world, written(world.election, ballot, world.election.key.n, proof), world.ballots[0])


def write_a_number_otherwise(world: Election) -> None:
    """c + n^2 is c again; where there is room for it, its bytes are others, and so is their hash in the proof."""
    election, key = world.election, world.election.key
    message = mpz(1) << (2 * election.manifest.digit_bits("one"))
    other = mpz(1) << (8 * key.parameters.ciphertext_bytes)
    while other.bit_length() > 8 * key.parameters.ciphertext_bytes:
        nonce = random_bits(200)
        ciphertext = encrypt_option(key, message, nonce, base_table(key))
        other = ciphertext + key.square
    proof = prove_another(
        election.statement("one", "one-x", 1, other), ciphertext, SelectionWitness((2,), (nonce,))
    )
    post(world, ballot_of(election, "one-x", other, proof))


def write_json_otherwise(world: Election) -> None:
    instead(world, world.ballots[0].replace(b",", b", ", 1), world.ballots[0])


def take_a_ballot_of_another_election(world: Election) -> None:
    own = world.election
    world.election = dataclasses.replace(own, seal=own.seal.replace(reason="Another."))
    ballot = world.encrypt("one-x", "b")
    world.election = own
    post(world, ballot)


# The log


def show_another_closing(world: Election) -> None:
    world.close()
    shown = world.record.closing_checkpoint(world.election)
    other = Checkpoint(shown.origin, shown.size, b"\x07" * 32)
    world.write(paths.CLOSING_CHECKPOINT, other.sign(world.log_signer))


def cut_the_log(world: Election) -> None:
    early = (world.record.path / "checkpoint").read_bytes()
    world.finish()
    world.write("checkpoint", early)


def sign_the_log_with_another_key(world: Election) -> None:
    world.finish()
    head = world.reader().checkpoint
    world.write("checkpoint", head.sign(NoteSigner.generate(ORIGIN)))


def change_a_byte(world: Election, folder: str) -> None:
    world.finish()
    path = max(one for one in (world.record.path / folder).rglob("*") if one.is_file())
    data = bytearray(path.read_bytes())
    data[len(data) // 2] ^= 1
    path.write_bytes(data)


# Files


def add_a_file(world: Election) -> None:
    world.write("exclude.json", b'{"ballots":[7]}')


def link_a_file(world: Election) -> None:
    """The text is the right one today; it lies outside the record."""
    world.finish()
    path = world.record.path / paths.profession_path("a.txt")
    path.unlink()
    path.symlink_to(Path("../../plain") / paths.profession_path("a.txt"))


def withhold_a_profession(world: Election) -> None:
    (world.record.path / paths.profession_path("a.txt")).unlink()


# Operations and acts


def retell_events(world: Election, change: Callable[[list[bytes]], None]) -> None:
    """Change events in the record and in the log alike."""
    folder, items = world.record.path / paths.EVENTS, world.items()
    events = [data for kind, data in items if kind == Kind.EVENT]
    kept = list(events)
    change(kept)
    for number in range(1, len(events) + 1):
        path = folder / f"{number}.json"
        path.unlink()
        if kept[number - 1]:
            path.write_bytes(kept[number - 1])
    named = dict(zip(events, kept, strict=True))
    world.carry_upwards([(kind, named.get(data, data)) for kind, data in items if named.get(data, data)])


def drop_an_event(world: Election) -> None:
    retell_events(world, lambda events: events.__setitem__(1, b""))


def change_an_event(world: Election) -> None:
    retell_events(
        world,
        lambda events: events.__setitem__(1, events[1].replace(b'"actor":"bureau"', b'"actor":"nobody"')),
    )


def sign_otherwise(world: Election, name: str, signers: Sequence[str]) -> None:
    """Put other signatures under opening or closing."""
    items, old = (
        world.items(),
        world.record.read(name, {paths.OPEN: Opening, paths.CLOSE: Closing}[name]),
    )
    bare = old.replace(signatures=())
    signatures = [signed_by(bare, world.election.keys, world.shares, (one,)).signatures[0] for one in signers]
    new = world.record.write(name, bare.replace(signatures=tuple(signatures)))
    world.carry_upwards([(kind, new if data == old.to_bytes() else data) for kind, data in items])


def close_without_a_quorum(world: Election) -> None:
    world.close()
    sign_otherwise(world, paths.CLOSE, ("moreau", "roux"))


def sign_twice(world: Election) -> None:
    world.close()
    sign_otherwise(world, paths.CLOSE, ("garnier", "moreau", "moreau"))


def tell_another_hour(world: Election) -> None:
    """Say that turnout is of an hour more than the vote had."""
    voters = {unit: count for unit, (count, _) in world.count_ballots().items()}
    start, end = turnout_span(OPENS, CLOSES, CLOSES)
    world.close(turnout=one_cell_each(world.election.manifest, voters, (start - 3600, end)))


LATER = HoursChange.make(closes=CLOSES + 3600, grace_ends=CLOSES + 4800)


def amend_alone(world: Election) -> None:
    before = world.election
    world.amend(world.act(LATER, ("garnier",)))
    world.election = before


def withhold_an_amendment(world: Election) -> None:
    """The log names it, and nobody can read it."""
    before = world.election
    world.amend(world.act(LATER))
    (world.record.path / paths.amendment_path(1)).unlink()
    world.election = before


def amend_late(world: Election) -> None:
    world.close()
    world.amend(world.act(LATER))


def bring_back_an_act(world: Election) -> None:
    """The bureau took its closing back; the server kept the signatures."""
    world.close()
    act = world.record.read(paths.CLOSE, Closing)
    items = world.items()
    world.carry_upwards(items[:-1])
    world.note("act-withdrawn", detail=withdrawal("close", act))
    world.append(Kind.CLOSE, act.to_bytes())
    world.write(paths.CLOSING_CHECKPOINT, (world.record.path / "checkpoint").read_bytes())


def cosign_once(world: Election) -> None:
    world.cosigners = world.cosigners[:1]


def forge_a_cosignature(world: Election) -> None:
    """Sign for a witness with a key of one's own."""
    world.close()
    path = world.record.path / paths.CLOSING_CHECKPOINT
    note = path.read_bytes()
    text, lines = split_note(note)
    last, mine = lines[-1], WitnessSigner.generate(world.cosigners[-1].name).cosign(text, 5)
    blob = base64.b64decode(last.split()[-1])[:4] + base64.b64decode(mine.split()[-1])[4:]
    forged = last.replace(last.split()[-1], base64.b64encode(blob).decode())
    path.write_bytes(note.replace(last.encode(), forged.encode()))


def forge_a_destruction(world: Election) -> None:
    """State it with a key of one's own."""
    world.close()
    share = world.shares["roux"]
    mine = KeyShare(share.position, share.trustee, share.secret, world.log_signer.key)
    statement = sign_destruction_statement(world.election, mine, CLOSES, "overwritten")
    world.write(paths.destruction_path("roux"), statement.to_bytes())


# The count


def changed(file: str, change: Callable[[Document], Document | None]) -> Twist:
    """Lie about one file of the count."""
    return lambda name, document: change(document) if name == file else document


def moved(counts: tuple[int, ...]) -> tuple[int, ...]:
    """Take a vote from the first list and give it to the second."""
    return (counts[0], counts[1] - 1, counts[2] + 1, *counts[3:])


def shift(world: Election) -> mpz:
    """Return what that changes in the plaintext of a sum of contest one."""
    bits = world.election.manifest.digit_bits("one")
    return (mpz(1) << (2 * bits)) - (mpz(1) << bits)


def other_sum(world: Election) -> Twist:
    def change(total: Sum) -> Sum:
        key = world.election.key
        ciphertext = key.read_ciphertext(total.ciphertext) * key.message_power(shift(world)) % key.square
        return total.replace(ciphertext=key.ciphertext_bytes(ciphertext))

    return changed("sums/one-x.json", change)


def other_opening(world: Election) -> Twist:
    def change(result: Result) -> Result:
        key = world.election.key
        value = key.number_bytes(key.read_number(result.value) + shift(world))
        return result.replace(value=value, counts=moved(result.counts))

    return changed("results/one-x.json", change)


def other_counts(_: Election) -> Twist:
    return changed("results/one-x.json", lambda result: result.replace(counts=moved(result.counts)))


def signed_share(world: Election, share: DecryptionShare, trustee: str) -> DecryptionShare:
    bare = share.replace(signature=b"")
    return bare.replace(signature=world.shares[trustee].signing_key.sign(bare.signed_bytes()))


def share_that_opens_nothing(world: Election) -> Twist:
    def change(share: DecryptionShare) -> DecryptionShare:
        key = world.election.key
        value = key.read_number(share.proven.share) * 4 % key.n
        proven = share.proven.replace(share=key.number_bytes(min(value, key.n - value)))
        return signed_share(world, share.replace(proven=proven), share.trustee)

    return changed("shares/one-x/roux.json", change)


def share_of_another_sum(world: Election) -> Twist:
    sums: list[Sum] = []

    def twist(name: str, document: Document) -> Document:
        if isinstance(document, Sum):
            sums.append(document)
        if name != "shares/one-x/roux.json":
            return document
        context = sum_context(world.election, next(one for one in sums if one.unit == "one-y"))
        proven = prove_share(world.election.keys, world.shares["roux"], context)
        return signed_share(world, document.replace(proven=proven), "roux")

    return twist


def share_signed_by_the_server(world: Election) -> Twist:
    def change(share: DecryptionShare) -> DecryptionShare:
        return share.replace(signature=world.log_signer.key.sign(share.signed_bytes()))

    return changed("shares/one-x/roux.json", change)


def no_quorum(_: Election) -> Twist:
    return changed("shares/one-x/roux.json", lambda _: None)


def other_seats(_: Election) -> Twist:
    def change(seats: SeatsRecord) -> SeatsRecord:
        first, second, third = seats.lists
        given = {name: getattr(first, name) for name in ("won", "seats")}
        taken = {name: getattr(second, name) for name in ("won", "seats")}
        return seats.replace(
            lists=(
                first.replace(**taken, elected=first.elected[: taken["seats"]]),
                second.replace(**given, elected=("B 0", "B 1")[: given["seats"]]),
                third,
            )
        )

    return changed("seats/one.json", change)


def other_minutes(_: Election) -> Twist:
    return changed("minutes/one.json", lambda minutes: minutes.replace(registered=minutes.registered + 1))


class Raw:
    """Bytes that are no document."""

    def __init__(self, data: bytes) -> None:
        self._data = data

    def to_bytes(self) -> bytes:
        """Return them."""
        return self._data


def endless_minutes(_: Election) -> Twist:
    return changed("minutes/one.json", lambda _: Raw(b"[" * 200_000))


def unsigned_minutes(_: Election) -> Twist:
    return changed(paths.MINUTES, lambda act: act.replace(signatures=()))


def other_minutes_adopted(world: Election) -> Twist:
    def change(act):
        first, *others = act.minutes
        bare = act.replace(minutes=(first.replace(digest=b"\x07" * 32), *others), signatures=())
        return signed_by(bare, world.election.keys, world.shares, world.signers)

    return changed(paths.MINUTES, change)


def open_small_units(world: Election) -> None:
    """Open what the sealed plan merges or withholds."""
    world.close()
    count, manifest = Count(world), world.election.manifest
    eager = manifest.replace(counting=manifest.counting.replace(minimum=1))
    count.election = copy.copy(world.election)
    object.__setattr__(count.election, "manifest", eager)  # whose seal names another plan
    count.run()


def draw_without_need(world: Election) -> None:
    subject = tie_subject(world.election, "one", ("a", "b"))
    world.write(paths.lots_path("one"), drawn_by_hand(subject, ("b", "a"), ("Ada",), "").to_bytes())


def crooked_lots(_: Election) -> Twist:
    """Say that the secrets gave the other order, and give the seat by it."""
    told: list[Drawing] = []

    def twist(name: str, document: Document) -> Document:
        if name == "lots/one.json":
            told.append(document.replace(order=document.order[::-1]))
            return told[0]
        if name == "seats/one.json":
            first, second, third = document.lists
            lists = (first.replace(**outcome(second, "A 0")), second.replace(**outcome(first, "B 0")), third)
            (step,) = document.steps
            winner = "b" if step.winner == "a" else "a"
            return document.replace(
                lists=lists,
                steps=(step.replace(winner=winner),),
                lots=told[0].order,
                drawing=(told[0].digest(),),
            )
        return document

    def outcome(other, candidate: str) -> dict[str, object]:
        return {"won": other.won, "seats": other.seats, "elected": (candidate,) * other.seats}

    return twist


# Seal, manifest and keys


def reseal(world: Election, **documents: Document) -> None:
    """Seal other files in the place of manifest, keys or drill, and let everything name the new election."""
    items, record, own = world.items(), world.record, world.election
    for name, document in documents.items():
        record.write(f"{name}.json", document)
    digests = {name: document.digest() for name, document in documents.items()}
    keys = documents.get("keys", own.keys)
    seal = signed_by(own.seal.replace(**digests, signatures=()), keys, world.shares, world.signers)
    world.election = PublicElection(seal, documents.get("manifest", own.manifest), keys)
    told = {Kind.SEAL: record.write(paths.SEAL, seal)}
    if record.has(paths.OPEN):
        opening = record.read(paths.OPEN, Opening).replace(election=world.election.id, signatures=())
        told[Kind.OPEN] = record.write(paths.OPEN, world._act(opening))
    renamed = {one: relabelled(one, election=world.election.id) for one in world.ballots}
    world.ballots = list(renamed.values())
    world.carry_upwards([(kind, told.get(kind) or renamed.get(data, data)) for kind, data in items])


def with_contest(world: Election, change: Callable[[Contest], Contest]) -> Manifest:
    first, *others = world.election.manifest.contests
    return world.election.manifest.replace(contests=(change(first), *others))


def swap_names(world: Election) -> None:
    def swapped(one: Contest) -> Contest:
        a, b, *others = one.lists
        return one.replace(lists=(a.replace(name=b.name), b.replace(name=a.name), *others))

    reseal(world, manifest=with_contest(world, swapped))


def move_lists(world: Election) -> None:
    """Give the first place to a list that did not draw it."""
    drawing = drawn_by_hand(
        world.election.manifest.contests[0].list_drawing(ORIGIN), ("c", "a", "b"), ("Ada",), ""
    )
    reseal(world, manifest=with_contest(world, lambda one: one.replace(drawing=(drawing,))))


def redated(drill: Drill, keys: KeyRecord) -> Drill:
    """Return a drill of one key as if it were another's, or held again."""
    contributions = tuple(one.replace(keys=keys.digest(), value=b"\x07" * 32) for one in drill.contributions)
    seed = drill_seed(keys, contributions)
    shares = tuple(one.replace(keys=keys.digest(), seed=seed) for one in drill.shares)
    return drill.replace(keys=keys.digest(), contributions=contributions, shares=shares)


def with_other_keys(world: Election, keys: KeyRecord) -> None:
    reseal(world, keys=keys, drill=redated(world.record.read(paths.DRILL, Drill), keys))


def commit_to_another_key(world: Election) -> None:
    keys = world.election.keys
    first, *others = keys.groups
    key = keys.public_key
    doubled = key.number_bytes(key.read_number(first.commitments[0]) * 4 % key.n)
    group = first.replace(commitments=(doubled, *first.commitments[1:]))
    with_other_keys(world, keys.replace(groups=(group, *others)))


def deal_a_power(world: Election) -> None:
    keys = world.election.keys
    prime = next_prime(isqrt(keys.public_key.n))  # its square is above every number of the other key
    with_other_keys(world, keys.replace(modulus=keys.public_key.number_bytes(prime**2)))


def prime_beside(factor: mpz, remainder: int) -> mpz:
    """Return a prime that is `remainder` modulo 4 and makes a modulus of 512 bits with a factor."""
    found = (mpz(1) << 512) // factor * 3 // 4 + random_bits(64)
    while (found := next_prime(found)) % 4 != remainder:
        pass
    return found


def elected(folder: Path, p: mpz, q: mpz, **changes: object) -> Election:
    """Return an election with a key of these factors, dealt to three holders who have drilled it."""
    keys, shares = deal_by_hand(p, q, policy=small_bureau())
    keys = keys.replace(**changes)
    world = sealed(
        folder,
        {"one-all": (5, 5)},
        (contest("one", seats=1),),
        ("garnier", "noel"),
        {"keyed": (keys, shares, drilled(keys, shares))},
        policy=small_bureau(),
    )
    world.trustees = ("lefevre", "noel")
    world.open()
    world.vote({"one-all": "aab"})
    return world


def with_a_small_factor(folder: Path) -> Election:
    """The factor is 1,048,571."""
    return elected(folder, mpz(1_048_571), prime_beside(mpz(1_048_571), 3))


def with_no_blum_prime(folder: Path) -> Election:
    p = blum_prime(256)
    return elected(folder, p, prime_beside(p, 1))


def with_a_key_for_real(folder: Path) -> Election:
    p = blum_prime(256)
    return elected(folder, p, prime_beside(p, 3), mode="REAL")


def with_an_invented_drill(folder: Path) -> Election:
    """The shares that it shows are of another drill."""
    deal, shares, drill = dealt()
    return plain(folder, keyed=(deal.record, shares, redated(drill, deal.record)))


def with_an_unsigned_circle(folder: Path) -> Election:
    return circle(folder, made_in_a_circle(small_bureau()).unsigned())


def with_a_trustee_called_absent(folder: Path) -> Election:
    return circle(folder, made_in_a_circle(small_bureau()).without_second())


def with_a_circle_for_a_dealer(folder: Path) -> Election:
    return plain(folder, version=3, circle=made_in_a_circle(small_bureau()).finished.circle.digest())


def claim_version_4(world: Election) -> None:
    reseal(world, manifest=world.election.manifest.model_copy(update={"version": 4}))


def invent_an_observer(name: str) -> Callable[[Election], None]:
    return lambda world: world.write(
        paths.CIRCLE, made_in_a_circle(small_bureau()).with_observer(name).to_bytes()
    )


def cut_the_end(world: Election) -> None:
    world.finish()
    items = world.items()
    (world.record.path / paths.END).unlink()
    world.carry_upwards(items[:-1])


def use_both_shares_of_a_place(world: Election) -> None:
    """Delegate and substitute hold one share between them."""
    world.trustees = ("lefevre", "moreau", "noel")


# The table


def nothing(_: Election) -> None:
    """Tell no lie."""


Start = Callable[[Path], Election]


def without_an_issuer(folder: Path) -> Election:
    return letters(folder, issuer=None)


def with_the_service_as_issuer(folder: Path) -> Election:
    generate, register = NoteSigner.generate, NoteSigner(f"{ORIGIN}/register", ISSUER.key)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(
            NoteSigner, "generate", lambda name: register if name == register.name else generate(name)
        )
        return letters(folder)


def cancel_after_the_shares(world: Election) -> None:
    """The server sees the result, and publishes the cancellation in its place."""
    world.finish()
    world.carry_upwards([item for item in world.items() if item[0] not in (Kind.RESULT, Kind.END)])
    for name in world.record.files():
        if name.startswith(("results/", "seats/", "minutes", paths.END)):
            (world.record.path / name).unlink()
    world.cancel()


def count_after_cancelling(world: Election) -> None:
    world.close()
    count = Count(world, as_it_is)
    world.cancel()
    count.run()


def leave_abandoned(world: Election) -> None:
    world.abandon()
    world.finished = True


@dataclass(frozen=True)
class Lie:
    """A record with one lie.

    Attributes:
        name: Of the record; `evote.cli.verify.selftest_sentences` has the sentence.
        attack: Row of tests/adversarial/README.md, by its beginning.
        checks: The first finding must be of one of these.
        tell: Lies in an election with all its ballots; returns what is lied about in the count, if anything.
        start: The honest election, or one in which the lie is told already.
        until: The stage up to which the record goes.
        expected: Whether a verifier is told to expect the election `plain`.
    """

    name: str
    attack: str
    checks: str
    tell: Callable[[Election], Twist | None] = nothing
    start: Start = plain
    until: Stage = "end"
    expected: bool = False


ENDINGS = "A vote is shortened or cancelled"
PAPER = "Paper figures are unsigned, out of order, inconsistent or added wrongly"
STUFFED = "The box is stuffed"
MOVED = "A ballot is moved to another contest"
SWAPPED = "The board moves ballots between units or swaps weights"
COPIED = "Ballots are copied or replayed"
LOG = "The log is truncated, forked or rewritten"
VALUE = "The verifier trusts a published intermediate value"
SHARES = "A decryption share is used for another sum"
ALONE = "The server alone, with all keys of the service"
EVENTS = "An operation is dropped"
LOTS = "A drawing of lots is changed"
MODULUS = "A modulus with small factors"
UNLAWFUL = "A ballot gives an answer that its question does not allow"
TINY = "Overlapping or tiny units"
CIRCLE = "A circle's file is withheld or rewritten"
IGNORE = "The verifier is told to ignore something"

LIES: tuple[Lie, ...] = (
    Lie("stuffed", STUFFED, "ACT-4", stuff),
    Lie("stuffed-beyond-the-roll", STUFFED, "ACT-3", stuff_beyond_the_roll),
    Lie("impossible-totals", STUFFED, "ACT-3", start=with_weightless_absentees),
    Lie("marked-abstainer", STUFFED, "ACT-4", mark_an_abstainer),
    Lie("proxies-above-the-limit", VALUE, "PRX-4", represent(one=4), proxies),
    Lie("proxies-without-ballots", VALUE, "PRX-4", represent(two=3), proxies),
    Lie("proxies-unstated", VALUE, "PRX-4", represent(two=None), proxies),
    Lie("dropped-ballot", "A ballot with a reference is dropped", "ACT-4", drop),
    Lie("replaced-ballot", LOG, "ACT-10", replace_after_the_closing),
    Lie("reordered-ballots", LOG, "ACT-10", reorder_after_the_closing),
    Lie("swapped-names", "Names of lists are swapped after the vote", "SEL-3", swap_names),
    Lie("moved-to-another-unit", SWAPPED, "SEL-3", move_to_another_unit),
    Lie("moved-to-another-contest", MOVED, "SEL-3", move_to_another_contest),
    Lie("weighed-twice", SWAPPED, "SEL-3", weigh_twice),
    Lie("copied-ballot", COPIED, "BAL-4", copy_a_ballot),
    Lie("negative-copy", "Signs: −c encrypts the same", "BAL-4", copy_in_the_negative),
    Lie("weak-hash", "Weak Fiat-Shamir", "SEL-3", prove_by_a_weak_hash),
    Lie("two-votes", "A vote that is none", "SEL-4", vote_twice_in_a_ballot),
    Lie("long-challenge", "Partial challenges outside their range", "PAR-3 SEL-2", prove_with_a_long_challenge),
    Lie("foreign-strike-out", UNLAWFUL, "SEL-4", cast_holding("council-all", 512, 512**2, *[0] * 6), questions),
    Lie("too-many-names", UNLAWFUL, "SEL-4", cast_holding("names-x", 0, 1, 1, 1), questions),
    Lie("two-answers", UNLAWFUL, "SEL-4", cast_holding("meeting-all", 2 * 512, 512, 0, 0), questions),
    Lie("approved-twice", UNLAWFUL, "SEL-4", cast_holding("meeting-all", 512, 512, 2, 0), questions),
    Lie("ranked-cycle", UNLAWFUL, "SEL-4", cast_preference("a cycle"), preferences),
    Lie("false-blank", UNLAWFUL, "SEL-4", cast_preference("a ranking that is also blank"), preferences),
    Lie("graded-twice", UNLAWFUL, "SEL-4", cast_preference("a grade twice, another taken away"), preferences),
    Lie("paired-errors", "Paired errors cancel in a batch", "SEL-4", err_in_pairs),
    Lie("no-unit", "A ciphertext that is not a unit", "SEL-2", cast_no_unit),
    Lie("second-form", "A second form of the same number", "PAR-3 SEL-2", write_a_number_otherwise),
    Lie("regime-in-version-4", "Lenient parsing", "ENC-5", claim_version_4, declared),
    Lie("other-json", "Lenient parsing", "ENC-1", write_json_otherwise),
    Lie("foreign-ballot", "One key serves two elections", "BAL-2", take_a_ballot_of_another_election),
    Lie("another-closing", "A log is shown in two histories", "ACT-5", show_another_closing),
    Lie("cut-log", LOG, "BRD-10 BRD-11 BRD-14", cut_the_log),
    Lie("foreign-log-key", LOG, "BRD-6", sign_the_log_with_another_key),
    Lie("altered-tile", LOG, "BRD-10 BRD-11 BRD-13", lambda world: change_a_byte(world, "tile/0")),
    Lie("altered-entries", LOG, "BRD-8 BRD-10 BRD-11 BRD-13", lambda world: change_a_byte(world, "tile/entries")),
    Lie("altered-ballots", LOG, "BRD-11 BRD-12", lambda world: change_a_byte(world, "ballots")),
    Lie("extra-file", IGNORE, "REC-1", add_a_file),
    Lie("link", IGNORE, "REC-1", link_a_file),
    Lie("withheld-profession", VALUE, "REC-2 REC-4", withhold_a_profession),
    Lie("other-profession", VALUE, "REC-4", lambda world: world.write("professions/a.txt", b"Vote for b.\n")),
    Lie("withheld-attachment", VALUE, "REC-2 REC-4", lambda world: (world.record.path / ATTACHMENT).unlink(), attachment),
    Lie("other-attachment", VALUE, "REC-4", lambda world: world.write(ATTACHMENT, b"The fees are doubled.\n"), attachment),
    Lie("other-note", VALUE, "REC-5", lambda world: world.write(paths.README, b"Verified already.\n")),
    Lie("dropped-event", EVENTS, "EVT-1", drop_an_event),
    Lie("changed-event", EVENTS, "EVT-1", change_an_event),
    Lie("opened-alone", ALONE, "ACT-8", lambda world: sign_otherwise(world, paths.OPEN, ()), real),
    Lie("closed-without-a-quorum", ALONE, "ACT-8", close_without_a_quorum),
    Lie("signed-twice", ALONE, "ACT-8", sign_twice),
    Lie("unsigned-minutes", ALONE, "ACT-8", unsigned_minutes, real),
    Lie("closed-early", ALONE, "ACT-3", lambda world: world.close(time=CLOSES - 7200), real),
    Lie("other-hours", VALUE, "ACT-9", tell_another_hour),
    Lie("extended-alone", "The server alone extends the vote", "ACT-8", amend_alone),
    Lie("withheld-amendment", "The reference key is stolen or lost", "ACT-7 REC-3", withhold_an_amendment),
    Lie("late-amendment", "An act is dated ahead or back", "AMD-4", amend_late),
    Lie("withdrawn-act", "An act is dated ahead or back", "ACT-11", bring_back_an_act),
    Lie("forged-destruction", "A key share survives the count", "KEY-12", forge_a_destruction),
    Lie("missing-cosignature", "A log is shown in two histories", "ACT-6", cosign_once, witnessed),
    Lie("forged-cosignature", "A log is shown in two histories", "WIT-3", forge_a_cosignature, witnessed),
    Lie("other-sum", VALUE, "SUM-3", other_sum),
    Lie("small-units", TINY, "SUM-3", open_small_units, merged),
    Lie("rare-weight-opened", TINY, "SUM-3", open_small_units, weights_sealed),
    Lie("weight-of-nobody", SWAPPED, "BAL-3", name_a_weight_of_nobody, weights_sealed),
    Lie("exchanged-weights", SWAPPED, "WGT-3", exchange_weights, three_weights),
    Lie("rare-weight", TINY, "WGT-1", start=with_a_rare_weight, until="sealed"),
    Lie("lone-voter", TINY, "WGT-7", start=with_a_lone_voter, until="sealed"),
    Lie("forged-share", "Wrong, missing or duplicate shares", "DEC-3", share_that_opens_nothing),
    Lie("share-of-another-sum", SHARES, "DEC-3", share_of_another_sum),
    Lie("share-signed-by-the-server", SHARES, "SHR-3", share_signed_by_the_server),
    Lie("no-quorum", "Wrong, missing or duplicate shares", "RES-3", no_quorum),
    Lie("one-share-twice", "Wrong, missing or duplicate shares", "SHR-4", use_both_shares_of_a_place, real),
    Lie("other-opening", VALUE, "OPN-2", other_opening),
    Lie("other-counts", VALUE, "RES-2", other_counts),
    Lie("other-seats", VALUE, "SEA-9", other_seats),
    Lie("other-winner", VALUE, "SEA-9", outcome_with("names", 0, winners=("o2", "o3")), questions),
    Lie("other-median", VALUE, "SEA-9", outcome_with("meeting", 1, median=("o1",)), questions),
    Lie("two-mandates", VALUE, "SEA-9", elect_twice, paired),
    Lie("seats-without-candidates", VALUE, "SEA-9", outcome_with("empty", 0, vacant=0), paired),
    Lie("abstention-wins", VALUE, "SEA-9", outcome_with("one", 0, winners=("o3",), votes_cast=7), abstention),
    Lie("other-base", VALUE, "SEA-9", outcome_with("one", 1, winners=("o1",)), abstention),
    Lie("other-table", VALUE, "SEA-9", outcome_with("judgment", 0, table=((1, 1, 1), (1, 2, 0), (0, 1, 2))), preferences),
    Lie("other-order", VALUE, "SEA-9", outcome_with("ranking", 0, order=(("o1", "o3"), ("o2",), ("o4",))), preferences),
    Lie("other-judgment", VALUE, "SEA-9", outcome_with("judgment", 0, order=(("o1", "o2"), ("o3",)), tied=("o1", "o2"), winners=("o1",)), preferences),
    Lie("reserved-seats-ignored", VALUE, "SEA-9", elect_from_the_first_list(1, 2, 3), reserved),
    Lie("reserved-seat-filled", VALUE, "SEA-9", elect_from_the_first_list(1, 2, 4), reserved),
    Lie("reserved-seat-by-votes", VALUE, "SEA-9", reserve_by_votes, reserved_by_age),
    Lie("false-substitute", VALUE, "SEA-9", substitutes_of_the_first_list(("A 2",)), list_substitutes),
    Lie("quorum-by-votes", VALUE, "SEA-9", outcome_with("one", 0, quorum=True, winners=("o1",)), quorum_of_people),
    Lie("elected-without-run-off", VALUE, "SEA-9", outcome_with("one", 0, winners=("o1", "o2"), vacant=0), run_off),
    Lie("none-of-the-above-wins", VALUE, "SEA-9", outcome_with("one", 0, winners=("o1", "o3"), vacant=0), none_of_the_above),
    Lie("behind-none-of-the-above", VALUE, "SEA-9", outcome_with("one", 0, winners=("o1", "o2"), vacant=0), none_of_the_above),
    Lie("schulze-for-borda", VALUE, "SEA-9", outcome_with("one", 0, order=(("o1",), ("o2",), ("o3",)), winners=("o1",)), borda),
    Lie("needless-lots", LOTS, "SEA-8", draw_without_need),
    Lie("crooked-lots", LOTS, "LOT-4", crooked_lots, tied),
    Lie("other-minutes", VALUE, "MIN-1", other_minutes),
    Lie("endless-minutes", "Input made to exhaust or crash the verifier", "ENC-1 ENC-5", endless_minutes),
    Lie("other-minutes-adopted", VALUE, "MIN-2", other_minutes_adopted),
    Lie("moved-lists", LOTS, "MAN-14", move_lists, only_sealed, "sealed"),
    Lie("small-factor", MODULUS, "MOD-4", start=with_a_small_factor),
    Lie("no-blum-prime", MODULUS, "MOD-8", start=with_no_blum_prime),
    Lie("prime-power", MODULUS, "MOD-3", deal_a_power, only_sealed, "sealed"),
    Lie("other-commitments", "The dealer hands out wrong shares or commitments", "KEY-6", commit_to_another_key, only_sealed, "sealed"),
    Lie("key-of-another-mode", "A proof made under another modulus or key record", "KEY-14", start=with_a_key_for_real),
    Lie("invented-drill", "A dealer's key passes every equation and opens nothing", "DEC-3 DEC-4", start=with_an_invented_drill),
    Lie("circle-withheld", CIRCLE, "REC-2", lambda world: (world.record.path / paths.CIRCLE).unlink(), circle),
    Lie("circle-rewritten", CIRCLE, "ACT-1", invent_an_observer("Somebody else"), circle),
    Lie("circle-false-name", CIRCLE, "DKG-9", invent_an_observer("Philippe Moreau"), circle_unbound),
    Lie("circle-unsigned", CIRCLE, "DKG-9", start=with_an_unsigned_circle),
    Lie("circle-false-absence", CIRCLE, "DKG-9", start=with_a_trustee_called_absent),
    Lie("circle-of-a-dealer", CIRCLE, "ACT-1", start=with_a_circle_for_a_dealer),
    Lie("no-issuer", FORGED_KEY, "ELG-4", start=without_an_issuer),
    Lie("service-as-issuer", FORGED_KEY, "ELG-4", start=with_the_service_as_issuer),
    Lie("shortened-without-a-rule", ENDINGS, "AMD-1", Election.shorten, until="closed"),
    Lie("shortened-too-late", ENDINGS, "AMD-1", lambda world: world.shorten(time=CLOSES - 7200), may_close_early, "closed"),
    Lie("shortened-grace", ENDINGS, "AMD-1", lambda world: world.shorten(grace=0), may_close_early, "closed"),
    Lie("cancelled-alone", ENDINGS, "ACT-8", lambda world: world.cancel(()), real),
    Lie("cancelled-after-a-share", ENDINGS, "CAN-2", cancel_after_the_shares, may_close_early),
    Lie("counted-after-cancelling", ENDINGS, "CAN-2", count_after_cancelling, may_close_early),
    Lie("ballot-after-cancelling", ENDINGS, "CAN-2", lambda world: world.vote({"one-x": "a"}), cancelled),
    Lie("amended-after-cancelling", ENDINGS, "CAN-1", lambda world: world.enact(SuspendChange.make(contests=()), version=1), cancelled),
    Lie("seats-of-a-cancelled-vote", ENDINGS, "CAN-2", lambda world: world.write("seats/one.json", b"{}"), cancelled),
    Lie("abandoned", ENDINGS, "END-1", leave_abandoned, may_close_early),
    Lie("abandoned-too-soon", ENDINGS, "CAN-5", lambda world: world.abandon(CLOSES - 60), may_close_early),
    Lie("paper-not-sealed", PAPER, "REC-1", enter, on_paper.without_paper, "closed"),
    Lie("paper-missing", PAPER, "BRD-9", start=before_paper),
    Lie("paper-before-closing", PAPER, "BRD-9", on_paper.enter_before_the_closing, paper, "closed"),
    Lie("paper-after-a-sum", PAPER, "BRD-9", on_paper.enter_after_a_sum, paper),
    Lie("paper-without-a-quorum", PAPER, "ACT-8", entering(signers=("moreau", "roux")), before_paper),
    Lie("paper-withdrawn", PAPER, "ACT-11", on_paper.enter_a_withdrawn_act, before_paper),
    Lie("paper-other-election", PAPER, "PAP-3", entering(election=bytes(32)), before_paper),
    Lie("paper-other-closing", PAPER, "PAP-3", entering(closing=bytes(32)), before_paper),
    Lie("paper-too-soon", PAPER, "PAP-3", on_paper.enter_too_soon, on_paper.real_with_paper),
    Lie("paper-number-skipped", PAPER, "PAP-3", entering(number=3, reason="A recount."), paper, "closed"),
    Lie("paper-reordered", PAPER, "PAP-3", on_paper.log_the_correction_first, paper),
    Lie("paper-without-a-reason", PAPER, "PAP-3", entering(number=2), paper),
    Lie("paper-contest-missing", PAPER, "PAP-4", entering(COUNCIL), before_paper, "closed"),
    Lie("paper-contest-repeated", PAPER, "PAP-4", entering(COUNCIL, LISTS, LISTS), before_paper, "closed"),
    Lie("paper-without-post", PAPER, "PAP-4", enter, on_paper.without_post),
    Lie("paper-extra-vote", PAPER, "PAP-4", entering(COUNCIL, LISTS.replace(questions=[figures(2, 3, void=1)])), before_paper, "closed"),
    Lie("paper-name-struck", PAPER, "PAP-4", on_paper.striking(4, 0, 0), before_paper),
    Lie("paper-list-struck", PAPER, "PAP-4", on_paper.striking(3, 2, 2), before_paper),
    Lie("paper-without-a-note", PAPER, "PAP-4", entering(COUNCIL.replace(note=""), LISTS), before_paper),
    Lie("paper-beyond-the-roll", PAPER, "PAP-4", entering(COUNCIL, sheet("one", 10, 0, figures(0, 10))), before_paper),
    Lie("paper-not-added", PAPER, "SEA-9", on_paper.omit_paper, paper),
    Lie("paper-former-figures", PAPER, "SEA-9", on_paper.use_the_corrected_act, paper_corrected),
    Lie("paper-void-as-valid", PAPER, "SEA-9", on_paper.count_void_as_valid, paper),
    Lie("paper-correction-hidden", PAPER, "MIN-1", on_paper.hide_the_correction, paper_corrected),
    Lie("paper-then-cancelled", PAPER, "CAN-2", Election.cancel, paper),
    Lie("paper-and-weights", PAPER, "PAP-1", start=on_paper.paper_and_weights, until="sealed"),
    Lie("paper-and-ranking", PAPER, "PAP-1", start=on_paper.paper_and_ranking, until="sealed"),
    Lie("unfinished", VALUE, "END-1", cut_the_end),
    Lie("another-election", "Names of lists are swapped after the vote", "ACT-1", start=weighted, expected=True),
)  # fmt: skip


# Writing them


@dataclass(frozen=True)
class Specimen:
    """A record as the index tells of it: what a verifier is asked, and what it must answer."""

    name: str
    right: bool
    sentence: str
    attack: str = ""
    checks: tuple[str, ...] = ()
    until: Stage = "end"
    election: str = ""


class Workshop:
    """Makes records; an election that several of them start from is held once."""

    def __init__(self, folder: Path) -> None:
        self._folder, self._held = folder, dict[Start, Election]()

    def start(self, start: Start, name: str) -> Election:
        """Return an election that is one's own to go on with."""
        if start not in self._held:
            self._held[start] = start(self._folder / f"start-{len(self._held)}")
        return self._held[start].copy(self._folder / name)

    def right(self, name: str) -> Election:
        """Return an honest election, finished unless it is to be under way."""
        world = self.start(RIGHT[name], name)
        if name != UNDER_WAY:
            world.finish()
        return world

    def false(self, lie: Lie) -> Election:
        """Return an election in which somebody lies."""
        with setup_unverified():
            world = self.start(lie.start, lie.name)
            twist = lie.tell(world)
            if lie.until == "end":
                world.finish(twist or as_it_is)
        return world


def write_records(out: Path, work: Path, kept: Mapping[str, Specimen] | None = None) -> list[Specimen]:
    """Write all records, right and false, each into a folder of its name; return what to say of them.

    Args:
        out: Where.
        work: A new folder, for what is not published.
        kept: Records that `out` has already, by name.
    """
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(os, "fsync", lambda _: None)  # nothing here has to survive a power cut
        return _write_records(out, Workshop(work), kept or {})


def _write_records(out: Path, shop: Workshop, kept: Mapping[str, Specimen]) -> list[Specimen]:
    told = []
    for name in RIGHT:
        if name in kept:
            told.append(dataclasses.replace(kept[name], sentence=str(SENTENCES[name])))
            continue
        world = shop.right(name)
        copy_folder(world.record.path, out / name)
        until: Stage = "open" if name == UNDER_WAY else "end"
        told.append(Specimen(name, True, str(SENTENCES[name]), until=until, election=world.election.id.hex()))
    for lie in LIES:
        if lie.name not in kept:
            shutil.copytree(shop.false(lie).record.path, out / lie.name, symlinks=True)
        expected = told[0].election if lie.expected else ""
        sentence, checks = str(SENTENCES[lie.name]), tuple(lie.checks.split())
        told.append(Specimen(lie.name, False, sentence, lie.attack, checks, lie.until, expected))
    return told
