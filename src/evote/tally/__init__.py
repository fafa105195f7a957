# SPDX-License-Identifier: GPL-3.0-or-later
"""The homomorphic tally: adding up ballots, each trustee's decryption, and combining a quorum's. No I/O.

`read_result` and `read_outcomes` read a finished record. A `Board` and its trustees count as the last lines here do:

>>> from evote import Board, Choice, Contest, encrypt_ballot, keys, tally, toy_draft, verify
>>> from evote.testing import play_trustees
>>> draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
>>> deal = keys.deal_keys(draft)
>>> board = Board(keys.propose_seal(draft, deal.record, keys.run_drill(deal), ["v1"]), public={}, private={})
>>> play_trustees(board, deal, draft.timetable.opens)
>>> ballot = encrypt_ballot(board.election, board.slot("v1", "council"), Choice.list("blue"))
>>> receipt = board.cast("v1", ballot.to_bytes(), draft.timetable.opens)
>>> play_trustees(board, deal, draft.timetable.closes)
>>> sums = verify.verify_closing(board.record)  # the encrypted sums, recomputed from the ballots
>>> shares = [tally.decrypt_sums(sums, deal.shares[name], tally.MemoryUsageLog()) for name in ("chair", "clerk")]
>>> tally.open_sums(sums, shares).votes
{'council': {'blue': 1, 'green': 0}}

Spec: SUM, SHR, RES
"""

from evote._core.protocol.tally import TallyResult, VerifiedSums, add_ballots
from evote.tally.combine import open_sums
from evote.tally.decrypt import MemoryUsageLog, ShareUsageLog, decrypt_sums
from evote.tally.published import read_outcomes, read_result

__all__ = [
    "MemoryUsageLog",
    "ShareUsageLog",
    "TallyResult",
    "VerifiedSums",
    "add_ballots",
    "decrypt_sums",
    "open_sums",
    "read_outcomes",
    "read_result",
]
