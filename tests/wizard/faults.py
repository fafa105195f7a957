# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults through ceremony and tally: `python faults.py WORK random SEED COUNT` or `… everywhere|midway FIRST EVERY`.

A commission holds an election with the commands, on machines of their own or on a common one, and does what status and
refusals tell it. At every command something may go wrong: a kill at any file operation, a full disk, a wrong code, a share
file that is missing, damaged or of another election, a read-only medium, a trustee who does not come, faulty shares and
garbage in the inbox, a wrong clock, a stick pulled in the middle of a copy, the server lost at the count. In the end the
box is open, and the counts are those of the votes. Prints a line of JSON for every sequence; a dead end or a wrong
opening is printed with everything that was done, and its seed does it again. `everywhere` kills every kind of command
instead, one kill an election, once for every state of the files that a kill can leave;
`midway` does so in the middle state alone.
"""

from __future__ import annotations

import gc
import json
import os
import random
import re
import shutil
import subprocess
import sys
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import lru_cache, partial
from pathlib import Path

from wizard import runtime_faults  # before everything that reads the clock
from wizard.commission import CLOSES, COUNTS, MEMBERS, OPENS, Commission, code_of
from wizard.file_damage import garble_inbox, lie_in_drill, lie_in_tally, spoil, tear
from wizard.runtime_faults import Disk, Outcome, Preparation, StateRecorder

# isort: split
from support import shortcuts

MOST_FAULTS = 7
MOST_STEPS = 90  # without faults a whole election takes about forty
MIB = 64
HOURS = (-86_400, -7200, -60, 60, 7200, 86_400)


class DeadEnd(AssertionError):
    """The box stays shut, or what opened is wrong."""


@dataclass
class Session:
    """One election under faults.

    Attributes:
        commission: Who holds it.
        disk: The file system of all of it.
        source: Every choice; a seed gives the same ones again.
        faults: What has gone wrong so far.
        absent: Trustees who are not there, or have nothing any more that opens.
        due: Trustees whom the last refusal asks for.
        server: Whether the office still has its private folder.
        most: How much may go wrong.
        before: Prepares the process of the next command.
    """

    commission: Commission
    disk: Disk
    source: random.Random
    faults: Counter[str] = field(default_factory=Counter)
    absent: set[str] = field(default_factory=set)
    due: list[str] = field(default_factory=list)
    server: bool = True
    most: int = MOST_FAULTS
    before: Preparation | None = None

    # Faults

    def strikes(self, chance: float = 0.3) -> bool:
        """Tell whether something goes wrong now."""
        return self.faults.total() < self.most and self.source.random() < chance

    def happens(self, fault: str) -> None:
        """Note a fault, if it was one."""
        if not fault:
            return
        self.faults[fault] += 1
        self.commission.trace.append(f"    fault: {fault}")

    def evote(self, do: Callable[..., Outcome], *arguments: object) -> Outcome:
        """Run a command, in which something may go wrong; its refusal is one sentence."""
        happening: dict[str, object] = {}
        if self.before:
            self.before, happening["before"] = None, self.before
        if self.strikes():
            kind = self.source.choice(("killed", "killed", "full disk", "wrong clock"))
            place = int(2 ** self.source.uniform(0, 7))
            if kind == "killed":
                happening["before"] = runtime_faults.killed(place, half=self.source.random() < 0.3)
            elif kind == "wrong clock":
                happening["skew"] = self.source.choice(HOURS)
            elif self.disk.own and self.source.random() < 0.7:
                happening["before"] = partial(self.disk.fill, place - 1)
            else:
                happening["before"] = runtime_faults.small_files(
                    self.source.choice((0, 100, 2000, 20_000, 70_000))
                )
            self.happens(kind)
        try:
            outcome = do(*arguments, **happening)
        finally:
            self.disk.clear()
        if (
            outcome.status == 1
            and not outcome.sentence.startswith("evote: ")
            and "Refused: " not in outcome.out
        ):
            raise DeadEnd(f"no sentence: {outcome.out[-2000:]}{outcome.err[-500:]}")
        return outcome

    # Steps

    def hold(self) -> None:
        """Go on until the box is open."""
        for _ in range(MOST_STEPS):
            if self.step():
                return
            recent = self.commission.trace[-20:]
            if len(recent) == 20 and len(set(recent)) < 4:
                break
        raise DeadEnd("it does not end")

    def step(self) -> bool:
        """Do what comes next; return whether all is over."""
        commission, office = self.commission, self.commission.office
        following = self.following()
        match following.split()[1:3]:
            case ["ceremony", "deal"]:
                self.deal()
            case ["ceremony", "check"]:
                self.take_part(self.due.pop(self.source.randrange(len(self.due))), commission.check)
            case ["ceremony", "drill"]:
                self.drill()
            case ["seal" | "open" as act, _]:
                commission.now = max(commission.now, OPENS if act == "open" else 0)
                self.evote(commission.evote, act, office)
            case ["publish", _]:
                commission.vote()
                commission.now = CLOSES + 601
                self.evote(commission.evote, "close", office)
            case ["close", _]:
                commission.now = CLOSES + 601
                self.evote(commission.evote, "close", office)
            case ["sign", _]:
                self.take_part(self.source.choice(self.due), commission.sign)
            case ["tally", "start"]:
                self.evote(commission.evote, "tally", "start", office)
            case ["tally", "decrypt" | "finish" as step]:
                return self.tally(step)
            case ["verify", _]:
                return self.is_over(self.evote(commission.evote, "verify", office / "record"))
            case _:
                raise DeadEnd(f"what is {following!r}?")
        return False

    def following(self) -> str:
        """Return what the status says comes next, and note whom it waits for."""
        done = self.commission.evote("status", self.commission.office, "--json")
        if done.status:
            raise DeadEnd(f"no status: {done.sentence}")
        state = json.loads(done.out)
        waited_for = [one for wait in state["waits"] for one in wait["missing"]]
        self.due = [one for one in waited_for if self.holders(one)] or self.due
        if waited_for and not self.due:  # whoever has a share of this position is lost
            return "evote ceremony deal" if "drill" in state["waits"][0]["kind"] else "evote tally finish"
        return str(state["next"])

    def deal(self) -> None:
        """Deal a key, with new shares for all."""
        again = (self.commission.office / "ceremony" / "keys.json").exists()
        outcome = self.evote(self.commission.deal, *["--again"][:again])
        self.commission.hand_out()
        if outcome.status == 0:
            self.absent, self.due = set(), []

    def drill(self) -> None:
        """Hold the drill; let those check their shares again whom it names."""
        if self.due:
            self.take_part(self.due.pop(0), self.commission.check)
            return
        if self.strikes(0.1):
            self.happens(lie_in_drill(self.commission, self.source))
        if self.strikes(0.1):
            self.happens(garble_inbox(self.commission, self.source, ("drill-contribution", "drill-shares")))
        outcome = self.evote(self.commission.evote, "ceremony", "drill", self.commission.office)
        self.obey(outcome)
        if outcome.status == 1:
            self.due = self.commission.named(outcome.sentence)

    def holders(self, trustee: str) -> list[str]:
        """Return who can come for a trustee: themselves or their substitute."""
        pair = ("moreau", "vasseur")
        return [one for one in (pair if trustee in pair else (trustee,)) if one not in self.absent]

    def take_part(self, trustee: str, do: Callable[..., Outcome]) -> None:
        """Let a trustee, or who comes for them, do their part on their machine."""
        who = self.holders(trustee)[0]
        commission = self.commission
        if commission.own:
            self.obey(self.evote(commission.bring, who), who)
            if self.strikes(0.1):
                self.happens(tear(commission.machine(who), self.source))
        share, code, stick = commission.share(who), code_of(who), commission.share(who).parent
        read_only = False
        if self.strikes(0.25):
            kind = self.source.choice(("wrong code", "wrong code", "read-only medium", "share"))
            if kind == "wrong code":
                code = self.source.choice(
                    ("", "x", code_of("petit" if who != "petit" else "roux"), code.upper())
                )
            elif kind == "share":
                kind = spoil(share, self.source, commission.root)
            else:
                read_only = self.disk.make_read_only(stick)
            self.happens(kind)
        try:
            outcome = self.evote(do, who, share, code)
        finally:
            if read_only:
                self.disk.make_writable(stick)
        self.obey(outcome, who)
        if outcome.status == 0 and commission.own:
            if self.strikes(0.05):
                self.happens(tear(commission.machine(who) / "inbox", self.source))
            self.obey(self.evote(commission.take_back, who), who)
        if outcome.status == 0 and "A quorum is reached" in outcome.out and self.source.random() < 0.7:
            self.due = []

    def tally(self, step: str) -> bool:
        """Let one of those decrypt who are asked for, or finish; return whether the box is open."""
        commission = self.commission
        if self.server and self.strikes(0.1):
            self.lose_server()
        if self.strikes(0.1):
            self.happens(lie_in_tally(commission, self.source))
        if self.strikes(0.1):
            self.happens(garble_inbox(commission, self.source, ("one-all", "two-x", "two-y")))
        if self.strikes(0.1):
            self.lose_trustee(self.source.choice(sorted(MEMBERS)))
        self.due = [one for one in self.due if self.holders(one)]
        if step == "decrypt" and self.due and self.source.random() < 0.9:
            self.take_part(self.source.choice(self.due), commission.decrypt)
            return False
        if self.due and self.source.random() < 0.8:
            self.take_part(self.due.pop(0), commission.decrypt)
            return False
        outcome = self.evote(commission.evote, "tally", "finish", commission.office)
        self.obey(outcome)
        if outcome.status == 1:
            self.due = [one for one in commission.named(outcome.sentence) if self.holders(one)]
            self.source.shuffle(self.due)
        return self.is_over(outcome)

    def lose_trustee(self, trustee: str) -> bool:
        """Let a trustee go home, if a lawful quorum is left."""
        absent = {*self.absent, trustee}
        heads = {"lefevre", "garnier"} - absent
        delegates = {"petit", "roux", "fontaine"} - absent
        if not heads or len(delegates) + bool({"moreau", "vasseur"} - absent) < 2:
            return False
        self.absent = absent
        self.happens("trustee absent")
        return True

    def lose_server(self) -> None:
        """Lose the private folder, or the log's state alone."""
        private = self.commission.office / "private"
        if self.source.random() < 0.3:
            self.happens("log state lost")
            (private / "log.json").unlink()
        else:
            self.happens("server gone")
            shutil.rmtree(private)
        self.server = False

    # What refusals tell

    def obey(self, outcome: Outcome, who: str = "office") -> None:
        """Do what a refusal says, where it is more than to run a command again."""
        commission, sentence = self.commission, outcome.sentence
        if outcome.status != 1:
            return
        if outcome.check == "KEY-9" or ("share" in sentence and outcome.check in ("KEY-8", "")):
            spare = commission.share(who).with_suffix(".spare") if who != "office" else None
            if spare and not _same(spare, commission.share(who)):
                commission.trace.append(f"{who}: takes the other copy of the share")
                commission.share(who).unlink(missing_ok=True)
                shutil.copy(spare, commission.share(who))
        elif found := re.search(r"(\S+) does not belong to the log; .*\[BRD-14\]", sentence) or re.match(
            r"evote: (\S+\.tmp): .*\[REC-1\]", sentence
        ):
            place = commission.machine(who) if who != "office" else commission.office
            (place / "record" / found[1]).unlink()
            commission.trace.append(f"{who}: removes {found[1]}")
        elif found := re.search(r"(/\S*/inbox/\S+\.json): cannot be written \(Is a directory\)", sentence):
            shutil.rmtree(found[1])
        elif found := re.search(r"(/\S+) is a symbolic link or a special file; remove it", sentence):
            Path(found[1]).unlink()
        elif found := re.search(r"evote withdraw \S+ (\S+)", sentence):
            self.evote(commission.evote, "withdraw", commission.office, found[1])
        elif outcome.check == "EXC-4" and "not yet collected" in sentence:
            self.evote(commission.take_back, who)
        elif outcome.check == "EXC-4" and "empty" in sentence:
            shutil.rmtree(commission.machine(who))

    # What must hold

    def is_over(self, outcome: Outcome) -> bool:
        """Tell whether the box is open; then check that all of it is, and right, and verified.

        Without a log the record says nothing of it, and the command says so.
        """
        opened = [one for one in self.commission.opened() if one]
        wrong = [one for one in opened if any(COUNTS[contest] != counts for contest, counts in one.items())]
        if wrong:
            raise DeadEnd(f"{wrong} is opened, and {COUNTS} was voted")
        if outcome.status != 0:
            return False
        if COUNTS not in opened:
            raise DeadEnd(f"{opened} is open, and {COUNTS} was voted")
        if "log not ended" in outcome.out:
            if self.server:
                raise DeadEnd("the log is not ended although the server is there")
            paper = self.commission.root / "paper"
            made = self.commission.evote("minutes", self.commission.office, "--html", "--out", paper)
            if made.status:
                raise DeadEnd(f"no minutes: {made.sentence}")
        elif (verified := self.commission.evote("verify", self.commission.office / "record")).status:
            raise DeadEnd(verified.out)
        return True


