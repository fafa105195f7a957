# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification of an election record. It needs no secret and calls no prover.

`verify_record` checks a whole record, in a folder, a tar file or a mapping. `check_reference` looks for one ballot.
`verify_tally` checks a count that has no record against its ballots:

>>> from evote import Choice, encrypt_ballot, keys, tally, verify
>>> from evote.manifest import Contest, toy_draft
>>> draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
>>> deal = keys.deal_keys(draft)
>>> sealed = keys.seal_draft(draft, deal, voters=["v1"])
>>> box = [encrypt_ballot(sealed.election, sealed.slot("v1", "council"), Choice.list("blue")).to_bytes()]
>>> sums, usage = tally.add_ballots(sealed.election, box), tally.MemoryUsageLog()
>>> result = tally.open_sums(sums, [tally.decrypt_sums(sums, share, usage) for share in deal.shares.values()])
>>> verify.verify_tally(sealed.election, box, result)  # raises `VerificationError` if the count is false

Spec: REC-6
"""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote._core.protocol.sum_verification import VerifiedClosing
    from evote._core.protocol.tally import verify_tally
    from evote.verify.audit import audit_record, verify_closing, verify_record
    from evote.verify.claims.reference_check import check_reference
    from evote.verify.local_workers import local_engine
    from evote.verify.options_and_state import VerifyOptions
    from evote.verify.parallel.cache import VerificationCache
    from evote.verify.parallel.engine import Engine
    from evote.verify.report import Finding, Report

__all__ = [
    "Engine",
    "Finding",
    "Report",
    "VerificationCache",
    "VerifiedClosing",
    "VerifyOptions",
    "audit_record",
    "check_reference",
    "local_engine",
    "verify_closing",
    "verify_record",
    "verify_tally",
]
_HOMES = {
    "evote.verify.parallel.engine": ["Engine"],
    "evote.verify.report": ["Finding", "Report"],
    "evote.verify.parallel.cache": ["VerificationCache"],
    "evote._core.protocol.sum_verification": ["VerifiedClosing"],
    "evote.verify.options_and_state": ["VerifyOptions"],
    "evote.verify.audit": ["audit_record", "verify_closing", "verify_record"],
    "evote.verify.claims.reference_check": ["check_reference"],
    "evote.verify.local_workers": ["local_engine"],
    "evote._core.protocol.tally": ["verify_tally"],
}
__getattr__ = lazy_exports(__name__, _HOMES)
