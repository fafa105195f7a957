# SPDX-License-Identifier: GPL-3.0-or-later
"""A toy election on a server, with a clock that tests set, voters, and trustees played in Python.

hosted = HostedElection.create(tmp_path)
hosted.run_until("seal")  # a key is dealt on a laptop; `online=True` generates it on the relay instead
with hosted.serve():
    open_in_a_browser(hosted.link("alice"))
hosted.run_until("ended", players=("bruno", "chloe"))
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cached_property
from pathlib import Path
from typing import Any

import httpx

from evote import BallotBox, Choice, Draft, KeyPolicy, Office, Trustee, encrypt_ballot
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.crypto.signing import SigningKey
from evote._core.encoding.base64url import encode_base64url
from evote._core.record.key_share import KeyShareSecret
from evote._core.record.keys import KeyRecord
from evote.keys.dealer import deal_keys
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import NumberComparison
from evote.keys.share_encryption import open_key_share, seal_key_share
from evote.manifest import Contest, Timetable
from evote.office import Exchange
from evote.office.ceremony.dkg_transport import attempt_name
from evote.office.ceremony.share_check_and_destruction import sign_destruction_statement
from evote.office.ceremony.share_files import read_share_file
from evote.office.remote.seat import Seat
from evote.office.remote.snapshot import RemoteDuty
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.task import Task, meet_need
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.election.time_note import skip_to
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably
from evote.web import create_trustee_app
from support.asgi import AsgiTransport
from support.folders import copy_folder
from support.small_election import CLOSES, GRACE_ENDS, OPENS, Clock
from support.waiting import wait_until
from support.web_api import serve

__all__ = [
    "CLOSES",
    "CODE",
    "GRACE_ENDS",
    "OPENS",
    "START",
    "TRUSTEES",
    "VOTES",
    "HostedElection",
    "hosted_draft",
]

START = OPENS - 7 * 24 * 3600
TRUSTEES = {"alice": "Alice Martin", "bruno": "Bruno Petit", "chloe": "Chloé Durand"}
CODE = "plum orbit walnut cinder fable"
"""Opens the share of every trustee who is played here, unless `codes` has another."""
VOTES = ("together", "together", "renewal")


def hosted_draft(policy: KeyPolicy | None = None, *, opens: int = OPENS, **fields: Any) -> Draft:
    """Return a draft with one contest of two lists; by default toy-512, in mode TEST, and two of three trustees."""
    contest = Contest.of_lists(
        "Council", {"Together": ["First", "Second"], "Renewal": ["Third", "Fourth"]}, seats=1
    )
    hours = {"opens": opens, "closes": opens + CLOSES - OPENS, "grace_ends": opens + GRACE_ENDS - OPENS}
    draft = Draft.make(
        **{
            "title": "Council election",
            "origin": "vote.example.org/council",
            "parameters": "toy-512",
            "timetable": Timetable.make(**hours),
            "contests": [contest],
            "policy": policy or KeyPolicy.of(TRUSTEES, threshold=2),
            **fields,
        }
    )
    return draft if "counting" in fields else draft.replace(counting=draft.counting.replace(minimum=1))


class HostedElection:
    """The server's folder is `root/election`; the trustees' own files are beside it. A copy of `root` can be reopened.

    Attributes:
        clock: Set `clock.now`, or call `at`, which also advances.
        codes: Trustee id -> code, for a share that a page or a command made and stored on the server.
        number: The nine digits of RMT-3, once `join` knows them.
        over_http: Whether played trustees use the web API, in this process, instead of their `Seat`.
        opens_again: Whether they have decided to sign another opening after the time of one that they have signed.
    """

    opens_again = False

    def __init__(self, root: Location, now: float = START) -> None:
        self.root, self.folder, self.clock = root, root / "election", Clock(now)
        self.exchange = Exchange(self.folder, clock=self.clock, used_keys=root / "used-keys")
        self.office = self.exchange.office
        self.codes: dict[str, str] = {}
        self.number, self.url, self.over_http = "", "", False
        self._tokens: dict[str, str] = {}

    @classmethod
    def create(
        cls, root: Location | None = None, draft: Draft | None = None, *, voters: int = 6, now: float = START
    ) -> HostedElection:
        """Create the election, in memory without `root`. Its voters are "1", "2" and so on, in every contest."""
        hosted, draft = cls(root or StoragePath(MemoryStorage()), now), draft or hosted_draft()
        contests = ";".join(contest.id for contest in draft.contests)
        Office.create(hosted.folder, draft, clock=hosted.clock).import_roll(
            {"voter_id": number, "name": f"Voter {number}", "contests": contests}
            for number in range(1, voters + 1)
        )
        return hosted

    def copy_to(self, root: Path) -> HostedElection:
        """Return a copy of an election on a disk, at the same time."""
        copy_folder(self.root, root)
        return HostedElection(root, self.clock.now)

    @property
    def stage(self) -> str:
        return self.exchange.status().stage

    def at(self, now: float) -> list[str]:
        """Set the clock, advance, and return the steps taken."""
        self.clock.now = now
        skip_to(self.folder, now)
        return self.exchange.advance()

    # HTTP

    @cached_property
    def app(self) -> Any:
        return create_trustee_app(self.exchange)

    def token(self, participant: str) -> str:
        """Return a participant's token, which is issued on first use."""
        if participant not in self._tokens:
            self._tokens[participant] = self.exchange.issue_token(participant)
        return self._tokens[participant]

    def client(self, participant: str = "") -> httpx.Client:
        """Return a client in this process, for paths such as `state`; without a participant it has no token."""
        headers = {"Authorization": f"Bearer {self.token(participant)}"} if participant else {}
        return httpx.Client(
            transport=AsgiTransport(self.app), base_url="http://vote.test/v1/", headers=headers
        )

    @contextmanager
    def serve(self, app: Any = None) -> Iterator[str]:
        """Serve the page and the API, or a wrapper of `app`, on a loopback port; yield the address of the page."""
        with serve(app or self.app, timeout_graceful_shutdown=1) as address:
            self.url = f"{address}/"
            yield self.url

    def link(self, participant: str) -> str:
        """Return a participant's link, while the election is served."""
        return f"{self.url}#{self.token(participant)}"

    def seat(self, participant: str) -> Seat | _HttpSeat:
        return _HttpSeat(self.client(participant)) if self.over_http else self.exchange.seat(participant)

    # Voters

    def cast(self, votes: Sequence[str | Choice] = VOTES, *, first: int = 1, contest: str = "") -> None:
        """Let the voters numbered from `first` each cast one of these list ids or choices, by default in the first contest."""
        with BallotBox.open(self.folder, clock=self.clock) as box:
            contest = contest or box.public.manifest.contests[0].id
            for number, vote in enumerate(votes, first):
                choice = Choice.list(vote) if isinstance(vote, str) else vote
                ballot = encrypt_ballot(box.public, box.slot(str(number), contest), choice)
                box.cast(str(number), ballot.to_bytes())

    # The key

    def share_file(self, trustee: str) -> Location:
        return self.root / "trustees" / trustee / "share.json"

    def _keep_share(self, keys: KeyRecord, trustee: str, secret: KeyShareSecret) -> bytes:
        data = seal_key_share(keys, trustee, secret, self.codes.get(trustee, CODE), TOY_COST).to_bytes()
        write_durably(self.share_file(trustee), data)
        return data

    def deal_on_laptop(self, *, store_shares: bool = True, own_copy: bool = False) -> KeyRecord:
        """Deal a key and bring it as the station. Each trustee has `share_file`, and by default stores it on the server."""
        self.exchange.open_key_meeting(on_laptop=True, store_shares=store_shares, own_copy=own_copy)
        dealt = deal_keys(self.office.draft)
        files = {
            trustee: self._keep_share(dealt.record, trustee, secret)
            for trustee, secret in dealt.secrets.items()
        }
        self.seat(Exchange.STATION).post_key({"keys.json": dealt.record.to_bytes()})
        for trustee, data in files.items() if store_shares else ():
            self.seat(trustee).store_share(data)
        return dealt.record

    def join(self, *participants: str, before_signing: Callable[[], object] = lambda: None) -> None:
        """Take these seats (by default all) in the open meeting, to the end; it blocks, so use a thread if others join."""
        everybody = [person.id for person in self.exchange.status().participants]
        seats = {everybody.index(person) + 1: self.seat(person) for person in participants or everybody}
        reader = next(iter(seats.values()))
        invitation = Invitation.from_bytes(reader.invitation())
        attempt, indices = attempt_name(invitation), range(1, len(everybody) + 1)
        parties = {  # the same invitation gives the same key
            index: DkgParticipant(
                invitation, index, bytes([index]) * 32, SigningKey.from_seed(bytes([100 + index]) * 32)
            )
            for index in seats
        }
        first = next(iter(parties.values()))

        def exchange(round_name: str, messages: Mapping[int, bytes]) -> list[bytes]:
            for index, message in messages.items():
                seats[index].post_message(attempt, round_name, index, message)
            wait_until(
                lambda: len(reader.senders(attempt, round_name)[0]) == len(indices), f"round {round_name}"
            )
            return [reader.read_message(attempt, round_name, index) for index in indices]

        def run_round() -> None:
            messages = {index: party.message for index, party in parties.items()}
            received = exchange(str(first.transcript.next_round), messages)
            for party in parties.values():
                party.receive(received)

        run_round()
        sides = {index: NumberComparison(invitation, first.transcript.attempt, index) for index in seats}
        commitments = exchange("commit", {index: side.commitment for index, side in sides.items()})
        values = exchange("reveal", {index: side.reveal(commitments) for index, side in sides.items()})
        (self.number,) = {side.finish(values) for side in sides.values()}
        while first.message:
            run_round()
        for index, party in parties.items():
            keys, secret = party.output()
            if secret:
                data = self._keep_share(keys, everybody[index - 1], secret)
                if self.exchange.status().stores_shares:
                    seats[index].store_share(data)
        before_signing()
        for party in parties.values():
            party.sign_result()
        run_round()

    # Trustees

    @contextmanager
    def acting(self, trustee: str) -> Iterator[Trustee[Location]]:
        """Yield a trustee over a fresh copy in memory; afterwards, post what they have written to its inbox."""
        seat = self.seat(trustee)
        files = {name: seat.read_file(name) for name in seat.files()}
        copy, file = StoragePath(MemoryStorage(files)), self.share_file(trustee)
        if not is_file(file):
            write_durably(file, seat.read_share())
        yield Trustee.open(copy, file, self.codes.get(trustee, CODE), clock=self.clock)
        for name, data in read_files(copy).items():
            if files.get(name) != data:
                seat.post_file(name.removeprefix(f"inbox/{trustee}/"), data)

    def play(
        self, *trustees: str, steps: Sequence[str] = ("drill", "sign", "decrypt", "check", "end")
    ) -> bool:
        """Let each trustee do their present duties among `steps`, then advance; tell whether anybody had any."""
        has_acted = False
        for trustee in trustees:
            for duty in self.seat(trustee).state()["duties"]:
                if duty["step"] in steps:
                    self.do(trustee, RemoteDuty(**duty))
                    has_acted = True
        self.exchange.advance()
        return has_acted

    def do(self, trustee: str, duty: RemoteDuty) -> None:
        """Let a trustee do one thing, without advancing."""
        if duty.step == "end":
            self.seat(trustee).end_log()
            return
        with self.acting(trustee) as holder:
            if duty.step in ("sign", "decrypt"):
                self._perform(holder, duty.act or duty.step)
            elif duty.step == "destroy":
                holder.destroy(by_hand=True)
            else:
                getattr(holder, duty.step)()

    def _perform(self, holder: Trustee[Location], name: str) -> None:
        """Meet every need, and move the clock past any checking period of a real election."""
        task = prepare_duty(holder.folder, name, holder.file, clock=self.clock).with_nobody_decrypted()
        if task.fingerprint:
            task = task.with_fingerprints([])
        if "voting-codes" in task.needs:
            task = self._check_voting_codes(task)
        if "checking-list" in task.needs:
            sent, manifest = task.checking_list(), task.election.manifest
            if manifest.mode == "REAL":
                self.clock.now += 60 * (manifest.checking_minutes or 0)
            task = task.with_checking_list(sent).with_no_complaints()
        if self.opens_again:
            task = task.with_second_opening()
        holder.perform(task.with_paper_sheets())

    def _check_voting_codes(self, task: Task) -> Task:
        """Skip the check with the issuer's files, which has its own tests."""
        return meet_need(task, "voting-codes")

    def destruction_statement(self, trustee: str) -> bytes:
        """Return a trustee's statement for the sealed election (KEY-12), even if the share is still needed."""
        election, file = self.office.election, read_share_file(self.share_file(trustee))
        share = open_key_share(election.keys, file, self.codes.get(trustee, CODE))
        return sign_destruction_statement(election, share, self.clock(), "by-hand").to_bytes()

    def run_until(
        self,
        stage: str,
        *,
        players: Sequence[str] | None = None,
        online: bool = False,
        votes: Sequence[str | Choice] = VOTES,
    ) -> HostedElection:
        """Act as the organiser, these trustees (by default all), the scheduler and the voters, until a stage is reached."""
        for _ in range(40):
            status = self.exchange.status()
            if status.stage == stage and (stage != "seal" or status.act):
                return self
            if self.exchange.advance():
                continue
            if status.stage == "ready" or (status.stage == "preparation" and status.server_held):
                self.exchange.submit()
            elif status.stage in ("preparation", "key") and not online:
                self.deal_on_laptop()
            elif status.stage == "preparation":
                self.exchange.open_key_meeting()
            elif status.stage == "key":
                self.join()
            elif status.stage == "scheduled":
                self.clock.now = max(self.clock.now, self.office.election.timetable.opens)
            elif status.stage == "voting":
                self.cast(votes)
                self.clock.now = self.office.election.timetable.grace_ends
                skip_to(self.folder, self.clock.now)  # a scheduler would have run meanwhile
            else:
                trustees = [person.id for person in status.participants if person.role == "trustee"]
                assert self.play(*(trustees if players is None else players)), self._stuck()
        raise AssertionError(self._stuck())

    def _stuck(self) -> str:
        status = self.exchange.status()
        return f"stuck at {status.stage}: {[alert.detail() or str(alert.text) for alert in status.alerts]}"

    def read(self, name: str) -> bytes:
        """Return a file of the server's folder."""
        return read_bounded(self.folder / name, 64 << 20)


