# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's copies of small elections on a server, from the proposed seal to the end."""

from __future__ import annotations

import json
import os
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any, Final
from unittest.mock import patch

from evote import Office
from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.merkle import leaf_hash
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record import paths
from evote._core.record.amendments import Amendment, CancelChange, Change, ReferenceKeyChange
from evote._core.record.attendance import AttendanceLine, unit_trees
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import short_code, sign_reference
from evote._core.record.key_share import KeyShare
from evote._core.record.keys import Drill, KeyRecord
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct, TrusteeSignature
from evote._core.record.signed_acts import (
    Closing,
    ContestTurnout,
    MinutesAct,
    Opening,
    Seal,
    UnitMarks,
    merge_hours,
    turnout_span,
)
from evote.ballot import Choice, encrypt_ballot
from evote.keys.dealer import deal_keys
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.manifest import Draft, Manifest, PaperVoting
from evote.office.count.decryption_shares import post_decryption_shares
from evote.record import PaperContest, PaperQuestion
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.log_writer import LogWriter
from evote.storage.signing_key_files import save_key
from evote.tally import MemoryUsageLog
from support.second_verifier import SECOND
from support.signed_roll import Line, key_of, keys_csv, list_csv, marks_of, note, notes_csv, roll_of
from vectors.cases.elections import CLOSES, OPENS, ORIGIN, PLAN, TOY
from vectors.cases.seeded_random import SOURCE

VOTERS: Final = ("ada", "bea", "cyd", "dan", "eve", "fay")
SIGNERS: Final = ("lefevre", "garnier")
"""They sign every act. A test has a third trustee, `moreau`."""
OTHER_ISSUER: Final = NoteSigner(f"{ORIGIN}/issuer", key_of("other issuer"))
ISSUER: Final = NoteSigner(f"{ORIGIN}/issuer", key_of("issuer"))
NEW_SIGNER: Final = NoteSigner(f"{ORIGIN}/reference", key_of("after the restore"))
NEW_KEY: Final = ReferenceKeyChange.make(key=NEW_SIGNER.note_key.to_text(), cause="lost")
PAPER_ENDS: Final = CLOSES + 36_000
_CONTEST: Final = "committee"
_MEMBERS: Final = (
    {"index": 1, "id": "lefevre", "name": "Anne Lefevre", "role": "president"},
    {"index": 2, "id": "garnier", "name": "Paul Garnier", "role": "secretary"},
    {"index": 3, "id": "moreau", "name": "Philippe Moreau", "role": "delegate"},
)


@dataclass(frozen=True)
class _Key:
    draft: Draft
    record: KeyRecord
    shares: dict[str, KeyShare]
    drill: Drill


@cache
def _key(mode: str) -> _Key:
    """Deal and drill the one key of a mode. REAL allows no toy key (MAN-11); two trustees keep its drill short."""
    parameters, members = ("toy-512", _MEMBERS) if mode == "TEST" else ("evote-2048", _MEMBERS[:2])
    contest = PLAN["contests"][1]
    group = {"id": "bureau", "name": "Bureau", "threshold": 2, "members": members}
    plan = (
        PLAN
        | {
            "mode": mode,
            "parameters": parameters,
            "contests": [contest | {"lists": contest["lists"][:1], "accept_small": True}],  # no order to draw
            "policy": {"groups": [group], "shape_rules": [], "accept_disjoint_quorums": False},
            "counting": {"minimum": 2, "units": PLAN["counting"]["units"][2:]},
        }
    )
    draft = Draft.from_edited_text(json.dumps(plan).encode())
    SOURCE.begin(f"duties/key/{mode}")
    deal = deal_keys(draft)
    shares = {
        name: KeyShare(
            *deal.record.trustee(name),
            mpz(int.from_bytes(secret.key_share, "big")),
            SigningKey.from_seed(secret.signing_seed),
        )
        for name, secret in deal.secrets.items()
    }
    given = [contribute_to_drill(deal.record, share) for share in shares.values()]
    opened = [make_drill_shares(deal.record, share, given) for share in shares.values()]
    return _Key(draft, deal.record, shares, finish_drill(deal.record, given, opened))


