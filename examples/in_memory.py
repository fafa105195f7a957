# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole election in memory: no file, socket or process. The toy key protects nothing."""

from secrets import token_urlsafe

from evote import BallotBox, Choice, Office, Trustee, encrypt_ballot, verify_record
from evote.manifest import Contest, toy_draft
from evote.office import prepare_duty
from evote.storage import MemoryStorage

draft = toy_draft(Contest.of_lists("Council", {"Together": ["First"], "Renewal": ["Second"]}, seats=1))
votes = {"voter-1": "together", "voter-2": "renewal", "voter-3": "together"}

office = Office.create(MemoryStorage(), draft)  # a path here would mean a folder
office.import_roll({"voter_id": voter, "name": voter} for voter in votes)

codes = {name: token_urlsafe() for name in ("chair", "clerk", "observer")}  # each encrypts a key share
share_files = office.deal_keys(codes, MemoryStorage())
trustees = [Trustee.open(office.folder, share_files[name], codes[name]) for name in codes]
office.drill(trustees)  # a test decryption
election = office.seal()
office.open_vote()

with BallotBox.open(office.folder) as box:
    for voter, vote in votes.items():
        ballot = encrypt_ballot(election, box.slot(voter, "council"), Choice.list(vote))  # the voter
        receipt = box.cast(voter, ballot.to_bytes())  # the service
        ballot.check_receipt(receipt)  # the voter

office.close_vote()
office.start_count()
for trustee in trustees[:2]:  # any two of the three
    trustee.perform(prepare_duty(office.folder, "decrypt", trustee.file))
outcome = office.count()

verify_record(office.record, election=election.id)  # anybody
for result in outcome.seats["council"].questions[0].lists:
    print(result.list, result.votes, *result.elected)
