# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of a trustee's checks. Expected values are written from spec/duties.md; no implementation computes them."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from typing import Any, Final

from vectors.cases.elections import CLOSES, OPENS
from vectors.cases.file import VectorFile
from vectors.cases.trustee_copies import OTHER_ISSUER, Copies
from vectors.library_outputs import text_of

NOTHING: Final = {"shown": None, "difference": False, "missing": [], "refused": ""}
OTHER: Final = "0f" * 32
COMPARED: Final = {"fingerprints": []}
MISTAKE: Final = {"pasted_by_mistake": True}
ACCEPTED: Final = {"decision": "The bureau accepts the risk.", "need": "missing-ballots"}
GO_ON: Final = {"decision": "The bureau goes on.", "need": "voting-codes"}
BOTH: Final = {"close": "sign the closing", "closed": "decrypt"}


class Cases:
    """Adds cases to the file, with the records that they name."""

    def __init__(self, name: str, rules: tuple[str, ...], elections: dict[str, Copies]) -> None:
        self.file = VectorFile(
            name,
            "A trustee's copy from a server, a duty, the clock, the tool's memory and the trustee's inputs give the "
            "open needs, the verdicts on receipts, the warnings, and the memory afterwards. README.md has the fields.",
            rules,
            shared={"records": {}, "files": {}},
        )
        self.elections = elections

    def record(self, election: str, stage: str) -> str:
        """Add a copy, and return its name."""
        name, paths = f"{election}/{stage}", {}
        for path, data in self.elections[election].stages[stage].items():
            paths[path] = hashlib.sha256(data).hexdigest()[:12]
            self.file.shared["files"][paths[path]] = text_of(data)
        self.file.shared["records"][name] = paths
        return name

    def add(
        self,
        name: str,
        election: str,
        stage: str,
        *inputs: dict[str, Any],
        needs: Sequence[str],
        trustee: str = "garnier",
        now: int | None = None,
        before: dict[str, Any] | None = None,
        after: dict[str, Any] | None = None,
        verdicts: Sequence[Sequence[str]] = (),
        warning: bool = False,
        earlier: Sequence[dict[str, Any]] = (),
        lacking: Sequence[str] = (),
        statements: Sequence[str] = (),
        explained: Sequence[str] = (),
        dropped: Sequence[str] = (),
    ) -> None:
        """Add an accepted case. `after` is what changes in the memory, apart from the fingerprint that is shown."""
        act = stage.partition("/")[0]
        remembered = {"decrypted": None, **NOTHING, **(before or {})}
        shown = {"shown": self.elections[election].fingerprint} if act in BOTH else {}
        given = {
            "record": self.record(election, stage),
            "duty": "decrypt" if act == "closed" else "sign",
            "act": "" if act == "closed" else act,
            "trustee": trustee,
            "now": now or (CLOSES + 60 if stage in BOTH else OPENS if act == "amend-1" else OPENS - 3600),
            "remembered": remembered,
            "earlier": earlier,
            "inputs": inputs,
        }
        rules = {
            "second-opening": "RMT-22",
            "missing-ballots": "CKP-3",
            "uncompared": "RMT-11",
            "difference": "RMT-11",
            "nobody-decrypted": "CAN-3",
            "checking-list": "CKP-5",
            "no-complaints": "CKP-5",
            "paper-sheets": "PAP-3",
            "paper-act": "PAP-3",
            "dispute": "CAN-2",
            "signed-acts": "RMT-24",
            "fingerprints": "RMT-11",
            "voting-codes": "ELG-5" if stage == "open" else "ELG-11",
        }
        gives = {
            "needs": needs,
            "stops": rules[needs[0]] if needs else "",
            "verdicts": verdicts,
            "small_count_warning": warning,
            "lacking": lacking,
            "statements": statements,
            "explained": explained,
            "remembered": {key: remembered[key] for key in NOTHING} | shown | (after or {}),
        }
        if act == "minutes":
            gives["dropped_remarks"] = dropped
        self.file.accepted.append({"name": name, "given": given, "gives": gives})

    def step(self, election: str, stage: str, *, signs: bool = False, now: int = OPENS) -> dict[str, Any]:
        """Return an earlier duty, which the tool has verified or signed."""
        act = stage.partition("/")[0]
        return {
            "record": self.record(election, stage),
            "act": "" if act == "closed" else act,
            "now": now,
            "signs": signs,
        }


def files() -> Iterator[VectorFile]:
    """Yield the file."""
    elections = {
        "test": Copies("test"),
        "early": Copies("early", ballots=1, closes=CLOSES - 7200),
        "real": Copies("real", mode="REAL", ballots=2),
        "codes": Copies("codes", codes=True),
        "stolen": Copies("stolen", ballots=4, stolen=True),
    }
    rules = ("CKP-2", "CKP-3", "ELG-5", "ELG-11", "RMT-10", "RMT-11", "RMT-22", "SHR-5")
    cases = Cases("trustee-duties", rules, elections)
    _unused_key(cases)
    _closing_time(cases)
    _one_decryption(cases)
    _one_box(cases)
    _receipts(cases)
    _missing_ballots(cases)
    _fingerprints(cases)
    _voting_codes(cases)
    _small_counts(cases)
    yield cases.file


