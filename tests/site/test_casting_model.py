# SPDX-License-Identifier: GPL-3.0-or-later
"""A model-based test of casting: after every step, what each page claims is compared with the real ballot box.

Hypothesis interleaves two tabs, audits, reloads, sign-outs, idle time-outs, the closing, and faults of the network. The pages are
the site's own controller, state machine and idle timer with the real client, in Node; the server is the real site.
"""

from __future__ import annotations

import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from itertools import count, product
from pathlib import Path

import pytest
import time_machine
from hypothesis import HealthCheck, Phase, seed, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, rule, run_state_machine_as_test

from evote import Office
from evote.storage.election.acts_awaiting_signatures import CLOSE, ActsFolder
from support import site_stages, tabs
from support.casting_scenarios import PLANTED, SHORTEST, Step
from support.django_in_process import HOST, configured, site_environment, start_django
from support.local_site import SETTINGS, LocalSite
from support.site_stages import CLOSES, FEW, MANY, SHORT_GRACE
from support.tabs import CHOICES, FATES, ROUTES, Fault, Tabs

TABS = st.sampled_from("ab")
FAULT = st.builds(Fault, st.sampled_from(ROUTES), st.sampled_from(FATES), st.sampled_from([True, False]))
FAULTS = st.none() | FAULT
# Only confirming uses the ballot's route. Among all faults, each lasting one of that route would be drawn too seldom.
CONFIRM_FAULTS = FAULTS | st.sampled_from([Fault("ballot", fate) for fate in FATES])
RETRY, IDLE = 70, 601
NEIGHBOUR = MANY[0]
VOTERS = {"many-voters": MANY[1:], "letters": FEW[1:]}  # by stage


def _reset_rate_limits() -> None:
    """Each run sets the clock back, so the hour never ends, and the neighbour would soon get no more sign-in codes."""
    from voting_site.accounts.models import RateLimitCounter

    RateLimitCounter.objects.all().delete()


class Sites:
    """Gives each run a voter who has not voted, in an election that is open."""

    def __init__(
        self,
        stage: Path,
        voters: list[dict[str, str]],
        folder: Path,
        process: subprocess.Popen[str],
        stack: ExitStack,
    ) -> None:
        self._stage, self._roll, self._process, self._stack = stage, voters, process, stack
        self._folders = (folder / str(number) for number in count())
        self._last: Tabs | None = None
        self._voters: list[dict[str, str]] = []

    def browser(self, moment: int) -> Tabs:
        if self._last and self._voters and self._last.box.phase in ("open", "grace"):
            site = self._last.site
            _reset_rate_limits()
        else:
            self._stack.close()
            folder, self._voters = shutil.copytree(self._stage, next(self._folders)), self._roll.copy()
            self._stack.callback(shutil.rmtree, folder)
            clock = self._stack.enter_context(time_machine.travel(moment, tick=False))
            self._stack.enter_context(configured(site_environment(folder, **SETTINGS)))
            site = LocalSite(f"https://{HOST}", folder, clock)
        site.clock.move_to(moment)
        self._last = Tabs(self._process, site, self._voters.pop())
        return self._last


