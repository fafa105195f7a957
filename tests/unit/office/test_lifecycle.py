# SPDX-License-Identifier: GPL-3.0-or-later
"""A local and a hosted election, walked through every stage: agenda, status and duties all follow it (BOX-18)."""

from __future__ import annotations

import pytest

from evote import Office, StateError, Trustee
from evote._core.crypto.cosignatures import WitnessSigner
from evote._core.crypto.signed_notes import split_note
from evote._core.record import paths
from evote.manifest import Timetable, Witness
from evote.office.box.election_phase import is_past_grace, voters_finishing
from evote.office.lifecycle import PROJECTIONS, ElectionStage
from evote.office.trustee.pending import pending_duties
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.witness.quorum import import_cosignatures
from evote.storage.files import remove_file, write_durably
from support.duties import perform_duty
from support.hosted import CLOSES, CODE, GRACE_ENDS, OPENS, TRUSTEES, HostedElection, hosted_draft
from support.hosted_stages import hosted_at

__all__ = ["hosted_at"]

WITNESS = WitnessSigner.generate("witness.example/one")
QUORUM = ("alice", "bruno")

# The action of `Walk`; then the stage, the agenda's step, the duties of the third trustee, and the exchange's stage.
LOCAL = """
    begin               preparation         deal_keys    -
    deal                drill               drill        drill
    drill               ready               seal         -
    propose_seal        seal                sign         sign:seal
    sign                seal                seal         -
    seal                opening             open_vote    -
    propose_opening     opening             sign         sign:open
    sign                scheduled           open_vote    -
    open                voting              vote         -
    pass_closing_time   grace               close_vote   -
    propose_closing     closing             sign         sign:close
    sign                closing             close_vote   -
    close_in_part       closing_unfinished  close_vote   -
    finish_closing      witnesses           close_vote   decrypt
    cosign              sums                start_count  decrypt
    start_count         decryption          decrypt      decrypt
    decrypt             count               count        decrypt
    count_to_a_tie      tie                 draw         decrypt
    draw                count               count        decrypt
    count               minutes             sign         sign:minutes
    sign                minutes             count        destroy
    count               ended               verify       destroy
"""
HOSTED = """
    begin               preparation         deal_keys    -             preparation
    open_meeting        key                 deal_keys    join          key
    deal_on_laptop      drill               drill        drill         drill
    drill               ready               seal         -             ready
    submit              seal                sign         sign:seal     seal
    sign                seal                seal         -             seal
    advance             opening             sign         sign:open     opening
    sign                scheduled           open_vote    -             scheduled
    near_opening_time   scheduled           open_vote    check         scheduled
    hold_past_opening   scheduled           open_vote    check         scheduled
    lift_hold           voting              vote         -             voting
    pass_closing_time   grace               close_vote   -             voting
    advance             closing             sign         sign:close    closing
    sign                closing             close_vote   -             closing
    close_in_part       closing_unfinished  close_vote   -             closing
    finish_closing      witnesses           close_vote   -             closing
    cosign              sums                start_count  -             closing
    advance             decryption          decrypt      decrypt       decryption
    decrypt             count               count        -             decryption
    advance             tie                 draw         -             tie
    draw                count               count        -             decryption
    advance             minutes             sign         sign:minutes  minutes
    sign                minutes             count        sign:minutes  minutes
    end_log             ended               verify       destroy       ended
"""


def rows(table: str) -> list[list[str]]:
    return [line.split() for line in table.strip().splitlines()]