def _unused_key(cases: Cases) -> None:
    used = {"election": OTHER, "root": OTHER}
    cases.add("1: sign the seal with a new key", "test", "seal", needs=[])
    cases.file.reject("RMT-22", "1: the key has decrypted", ["remembered", "decrypted"], used)


def _closing_time(cases: Cases) -> None:
    for stage, duty in BOTH.items():
        rule = "RMT-10" if stage == "close" else "SHR-5"
        for election in ("test", "real"):
            name, warning = (
                f"2: {duty} at the closing time, {election}",
                (election, stage) == ("real", "close"),
            )
            cases.add(name, election, stage, COMPARED, now=CLOSES, needs=[], warning=warning)
            cases.file.reject(rule, "2: one second before", ["now"], CLOSES - 1)
        name = f"2: {duty} in a test that closed early"
        cases.add(name, "early", stage, COMPARED, now=CLOSES - 7200, needs=[], warning=stage == "close")


def _one_decryption(cases: Cases) -> None:
    test = cases.elections["test"]
    same = {"decrypted": {"election": test.election.id.hex(), "root": test.root}}
    cases.add("3: decrypt the same box again", "test", "closed", COMPARED, before=same, needs=[])
    cases.file.reject("SHR-5", "3: another root was decrypted", ["remembered", "decrypted", "root"], OTHER)
    cases.file.reject("SHR-5", "3: another election", ["remembered", "decrypted", "election"], OTHER)
    another = {"decrypted": {"election": OTHER, "root": OTHER}, **NOTHING, "shown": OTHER}
    cases.file.reject("SHR-5", "3: before check 4", ["remembered"], another)


def _one_box(cases: Cases) -> None:
    same = {"shown": cases.elections["test"].fingerprint}
    for stage, duty in BOTH.items():
        cases.add(f"4: {duty} for the box that was shown", "test", stage, COMPARED, before=same, needs=[])
        cases.file.reject("RMT-11", "4: another box was shown", ["remembered", "shown"], OTHER)


def _receipts(cases: Cases) -> None:
    test, stolen = cases.elections["test"], cases.elections["stolen"]
    found, second, lost = test.receipt(0), test.receipt(4), test.dropped("lost")
    forged = lost[:120] + ("B" if lost[120] == "A" else "A") + lost[121:]
    quoted = "\r\n".join(f"> {lost[start : start + 60]}" for start in range(0, 159, 60))
    page = f"https://club.example.org/Admin/{'a' * 58}AAA/r"  # its path begins like a reference
    letter = f"Reference: “{found}”.\n{page}#{second}\n\nShe wrote:\n{quoted}\nRegards"
    texts = {
        "the first and the last ballot": ([found, second], [["found"], ["found"]]),
        "a changed signature": ([forged], [["invalid"]]),
        "a receipt of another election": ([stolen.dropped("lost")], [["invalid"]]),
        "a tracking code, and a cut-off reference": (
            ["DJJK-XMZX-XEQE", lost[:158]],
            [["invalid"], ["invalid"]],
        ),
        "a receipt without its ballot": ([lost], [["missing"]]),
        "the same receipt in two texts": ([lost, lost], [["missing"], ["missing"]]),
        "labels, an address and quoted lines": ([letter], [["found", "found", "missing"]]),
        "a cut-off reference before a whole one": ([f"{found[:100]}\n{lost}"], [["invalid", "missing"]]),
        "cut-off references after a whole one": (
            [f"{found}\n{lost[:90]}\n{lost[:20]}"],
            [["found", "invalid", "invalid"]],
        ),
        "a forged reference before a whole one": ([f"{forged}\n{lost}"], [["invalid", "missing"]]),
    }
    for name, (given, verdicts) in texts.items():
        is_missing = any("missing" in one for one in verdicts)
        cases.add(
            f"5: {name}",
            "test",
            "closed",
            {"receipts": given},
            COMPARED,
            verdicts=verdicts,
            needs=["missing-ballots"] * is_missing,
            after={"missing": [lost] * is_missing},
        )
    cases.add(
        "5: receipts under a key that was declared stolen",
        "stolen",
        "closed",
        {"receipts": [stolen.receipt(0), stolen.dropped("lost")]},
        COMPARED,
        verdicts=[["found"], ["missing"]],
        needs=["missing-ballots"],
        after={"missing": [stolen.dropped("lost")]},
    )