class Casting(RuleBasedStateMachine):
    """A step that the page does not offer does nothing, so that any step can be left out when a failure is shrunk."""

    def __init__(self, sites: Sites) -> None:
        super().__init__()
        self._sites = sites

    @initialize(minutes_left=st.sampled_from([50, 1]))
    def begin(self, minutes_left: int = 50) -> None:
        self.tabs = self._sites.browser(CLOSES - 60 * minutes_left)

    def _expect(self, fault: Fault | None) -> None:
        if fault:
            self.tabs.faults[fault.route] = fault

    @rule(tab=TABS, fault=FAULTS)
    def open_ballot(self, tab: str, fault: Fault | None = None) -> None:
        self._expect(fault)
        self.tabs.open(tab)

    @rule(tab=TABS)
    def open_dashboard(self, tab: str) -> None:
        self.tabs.open(tab, "/scrutins/")

    @rule(tab=TABS, fault=FAULTS)
    def review(self, tab: str, fault: Fault | None = None) -> None:
        """Go as far as the recap; or from there back to the choice, and on again."""
        if self.tabs.stage(tab) not in ("choosing", "checking", "encrypting", "reviewing", "audited"):
            self.tabs.open(tab)
        self._expect(fault)
        if self.tabs.stage(tab) == "locked":
            self.tabs.press(tab, "enterCode", site_stages.issuer().code(self.tabs.voter["voter"]))
        if self.tabs.stage(tab):
            self.tabs.press(tab, "back")
            self.tabs.press(tab, "review", CHOICES[tab])

    @rule(tab=TABS, fault=CONFIRM_FAULTS)
    def confirm(self, tab: str, fault: Fault | None = None) -> None:
        if self.tabs.stage(tab) != "reviewing":
            self.review(tab)
        self._expect(fault)
        if self.tabs.stage(tab) == "reviewing":
            self.tabs.press(tab, "confirm")

    @rule(tab=TABS, fault=FAULTS)
    def audit(self, tab: str, fault: Fault | None = None) -> None:
        """Have the ballot opened, and go on to the next one."""
        if self.tabs.stage(tab) != "reviewing":
            self.review(tab)
        self._expect(fault)
        if self.tabs.stage(tab) == "reviewing":
            self.tabs.press(tab, "audit")
            assert self.tabs.pages[tab].view["opening"].startswith("evote-o:")
            self.tabs.press(tab, "again")

    @rule(first=CONFIRM_FAULTS, second=CONFIRM_FAULTS)
    def confirm_in_both(self, first: Fault | None = None, second: Fault | None = None) -> None:
        """Three steps that chance seldom puts together."""
        self.review("b")
        self.confirm("a", first)
        self.claims_are_true()
        self.confirm("b", second)

    @rule(tab=TABS)
    def save_receipt(self, tab: str) -> None:
        if self.tabs.stage(tab):
            self.tabs.press(tab, "taken")

    @rule(tab=TABS, fault=FAULTS)
    def reload(self, tab: str, fault: Fault | None = None) -> None:
        self._expect(fault)
        if tab in self.tabs.pages:
            self.tabs.reload(tab)

    @rule(tab=TABS, fault=FAULTS)
    def sign_out(self, tab: str, fault: Fault | None = None) -> None:
        if tab not in self.tabs.pages or self.tabs.pages[tab].is_signed_out:
            self.open_dashboard(tab)
        self._expect(fault)
        self.tabs.sign_out(tab)

    @rule(tab=TABS)
    def somebody_else_signs_in(self, tab: str) -> None:
        self.tabs.sign_in(tab, NEIGHBOUR)

    @rule(seconds=st.sampled_from([IDLE, RETRY]), fault=FAULTS)
    def wait(self, seconds: int, fault: Fault | None = None) -> None:
        self._expect(fault)
        self.tabs.wait(seconds)

    @rule()
    def network_recovers(self) -> None:
        self.tabs.recover()
        self.claims_are_true()
        self.tabs.wait(RETRY)
        assert not [page.said for page in self.tabs.pages.values() if page.is_pending]

    @rule(until=st.sampled_from(["grace", "over", "closing", "closed"]))
    def voting_ends(self, until: str) -> None:
        self.tabs.wait(max(0, CLOSES + 1 + SHORT_GRACE * (until != "grace") - time.time()))
        if until == "closing" and self.tabs.box.phase == "grace":
            self.tabs.box.propose_closing()
        elif until == "closed" and self.tabs.box.phase != "closed":
            ActsFolder(self.tabs.site.election).clear(CLOSE)  # a test election then needs no signatures
            self.tabs.box.close_vote()

    @invariant()
    def claims_are_true(self) -> None:
        self.tabs.look()
        self.tabs.check()


@pytest.fixture
def start(
    tmp_path_factory: pytest.TempPathFactory, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Callable[..., Sites]]:
    """Start Node, with one of the faults of `PLANTED` if it is named."""

    def started(planted: str = "", name: str = "many-voters") -> Sites:
        change = PLANTED.get(planted, ("", ""))
        stage = site_stages.stage(tmp_path_factory, name)
        if planted == "sign-out says recorded":
            start_django()
            from voting_site.sign_in import ballot_status_after_sign_out

            marks = ballot_status_after_sign_out._ballot_states
            monkeypatch.setattr(
                ballot_status_after_sign_out,
                "_ballot_states",
                lambda voter: [(*one[:2], True) for one in marks(voter)],
            )
        process = stack.enter_context(tabs.programs(tmp_path / "static", change))
        return Sites(stage, VOTERS[name], tmp_path, process, stack.enter_context(ExitStack()))

    with ExitStack() as stack:
        yield started


