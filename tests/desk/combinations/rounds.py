# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds the rounds of a plan through the site's routes: the sealing, the vote with its incidents, and the end."""

from __future__ import annotations

import time
from dataclasses import replace
from pathlib import Path

from desk.combinations import checks, preparation
from desk.combinations.committee import Committee
from desk.combinations.electorate import ALREADY_VOTED, NOT_OPEN, Electorate
from desk.combinations.plain_count import Ballot, Count
from desk.combinations.plans import Plan
from desk.combinations.preparation import accepted, paper_hours, time_fields
from desk.combinations.scenario import Scenario, run_off
from desk.combinations.server import OpenId, Server
from evote import Office
from support.credentials import Issuer
from support.desk_client import Desk
from support.hosted_desk import DAY, HOUR, OPENS

MINUTE = 60
REASON = "The roll was wrong"


def hold(plan: Plan, root: Path, openid: OpenId) -> None:
    """Hold a plan's election to its end, and check it all the way."""
    scenario = Scenario(plan)
    with Server(root, openid if plan.sign_in == "openid" else None) as server:
        preparation.prepare(server.site.desk, scenario, OPENS)
        first = Round(server, scenario, scenario.ballots, root)
        first.hold()
        if not plan.second_round:
            return
        ballots = [scenario.ballots[1]]
        if plan.tie == "run-off":
            ballots.insert(0, run_off(scenario.ballots[0], first.counts[0]))
        desk = first.overview().press("Prepare the second round")
        if ballots[-1].quorum == "everybody":  # a second call keeps it, unless the organiser drops it
            desk.fill({f"b{len(ballots) - 1}-quorum": "0/1"})
        preparation.set_hours(accepted(desk.save()), scenario, OPENS + 14 * DAY)
        Round(server, scenario, [replace(ballot, quorum="") for ballot in ballots], root, after=first).hold()