def _missing_ballots(cases: Cases) -> None:
    test = cases.elections["test"]
    lost, later = test.dropped("lost"), test.dropped("later")
    one, both = {"missing": [lost]}, {"missing": [lost, later]}
    name, given = "5: the closing may be signed without a ballot", {"receipts": [test.receipt(1), lost]}
    cases.add(name, "test", "close", given, COMPARED, verdicts=[["found"], ["missing"]], needs=[], after=one)
    name = "5: a missing ballot is remembered"
    cases.add(name, "test", "closed", before=one, needs=["missing-ballots", "fingerprints"])
    name, mended = "5: a remembered ballot is in this box", {"missing": [test.receipt(2)]}
    cases.add(name, "test", "closed", COMPARED, before=mended, needs=[], after={"missing": []})
    cases.add("5: the bureau accepts the risk", "test", "closed", COMPARED, ACCEPTED, before=one, needs=[])
    for name, receipt, after, needs in (
        ("5: an accepted receipt is checked again", lost, one, []),
        ("5: another ballot is missing after the decision", later, both, ["missing-ballots"]),
    ):
        inputs = COMPARED, ACCEPTED, {"receipts": [receipt]}
        cases.add(
            name, "test", "closed", *inputs, before=one, verdicts=[["missing"]], needs=needs, after=after
        )


def _fingerprints(cases: Cases) -> None:
    own = cases.elections["test"].fingerprint
    same, other = {"fingerprints": [own, f"{own[:32].upper()} {own[32:]}"]}, {"fingerprints": [own, OTHER]}
    differed = {"shown": own, "difference": True}
    for stage, duty in BOTH.items():
        for name, inputs, before, needs in (
            ("before any comparison", [], None, ["fingerprints"]),
            ("with the same fingerprints", [same], None, []),
            ("when one fingerprint differs", [other], None, ["difference"]),
            ("when one differs after a comparison", [same, other], None, ["difference"]),
            ("with a corrected fingerprint", [other, same], None, ["difference"]),
            ("after an earlier difference", [], differed, ["difference"]),
            ("after a mistake in pasting", [MISTAKE], differed, ["fingerprints"]),
            ("after a mistake and a new comparison", [other, MISTAKE, same], None, []),
        ):
            after = {"difference": needs == ["difference"]}
            cases.add(f"6: {duty} {name}", "test", stage, *inputs, before=before, needs=needs, after=after)


def _voting_codes(cases: Cases) -> None:
    codes = cases.elections["codes"]
    cases.add("7: sign the opening without voting codes", "test", "open", needs=[])
    cases.add("7: sign the seal with voting codes", "codes", "seal", needs=[])
    cases.add("7: sign the closing with voting codes", "codes", "close", COMPARED, needs=[])
    # The issuer's files lack the last voter's key, or the note on the letter with which Bea voted.
    for stage, duty, rule, short in (
        ("open", "sign the opening", "ELG-5", "keys"),
        ("closed", "decrypt", "ELG-11", "notes"),
    ):
        files = codes.issuer_files(closed=stage == "closed")
        right = {"issuer_files": files}
        wrong = {"issuer_files": files | {short: "".join(files[short].splitlines(keepends=True)[:-1])}}
        foreign = {"issuer_files": codes.issuer_files(closed=stage == "closed", issuer=OTHER_ISSUER)}
        first, needed = [COMPARED] * (stage == "closed"), ["voting-codes"]
        for name, inputs, before, needs, after in (
            ("before the check", [], "", needed, ""),
            ("after the check has passed", [right], "", [], ""),
            ("after the check has failed", [wrong], "", needed, rule),
            ("with another issuer's files", [foreign], "", needed, ""),
            ("when a check fails after a decision", [GO_ON, wrong], "", needed, rule),
            ("when a check passes after a refusal", [right], rule, [], ""),
            ("after an earlier refusal", [], rule, needed, rule),
            ("by decision, without a check", [GO_ON], "", [], ""),
        ):
            memory = {"before": {"refused": before}, "after": {"refused": after}}
            cases.add(f"7: {duty} {name}", "codes", stage, *first, *inputs, needs=needs, **memory)
        if stage == "open":
            cases.file.reject("ELG-5", "7: the keys were refused earlier", ["remembered", "refused"], "ELG-5")
            cases.file.reject("ELG-5", "7: the keys have just been refused", ["inputs"], [wrong, GO_ON])
        else:
            name = "7: decrypt by decision, after a refusal"
            cases.add(name, "codes", stage, COMPARED, wrong, GO_ON, needs=[], after={"refused": rule})
    lost = {"missing": [codes.dropped("lost")]}
    every = ["missing-ballots", "fingerprints", "voting-codes"]
    cases.add("7: every need, in order", "codes", "closed", before=lost, needs=every)
    cases.add("7: a decision meets one need", "codes", "closed", ACCEPTED, before=lost, needs=every[1:])
    cases.add("7: a decision meets the other", "codes", "closed", GO_ON, before=lost, needs=every[:2])


def _small_counts(cases: Cases) -> None:
    for name, election, stage, trustee, warning in (
        ("sign the closing of four ballots", "stolen", "close", "moreau", True),
        ("sign the closing of five ballots", "test", "close", "moreau", False),
        ("decrypt four ballots without having signed", "stolen", "closed", "moreau", True),
        ("decrypt four ballots after signing", "stolen", "closed", "garnier", False),
        ("decrypt five ballots without having signed", "test", "closed", "moreau", False),
    ):
        cases.add(f"8: {name}", election, stage, COMPARED, trustee=trustee, needs=[], warning=warning)
