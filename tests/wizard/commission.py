# SPDX-License-Identifier: GPL-3.0-or-later
"""An election commission that works with the commands alone: an office, a machine for each trustee, and sticks."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from evote._core import params
from evote._core.crypto.password_encryption import TOY_COST
from evote._core.manifest.lot_drawing_model import Drawing, drawn_by_hand
from evote._core.manifest.templates import sample_key_policy
from evote._core.manifest.timetable import Publication
from evote._core.record.key_share import KeyShareFile
from evote._core.record.keys import KeyRecord
from evote._core.record.tally import Result
from evote.manifest import Contest, Draft, KeyPolicy, Member, Timetable
from evote.office.ceremony import dealer_key_generation
from evote.office.organiser_api import Office
from evote.office.setup import election_folder_creation
from evote.storage.election.record_folder import RecordFolder
from support.honest_server import ROLL
from support.simulator import ORIGIN, PROFESSION, contest, draft
from wizard import runtime_faults
from wizard.runtime_faults import Outcome, Preparation

OPENS = 1_718_089_200
CLOSES = OPENS + 7200
VOTES = (
    ("ada", "one", "a"),
    ("bea", "one", "b"),
    ("cyd", "one", "a"),
    ("dan", "two", "c"),
    ("ada", "two", "blank"),
)
COUNTS = {"one": (0, 2, 1, 0), "two": (1, 0, 0, 3)}  # blank first; Dan weighs three
params._SETS["toy-512"] = replace(
    params.parameter_set("toy-512"), toy=False
)  # small numbers in mode REAL, too
dealer_key_generation.STANDARD_COST = TOY_COST  # shares are opened hundreds of times here
SUMS = {"one": 1, "two": 2}
CODES = {
    "lefevre": "Étang gravier 42 rouille",
    "garnier": "tilleul où dort Ésope",
    "moreau": "sept carafes à l'ombre",
    "petit": "Brume, ça grêle dehors",
    "roux": "vélo jaune sans guidon",
    "fontaine": "lampe tiède œuf cassé",
    "vasseur": "gant noir près du puits",
}


def policy() -> KeyPolicy:
    """Return the bureau's policy with a substitute for the first delegate."""
    base = sample_key_policy()
    substitute = Member.make(index=1, id="vasseur", name="Odile Vasseur", role="substitute")
    delegates = base.groups[1]
    return base.replace(groups=(base.groups[0], delegates.replace(members=(*delegates.members, substitute))))


MEMBERS = {member.id: member for _, member in policy().members}


def plan(mode: str) -> Draft:
    """Return what is to be voted on."""
    contests = [contest("one"), contest("two", sections=("x", "y"))]
    if mode == "REAL":
        contests = [one.replace(drawing=(_drawn(one),)) for one in contests]
    return draft(
        contests,
        mode=mode,
        policy=policy(),
        timetable=Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=CLOSES + 600),
        publication=Publication.make(times=(OPENS + 3600,), audience="bureau", delay=600),
    )


def _drawn(one: Contest) -> Drawing:
    return drawn_by_hand(one.list_drawing(ORIGIN), [item.id for item in one.lists], ["Anne Lefèvre"], "")


def code_of(trustee: str) -> str:
    """Return a trustee's activation code."""
    return CODES[trustee]


