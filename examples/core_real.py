# SPDX-License-Identifier: GPL-3.0-or-later
"""A real election with the core alone: a key of 3072 bits, a signed seal, and no file, socket or clock."""

from evote import Choice, KeyPolicy, StateError, ballot, keys, tally, verify
from evote.manifest import Question, QuestionContest, real_draft

OPENS, CLOSES = 1_814_428_800, 1_814_464_800  # 1 July 2027, 08:00 to 18:00 UTC
contest = QuestionContest.of_questions("Meeting", [Question.of_motion("Budget")])
policy = KeyPolicy.of({"chair": "Chair", "clerk": "Clerk", "observer": "Observer"}, threshold=2)
draft = real_draft(
    contest, title="Annual meeting", origin="vote.example.org/2027", opens=OPENS, closes=CLOSES, policy=policy
)
votes = {f"voter-{number}": "yes" if number < 7 else "no" for number in range(12)}

deal = keys.deal_keys(draft)  # the dealer, who then hands each trustee one share and forgets them all
quorum = [deal.shares["chair"], deal.shares["clerk"]]
proposal = keys.propose_seal(draft, deal.record, keys.run_drill(deal), voters=list(votes))
signatures = [keys.sign_seal(proposal.election, proposal.drill, share) for share in quorum]  # each trustee
sealed = keys.finish_seal(proposal, signatures)
election = sealed.election

ballots = []
for voter, vote in votes.items():
    cast = ballot.encrypt_ballot(election, sealed.slot(voter, "meeting"), Choice.list(vote))  # the voter
    accepted = ballot.verify_ballot(election, cast.to_bytes())  # the service
    ballots.append(cast.to_bytes())
    cast.check_receipt(ballot.sign_receipt(election, sealed.service_keys.reference, accepted))

trustees = [(share, tally.MemoryUsageLog()) for share in quorum]  # in production, logs that are saved


def count(box: list[bytes], now: int) -> tally.TallyResult:
    """Have each trustee add up the box and decrypt it, at the time that their own clock shows."""
    shares = [
        tally.decrypt_sums(tally.add_ballots(election, box), share, log, now) for share, log in trustees
    ]
    return tally.open_sums(tally.add_ballots(election, box), shares)


for attempt, box, now in (("before the closing", ballots, CLOSES - 1), ("one ballot", ballots[:1], CLOSES)):
    try:
        count(box, now)
    except StateError as refusal:
        print(f"Refused, {attempt}: {refusal}")

result = count(ballots, CLOSES)
verify.verify_tally(election, ballots, result)  # anybody
print(result.votes)
