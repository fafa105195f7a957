# SPDX-License-Identifier: GPL-3.0-or-later
"""A10, A11: a dispute file tells a made-up complaint from an altered box, offline."""

from __future__ import annotations

import json

import pytest
from click.testing import CliRunner

from evote._core.crypto.merkle import leaf_hash
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.record import paths
from evote._core.record.amendments import CancelChange
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Dispute, sign_reference
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.operations_audit_log import Event
from evote.cli import main
from evote.errors import BoardInconsistency, CouldNotCheck, EncodingError, VerificationError
from evote.verify.claims.missing_ballot_dispute import Settlement, settle_dispute
from support.simulator import OPENS, World, dated, in_memory, small_world

PUBLISH_BY = OPENS + 4200


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    return dated(
        small_world(tmp_path_factory.mktemp("dispute") / "w", votes={"one-all": ["a", "b"]}), PUBLISH_BY + 60
    )


def complaint(world: World, accepted: bytes, signer: NoteSigner | None = None, **changes: object) -> Dispute:
    """Return the dispute file of a ballot that the election accepted."""
    leaf = leaf_hash(Entry.of(Kind.BALLOT, accepted).to_bytes())
    reference = sign_reference(world.election, signer or world.reference_signer, "one", leaf, PUBLISH_BY)
    fields = {
        "election": world.election.id,
        "reference": str(reference),
        "ballot": Ballot.from_bytes(accepted),
        "checkpoints": (world.record.bytes_of("checkpoint"),),
    }
    return Dispute.make(**{**fields, **changes})


def settled(world: World, dispute: Dispute, now: int = PUBLISH_BY + 1) -> Settlement:
    again = Dispute.from_bytes(dispute.to_bytes())
    return settle_dispute(world.record, world.election, again, now)


def finding(world: World, dispute: Dispute, now: int = PUBLISH_BY + 1) -> str:
    return settled(world, dispute, now).finding


def reasons(world: World, dispute: Dispute) -> str:
    return " ".join(map(str, settled(world, dispute).reasons))


def test_dispute_over_ballot_is_unfounded_if_published_and_upheld_if_dropped(world) -> None:
    published = next(item.ballot for item in world.reader().items() if item.ballot)
    dropped = world.encrypt("one-all", "a")
    assert finding(world, complaint(world, published)) == "unfounded"
    assert finding(world, complaint(world, dropped), PUBLISH_BY) == "early"
    assert finding(world, complaint(world, dropped)) == "altered"


def test_dispute_verdict_states_whether_ballot_is_valid(world) -> None:
    right = world.encrypt("one-all", "a")
    wrong = json.loads(right)
    wrong["weight"] += 1
    assert "The ballot is valid" in reasons(world, complaint(world, right))
    assert "should have refused" in reasons(world, complaint(world, canonical_json(wrong)))


def test_forged_dispute_is_not_blamed_on_server(world) -> None:
    dropped, other = world.encrypt("one-all", "a"), world.encrypt("one-all", "a")
    stranger = NoteSigner.generate(world.election.manifest.origin + "/reference")
    assert finding(world, complaint(world, dropped, stranger)) == "forged"
    assert finding(world, complaint(world, dropped, ballot=Ballot.from_bytes(other))) == "forged"
    with pytest.raises(VerificationError) as caught:
        finding(world, complaint(world, dropped, election=b"e" * 32))
    assert caught.value.check == "REF-9"


def test_dispute_check_reports_tampering_for_forked_log_and_no_verdict_for_stale_copy(
    world, tmp_path
) -> None:
    fork, older = world.copy(tmp_path / "fork"), world.copy(tmp_path / "older")
    fork.publish([fork.encrypt("one-all", "b")])
    newer = world.copy(tmp_path / "newer")
    newer.publish([ballot := newer.encrypt("one-all", "a")])
    seen = complaint(newer, ballot)
    assert finding(newer, seen) == "unfounded"
    assert finding(fork, seen) == "altered"
    assert "signed a history other than" in reasons(fork, seen)
    with pytest.raises(CouldNotCheck) as caught:
        finding(older, seen)
    assert caught.value.check == "REF-9"
    foreign = complaint(newer, ballot, checkpoints=(b"no checkpoint",))
    assert finding(newer, foreign) == "unfounded"


def test_dispute_file_omits_nonce_and_is_parsed_strictly(world) -> None:
    data = complaint(world, world.encrypt("one-all", "a")).to_bytes()
    assert b"nonce" not in data
    for spoilt in (data + b"\n", data.replace(b'"version":1}', b'"version":2}')):
        with pytest.raises(EncodingError):
            Dispute.from_bytes(spoilt)
    assert canonical_json(Dispute.from_bytes(data).model_dump(mode="json", exclude_none=True)) == data


def test_check_command_writes_dispute_file_and_reports_tampering_for_dropped_ballot(world, tmp_path) -> None:
    ballot = world.encrypt("one-all", "a")
    (tmp_path / "ballot").write_bytes(ballot)
    reference, record = complaint(world, ballot).reference, str(world.record.path)
    out = str(tmp_path / "dispute")

    def run(*arguments: str) -> tuple[int, str]:
        done = CliRunner().invoke(main, ["check", *arguments, "--record", record])
        return done.exit_code, done.output

    assert run(reference, "--complain", out)[0] == 2
    status, said = run(reference, "--complain", out, "--ballot", str(tmp_path / "ballot"))
    assert status == 1
    assert "hand it to the committee" in said
    status, said = run("--dispute", out)
    assert status == 1
    assert "THE BOX WAS ALTERED" in said
    assert "there was no reason to leave it out" in said
    assert run()[0] == 2


def test_dispute_gets_no_verdict_from_a_copy_that_may_predate_the_publication() -> None:
    undated = small_world(in_memory(), votes={"one-all": ["a"]})
    with pytest.raises(CouldNotCheck) as caught:
        finding(undated, complaint(undated, undated.encrypt("one-all", "a")))
    assert caught.value.check == "REF-9"


def test_event_that_the_log_does_not_name_cannot_date_a_dispute(world) -> None:
    forged, name = world.copy(in_memory()), paths.event_path(1)
    forged.write(name, forged.record.read(name, Event).replace(time=OPENS).to_bytes())
    with pytest.raises(BoardInconsistency) as caught:
        finding(forged, complaint(forged, forged.encrypt("one-all", "a")))
    assert (caught.value.check, caught.value.subject) == ("REC-3", name)


def test_dispute_in_a_cancelled_vote_gets_a_verdict_only_for_a_published_ballot(world) -> None:
    cancelled = world.copy(in_memory())
    cancelled.amend(cancelled.act(CancelChange.make(), version=4))
    assert finding(cancelled, complaint(world, world.ballots[0])) == "unfounded"
    with pytest.raises(CouldNotCheck, match="Cancelled by the committee"):
        finding(cancelled, complaint(world, world.encrypt("one-all", "a")))


def test_dispute_under_a_stolen_key_is_undecided(world) -> None:
    amended = world.copy(in_memory())
    amended.amend(amended.amendment("stolen"))
    assert finding(amended, complaint(world, world.encrypt("one-all", "a"))) == "undecided"