class Round:
    """One round of the election that the organiser's tab shows, from its review to its end.

    Both rounds of a plan have all its features, but only the first has the tie, and only the last is cancelled.

    Attributes:
        counts: The plain count of each ballot, once the round is counted.
        drawn: The order in which the lots of a tie were drawn.
        kept_at_restore: How many ballots the backup had, if the vote was continued from one.
    """

    voters: Electorate

    def __init__(
        self,
        server: Server,
        scenario: Scenario,
        ballots: list[Ballot],
        root: Path,
        after: Round | None = None,
    ) -> None:
        self.server, self.scenario, self.plan, self.ballots = server, scenario, scenario.plan, ballots
        self.name, self.folder = server.site.desk.name, server.site.desk.office.folder
        self.committee = Committee(server, self.name, preparation.trustees_of(scenario), root / self.name)
        self.counts: list[list[Count]] = []
        self.drawn: list[str] = []
        self.kept_at_restore: int | None = None
        self._is_followed = self.plan.second_round and not after
        self._tie = "" if after else self.plan.tie
        self._cancel = "" if self._is_followed else self.plan.cancel
        self.committee.issuer = after.committee.issuer if after else None
        self._is_suspended = self._is_halted = False

    @property
    def office(self) -> Office:
        return Office(self.folder)

    def overview(self) -> Desk:
        return self.server.overview(self.name)

    def hold(self) -> None:
        self._seal()
        self._wait_until(self.office.election.timetable.opens)
        for role in ("first", "second") if self.plan.proxies else ("first", "second", "giver"):
            tab = self.voters.vote(role)
        checks.visit_all_pages(self, tab)
        self._have_incidents()
        if self._cancel != "while-open":
            self._close()
            if self.plan.restore == "after-closing":
                self._restore_after_closing()
        elif self.plan.proxies:
            self.voters.cast(self.voters.sign_in("holder"), "giver", 0)
        if self._cancel:
            self._cancel_vote()
        else:
            self._count()
        checks.visit_all_pages(self, self.voters.sign_in("first"))

    def _wait_until(self, moment: float) -> None:
        self.server.site.clock.move_to(moment)
        self.server.tick()

    def _amend(self, by_server: str, by_trustees: str, fields: dict[str, str]) -> None:
        """Press the button that the holder of the key calls for, and have the amendment signed."""
        self.overview().fill(fields).press(by_server if self.plan.key == "server" else by_trustees)
        self.committee.work(("sign",))

    # Before the vote

    def _seal(self) -> None:
        giver, holder = (self.scenario.electors[role].id for role in ("giver", "holder"))
        desk = self.overview()
        if self.plan.voting_codes:
            self._add_voting_codes(desk)
        if self.plan.proxies:
            desk.step("proxies/").fill(limit=1).press("Save the limit")
            if not self.committee.issuer:
                accepted(desk.read(f"Giver;Holder\n{giver};{holder}\n".encode()))
        accepted(desk.step("review/").press("Submit the election"))
        self.server.tick()
        if self.plan.key == "trustees":
            self.committee.join()
        elif self.plan.key == "laptop":
            self.committee.make_key_on_laptop()
        self.committee.work()
        checks.verify_sealed(self)
        if self.plan.proxies and self.committee.issuer:
            notes = ("notes.csv", self.committee.issuer.proxy(giver, holder))
            accepted(self.overview().step("voting-codes/").fill(notes=notes).press("Read the changes"))
        votes = [
            self.scenario.draw_votes(
                ballot, has_tie=place == 0 and bool(self._tie), is_undecided=place == 1 and self._is_followed
            )
            for place, ballot in enumerate(self.ballots)
        ]
        self.voters = Electorate(
            self.server, self.name, self.scenario, self.ballots, votes, self.committee.issuer
        )
        checks.visit_all_pages(self, self.voters.try_in_vain("first", NOT_OPEN))

    def _add_voting_codes(self, desk: Desk) -> None:
        origin = self.office.draft.origin
        if self.committee.issuer:
            self.committee.issuer.origin = origin  # the first round's letters stay valid
        else:
            self.committee.issuer = Issuer(
                origin, [elector.id for elector in self.scenario.electors.values()]
            )
            keys = ("keys.csv", self.committee.issuer.keys.to_csv())
            accepted(desk.step("voting-codes/").fill(keys=keys).press("Read the keys"))

    # During the vote

    def _have_incidents(self) -> None:
        """They come in any order, so that one may fall within a suspension, or within the halt after a restore."""
        first_closing, incidents = self.office.election.timetable.closes, []
        if self.plan.suspension:
            incidents += [self._suspend_or_resume] * 2
        if self.plan.restore == "while-open":
            incidents += [self._restore_or_continue] * 2
        if self.plan.extension:
            incidents.append(self._extend)
        for incident in self.scenario.random.sample(incidents, len(incidents)):
            self._wait_until(time.time() + HOUR)
            incident()
            if self._is_suspended or self._is_halted:
                checks.visit_all_pages(self, self.voters.try_in_vain("middle", NOT_OPEN))
        self._wait_until(time.time() + HOUR)
        if self.plan.restore == "while-open":
            self.voters.try_in_vain("first", ALREADY_VOTED)
            assert "If you are not shown as having voted, vote again" in self.voters.sign_in("returning").text
        else:
            self.voters.vote("unlucky")
        self.voters.vote("returning")
        self.voters.vote("middle")
        if self.plan.extension:
            self._wait_until(first_closing + HOUR)
        self.voters.vote("last")

    def _suspend_or_resume(self) -> None:
        self._is_suspended = not self._is_suspended
        if self._is_suspended:
            self._amend("Suspend the vote", "Propose the suspension", {"suspend-reason": "An alert"})
        else:
            self._amend("Resume the vote", "Propose the resumption", {"resume-reason": "It is settled"})

    def _extend(self) -> None:
        closes = self.office.election.timetable.closes + DAY
        button = "Extend the vote" if self.plan.key == "server" else "Propose the extension"
        desk = (
            self.overview().fill(time_fields("closes", closes) | {"extend-reason": "An outage"}).press(button)
        )
        if self.plan.paper in (
            "station",
            "both",
        ):  # it would open too early, so the desk asks for its new hours
            desk.fill(paper_hours(closes)).press(button)
        self.committee.work()
        assert self.office.election.timetable.closes == closes

    def _restore_or_continue(self) -> None:
        self._is_halted = not self._is_halted
        if not self._is_halted:
            self.overview().press("Continue the vote")
            self.committee.work()
            return
        self.server.back_up()
        self.kept_at_restore = len(self.voters.receipts)
        self._wait_until(time.time() + 5 * MINUTE)
        if not self._is_suspended:
            self.voters.vote("returning", will_change_mind=True)
            self.voters.vote("unlucky")
        for receipt in self.voters.receipts[self.kept_at_restore :]:
            receipt.is_lost = True
        assert f"halted. Ballots kept: {self.kept_at_restore};" in self.server.lose_and_restore()
        self._wait_until(time.time() + 20 * MINUTE)

    def _close(self) -> None:
        """Close the vote while the holder is signed in, with ballots left to cast."""
        closes = self.office.election.timetable.closes
        self._wait_until(time.time() + HOUR if self.plan.early_closing else closes - 5 * MINUTE)
        holder = self.voters.sign_in("holder")
        roles = ("holder", "giver") if self.plan.proxies else ("holder",)
        left = [(role, place) for role in roles for place in self.voters.places_of(role)]
        if len(left) > 1:
            self.voters.cast(holder, *left.pop(0))
        if self.plan.early_closing:
            self._amend(
                "Close online voting" if self.plan.paper else "Close and publish", "Propose the closing", {}
            )
            closes = self.office.election.timetable.closes
        assert closes <= time.time() + 6 * MINUTE
        self._wait_until(closes + MINUTE)
        self.voters.try_in_vain("late", NOT_OPEN)
        checks.visit_all_pages(self, holder)
        for role, place in left:
            self.voters.cast(holder, role, place)
        self.voters.try_in_vain("giver", ALREADY_VOTED, NOT_OPEN)

    # After the closing

    def _restore_after_closing(self) -> None:
        """The backup is made before or after the server has proposed the closing. Either way it has every ballot."""
        is_proposed = not self._cancel and self.scenario.random.random() < 0.5
        if is_proposed:
            self._wait_until(self.office.election.timetable.grace_ends + MINUTE)
        self.server.back_up()
        said = self.server.lose_and_restore()
        self.server.tick()
        if not is_proposed:
            self.kept_at_restore = len(self.voters.kept())
            assert f"halted. Ballots kept: {self.kept_at_restore};" in said
            if not self._cancel:
                self.overview().press("Count the ballots that were kept")
                self.committee.work(("sign",))

    def _cancel_vote(self) -> None:
        if self._cancel == "after-closing" and self.plan.key != "server":  # a server would count at once
            self.committee.work(("sign",))
        self._amend("Cancel this vote", "Propose the cancellation", {"cancel-reason": REASON})
        self.voters.try_in_vain("offline", NOT_OPEN)
        self._wait_until(time.time() + 7 * DAY)
        self.committee.work()
        checks.verify_cancelled(self, REASON)

    def _count(self) -> None:
        self._wait_until(max(time.time(), self.office.election.timetable.grace_ends + MINUTE))
        if self.plan.checking_period:
            self.committee.work(("sign",))
            assert self.plan.paper or "Checking period" in self.overview().text
            checks.verify_receipts(self)
            checks.visit_all_pages(self, self.voters.sign_in("first"))
            self._wait_until(time.time() + 15 * MINUTE)
        if self.plan.paper:
            self._count_paper()
        self.committee.work()
        self.counts = [
            self.scenario.count(ballot, self.voters.counted(place))
            for place, ballot in enumerate(self.ballots)
        ]
        if self._tie == "lot":
            self._draw_lots(next(result for result in self.counts[0] if result.tied))
        if self.plan.paper and self.plan.key == "server":
            self.overview().press("Confirm and publish the minutes")
            self.committee.work()
        checks.verify_counted(self)

    def _count_paper(self) -> None:
        self.committee.work()
        checks.verify_attendance_list(self, self.committee.print_attendance_list())
        checks.visit_all_pages(self, self.voters.sign_in("first"))
        self._wait_until(self.office.election.in_force.paper.ends)
        desk = self.overview().follow("Enter the paper count")
        at_station = {"station": 2, "both": 1, "post": 0}[self.plan.paper]
        for place, ballot in enumerate(self.ballots):
            figures = {"station": at_station, "post": 2 - at_station, "envelopes": 2}
            for at, result in enumerate(self.scenario.count(ballot, self.voters.on_paper(place))):
                figures |= {f"q{at}.blank": result.blank, f"q{at}.void": 0}
                for option, (name, people) in enumerate(ballot.questions[at].options.items()):
                    figures[f"q{at}.votes.{option}"] = result.votes[name]
                    for rank, person in enumerate(people):
                        figures[f"q{at}.struck.{option}.{rank}"] = result.struck[person]
            asked = {name: value for name, value in figures.items() if desk.page.find(attrs={"name": name})}
            accepted(desk.save(asked))
        accepted(desk.press("Count the votes" if self.plan.key == "server" else "Send to the trustees"))

    def _draw_lots(self, result: Count) -> None:
        checks.visit_all_pages(self, self.voters.sign_in("first"))
        self.drawn = self.scenario.random.sample(list(result.tied), len(result.tied))
        fields = {f"lot-0-{place}": name for place, name in enumerate(self.drawn)}
        accepted(self.overview().fill(fields | {"witnesses": "Anne, Paul"}).press("Record the draw"))
        self.committee.work()
