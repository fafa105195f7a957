# SPDX-License-Identifier: GPL-3.0-or-later
"""The eligibility rules of a second round give everybody their first round's ballots that are held again."""

from __future__ import annotations

from evote.manifest import Contest, toy_draft
from evote.office import EligibilityRules, read_roll
from evote.office.readers.roll.second_round_rules import rules_for_second_round

COUNCIL, BOARD = (
    Contest.of_lists(title, {"A": ["Ann"], "B": ["Bo"]}, seats=1) for title in ("Council", "Board")
)
RULES = """Category,Ballots
Intern,none
Clerk,Council;Board
Manager,Board
,Council
"""
PEOPLE = "voter_id,name,Category\n1,Ada,Intern\n2,Bea,Clerk\n3,Cyd,Manager\n4,Dan,Worker\n"


def test_rule_whose_ballots_are_over_leaves_nobody_to_a_later_rule() -> None:
    first, second = toy_draft(COUNCIL, BOARD), toy_draft(COUNCIL)
    rules = EligibilityRules.read(
        rules_for_second_round(EligibilityRules.read(RULES), first, second).to_csv()
    )
    prepared = read_roll(PEOPLE, second, rules)
    assert {voter.name: [slot.contest for slot in voter.slots] for voter in prepared.roll.entries} == {
        "Bea": ["council"],
        "Dan": ["council"],
    }
    assert [person.name for person in prepared.excluded] == ["Ada", "Cyd"]


def test_elector_whose_section_has_no_second_round_gets_no_ballot_of_another() -> None:
    north, south = (
        BOARD.replace(id=f"board-{name}", title=f"Board {name}", college="Staff")
        for name in ("north", "south")
    )
    first, second = toy_draft(COUNCIL, north, south), toy_draft(COUNCIL, north).replace(round=2)
    rules = rules_for_second_round(
        EligibilityRules.read("Category,Ballots\nClerk,council;board\n"), first, second
    )
    people = "voter_id,name,Category,Section,contests\n1,Ada,Clerk,south,council\n2,Bea,Clerk,north,council;board-north\n"
    assert [len(voter.slots) for voter in read_roll(people, second, rules).roll.entries] == [1, 2]
