# SPDX-License-Identifier: GPL-3.0-or-later
"""Several trustees at their own terminals, in this process, who take turns so that nothing depends on timing."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest.mock import patch

from evote.cli.terminal.wizard_ui import TerminalUI
from evote.office.remote_client.http_connection import Answer
from support.command_line_trustee import TrusteeAnswers, headings_in
from support.hosted import HostedElection, hosted_draft
from support.remote_in_process import Server, answering, asgi_server
from support.scripted_terminal import ScriptedTerminal

PAST_OPENING = 1_700_000_000 // 3600 * 3600
"""Commands use the real clock, by which this vote is over."""
Request = tuple[str, str, str, bytes | None]
"""Who asks, the method, the route below `v1/`, and the body."""
Interference = Callable[[Request, Callable[[], Answer]], Answer]
"""Answers a request in the server's place; its second argument gives the honest answer."""


def past_election(root: Path | None = None) -> HostedElection:
    """Return an election whose server's clock is in the past."""
    return HostedElection.create(root, hosted_draft(opens=PAST_OPENING), now=PAST_OPENING - 7 * 24 * 3600)


class PollingTerminal(ScriptedTerminal):
    """A scripted terminal whose command also gives way whenever it pauses between two polls."""

    running: PollingTerminal
    is_polling = False

    def pause(self) -> None:
        self.is_polling = True
        self._tests_turn.release()
        self._commands_turn.acquire()
        self.is_polling = False
        if isinstance(stop := self._input, BaseException):
            self._input = b""
            raise stop

    def _send(self, typed: bytes | BaseException) -> None:
        PollingTerminal.running = self
        super()._send(typed)

    def poll(self) -> None:
        """Let the command poll again."""
        self._send(b"")

    @property
    def has_ended(self) -> bool:
        return self._ending is not None

    @property
    def shown(self) -> str:
        """All that the command has written."""
        self._read_until([r"\Z"])
        return self.text


class Person:
    """A participant with a machine of their own; `terminal` is that of their last command."""

    terminal: PollingTerminal

    def __init__(self, link: str, home: Path) -> None:
        self.home, self.answers = home, TrusteeAnswers(link)
        self.terminals: list[PollingTerminal] = []
        self.stops_at: str | None = None
        """They do not answer a question that ends with this."""

    @property
    def said(self) -> str:
        """What the last command has written, on one line."""
        return " ".join(self.terminal.shown.split())

    @property
    def screens(self) -> list[str]:
        """Each command, followed by the headings of its steps."""
        return [title for terminal in self.terminals for title in ("command", *headings_in(terminal.shown))]


class Call:
    """Trustees on a call: they hear the chair's number and get each other's fingerprints, unless told otherwise.

    Attributes:
        interference: Lets a test lie in the server's place.
        requests: Every request so far.
    """

    def __init__(self, hosted: HostedElection, root: Path, stack: ExitStack) -> None:
        self.hosted, self.root, self._stack = hosted, root, stack
        self.people: dict[str, Person] = {}
        self.requests: list[Request] = []
        self.interference: Interference = lambda _, honest: honest()
        self.shares_what_it_sees = True
        self._honest: Server = stack.enter_context(asgi_server(hosted.app))
        stack.enter_context(answering(self._serve))
        stack.enter_context(patch.object(TerminalUI, "pause", lambda *_: PollingTerminal.running.pause()))

    def _serve(self, method: str, url: str, headers: dict[str, str], body: bytes | None) -> Answer:
        token = headers["Authorization"].removeprefix("Bearer ")
        who = next((name for name, person in self.people.items() if person.answers.link.endswith(token)), "")
        self.requests.append(request := (who, method, url.partition("/v1/")[2], body))
        return self.interference(request, lambda: self._honest(method, url, headers, body))

    def __getitem__(self, name: str) -> Person:
        if name not in self.people:
            (home := self.root / name).mkdir(parents=True)
            self.people[name] = Person(f"https://vote.test/#{self.hosted.token(name)}", home)
        return self.people[name]

    def start(self, name: str, *arguments: object, term: str = "dumb", **environment: str) -> Person:
        """Let somebody type a command, by default `evote trustee`."""
        person = self[name]
        environment = {"EVOTE_STATE_HOME": str(person.home / "state"), "LANGUAGE": "en", **environment}
        arguments = arguments or ("trustee", "--workers", 1)
        person.terminal = PollingTerminal(person.home, *arguments, term=term, environment=environment)
        person.terminals.append(person.terminal)
        self._stack.callback(person.terminal.close)
        return person

    def run(self, *names: str) -> None:
        """Start `evote trustee` for these people; then let everybody go on until all have ended, or wait in vain."""
        for name in names:
            self.start(name)
        idle = 0
        while idle < 3:
            before = self._progress()
            has_typed = [self._take_turn(person) for person in self.people.values() if person.terminals]
            idle = 0 if any(has_typed) or self._progress() != before else idle + 1

    def _progress(self) -> int:
        return sum(method != "GET" for _, method, _, _ in self.requests)

    def _take_turn(self, person: Person) -> bool:
        terminal = person.terminal
        person.answers.read(terminal.shown)
        if terminal.has_ended:
            return False
        if terminal.is_polling:
            terminal.poll()
            return not terminal.is_polling
        if person.stops_at and person.said.endswith(person.stops_at):
            return False
        answer = person.answers.answer(terminal.shown)
        for other in self.people.values() if self.shares_what_it_sees else ():
            other.answers.heard_number = person.answers.number or other.answers.heard_number
            other.answers.received_fingerprint = (
                person.answers.fingerprint or other.answers.received_fingerprint
            )
        if answer is not None:
            terminal.type(answer)
        return answer is not None

    def posted(self, round_name: str) -> list[str]:
        """Return who has tried to post in a round of key generation, in any attempt."""
        return [
            who
            for who, method, route, _ in self.requests
            if method == "PUT" and route.split("/")[2:3] == [round_name]
        ]


@contextmanager
def on_a_call(hosted: HostedElection, root: Path) -> Iterator[Call]:
    """Yield a call, whose commands reach the hosted election without a socket."""
    with ExitStack() as stack:
        yield Call(hosted, root, stack)
