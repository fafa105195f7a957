# SPDX-License-Identifier: GPL-3.0-or-later
"""A tally with the core alone: no file, clock or database. The toy key protects nothing."""

from evote import Choice, ballot, keys, tally, verify
from evote.manifest import Contest, toy_draft

draft = toy_draft(Contest.of_lists("Council", {"Together": ["First"], "Renewal": ["Second"]}, seats=1))
votes = {"voter-1": "together", "voter-2": "renewal", "voter-3": "together"}

deal = keys.deal_keys(draft)  # three trustees, of whom any two can decrypt
sealed = keys.seal_draft(draft, deal, voters=list(votes))
election = sealed.election

ballots = []
for voter, vote in votes.items():
    cast = ballot.encrypt_ballot(election, sealed.slot(voter, "council"), Choice.list(vote))  # the voter
    accepted = ballot.verify_ballot(election, cast.to_bytes())  # the service
    ballots.append(cast.to_bytes())
    receipt = ballot.sign_receipt(election, sealed.service_keys.reference, accepted)
    cast.check_receipt(receipt)  # the voter: the reference is signed, and names this ballot

sums = tally.add_ballots(election, ballots)
usage = tally.MemoryUsageLog()  # keeps these shares from decrypting any other set of ballots
shares = [tally.decrypt_sums(sums, deal.shares[trustee], usage) for trustee in ("chair", "clerk")]
result = tally.open_sums(sums, shares)

verify.verify_tally(election, ballots, result)  # anybody
print(result.votes)
