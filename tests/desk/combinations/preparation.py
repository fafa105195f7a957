# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser fills in the desk's pages for a scenario."""

from __future__ import annotations

from datetime import UTC, datetime

from desk.combinations.plain_count import GRADES, Ballot, Question
from desk.combinations.plans import is_allowed
from desk.combinations.scenario import Scenario
from support.desk_client import Desk
from support.hosted_desk import DAY, HOUR

_TEMPLATES = {
    "strike-outs": "works-council",
    "people": "board",
    "motion": "referendum",
    "meeting": "association",
}
_TIE_RULES = {"": "lot", "lot": "lot", "age": "oldest-candidate", "run-off": "run-off"}
_TRUSTEES = ("Anne", "Paul", "Claire", "Marc", "Lise", "Yves")


def time_fields(name: str, moment: float) -> dict[str, str]:
    shown = datetime.fromtimestamp(moment, UTC)
    return {f"{name}_day": f"{shown:%Y-%m-%d}", f"{name}_hour": f"{shown:%H:%M}"}


def paper_hours(closes: float) -> dict[str, str]:
    return time_fields("paper_opens", closes + 12 * HOUR) | time_fields("paper_ends", closes + 21 * HOUR)


def prepare(desk: Desk, scenario: Scenario, opens: float) -> None:
    """Go from "New election" to the review, but for voting codes and proxies."""
    plan = scenario.plan
    template = "civil-service" if plan.regime == "civil-service" else _TEMPLATES.get(plan.ballot, plan.ballot)
    desk.begin(template, "Club")
    if plan.ballot == "meeting":
        desk.press("Add something to grade")
    if len(scenario.ballots) == 2 and not desk.page.find(id="b1"):
        desk.press("Add another")
    for place, ballot in enumerate(scenario.ballots):
        if ballot.questions[0].has_lists:
            desk.press("Add a list", place)
    for place, ballot in enumerate(scenario.ballots):
        desk.fill(_ballot_fields(scenario, ballot, f"b{place}"))
    accepted(desk.save())
    set_hours(desk, scenario, opens)
    desk.read(_roll(scenario))
    if plan.weights:
        desk.press("Yes, weight the votes")
    if desk.path.endswith("/electors/"):
        desk.press("Continue")
    _verify_offer(desk, scenario, "[name=key_holder][value=server]", key="server")
    _verify_offer(desk, scenario, "[name=sign_in]", sign_in="link")
    accepted(desk.save(_key_fields(scenario)))


def _verify_offer(desk: Desk, scenario: Scenario, selector: str, **value: object) -> None:
    """The page offers a feature if, and only if, plans of this regime and kind of ballot may have it."""
    kind = {"regime": scenario.plan.regime, "ballot": scenario.plan.ballot}
    assert bool(desk.page.select(selector)) == is_allowed(kind | value), value


def accepted(desk: Desk) -> Desk:
    assert not desk.alert, f"{desk.path}: {desk.alert}"
    return desk


def set_hours(desk: Desk, scenario: Scenario, opens: float) -> None:
    plan = scenario.plan
    fields: dict[str, object] = (
        {"zone": "UTC"} | time_fields("opens", opens) | time_fields("closes", opens + DAY)
    )
    if plan.early_closing:
        fields["early_closing"] = True
    if plan.paper:
        fields |= {
            "paper": "yes",
            "paper_station": plan.paper != "post",
            "paper_post": plan.paper != "station",
        }
        fields |= paper_hours(opens + DAY)
    _verify_offer(desk.step("hours/"), scenario, "[name=early_closing]", early_closing=True)
    accepted(desk.save(fields))


def _ballot_fields(scenario: Scenario, ballot: Ballot, key: str) -> dict[str, object]:
    fields: dict[str, object] = {f"{key}-title": ballot.title}
    if ballot.quorum == "everybody":
        fields[f"{key}-quorum"] = "1/1"
    for place, question in enumerate(ballot.questions):
        if question.kind == "motion":
            fields[f"{key}-motions"] = question.title
            continue
        named = _question_fields(scenario, question)
        if len(ballot.questions) > 1:
            named["title"] = question.title
        fields |= {f"{key}-{place}-{name}": value for name, value in named.items()}
    return fields


def _question_fields(scenario: Scenario, question: Question) -> dict[str, object]:
    def lines(people: list[str] | tuple[str, ...]) -> str:
        if scenario.plan.tie != "age":
            return "\n".join(people)
        return "\n".join(f"{person} ; 1/1/{1960 + scenario.oldest_first.index(person)}" for person in people)

    if question.kind == "grades":
        return {"lines": "\n".join(GRADES)}
    fields: dict[str, object] = {"seats": question.seats, "tie": _TIE_RULES[scenario.plan.tie]}
    if question.has_lists:
        for place, (name, people) in enumerate(question.options.items()):
            fields |= {f"{place}-name": name, f"{place}-people": lines(people)}
    else:
        fields["lines"] = lines(question.people)
    if question.kind == "strike-outs":
        fields["struck"] = "behind"
    if question.kind == "judgment":
        fields["grades"] = "\n".join(GRADES)
    return fields


def _roll(scenario: Scenario) -> bytes:
    rows = [["Matricule", "Nom", "Mail", "Number of votes"]]
    for elector in scenario.electors.values():
        address = "" if scenario.plan.sign_in == "letter" else elector.address
        rows.append([elector.id, elector.name, address, str(elector.weight)])
    columns = 4 if scenario.plan.weights else 3
    return "".join(";".join(row[:columns]) + "\n" for row in rows).encode()


def trustees_of(scenario: Scenario) -> list[str]:
    """Return the trustees' ids. The civil service needs a chair, a secretary and four delegates."""
    if scenario.plan.key == "server":
        return []
    return [name.lower() for name in _TRUSTEES[: 6 if scenario.plan.regime == "civil-service" else 3]]


def _key_fields(scenario: Scenario) -> dict[str, object]:
    plan = scenario.plan
    fields: dict[str, object] = {"key_holder": plan.key}
    if not plan.paper:  # with paper, every result is published
        fields["small"] = "publish"
    for row, trustee in enumerate(trustees_of(scenario)):
        fields |= {f"name-{row}": trustee.title(), f"email-{row}": f"{trustee}@home.example"}
    if plan.checking_period:
        fields["checking"] = "15"
    if plan.sign_in == "link":
        fields["sign_in"] = "link"
    if plan.regime == "civil-service":
        fields["ballot_audit"] = "off"
    return fields
