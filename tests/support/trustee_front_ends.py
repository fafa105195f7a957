# SPDX-License-Identifier: GPL-3.0-or-later
"""One hosted toy election with voting codes at each stage, and Alice doing her duty in it through every front end."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from unittest.mock import MagicMock, patch

import pytest
from click.testing import CliRunner

from evote import BallotBox, Choice, EvoteError, Office, Receipt, Trustee
from evote.cli import main
from evote.credentials import Credential
from evote.office import RemoteElection, prepare_duty
from evote.office.trustee.proposal import Proposal
from evote.office.wizard.election_setup_session import run_ceremony
from evote.office.wizard.remote.session import run_remote_session
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.tally import run_tally
from evote.office.wizard.trustee_machine_session import run_trustee_session
from evote.office.wizard.ui import WizardUI
from evote.storage.credentials.files import VoterKeys
from support.credentials import Issuer
from support.hosted import CODE, HostedElection
from support.remote_in_process import answering_with
from support.shared import built_once
from support.trustees_on_a_call import PAST_OPENING, past_election

ORIGIN = "vote.example.org/council"
ISSUER, FORGER = Issuer(ORIGIN, "123456"), Issuer(ORIGIN, "123456", seed="forger")
CHECK, DECIDE, DECISION = "Check with", "has decided", "One vote cannot change the result."
FRONT_ENDS = ("command", "own-machine", "trustee", "station", "office", "python")
"""All but `office` work on a copy from the server. `sit` also knows `stick`: `own-machine` on an exported copy."""
DUTY_AT = {"seal": "seal", "sealed": "open", "exchanged": "open", "closing": "close"}
"""The act that awaits Alice's signature; at the other stages, she is to decrypt."""


def _build_stages(root: Path) -> None:
    ready = past_election(root / "ready").run_until("ready")
    exchanged = VoterKeys(ISSUER.text, {**ISSUER.keys.keys, "6": FORGER.credential("6").public})
    for name, keys in (("exchanged", exchanged), ("sealed", ISSUER.keys)):
        hosted = ready.copy_to(root / name)
        hosted.office.import_keys(keys)
        (root / name / "seal.txt").write_text(
            Proposal.read(hosted.run_until("seal").folder, "seal").summary()
        )
        if name == "sealed":
            hosted.copy_to(root / "seal")
        hosted.run_until("opening")
    honest = hosted.copy_to(root / "closed").run_until("voting")
    (root / "found.txt").write_text(f"My receipt:\n> {_vote(honest, '1').reference}\n")
    stuffed = honest.copy_to(root / "stuffed")
    honest.at(honest.office.election.timetable.closes)
    honest.copy_to(root / "closing")
    honest.run_until("decryption", players=("bruno", "chloe"))
    with (
        patch("evote.board.mark_signatures.is_mark_signed", return_value=True),
        patch.dict("os.environ", EVOTE_STATE_HOME=str(root / "state")),  # has not seen the honest log
        patch.object(Credential, "sign_mark", return_value=bytes(64)),
    ):
        (root / "missing.txt").write_text(str(_vote(stuffed, "6").reference))
        stuffed.run_until("decryption", votes=())


def _vote(hosted: HostedElection, voter: str) -> Receipt:
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        return ISSUER.vote(box, voter, "council", Choice.list("together"))


@pytest.fixture
def at(tmp_path_factory, tmp_path, monkeypatch) -> Callable[[str], HostedElection]:
    """Returns a copy of the election at a stage: one of `DUTY_AT`, `closed`, or `stuffed` with a vote for an abstainer.

    The working folder has the issuer's `letters`, an `other` issuer's, the `code`, and two receipts: `found.txt`, and
    `missing.txt`, whose ballot is only in the stuffed box.
    """
    stages = built_once(tmp_path_factory, "trustee-front-ends", _build_stages)
    monkeypatch.chdir(tmp_path)
    ISSUER.write(Path("letters"))
    FORGER.write(Path("other"))
    Path("code").write_text(CODE)
    for name in ("found.txt", "missing.txt"):
        Path(name).write_text((stages / name).read_text())

    def copy(stage: str) -> HostedElection:
        now = PAST_OPENING + (-3600 if DUTY_AT.get(stage) in ("seal", "open") else 30 * 86400)
        return HostedElection(stages / stage, now).copy_to(tmp_path / "server")

    return copy


