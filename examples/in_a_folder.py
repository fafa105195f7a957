# SPDX-License-Identifier: GPL-3.0-or-later
"""A test election between two lists, up to its minutes and a verified record; docs/front-end.md.

Run it in an empty folder, where it writes `election`, `shares` and `minutes.html`. With the extra `documents`, the
minutes can be a PDF. For a quick run with an insecure key, add `parameters="toy-512"` to the draft.
Ids are made from names, so the list "Together" is `together`. Fewer than ten ballots would not be decrypted.
With several contests, give each voter a field such as `"contests": "council;board"`.
"""

from datetime import UTC, datetime, timedelta
from secrets import token_urlsafe

from evote import BallotBox, Choice, Draft, KeyPolicy, Office, Trustee, encrypt_ballot, verify_record
from evote.manifest import Contest, Timetable
from evote.office import prepare_duty

now = datetime.now(UTC)
lists = {"Together": ["First", "Second"], "Renewal": ["Third", "Fourth"]}
trustees = {"chair": "The chair", "clerk": "The clerk", "observer": "The observer"}
draft = Draft.make(
    title="Works council",
    origin="vote.example.org/council",
    timetable=Timetable.make(opens=now, closes=now + timedelta(hours=8)),
    contests=[Contest.of_lists("Council", lists, seats=3)],
    policy=KeyPolicy.of(trustees, threshold=2),
)
office = Office.create("election", draft)
office.import_roll({"voter_id": n, "name": f"Voter {n}"} for n in range(12))  # or "voters.xlsx"

codes = {one: token_urlsafe() for one in trustees}  # in a real election, each trustee types their own
files = office.deal_keys(codes, "shares")
holders = [Trustee.open("election", files[one], codes[one]) for one in trustees]
office.drill(holders)
election = office.seal()
office.open_vote()

with BallotBox.open("election") as box:
    for n in range(12):
        choice = Choice.list("together" if n < 8 else "renewal")
        ballot = encrypt_ballot(box.public, box.slot(str(n), "council"), choice)  # on the voter's device
        ballot.check_receipt(box.cast(str(n), ballot.to_bytes()))

office.close_vote()
office.start_count()
for holder in holders[:2]:
    holder.perform(prepare_duty("election", "decrypt", holder.file))  # verifies every ballot first
for result in office.count().seats["council"].questions[0].lists:
    print(result.list, result.votes, result.elected)
office.write_minutes("minutes.html", language="en")
verify_record(office.record, election=election.id)