class _HttpSeat:
    """The methods of `Seat` that played trustees use, over the web API."""

    def __init__(self, client: httpx.Client) -> None:
        self._client = client

    def _get(self, path: str) -> bytes:
        return self._client.get(path).raise_for_status().content

    def _put(self, path: str, data: bytes) -> None:
        response = self._client.put(path, content=data)
        assert response.status_code == 204, response.text

    def state(self) -> dict[str, Any]:
        return json.loads(self._get("state"))

    def files(self) -> dict[str, Any]:
        return json.loads(self._get("files"))

    def read_file(self, name: str) -> bytes:
        return self._get(f"files/{name}")

    def post_file(self, name: str, data: bytes) -> None:
        self._put(f"inbox/{name}", data)

    def post_key(self, files: Mapping[str, bytes]) -> None:
        self._put("key", json.dumps({name: encode_base64url(data) for name, data in files.items()}).encode())

    def read_share(self) -> bytes:
        return self._get("share")

    def store_share(self, data: bytes) -> None:
        self._put("share", data)

    def end_log(self) -> None:
        self._client.post("end").raise_for_status()

    def invitation(self) -> bytes:
        return self._get("circle/invitation")

    def senders(self, attempt: str, round_name: str) -> tuple[list[int], bool]:
        return json.loads(self._get(f"circle/{attempt}/{round_name}")), False

    def read_message(self, attempt: str, round_name: str, sender: int) -> bytes:
        return self._get(f"circle/{attempt}/{round_name}/{sender}")

    def post_message(self, attempt: str, round_name: str, sender: int, message: bytes) -> None:
        self._put(f"circle/{attempt}/{round_name}/{sender}", message)