def evote(*arguments: object, status: int | None = 0) -> str:
    result = CliRunner().invoke(main, list(map(str, arguments)), catch_exceptions=False)
    assert status in (None, result.exit_code), result.output
    return " ".join(result.output.split())


def share(hosted: HostedElection, trustee: str = "alice") -> tuple[object, ...]:
    return "--share", hosted.share_file(trustee), "--code-file", "code", "--workers", 1


def link(hosted: HostedElection, participant: str) -> str:
    return f"https://vote.test/#{hosted.token(participant)}"


def has_acted(hosted: HostedElection) -> bool:
    """Tell whether the server has Alice's signature or her decryption, whichever is due."""
    agenda = hosted.office.agenda()
    return "alice" not in agenda.missing("signatures") + agenda.missing("decryption-shares")


@dataclass(frozen=True)
class Inputs:
    """What Alice brings.

    Attributes:
        letters: The issuer's folder; without it she does not check the voting codes.
        fingerprint: The one that Bruno has sent.
        receipts: The name of a file of them.
        accepts_missing: Whether the bureau accepts the risk of missing ballots.
        matches_sheets: Whether she finds a paper count to match the sheets.
        opens_again: Whether the bureau has decided on a second opening.
        accepts_uncompared: Whether it goes on without the fingerprint of a trustee who has decrypted.
    """

    letters: str = "letters"
    fingerprint: str = ""
    receipts: str = ""
    accepts_missing: bool = False
    matches_sheets: bool = False
    opens_again: bool = False
    accepts_uncompared: bool = False


def act_through(front_end: str, hosted: HostedElection, name: str, inputs: Inputs) -> str:
    """Let Alice sign the act `name` or `decrypt` if she can; return all that she was shown."""
    if front_end not in ("command", "python"):
        return sit(
            hosted, front_end, *[CHECK] * bool(inputs.letters), folders=(inputs.letters,), inputs=inputs
        )
    with answering_with(hosted.app), patch.dict("os.environ", EVOTE_LINK=link(hosted, "alice")):
        remote = RemoteElection(link(hosted, "alice"))
        remote.sync("copy")
        said = (
            _command(hosted, name, inputs)
            if front_end == "command"
            else _python(hosted, remote, name, inputs)
        )
        assert not remote.sync("copy").refused
    return said


def _command(hosted: HostedElection, name: str, inputs: Inputs) -> str:
    options = [*share(hosted), *(("--letters", inputs.letters) if inputs.letters else ())]
    if name != "decrypt":
        options += ["--second-opening"] * inputs.opens_again
        return evote("sign", "copy", *options, *["--matches-sheets"] * inputs.matches_sheets, status=None)
    options += ("--receipts", inputs.receipts) if inputs.receipts else ()
    options += ("--accept-uncompared", DECISION) if inputs.accepts_uncompared else ()
    options += ("--accept-missing", DECISION) if inputs.accepts_missing else ()
    return evote(
        "tally", "decrypt", "copy", *options, "--fingerprint", inputs.fingerprint or "none", status=None
    )


