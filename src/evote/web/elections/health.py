# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.check`: everything that is wrong now, for the host's monitoring."""

from __future__ import annotations

import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator
from threading import Lock, Thread
from typing import Final

from evote.errors import EvoteError
from evote.languages import translate
from evote.office.remote.status import Alert, ExchangeStatus
from evote.phrases import Joined, Phrase
from evote.web._hosting.heartbeat import Heartbeat
from evote.web._hosting.host import describe_failure
from evote.web._hosting.job_runner import HUNG
from evote.web._hosting.notifications import TIE
from evote.web._hosting.problems import Problem, Translated, exchange_alerts
from evote.web.elections.callbacks import with_remedy

WAIT_SECONDS: Final = 20


class _Inquiry(Thread):
    """Collects sentences in a thread, since a disk or a database may hang."""

    def __init__(self, source: Callable[[], Iterator[Phrase]]) -> None:
        super().__init__(daemon=True)
        self._source = source
        self._found: list[Phrase] = []
        self.start()

    def run(self) -> None:
        try:
            self._found.extend(self._source())
        except Exception as error:  # noqa: BLE001 - a monitor gets a sentence, whatever has failed
            self._found.append(
                Phrase("Could not be checked or finished: {reason}", reason=describe_failure(error))
            )

    def answer(self, deadline: float) -> list[Phrase]:
        self.join(max(0, deadline - time.monotonic()))
        return [*self._found, HUNG] if self.is_alive() else self._found


class HealthCheck(ABC):
    """Probes all votes at once. It waits for no job's lock, saves no finding and notifies nobody."""

    def __init__(self, language: str) -> None:
        self._language = language
        self._inquiries: dict[str, _Inquiry] = {}
        self._lock = Lock()

    @abstractmethod
    def _sources(self) -> dict[str, Callable[[], Iterator[Phrase]]]:
        """Return, by each vote's name, what yields its faults."""

    @abstractmethod
    def _of_host(self) -> Iterator[Phrase]:
        """Yield the faults that belong to no vote."""

    def sentences(self) -> list[str]:
        """Return what is wrong with the host, and then with each vote, after its name."""
        language = self._language
        try:
            votes = {f"{name}: ": source for name, source in self._sources().items()}
        except (EvoteError, OSError) as error:  # the failure is the answer
            return [translate(language, describe_failure(error))]
        sources: dict[str, Callable[[], Iterator[Phrase]]] = {"": self._of_host, **votes}
        with self._lock:  # what still hangs gets no second thread
            running = {prefix: inquiry for prefix, inquiry in self._inquiries.items() if inquiry.is_alive()}
            inquiries = self._inquiries = {
                prefix: running.get(prefix) or _Inquiry(source) for prefix, source in sources.items()
            }
        deadline = time.monotonic() + WAIT_SECONDS
        answers = {prefix: inquiry.answer(deadline) for prefix, inquiry in inquiries.items()}
        general = answers.pop("")
        of_votes = [(prefix, sentence) for prefix, its in answers.items() for sentence in its]
        # A fault of the host is left out where a vote gives it as its cause.
        of_host = [("", one) for one in general if not any(f" {one}" in str(its) for _, its in of_votes)]
        found = (prefix + translate(language, sentence) for prefix, sentence in (*of_host, *of_votes))
        return list(dict.fromkeys(found))


def alert_problems(name: str, alerts: Iterable[Alert]) -> Iterator[Problem]:
    """Yield a vote's alerts, each with its remedy and its cause."""
    for alert in alerts:
        cause = Translated(alert.detail("en"), alert.detail("fr"))
        yield Problem(alert.kind, with_remedy(alert.kind, alert.text, name, alert.gap), cause=cause)


def status_problems(name: str, status: ExchangeStatus) -> Iterator[Problem]:
    """Yield what a vote's own status shows to be in its way."""
    if not status.abandoned:
        yield from alert_problems(name, exchange_alerts(status))
        if status.stage == "tie":
            yield Problem("tie", with_remedy("tie", TIE, name))


def silent_scheduler_sentences(heartbeat: Heartbeat) -> Iterator[Phrase]:
    """Yield a sentence if no scheduler runs."""
    remedy = Phrase("Start a process that calls {call}.", call="votes.run()")
    return (with_cause(problem._replace(cause=remedy)) for problem in heartbeat.problems())


def with_cause(problem: Problem) -> Phrase:
    """Return a problem as the operator reads it."""
    return Joined(" ", filter(None, (problem.text, problem.cause)))