class Copies:
    """One election, in which the first `ballots` voters vote. With `endings` it may close early, and has 15 minutes to check.

    Copies of one name are the same election, so their logs are forks. With `lost`, the reference key is replaced as in a
    restore, before the ballots.

    Attributes:
        stages: The files by path, for `seal`, `open` and `close` (that act is proposed) and for `closed`. With `paper`,
            also for `paper-1` (proposed with the closing), `closed/proposed`, `closed/counted` and `paper-2`.
            `open/later` proposes an opening an hour late. `voting` has no ballot yet.
            `cancelled` adds `closed/cancelled`; with `remarks`, `minutes` proposes them
            and `ended` has adopted them.
        fingerprint: Of the box, computed as RMT-11 specifies.
        root: Of the closing checkpoint.
    """

    def __init__(
        self,
        name: str,
        *,
        mode: str = "TEST",
        ballots: int = 5,
        codes: bool = False,
        closes: int = CLOSES,
        stolen: bool = False,
        endings: bool = False,
        paper: bool = False,
        lost: bool = False,
        cancelled: bool = False,
        supersedes: bytes = b"",
        remarks: str | None = None,
    ) -> None:
        self._has_endings, self._has_paper = endings, paper
        self._key, self._has_codes, self._voted = _key(mode), codes, VOTERS[:ballots]
        SOURCE.begin(f"duties/{name}")
        names = {"log_key": "", "reference_key": "/reference", "register_key": "/register"}
        self._signers = {key: NoteSigner.generate(ORIGIN + suffix) for key, suffix in names.items()}
        self._roll = [Line(voter, _CONTEST, "all", _CONTEST, 1, key_of(voter).public) for voter in VOTERS]
        manifest = self._manifest()
        seal = Seal.make(
            manifest=manifest.digest(),
            keys=self._key.record.digest(),
            drill=self._key.drill.digest(),
            supersedes=(supersedes,) if supersedes else (),
            reason="A new title." if supersedes else "",
            signatures=(),
            **{key: signer.note_key.to_text() for key, signer in self._signers.items()},
        )
        self.election = PublicElection(self._signed(seal), manifest, self._key.record)
        slot = Slot(_CONTEST, "all", _CONTEST, 1)
        made = [encrypt_ballot(self.election, slot, Choice("red")).to_bytes() for _ in self._voted]
        self._ballots = sorted(made, key=_leaf_of)
        set_up = {paths.MANIFEST: manifest, paths.KEYS: self._key.record, paths.DRILL: self._key.drill}
        proposed = {f"acts/proposed/{path}": document.to_bytes() for path, document in set_up.items()}
        self.stages = {"seal": {"acts/seal.json": seal.to_bytes(), **proposed}}
        with tempfile.TemporaryDirectory() as folder:
            self._record, private = Path(folder, "record"), Path(folder, "private")
            self._record.mkdir()
            private.mkdir(mode=0o700)
            with LogWriter.create(self._record, private, self._signers["log_key"]) as self._log:
                for path, document in set_up.items():
                    self._write(path, document.to_bytes())
                self._write(paths.README, paths.README_TEXT)
                self._hold(closes, stolen=stolen, lost=lost)
                if cancelled:
                    self._enact(Kind.AMEND, "amendments/1.json", self.amendment(CancelChange.make()))
                    self.stages["closed/cancelled"] = self._files()
            if remarks is not None:
                save_key(private / "log.key", self._signers["log_key"])
                with patch.dict(
                    os.environ, EVOTE_STATE_HOME=f"{folder}/state"
                ):  # its cache would refuse a fork
                    self._count(Path(folder), remarks)

    def receipt(self, ballot: int, signer: NoteSigner | None = None) -> str:
        """Return the reference of a ballot in the box, by default under the sealed key."""
        return self._reference(_leaf_of(self._ballots[ballot]), signer)

    def tracking_codes(self) -> list[str]:
        """Return the sorted codes of the ballots in the box."""
        return sorted(short_code(self.election.id, _leaf_of(ballot)) for ballot in self._ballots)

    def amendment(self, change: Change) -> Amendment:
        """Return a first amendment."""
        version = 4 if change.what in ("cancel", "hours") else 1
        return Amendment.make(
            version=version,
            election=self.election.id,
            number=1,
            time=OPENS,
            reason="Why.",
            change=change,
            signatures=(),
        )

    def propose(self, name: str, stage: str, change: Change) -> None:
        """Add the stage `name`: the record of another, with a first amendment proposed."""
        record = {path: data for path, data in self.stages[stage].items() if path.startswith("record/")}
        self.stages[name] = record | {"acts/amend-1.json": self.amendment(change).to_bytes()}

    def dropped(self, label: str, signer: NoteSigner | None = None) -> str:
        """Return a reference for a ballot that is not in the box, by default under the sealed key."""
        return self._reference(_leaf_of(label.encode()), signer)

    def issuer_files(self, *, closed: bool, issuer: NoteSigner = ISSUER) -> dict[str, str]:
        """Return the issuer's files and the server's list. Bea has voted with a second letter."""
        return {
            "keys": keys_csv(issuer, self._roll),
            "notes": notes_csv(note(issuer, ORIGIN, "bea", 2, "bea 2")),
            "attendance": list_csv(self._marked_roll() if closed else self._roll),
        }

    def _hold(self, closes: int, *, stolen: bool, lost: bool) -> None:
        self._enact(Kind.SEAL, paths.SEAL, self.election.seal.replace(signatures=()))
        opening = self._of_register(Opening, time=OPENS, early=False, ballots=0, marks=0)
        self.stages["open"] = self._files() | {"acts/open.json": opening.to_bytes()}
        later = self._of_register(Opening, time=OPENS + 3600, early=False, ballots=0, marks=0)
        self.stages["open/later"] = self._files() | {"acts/open.json": later.to_bytes()}
        self._enact(Kind.OPEN, paths.OPEN, opening)
        self.stages["voting"] = self._files()
        if lost:
            self._enact(Kind.AMEND, "amendments/1.json", self.amendment(NEW_KEY))
        if stolen:
            key = NoteSigner.generate(f"{ORIGIN}/reference").note_key.to_text()
            change = ReferenceKeyChange.make(key=key, cause="stolen")
            fields = {"election": self.election.id, "number": 1, "time": OPENS + 1, "reason": "Theft."}
            amendment = Amendment.make(**fields, change=change, signatures=())
            self._enact(Kind.AMEND, "amendments/1.json", amendment)
        head = self._log.append([(Entry.of(Kind.BALLOT, ballot), ballot) for ballot in self._ballots])
        cells = merge_hours({OPENS: len(self._voted)}, turnout_span(OPENS, closes, CLOSES + 1200), 2)
        closing = self._of_register(
            Closing,
            version=2,
            time=closes,
            early=closes < CLOSES,
            ballots={"size": head.size, "root": head.root},
            marks=(self._marks(),),
            turnout=(ContestTurnout.make(contest=_CONTEST, cells=cells),),
        )
        self.fingerprint = SECOND.H("box", self.election.id, head.size.to_bytes(8, "big"), head.root).hex()
        self.stages["close"] = self._files() | {"acts/close.json": closing.to_bytes()}
        self._enact(Kind.CLOSE, paths.CLOSE, closing)
        self._write(paths.CLOSING_CHECKPOINT, self._log.signed_checkpoint())
        self.root = self._log.checkpoint.root.hex()
        self.stages["closed"] = self._files()
        if self._has_paper:
            self._count_paper(closing)

    def _count(self, folder: Path, remarks: str) -> None:
        office = Office.open(folder, clock=lambda: CLOSES + 60, signed=True)
        closing = office.start_count()
        for name in SIGNERS:
            post_decryption_shares(folder, closing, self._key.shares[name], MemoryUsageLog(), CLOSES + 60)
        office.count(remarks=remarks)
        self.minutes = ActsFolder(folder).read("minutes", MinutesAct)
        self.stages["minutes"] = self._files() | {"acts/minutes.json": self.minutes.to_bytes()}
        ActsFolder(folder).propose("minutes", self._signed(self.minutes))
        office.count()
        self.stages["ended"] = self._files()

    def _count_paper(self, closing: Closing) -> None:
        def act(number: int, reason: str, blank: int) -> PaperAct:
            question = PaperQuestion.make(blank=blank, votes=(1 - blank,))
            return PaperAct.make(
                election=self.election.id,
                time=PAPER_ENDS,
                number=number,
                reason=reason,
                closing=closing.signed_bytes(),
                opened=CLOSES + 3600,
                closed=PAPER_ENDS,
                contests=(
                    PaperContest.make(contest=_CONTEST, station=1, envelopes=1, questions=(question,)),
                ),
                signatures=(),
            )

        first = act(1, "", 0)
        proposed = {"acts/paper-1.json": first.to_bytes()}
        self.stages["paper-1"] = self.stages["close"] | proposed
        self.stages["closed/proposed"] = self.stages["closed"] | proposed
        self._enact(Kind.PAPER, paths.paper_path(1), first)
        self.stages["closed/counted"] = self._files()
        self.stages["paper-2"] = self._files() | {"acts/paper-2.json": act(2, "It was blank.", 1).to_bytes()}

    def _manifest(self) -> Manifest:
        draft = self._key.draft
        fields = {name: getattr(draft, name) for name in Draft.model_fields if name != "type"}
        if self._has_codes:
            fields |= {"version": 3, "eligibility": "letters", "issuer": ISSUER.note_key.to_text()}
            roll = roll_of(self._roll, _CONTEST)
        else:
            fields |= {"version": 2}
            trees = self._trees()
            roll = RollCommitment.of(_CONTEST, trees.weights, trees.roll_root, sealed=True)
        if self._has_endings:
            fields |= {"version": 4, "checking_minutes": 15, "early_closing": True}
        if self._has_paper:
            paper = PaperVoting.make(channels=("station",), opens=CLOSES + 3600, ends=PAPER_ENDS)
            fields |= {"version": 4, "paper": paper}
        return Manifest.make(**fields, roll=(roll,), software=TOY.manifest.software)

    def _trees(self) -> Any:
        lines = [
            AttendanceLine(line.voter, "", _CONTEST, "all", 1, OPENS * (line.voter in self._voted), line.salt)
            for line in self._roll
        ]
        return unit_trees(self._key.draft, lines)[_CONTEST]

    def _marked_roll(self) -> list[Line]:
        by = {"bea": ("bea 2", 2)}
        return [
            line.signed(self.election.id, *by.get(line.voter, ())) if line.voter in self._voted else line
            for line in self._roll
        ]

    def _marks(self) -> UnitMarks:
        if self._has_codes:
            return marks_of(self._marked_roll(), _CONTEST, self.election.id)
        trees = self._trees()
        return UnitMarks.of(_CONTEST, trees.marked, trees.attendance_root(self.election.id), sealed=True)

    def _reference(self, leaf: bytes, signer: NoteSigner | None) -> str:
        signer = signer or self._signers["reference_key"]
        return str(sign_reference(self.election, signer, _CONTEST, leaf, OPENS + 15_000))

    def _of_register(self, kind: Any, **fields: Any) -> Any:
        act = kind.make(election=self.election.id, signatures=(), register_signature=b"", **fields)
        return act.replace(register_signature=self._signers["register_key"].key.sign(act.register_bytes()))

    def _signed(self, act: SignedAct) -> Any:
        keys = {name: self._key.shares[name].signing_key for name in SIGNERS}
        return act.with_signatures(
            *(
                TrusteeSignature.make(trustee=name, signature=keys[name].sign(act.signed_bytes()))
                for name in keys
            )
        )

    def _enact(self, kind: Kind, path: str, act: SignedAct) -> None:
        data = self._signed(act).to_bytes()
        self._write(path, data)
        self._log.append([(Entry.of(kind, data), b"")])

    def _write(self, path: str, data: bytes) -> None:
        (self._record / path).parent.mkdir(exist_ok=True)
        (self._record / path).write_bytes(data)

    def _files(self) -> dict[str, bytes]:
        files = sorted(path for path in self._record.rglob("*") if path.is_file())
        return {path.relative_to(self._record.parent).as_posix(): path.read_bytes() for path in files}


def _leaf_of(ballot: bytes) -> bytes:
    return leaf_hash(Entry.of(Kind.BALLOT, ballot).to_bytes())
