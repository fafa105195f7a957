# SPDX-License-Identifier: GPL-3.0-or-later
"""A meeting with three questions, whose trustees sign every act on a copy of the election; docs/front-end.md.

Run it in an empty folder. A real election takes the same steps, but at the hours of its timetable, and with each
trustee on their own machine. The toy key protects nothing.
"""

from collections.abc import Callable
from fractions import Fraction
from secrets import token_urlsafe

from evote import BallotBox, Choice, Office, Receipt, StateError, Trustee, encrypt_ballot, verify_record
from evote.manifest import Question, QuestionContest, toy_draft
from evote.office import prepare_duty
from evote.seats import motion_result

meeting = QuestionContest.of_questions(
    "Meeting",
    [
        Question.of_motion("New statutes", majority=Fraction(2, 3), quorum=Fraction(1, 2)),
        Question.of_candidates("Board", ["First", "Second", "Third"], seats=2),
        Question.of_grades("New roof", ["Good", "Fair", "Poor"]),
    ],
)
choice = Choice.answers({"new-statutes": "yes", "board": ["first", "third"], "new-roof": "fair"})

office = Office.create("election", toy_draft(meeting), signed=True)  # a real election is always signed
office.import_roll({"voter_id": n, "name": f"Voter {n}"} for n in range(12))
codes = {name: token_urlsafe() for name in ("chair", "clerk", "observer")}  # real trustees type their own
files = office.deal_keys(codes, "shares")
receipts: list[Receipt] = []  # the trustees' own, and any that voters gave them
fingerprints: dict[str, str] = {}  # they travel by a channel that neither the office nor the server controls


def do_duties(name: str) -> None:
    """On the trustee's machine: do what the copy in `usb` asks of them."""
    holder = Trustee.open("usb", files[name], codes[name])
    for duty in holder.duties():
        if duty.step == "drill":  # the test decryption
            holder.drill()
        elif duty.step in ("sign", "decrypt"):
            task = prepare_duty("usb", duty, files[name])  # verifies the record and the act
            if task.fingerprint:  # signing the closing, or decrypting
                fingerprints.setdefault(name, task.fingerprint)  # only the first one counts
                task = task.with_receipts(receipts)
            print(task.summary("en"))  # a real tool asks the trustee before it goes on
            if "fingerprints" in task.needs:
                task = task.with_fingerprints(list(fingerprints.values()))
            holder.perform(task)  # raises while the task has any other need


def visit_trustees() -> None:
    """Carry a copy to each trustee, and bring back what they add, until it is no longer their turn."""
    while office.agenda().who == "trustees":
        for name in codes:
            office.export("usb")
            do_duties(name)
            office.collect("usb")


def sign(step: Callable[[], object]) -> None:
    """The first call of a step proposes its act, and the call after a quorum has signed puts it into force."""
    try:
        step()
    except StateError as error:
        if error.check != "ACT-8":
            raise
        visit_trustees()
        step()


visit_trustees()
office.drill()
sign(office.seal)
sign(office.open_vote)

with BallotBox.open("election") as box:
    for voter in map(str, range(12)):
        ballot = encrypt_ballot(box.public, box.slot(voter, "meeting"), choice)  # on the voter's device
        receipts.append(box.cast(voter, ballot.to_bytes()))

sign(office.close_vote)
office.start_count()
visit_trustees()  # they decrypt
outcome = office.count()  # gives the result at once; `unsigned` says who must sign the minutes
visit_trustees()
office.count()  # ends the log
verify_record(office.record)

statutes = office.election.manifest.contest("meeting").questions[0]
if result := motion_result(statutes, outcome.seats["meeting"].questions[0], registered=12):
    print(
        f"Adopted: {result.adopted}, by {result.votes_for} to {result.votes_against}; {result.needed} needed"
    )
