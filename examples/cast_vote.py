# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's device: sign in to the club's demo, cast a ballot, check its receipt; docs/front-end.md."""

from argparse import ArgumentParser
from dataclasses import replace

import httpx

from evote import Choice, PublicElection, Receipt, Reference, Slot, encrypt_ballot

parser = ArgumentParser(description=__doc__)
for name in ("site", "election_id", "member", "contest", "choice"):
    parser.add_argument(name)
given = parser.parse_args()
api = "/votes/council/v1"


def stop_if_refused(answer: httpx.Response) -> None:
    if answer.is_error:
        raise SystemExit(f"{answer.status_code} {answer.read().decode()}")


def load_election(http: httpx.Client) -> PublicElection:  # with its amendments; refuses any other election
    return PublicElection.fetch(lambda path: http.get(f"{api}/{path}").content, election=given.election_id)


with httpx.Client(base_url=given.site, event_hooks={"response": [stop_if_refused]}) as http:
    election = load_election(http)
    http.post("/login", data={"member": given.member})  # sets the session cookie
    answer = http.post(f"{api}/slot", json={"contest": given.contest}).json()
    slot = Slot.from_answer(answer, contest=given.contest, voter=given.member)  # refuses any other slot
    ballot = encrypt_ballot(election, slot, Choice.list(given.choice))
    headers = {"Content-Type": "application/json"}
    answer = http.post(f"{api}/ballot", content=ballot.to_bytes(), headers=headers).json()
    ballot = replace(ballot, election=load_election(http))  # the vote may have been extended meanwhile

receipt = Receipt(Reference.parse(answer["reference"]), answer["code"])
ballot.check_receipt(receipt)  # raises unless this election signed it, for this ballot
print("The receipt is valid. Tracking code:", receipt.code)
print(receipt.reference)
