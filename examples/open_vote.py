# SPDX-License-Identifier: GPL-3.0-or-later
"""Open a toy vote in a new folder, and print its id. The key protects nothing; docs/front-end.md."""

from argparse import ArgumentParser
from secrets import token_urlsafe

from evote import Office, Trustee
from evote.manifest import Contest, toy_draft
from evote.storage import MemoryStorage

parser = ArgumentParser(description=__doc__)
parser.add_argument("folder")
folder = parser.parse_args().folder

draft = toy_draft(Contest.of_lists("Council", {"Blue": ["First"], "Green": ["Second"]}, seats=1))
office = Office.create(folder, draft)
office.import_roll({"voter_id": voter, "name": f"Voter {voter}"} for voter in range(1001, 1011))

codes = {name: token_urlsafe() for name in ("chair", "clerk", "observer")}
shares = office.deal_keys(codes, MemoryStorage())  # not kept, so this vote cannot be counted
office.drill([Trustee.open(folder, shares[name], codes[name]) for name in codes])
election = office.seal()
office.open_vote()
print(election.id.hex())