def explore(sites: Sites, runs: int, number: int | None = None) -> None:
    """Play so many scenarios, from the seed `number` or else from that of the run."""
    options = settings(
        max_examples=runs,
        stateful_step_count=12,
        phases=(Phase.generate, Phase.shrink),
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    run_state_machine_as_test(seed(number)(lambda: Casting(sites)), settings=options)


def play(sites: Sites, steps: list[Step], minutes_left: int = 50) -> Casting:
    machine = Casting(sites)
    machine.begin(minutes_left)
    for name, *given in steps:
        getattr(machine, name)(*given)
        machine.claims_are_true()
    return machine


@pytest.mark.exhaustive
def test_page_status_matches_ballot_box_in_random_casting_scenarios(start: Callable[..., Sites]) -> None:
    explore(start(), 1000)


@pytest.mark.e2e
def test_page_status_matches_ballot_box_in_fixed_scenarios_and_at_closing(
    start: Callable[..., Sites],
) -> None:
    sites = start()
    for steps, told in SHORTEST.values():
        machine = play(sites, steps)
        assert told in " ".join(
            [machine.tabs.signed_out_page, *(one.said for one in machine.tabs.pages.values())]
        )
        machine.network_recovers()
        machine.claims_are_true()
    lost = [("confirm", "a", Fault("ballot", "answer lost")), ("wait", IDLE), ("voting_ends", "closed")]
    machine = play(sites, lost, minutes_left=1)
    assert "cannot tell whether your vote was recorded" in machine.tabs.pages["a"].said
    machine.network_recovers()
    machine.claims_are_true()
    assert "This device has found it in the public ballot box." in machine.tabs.pages["a"].said


@pytest.mark.exhaustive
def test_page_status_matches_ballot_box_with_voting_codes(start: Callable[..., Sites]) -> None:
    explore(start(name="letters"), 300)


@pytest.mark.e2e
def test_interrupted_vote_with_voting_code_counts_once(start: Callable[..., Sites]) -> None:
    """The interruptions of ELG-8, and a letter that is replaced at the last moment (ELG-9)."""
    sites = start(name="letters")
    unanswered = [("audit", "a"), ("confirm", "a", Fault("ballot", "answer lost", lasting=False))]
    assert play(sites, unanswered).tabs.stage("a") == "recorded"

    arrived = [("confirm", "a", Fault("ballot", "answer late")), ("open_ballot", "b")]
    assert play(sites, arrived).tabs.stage("b") == "recalled"  # without the voting code

    lost = [
        ("confirm", "a", Fault("ballot", "fails")),
        ("reload", "a"),
        ("network_recovers",),
        ("open_ballot", "b"),
    ]
    machine = play(sites, lost)
    assert [machine.tabs.stage(tab) for tab in "ab"] == ["choosing", "locked"]
    assert "Please vote again" in machine.tabs.pages["a"].said

    browser, issuer = machine.tabs, site_stages.issuer()
    machine.review("a")
    Office(browser.site.election).accept_notes(issuer.replace(browser.voter["voter"]))
    machine.confirm("a")
    assert "not recorded. The voting service no longer accepts your voting code" in browser.pages["a"].said
    machine.reload("a")
    assert browser.pages["a"].view["codeFault"] == ["CodeNotYours"]
    browser.press("a", "enterCode", issuer.code(browser.voter["voter"]))
    machine.confirm("a")
    machine.claims_are_true()
    assert browser.stage("a") == "recorded"


@pytest.mark.exhaustive
def test_page_status_matches_ballot_box_under_every_network_fault(start: Callable[..., Sites]) -> None:
    sites = start()
    for fault in map(Fault._make, product(ROUTES, FATES, (True, False))):
        both = [("confirm_in_both", fault, fault), ("reload", "a", fault), ("wait", IDLE, fault)]
        play(sites, [("open_ballot", "a", fault), ("network_recovers",), *both, ("network_recovers",)])


@pytest.mark.e2e
@pytest.mark.parametrize("planted", SHORTEST)
def test_injected_casting_bug_fails_its_minimal_scenario(start: Callable[..., Sites], planted: str) -> None:
    with pytest.raises(AssertionError, match=r"is false|left by itself"):
        play(start(planted), SHORTEST[planted][0])


@pytest.mark.exhaustive
@pytest.mark.parametrize("planted", SHORTEST)
def test_model_based_search_finds_injected_casting_bug(start: Callable[..., Sites], planted: str) -> None:
    """With -s, it prints the scenario that Hypothesis has shrunk the failure to."""
    with pytest.raises(AssertionError, match=r"is false|left by itself") as failure:
        explore(start(planted), 200, 1)
    print(planted, failure.value, *failure.value.__notes__, sep="\n")