def _python(hosted: HostedElection, remote: RemoteElection, name: str, inputs: Inputs) -> str:
    said = ""
    try:
        task = prepare_duty("copy", name, hosted.share_file("alice"))
        task = task.with_receipts(Path(inputs.receipts).read_text()) if inputs.receipts else task
        task = (
            task.with_decision(DECISION, "missing-ballots", language="en") if inputs.accepts_missing else task
        )
        if "fingerprints" in task.needs:
            task = task.with_fingerprints([inputs.fingerprint] if inputs.fingerprint else [])
        if inputs.accepts_uncompared:
            task = task.with_decision(DECISION, "uncompared", language="en")
        task = task.with_second_opening() if inputs.opens_again else task
        if "voting-codes" in task.needs and inputs.letters:
            task = task.with_issuer_files(inputs.letters, remote.fetch_attendance)
        task = task.with_paper_sheets() if inputs.matches_sheets else task
        said = task.summary()
        Trustee.open("copy", hosted.share_file("alice"), CODE).perform(task)
    except EvoteError as error:
        said += str(error)
    return said


def sit(
    hosted: HostedElection, session: str, *choices: str, folders=("letters",), accepts=True, inputs=Inputs()
) -> str:
    """Let Alice go as far as she can in a session, with these choices at the check of the voting codes."""
    ui, left, paths = MagicMock(spec=WizardUI, language="en", is_terminal=False), list(choices), iter(folders)
    receipts = [Path(inputs.receipts).read_text()] if inputs.receipts else []

    def choose(_, entries):
        if "fingerprints again" in str(entries[0]):
            return 2 if inputs.accepts_uncompared else 1
        usual = [
            *["Check receipts"] * bool(receipts),
            *["accepts the risk"] * inputs.accepts_missing,
            *["that Bruno Petit sent"] * bool(inputs.fingerprint),
            *("Alice Martin (", "Ours is sent", "Trustees work at this machine"),
        ]
        for text in [left.pop(0)] if left and CHECK in str(entries[0]) else usual:
            for place, entry in enumerate(entries):
                if text in str(entry):
                    return place
        raise QuitSession

    def confirm(question) -> bool:
        if "open a vote again" in str(question):
            return inputs.opens_again
        if "match the sheets" in str(question):
            return inputs.matches_sheets
        return "Did you paste" not in str(question) and (accepts or "findings" not in str(question))

    def ask(question) -> str:
        if "receipts" in str(question):
            return receipts.pop() if receipts else ""
        return DECISION if "decision" in str(question) else inputs.fingerprint or "none"

    ui.choose.side_effect, ui.confirm.side_effect, ui.ask.side_effect = choose, confirm, ask
    ui.pause.side_effect = [None, QuitSession]  # the first is to see whether a refusal lasts
    ui.ask_receipts.side_effect = partial(
        WizardUI.ask_receipts, ui
    )  # as in an interface that does not override it
    ui.ask_path.side_effect = lambda question, _: Path(next(paths) if "issuer" in str(question) else ".")
    ui.ask_hidden.return_value, ui.ask_share_file.return_value = CODE, hosted.share_file("alice")
    ui.ask_remarks.side_effect = QuitSession
    with answering_with(hosted.app):
        try:
            with suppress(QuitSession):
                _run_session(hosted, session, ui)
        except EvoteError as error:
            ui.show_failure(error)
        if session == "own-machine":
            assert not RemoteElection(link(hosted, "alice")).sync("copy").refused
    if session == "stick":
        assert hosted.office.collect("copy")
    return " ".join(str(call.args[0]) for call in ui.method_calls if call.args)


def _run_session(hosted: HostedElection, session: str, ui: WizardUI) -> None:
    if session == "office":
        run = run_ceremony if hosted.stage in ("seal", "opening") else run_tally
        run(Office(hosted.folder, signed=True, clock=hosted.clock), ui)
    elif session in ("stick", "own-machine"):
        hosted.office.export("copy") if session == "stick" else RemoteElection(link(hosted, "alice")).sync(
            "copy"
        )
        if hosted.stage in ("opening", "decryption"):
            evote("attendance", "export", hosted.folder, "--out", "attendance.csv", "--reason", "check")
        run_trustee_session(Path("copy"), ui)
    else:
        remote = RemoteElection(link(hosted, "alice" if session == "trustee" else session))
        run_remote_session(remote, Path("copy"), ui)