def _same(one: Path, other: Path) -> bool:
    return other.is_file() and one.read_bytes() == other.read_bytes()


STAGES = {"ceremony deal": 25, "seal": 20, "publish": 15, "tally start": 40}
"""What comes next where a sequence begins -> how often, in a hundred."""


def prepare(root: Path, mode: str, disk: Disk, *, own: bool) -> dict[str, Commission]:
    """Hold an election without faults, and keep it as it is where sequences begin."""
    commission = Commission(root / "way", own=own)
    commission.root.mkdir(parents=True)
    commission.begin(mode)
    session, kept = Session(commission, disk, random.Random(0), most=0), {}
    for _ in range(MOST_STEPS):
        following = session.following().removeprefix("evote ")
        for stage in STAGES:
            if following.startswith(stage) and stage not in kept:
                kept[stage] = commission.copy(root / stage.replace(" ", "-"))
        if len(kept) == len(STAGES):
            return kept
        session.step()
    raise DeadEnd("\n".join(commission.trace))


def show(session: Session, what: str, error: Exception) -> None:
    """Print everything that led to a dead end."""
    trace = "\n".join(session.commission.trace)
    print(f"== {what}\n{trace}\n== {type(error).__name__}: {error}", file=sys.stderr)


def at_random(work: Path, disk: Disk, seed: int, count: int) -> None:
    """Hold elections in which anything may go wrong."""

    @lru_cache
    def begun(mode: str, *, own: bool) -> dict[str, Commission]:
        return prepare(work / f"{mode}-{own}", mode, disk, own=own)

    shutil.copy(begun("TEST", own=False)["seal"].share("moreau"), work / "foreign.share")
    for number in range(seed, seed + count):
        source = random.Random(number)
        mode, own = source.choice([("REAL", True), ("TEST", False)])
        stage = source.choices(list(STAGES), list(STAGES.values()))[0]
        session = Session(begun(mode, own=own)[stage].copy(work / "now"), disk, source)
        session.commission.trace.clear()
        try:
            session.hold()
        except Exception as error:  # noqa: BLE001 - whatever it was, say what led to it
            show(
                session,
                f"seed {number}, {mode}, {'own machines' if own else 'one machine'}, before «{stage}»",
                error,
            )
            raise SystemExit(1) from None
        print(json.dumps({"seed": number, "before": stage, "faults": session.faults}), flush=True)
        shutil.rmtree(work / "now")