@dataclass
class Commission:
    """An election under way.

    Attributes:
        root: Everything is below this folder.
        now: The true time.
        own: Whether trustees work on machines of their own, and not all at the office.
        deals: How often a key was dealt.
        trace: What was done, for people.
    """

    root: Path
    now: float = OPENS - 3600
    own: bool = True
    deals: int = 0
    trace: list[str] = field(default_factory=list)

    @property
    def office(self) -> Path:
        """The election folder."""
        return self.root / "office" / "election"

    def machine(self, trustee: str) -> Path:
        """Return where a trustee works."""
        return self.root / "machines" / trustee / "election" if self.own else self.office

    def share(self, trustee: str) -> Path:
        """Return a trustee's share file on their stick."""
        return self.root / "machines" / trustee / "stick" / f"{trustee}.share"

    def copy(self, root: Path) -> Commission:
        """Return the same election in another folder."""
        shutil.copytree(self.root, root, symlinks=True)
        return replace(self, root=root, trace=list(self.trace))

    def evote(
        self,
        *arguments: object,
        who: str = "office",
        typed: str = "",
        skew: float = 0,
        before: Preparation | None = None,
    ) -> Outcome:
        """Run a command at the office or on a trustee's machine, with a clock that may be wrong."""
        state = self.root / ("machines" if who in MEMBERS else "") / who / "state"
        outcome = runtime_faults.run(arguments, now=self.now + skew, state=state, typed=typed, before=before)
        words = " ".join(str(one).removeprefix(f"{self.root}/") for one in arguments)
        self.trace.append(f"{who}: evote {words} -> {outcome.status} {outcome.sentence}")
        runtime_faults.verify_all_closed(self.root)
        return outcome

    # What one of them does

    def begin(self, mode: str) -> None:
        """Make the folder and import the roll."""
        election_folder_creation.create_election_folder(self.office, plan(mode))
        (self.office / "professions" / "a.txt").write_bytes(PROFESSION)
        (self.root / "roll.csv").write_text(ROLL)
        (self.root / "codes.tsv").write_text("".join(f"{one}\t{code_of(one)}\n" for one in MEMBERS))
        done = self.evote("roll", "import", self.office, self.root / "roll.csv")
        assert done.status == 0, done
        Office(self.office).accept_rare_weights()

    def deal(self, *more: str, **happening: object) -> Outcome:
        """Deal the key onto a fresh stick."""
        self.deals += 1
        codes = self.root / "codes.tsv"
        return self.evote(
            "ceremony", "deal", self.office, "--out", self._fresh, "--codes", codes, *more, **happening
        )

    @property
    def _fresh(self) -> Path:
        return self.root / f"dealt-{self.deals}"

    def hand_out(self) -> None:
        """Give everybody their share, and a copy of it, once the key is the election's; also after a kill."""
        path, shares = self.office / "ceremony" / "keys.json", sorted(self._fresh.glob("*.share"))
        if not path.exists() or len(shares) < len(MEMBERS):
            return
        keys = KeyRecord.from_bytes(path.read_bytes()).digest()
        for dealt in shares:
            if KeyShareFile.from_bytes(dealt.read_bytes()).header.keys == keys:
                share = self.share(dealt.stem)
                share.parent.mkdir(parents=True, exist_ok=True)
                for copy in (share, share.with_suffix(".spare")):
                    shutil.copy(dealt, copy)

    def check(self, trustee: str, share: Path, code: str, **happening: object) -> Outcome:
        """Check a share and do what is due in the drill."""
        return self._with_share(("ceremony", "check"), trustee, share, code, **happening)

    def decrypt(self, trustee: str, share: Path, code: str, **happening: object) -> Outcome:
        """Make decryption shares."""
        return self._with_share(("tally", "decrypt", "--compared-aloud"), trustee, share, code, **happening)

    def sign(self, trustee: str, share: Path, code: str, **happening: object) -> Outcome:
        """Sign the acts that wait."""
        return self._with_share(("sign",), trustee, share, code, **happening)

    def _with_share(
        self, command: Sequence[str], trustee: str, share: Path, code: str, **happening: object
    ) -> Outcome:
        return self.evote(
            *command, self.machine(trustee), "--share", share, who=trustee, typed=code + "\n", **happening
        )

    def vote(self) -> None:
        """Let everybody vote who wants to."""
        self.now = OPENS + 60
        for voter, contest_id, choice in VOTES:
            done = self.evote(
                "vote", self.office, "--voter", voter, "--contest", contest_id, "--choice", choice
            )
            assert done.status == 0, done

    def bring(self, trustee: str, **happening: object) -> Outcome:
        """Copy what a trustee needs onto their stick, which is what they work on."""
        return self.evote("export", self.office, self.machine(trustee), **happening)

    def take_back(self, trustee: str, **happening: object) -> Outcome:
        """Bring what a trustee posted from their stick to the office."""
        return self.evote("collect", self.office, self.machine(trustee), **happening)

    # What is there

    def named(self, sentence: str) -> list[str]:
        """Return the trustees whom a sentence names."""
        return [
            one for one, member in MEMBERS.items() if re.search(rf"\b{re.escape(member.name)}\b", sentence)
        ]

    def opened(self) -> Iterator[dict[str, tuple[int, ...]]]:
        """Yield the counts of every contest all of whose sums are open: in the record, and beside it."""
        for place in (self.office / "record", self.office / "opened"):
            found: dict[str, list[tuple[int, ...]]] = {}
            for path in sorted((place / "results").glob("[!.]*.json")):
                one = RecordFolder(place).read(f"results/{path.name}", Result)
                found.setdefault(one.contest, []).append(one.counts)
            yield {
                contest: tuple(map(sum, zip(*counts, strict=True)))
                for contest, counts in found.items()
                if len(counts) == SUMS[contest]
            }


def remove(path: Path) -> None:
    """Remove a file or a folder, if it is there."""
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)
