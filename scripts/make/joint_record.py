# SPDX-License-Identifier: GPL-3.0-or-later
"""An example record whose 3072-bit key was made by its six trustees together, without a dealer.

    python scripts/make/joint_record.py        hold it anew, into examples/record-joint

The election is one contest of example_record.py. The trustees take turns in one process, so the record shows the
formats at their real size, and not that anybody kept a secret. The search for the modulus is a lottery, which takes
some minutes on average. Needs the extra `dev`.
"""

from __future__ import annotations

from pathlib import Path

from example_record import hold_election

from evote import Office
from evote._core.crypto.password_encryption import STANDARD_COST
from evote._core.record import paths
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.share_encryption import seal_key_share
from evote.office.ceremony.dealer_key_generation import RandomCodes, save_deal
from evote.office.ceremony.share_handover import write_share
from evote.testing.demo.scripted_bureau import drill

RECORD = Path(__file__).parents[2] / "examples" / "record-joint"


def hold_round(participants: list[DkgParticipant]) -> None:
    """Give everybody's next message to everybody."""
    messages = [participant.message or b"" for participant in participants]
    for participant in participants:
        participant.receive(messages)


def make_key_together(election: Path) -> None:
    """Make the key, store the shares and codes where the scripted committee looks, and run the test decryption."""
    draft = Office.open(election).draft
    invitation = Invitation.of(draft, accepts_unreviewed=True)
    participants = [DkgParticipant(invitation, index) for index in invitation.access_structure.participants]
    while participants[0].message:
        hold_round(participants)

    codes, shares = RandomCodes(draft), election / "shares"
    for person, participant in zip(invitation.participants, participants, strict=True):
        keys, secret = participant.output()
        assert secret  # only an observer gets no share
        write_share(
            seal_key_share(keys, person.trustee, secret, codes[person.trustee], STANDARD_COST), shares
        )
        participant.sign_result()
    (shares / "codes.tsv").write_text("".join(f"{trustee}\t{code}\n" for trustee, code in codes.items()))

    hold_round(participants)
    result = participants[0].result
    assert result
    save_deal(election, result.keys, beside={paths.CIRCLE: result.circle.to_bytes()})
    drill(election)


if __name__ == "__main__":
    hold_election(RECORD, ["cd"], make_key_together)