def branch(session: Session, root: Path, before: Preparation) -> Session:
    """Return a session on a copy of the election, whose next command is prepared so."""
    commission = session.commission.copy(root)
    commission.trace.clear()
    return Session(commission, session.disk, random.Random(0), due=list(session.due), most=0, before=before)


def states_of_next_command(session: Session, work: Path) -> list[str]:
    """Return the digest of the files at each step of the next command, which runs on a copy."""
    root, notes = work / "now", work / "states"
    notes.write_text("")
    branch(session, root, StateRecorder(root, notes).watch).step()
    shutil.rmtree(root)
    return notes.read_text().split()


def kill_and_recover(session: Session, work: Path, kind: str, place: int) -> None:
    """Kill the next command at a step, on a copy, and go on until the box is open."""
    other = branch(session, work / "now", runtime_faults.killed(place, half=False))
    try:
        other.step()
        assert any("-> -9" in line for line in other.commission.trace), "the step is not reached"
        other.hold()
    except Exception as error:  # noqa: BLE001 - whatever it was, say what led to it
        show(other, f"killed at step {place} of {kind}", error)
        raise SystemExit(1) from None
    shutil.rmtree(work / "now")


def everywhere(work: Path, disk: Disk, first: int, every: int, *, midway: bool = False) -> None:
    """Kill the n-th kind of command of ceremony and tally in each state, for n = first, first + every, …; go on.

    A killed process leaves nothing but its files. Steps between which no file changes (before and after a sync, or
    the end of one operation and the start of the next) are therefore one state, and the first of them stands for all.
    After the kill the status leads on, by the same command or the next one, to an open box.
    """
    commission = Commission(work / "way", own=False)
    commission.root.mkdir(parents=True)
    commission.begin("TEST")
    session, seen = Session(commission, disk, random.Random(0), most=0), set()
    over = False
    while not over:
        kind = " ".join(one for one in session.following().split()[1:3] if "/" not in one)
        if kind not in seen and len(seen) % every == first - 1:
            states = states_of_next_command(session, work)
            places = [states.index(state) + 1 for state in dict.fromkeys(states)]
            for place in [places[len(places) // 2]] if midway else places:
                kill_and_recover(session, work, kind, place)
                print(json.dumps({"killed": kind, "at": place, "steps": len(states)}), flush=True)
        seen.add(kind)
        over = session.step()


def main(work: Path, what: str, first: int, count: int, *, mounts: bool) -> None:
    """Do one of the three."""
    gc.freeze()
    gc.set_threshold(50_000)
    work.mkdir(parents=True, exist_ok=True)
    disk = Disk(work, MIB if mounts else 0)
    programs = {"random": at_random, "everywhere": everywhere, "midway": partial(everywhere, midway=True)}
    with shortcuts.computing_once():
        programs[what](work.resolve(), disk, first, count)


def in_a_namespace() -> None:
    """Go on where file systems can be mounted that nobody else sees, if this system lets us."""
    own = ["unshare", "--map-root-user", "--mount"]
    if "inside" in sys.argv or not shutil.which(own[0]):
        return
    if subprocess.run([*own, "true"], capture_output=True, check=False).returncode == 0:
        os.execvp(own[0], [*own, sys.executable, *sys.argv, "inside"])


if __name__ == "__main__":
    in_a_namespace()
    main(Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]), int(sys.argv[4]), mounts="inside" in sys.argv)