class Walk:
    """An election in memory, with one witness and a tie. Only the hosted walk uses its `Exchange`."""

    def begin(self) -> None:
        witness = Witness.make(key=WITNESS.witness_key.to_text(), url="")
        self.hosted = HostedElection.create(draft=hosted_draft(witnesses=[witness], witness_quorum=1))
        self.folder, self.clock, self.exchange = self.hosted.folder, self.hosted.clock, self.hosted.exchange
        self.office, self.trustees = Office(self.folder, signed=True, clock=self.clock), {}
        self.advance, self.seal = self.exchange.advance, self.office.seal
        self.start_count, self.count = self.office.start_count, self.office.count

    def deal(self) -> None:
        codes = {trustee: f"{CODE} {number}{number}" for number, trustee in enumerate(TRUSTEES)}
        for trustee, file in self.office.deal_keys(codes, self.hosted.root / "shares").items():
            self.trustees[trustee] = Trustee.open(self.folder, file, codes[trustee], clock=self.clock)

    def open_meeting(self) -> None:
        self.exchange.open_key_meeting()

    def deal_on_laptop(self) -> None:
        self.hosted.deal_on_laptop()
        self.advance()
        for trustee in TRUSTEES:
            file = self.hosted.share_file(trustee)
            self.trustees[trustee] = Trustee.open(self.folder, file, CODE, clock=self.clock)

    def drill(self) -> None:
        self.office.drill(self.trustees.values())

    def submit(self) -> None:
        self.exchange.submit()
        self.advance()

    def _refused(self, step, check: str = "ACT-8") -> None:
        with pytest.raises(StateError) as refusal:
            step()
        assert refusal.value.check == check

    def propose_seal(self) -> None:
        self._refused(self.office.seal)

    def propose_opening(self) -> None:
        self._refused(self.office.open_vote)

    def propose_closing(self) -> None:
        self._refused(self.office.close_vote)

    def sign(self) -> None:
        (duty,) = self.trustees["alice"].duties()
        for trustee in QUORUM:
            perform_duty(self.trustees[trustee], duty.act)

    def open(self) -> None:
        self.clock.now = OPENS
        self.office.open_vote()

    def near_opening_time(self) -> None:
        self.hosted.at(OPENS - 3600)

    def hold_past_opening(self) -> None:
        self.exchange.hold()
        self.hosted.at(OPENS)

    def lift_hold(self) -> None:
        self.exchange.hold(False)
        self.advance()

    def pass_closing_time(self) -> None:
        self.hosted.cast(("together", "renewal"))
        self.clock.now = CLOSES

    def close_in_part(self) -> None:
        self.office.close_vote()
        self.checkpoint = self.hosted.read(f"record/{paths.CLOSING_CHECKPOINT}")
        remove_file(self.office.record / paths.CLOSING_CHECKPOINT)

    def finish_closing(self) -> None:
        write_durably(self.office.record / paths.CLOSING_CHECKPOINT, self.checkpoint)

    def cosign(self) -> None:
        folder, line = ElectionFolder(self.folder), WITNESS.cosign(split_note(self.checkpoint)[0], CLOSES)
        import_cosignatures(folder.record, self.office.election.manifest, folder.private, line.encode())

    def decrypt(self) -> None:
        self.clock.now = GRACE_ENDS
        for trustee in QUORUM:
            perform_duty(self.trustees[trustee], "decrypt")

    def count_to_a_tie(self) -> None:
        self._refused(self.office.count, "SEA-6")

    def draw(self) -> None:
        self.office.draw_by_hand("council", ["renewal", "together"], witnesses=["Ada", "Bea"])

    def end_log(self) -> None:
        self.exchange.end_log()
        self.advance()

    def copy(self) -> StoragePath:
        """Return the folder as a trustee has it, without the private files."""
        files = read_files(self.folder)
        return StoragePath(
            MemoryStorage({name: files[name] for name in files if not name.startswith("private/")})
        )


def in_words(duties) -> str:
    return ",".join(f"{duty.step}:{duty.act}".rstrip(":") for duty in duties) or "-"


@pytest.mark.e2e
def test_local_election_shows_each_stage_in_agenda_and_duties_also_on_a_copy() -> None:
    walk = Walk()
    for action, *expected in rows(LOCAL):
        getattr(walk, action)()
        third = walk.trustees.get("chloe")
        duties = in_words(third.duties() if third else ())
        assert [walk.office.stage().value, walk.office.agenda().step, duties] == expected, action
        if third:
            keys = walk.trustees["chloe"]._keys
            assert in_words(pending_duties(walk.copy(), keys, "chloe")) == duties, action
        if action == "decrypt":  # a session may redo a decryption, until the count has verified it
            assert in_words(walk.trustees["alice"].duties()) == "-"
            assert in_words(pending_duties(walk.folder, keys, "alice")) == "decrypt"


def test_hosted_election_shows_each_stage_in_agenda_status_and_duties() -> None:
    walk = Walk()
    for action, *expected in rows(HOSTED):
        getattr(walk, action)()
        status = walk.exchange.status()
        found = [walk.office.stage().value, walk.office.agenda().step, in_words(status.duties["chloe"])]
        assert [*found, status.stage] == expected, action


def test_commands_can_count_a_hosted_election_whose_server_has_stopped(hosted_at) -> None:
    hosted = hosted_at("closing")
    for trustee in QUORUM:
        hosted.do(trustee, *hosted.exchange.status().duties[trustee])
    hosted.office.close_vote()
    hosted.office.start_count()
    assert hosted.office.agenda().step == "decrypt"
    assert in_words(pending_duties(hosted.folder, hosted.office.election.keys, "chloe")) == "decrypt"


def test_walks_and_projections_cover_every_stage() -> None:
    assert list(PROJECTIONS) == list(ElectionStage)
    others = {ElectionStage.CANCELLED, ElectionStage.PAPER}  # see test_endings.py and test_paper_acts.py
    assert {ElectionStage(row[1]) for row in rows(HOSTED)} | others == set(ElectionStage)
    assert {ElectionStage(row[1]) for row in rows(LOCAL)} | others == set(ElectionStage) - {ElectionStage.KEY}


@pytest.mark.parametrize(
    ("now", "finishing", "is_past"),
    [(CLOSES - 1, 0, False), (CLOSES, 2, False), (GRACE_ENDS, 0, False), (GRACE_ENDS + 1, 0, True)],
)
def test_closing_waits_for_connected_voters_only_in_the_grace_period(now, finishing, is_past) -> None:
    hours = Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=GRACE_ENDS)
    assert (voters_finishing(hours, now, lambda: 2), is_past_grace(hours, now)) == (finishing, is_past)
