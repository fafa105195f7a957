# SPDX-License-Identifier: GPL-3.0-or-later
"""A DKG key is drilled and sealed only with its signed `circle.json`, which the seal binds."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from dkg.trustee_processes import code_of, office_of
from evote import Office, Trustee
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.protocol.seal_verification import verify_proposed_seal
from evote._core.record.key_share import KeyShareSecret
from evote._core.record.key_verification import verify_circle
from evote._core.record.keys import CircleRecord
from evote._core.record.signed_acts import Seal
from evote.errors import EvoteError, StateError, VerificationError
from evote.keys.dkg.offline_trustee import combine_subshares
from evote.keys.share_encryption import seal_key_share
from evote.office.ceremony.dealer_key_generation import save_deal
from evote.office.setup.sealing import seal_election
from evote.office.trustee.proposal import Proposal
from evote.office.wizard.trustee_machine_session import _ask_share_file
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.verify import audit_record
from fault_injection.scenario import command, working_in
from records.dkg_keys import Made, made_in_a_circle
from records.honest import small_bureau
from records.selftest_archive import unpacked
from support.dkg import absentee, bureau_of, seeded

FOLDER, SHARE = Path("office"), Path("safe/lefevre.share")
VOUCHING, PROPOSED = FOLDER / "ceremony/circle.json", FOLDER / "acts/proposed/circle.json"
CHECK = f"ceremony check office --share {SHARE} --code-file code"
WHO = (
    "Trustees who took part: Anne Lefèvre, Paul Garnier. Observers, without a share: Observer. "
    "Absent trustees: Philippe Moreau, Jeanne Noël."
)


@pytest.fixture
def made() -> Made:
    return made_in_a_circle(small_bureau())


@pytest.fixture
def office(tmp_path: Path, made: Made, state_home) -> Iterator[Office]:
    """An office that has the circle's key, beside the president's share and code."""
    keys, share = made.finished.keys, made.shares["lefevre"]
    secret = KeyShareSecret.make(
        key_share=int(share.secret).to_bytes(keys.share_bits // 8),
        signing_seed=share.signing_key.seed_bytes(),
    )
    with working_in(tmp_path):
        office = office_of(FOLDER, bureau_of(3).replace(policy=small_bureau()))
        save_deal(FOLDER, keys, beside={"circle.json": made.finished.circle.to_bytes()})
        SHARE.parent.mkdir()
        SHARE.write_bytes(seal_key_share(keys, "lefevre", secret, code_of("mine"), TOY_COST).to_bytes())
        Path("code").write_text(code_of("mine"))
        yield office


@pytest.fixture
def drilled(office: Office, made: Made) -> Office:
    (FOLDER / "ceremony/drill.json").write_bytes(made.drill.to_bytes())
    return office


@pytest.fixture
def proposed(drilled: Office) -> ActsFolder:
    with pytest.raises(StateError, match="Signatures are missing"):
        seal_election(FOLDER, signed=True)
    return ActsFolder(FOLDER)


def put(path: Path, circle: CircleRecord | None) -> None:
    path.write_bytes(circle.to_bytes()) if circle else path.unlink(missing_ok=True)


def check_of(action) -> str:
    with pytest.raises(EvoteError) as refusal:
        action()
    return refusal.value.check


@pytest.mark.parametrize("is_there", [False, True], ids=["missing", "unsigned"])
def test_key_drill_rejects_dkg_key_without_signed_dkg_record(office, made, is_there: bool) -> None:
    put(VOUCHING, made.unsigned() if is_there else None)
    assert command(CHECK).status == 1
    assert check_of(Trustee.open(FOLDER, SHARE, code_of("mine"), keys=made.finished.keys).drill) == "DKG-9"
    assert check_of(office.drill) == "DKG-9"
    assert not (FOLDER / "inbox").exists()


def test_trustee_wizard_reports_missing_dkg_record_when_asking_for_key_share(office, monkeypatch) -> None:
    put(VOUCHING, None)
    front = type("WizardUI", (), {"ask_share_file": lambda *_: SHARE.parent})
    monkeypatch.setattr("evote.office.wizard.trustee_machine_session.current_ui", front)
    assert check_of(lambda: _ask_share_file(FOLDER, None)) == "DKG-9"


def test_seal_proposal_with_missing_altered_or_unsigned_dkg_record_is_rejected(proposed, made) -> None:
    put(PROPOSED, None)
    assert check_of(lambda: Proposal.read(FOLDER, "seal")) == "DKG-9"
    put(PROPOSED, made.with_observer("Somebody else"))
    assert check_of(lambda: Proposal.read(FOLDER, "seal")) == "ACT-1"
    put(PROPOSED, made.unsigned())
    proposed.propose("seal", proposed.read("seal", Seal).replace(circle=made.unsigned().digest()))
    assert check_of(lambda: Proposal.read(FOLDER, "seal")) == "DKG-9"


def test_seal_check_without_dkg_record_refuses(proposed) -> None:
    assert check_of(lambda: verify_proposed_seal(*proposed.proposed_election())) == "DKG-9"


def test_seal_proposal_without_dkg_record_digest_is_rejected_and_replaced(proposed) -> None:
    bound = proposed.read("seal", Seal)
    fields = {name: value for name, value in bound if name not in ("version", "circle")}
    proposed.propose("seal", Seal.make(**fields))
    assert check_of(lambda: Proposal.read(FOLDER, "seal")) == "ACT-1"
    assert check_of(lambda: seal_election(FOLDER)) == "ACT-8"
    assert Proposal.read(FOLDER, "seal").act == bound


def test_dkg_summary_lists_trustees_observers_and_absentees_separately(proposed, drilled) -> None:
    assert WHO in Proposal.read(FOLDER, "seal").summary()
    for line in (CHECK, "seal office", "seal office --check"):
        assert WHO in " ".join(command(line).out.split()), line


def test_withdrawing_seal_removes_its_proposed_dkg_record(proposed, drilled) -> None:
    assert PROPOSED.exists()
    assert command("withdraw office seal").status == 0
    assert not PROPOSED.exists()


def test_audit_rejects_dkg_record_rewritten_after_sealing(drilled, made) -> None:
    election, record = drilled.seal(), FOLDER / "record"
    honest = audit_record(record, until="sealed")
    verify_circle(election.keys, rewritten := made.with_observer("Somebody else"))
    put(record / "circle.json", rewritten)
    assert [one.check for one in audit_record(record, until="sealed").failures] == ["ACT-1"]
    assert (election.seal.version, election.seal.circle) == (3, made.finished.circle.digest())
    assert honest.verified
    assert WHO in " ".join(honest.notes)
    assert "does not bind" not in " ".join(honest.notes)


def test_legacy_seal_without_dkg_record_digest_verifies_with_a_note() -> None:
    report = audit_record(unpacked()[0] / "circle-unbound")
    assert report.verified
    assert "The seal does not bind circle.json" in " ".join(report.notes)


@pytest.mark.parametrize("name", ["Philippe Moreau", "Anne Lefèvre", "ANNE LEFÈVRE"])
def test_dkg_observer_with_trustees_name_is_rejected(made, name: str) -> None:
    assert check_of(lambda: verify_circle(made.finished.keys, made.with_observer(name))) == "DKG-9"


def test_dkg_observer_name_allowed_by_earlier_release_still_verifies(made) -> None:
    verify_circle(made.finished.keys, made.with_observer("PHILIPPE MOREAU"))


def test_absent_trustee_rejects_dkg_record_with_uninvited_participant(made) -> None:
    keys, circle, sent = made.finished.keys, made.finished.circle, made.finished.sent
    *present, observer = circle.participants
    renamed = circle.replace(participants=(*present, observer.replace(name="Somebody else")))
    with pytest.raises(VerificationError, match="not what the makers of this key have sent"):
        combine_subshares(keys, renamed, sent, absentee("moreau"), EncryptionKey(seeded("box", "moreau")))
