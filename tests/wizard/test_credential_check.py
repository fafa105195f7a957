# SPDX-License-Identifier: GPL-3.0-or-later
"""Every session and command checks the voting codes before the opening (ELG-5) and before decrypting (ELG-11)."""

from __future__ import annotations

from contextlib import suppress
from html import unescape
from pathlib import Path
from unittest.mock import MagicMock, patch

import pytest
from click.testing import CliRunner

from evote import BallotBox, Choice, Office, StateError
from evote.cli import main
from evote.credentials import Credential, VoterKeys
from evote.demo import VotingPlan, cast_all
from evote.documents.credential_text import describe_credentials
from evote.office import Proposal, RemoteDuty, RemoteElection
from evote.office.trustee.decisions import add_decisions, decisions_file, read_decisions
from evote.verify import Engine
from evote.wizard import (
    QuitSession,
    WizardUI,
    run_ceremony,
    run_remote_session,
    run_tally,
    run_trustee_session,
)
from support.credentials import Issuer
from support.hosted import CODE, HostedElection, hosted_draft
from support.remote_in_process import answering_with
from support.shared import built_once
from support.trustees_on_a_call import PAST_OPENING, past_election

ORIGIN = "vote.example.org/council"
ISSUER, FORGER = Issuer(ORIGIN, "123456"), Issuer(ORIGIN, "123456", seed="forger")
SESSIONS = ["office", "stick", "trustee", "station"]
CHECK, DECIDE, DECISION = "Check with", "has decided", "One vote cannot change the result."
REMARK = f"The check of the voting codes failed (ELG-11). The bureau's decision: {DECISION}"


def build_stages(root: Path) -> None:
    ready = past_election(root / "ready").run_until("ready")
    exchanged = VoterKeys(ISSUER.text, {**ISSUER.keys.keys, "6": FORGER.credential("6").public})
    for name, keys in (("exchanged", exchanged), ("sealed", ISSUER.keys)):
        hosted = ready.copy_to(root / name)
        hosted.office.import_keys(keys)
        (root / name / "seal.txt").write_text(
            Proposal.read(hosted.run_until("seal").folder, "seal").summary()
        )
        hosted.run_until("opening")
    honest = hosted.copy_to(root / "closed").run_until("voting")
    vote(honest, "1")
    stuffed = honest.copy_to(root / "stuffed")
    honest.run_until("decryption", votes=())
    with (
        patch("evote.box.mark_signatures.is_mark_signed", return_value=True),
        patch.dict("os.environ", EVOTE_STATE_HOME=str(root / "state")),  # has not seen the honest log
        patch.object(Credential, "sign_mark", return_value=bytes(64)),
    ):
        vote(stuffed, "6")
        stuffed.run_until("decryption", votes=())


def vote(hosted: HostedElection, voter: str) -> None:
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        ISSUER.vote(box, voter, "council", Choice.list("together"))


@pytest.fixture
def at(tmp_path_factory, tmp_path, monkeypatch):
    """Returns a copy of the election at a stage. The working folder has `letters`, `other` and `code`."""
    stages = built_once(tmp_path_factory, "credential-check", build_stages)
    monkeypatch.chdir(tmp_path)
    ISSUER.write(Path("letters"))
    FORGER.write(Path("other"))
    Path("code").write_text(CODE)

    def copy(stage: str) -> HostedElection:
        now = PAST_OPENING + (-3600 if stage in ("sealed", "exchanged") else 30 * 86400)
        return HostedElection(stages / stage, now).copy_to(tmp_path / "server")

    return copy


def evote(*arguments: object, status: int = 0) -> str:
    result = CliRunner().invoke(main, list(map(str, arguments)), catch_exceptions=False)
    assert result.exit_code == status, result.output
    return " ".join(result.output.split())


def share(hosted: HostedElection, trustee: str = "alice") -> tuple[object, ...]:
    return "--share", hosted.share_file(trustee), "--code-file", "code", "--workers", 1


def link(hosted: HostedElection, participant: str) -> str:
    return f"https://vote.test/#{hosted.token(participant)}"


def has_acted(hosted: HostedElection) -> bool:
    """Tell whether the server has Alice's signature of the opening or her decryption, whichever is due."""
    agenda = hosted.office.agenda()
    return "alice" not in agenda.missing("signatures") + agenda.missing("decryption-shares")


def sit(hosted: HostedElection, session: str, *choices: str, folders=("letters",), accepts=True) -> str:
    """Let Alice go as far as she can, with these choices at the check; return all that she was shown."""
    ui, left, paths = MagicMock(spec=WizardUI, language="en", is_terminal=False), list(choices), iter(folders)

    def choose(_, entries):
        usual = ["Alice Martin (", "Ours is sent", "Trustees work at this machine"]
        wanted = [left.pop(0)] if left and CHECK in str(entries[0]) else usual
        for place, entry in enumerate(entries):
            if any(text in str(entry) for text in wanted):
                return place
        raise QuitSession

    ui.choose.side_effect, ui.pause.side_effect = choose, QuitSession
    ui.confirm.side_effect = lambda question: accepts or "findings" not in str(question)
    ui.ask.side_effect = lambda question: DECISION if "decision" in str(question) else "none"
    ui.ask_path.side_effect = lambda question, _: Path(next(paths) if "issuer" in str(question) else ".")
    ui.ask_hidden.return_value, ui.ask_share_file.return_value = CODE, hosted.share_file("alice")
    ui.ask_remarks.side_effect = QuitSession
    with suppress(QuitSession), answering_with(hosted.app):
        if session == "office":
            (run_ceremony if hosted.stage == "opening" else run_tally)(
                Office(hosted.folder, signed=True, clock=hosted.clock), ui
            )
        elif session == "stick":
            hosted.office.export("copy")
            evote("attendance", "export", hosted.folder, "--out", "attendance.csv", "--reason", "check")
            run_trustee_session(Path("copy"), ui)
        else:
            remote = RemoteElection(link(hosted, "alice" if session == "trustee" else session))
            run_remote_session(remote, Path("copy"), ui)
    if session == "stick":
        assert hosted.office.collect("copy")
    return " ".join(str(call.args[0]) for call in ui.method_calls if call.args)


@pytest.mark.parametrize("session", SESSIONS)
@pytest.mark.parametrize("stage", ["sealed", "closed"])
def test_wrong_folder_is_no_verdict_and_right_one_passes(at, stage, session) -> None:
    said = sit(hosted := at(stage), session, CHECK, CHECK, CHECK, folders=("other", "missing", "letters"))
    assert said.count("could not be checked") == 2
    assert "has failed" not in said
    assert ("voting code: 1 of 1" in said) == (stage == "closed")
    assert has_acted(hosted), said


@pytest.mark.parametrize("session", SESSIONS)
def test_exchanged_key_stops_the_opening_whatever_the_bureau_decides(at, session) -> None:
    hosted = at("exchanged")
    assert "has failed" in sit(hosted, session, CHECK, DECIDE)
    assert not has_acted(hosted)


@pytest.mark.parametrize("session", SESSIONS)
def test_vote_for_abstainer_is_decrypted_only_with_a_decision_for_the_minutes(at, session) -> None:
    hosted = at("stuffed")
    assert "such as that of 6" in sit(hosted, session, CHECK)
    assert not has_acted(hosted)
    sit(hosted, session, CHECK, DECIDE)
    hosted.do("bruno", RemoteDuty("decrypt"))
    sit(hosted, "office") if session in ("office", "stick") else hosted.exchange.advance()
    assert Proposal.read(hosted.folder, "minutes").act.remarks.removeprefix("[Alice Martin] ") == REMARK


def test_vote_with_replaced_letter_waits_for_the_bureau(at) -> None:
    (issuer := Issuer(ORIGIN, "123456")).replace("1")
    issuer.write(Path("letters"))
    hosted = at("closed")
    assert "Ask 1 about" in sit(hosted, "trustee", CHECK, accepts=False)
    assert not has_acted(hosted)


def test_decision_before_the_opening_is_sent_with_the_signature(at) -> None:
    sit(hosted := at("sealed"), "trustee", DECIDE)
    assert has_acted(hosted)
    assert "not checked before the opening" in hosted.seat("bruno").state()["remarks"][0]["text"]


def test_sign_command_checks_the_keys(at) -> None:
    hosted = at("exchanged")
    sign = "sign", hosted.folder, *share(hosted)
    assert "--share FILE --letters FOLDER" in evote("status", hosted.folder)
    assert "--letters" in evote(*sign, status=1)
    assert "has failed" in evote(*sign, "--letters", "letters", "--decision", DECISION, status=1)
    assert not has_acted(hosted)


def test_decrypt_command_has_three_answers_and_minutes_keep_decisions(at) -> None:
    hosted = at("stuffed")
    decrypt = "tally", "decrypt", hosted.folder
    assert "after checking the voting codes" in evote("status", hosted.folder)
    evote(*decrypt, *share(hosted), "--decision", " ", status=1)
    evote(*decrypt, *share(hosted), "--letters", "other", "--decision", DECISION, status=3)
    evote(*decrypt, *share(hosted), "--letters", "letters", status=1)
    assert not has_acted(hosted)
    evote(*decrypt, *share(hosted), "--letters", "letters", "--decision", DECISION)
    evote(*decrypt, *share(hosted, "bruno"), "--decision", "Once is enough.")
    evote("tally", "finish", hosted.folder, "--remarks", "No complaint.", "--workers", 1)
    evote("minutes", hosted.folder, "--out", "minutes")
    printed = unescape("".join(page.read_text() for page in Path("minutes").rglob("*.html")))
    for text in (REMARK, "not checked before the count", "No complaint.", ISSUER.text, "does not prove that"):
        assert text in printed


def test_list_file_that_is_not_the_closings_is_no_verdict(at) -> None:
    (hosted := at("closed")).office.export("copy")
    evote("attendance", "export", hosted.folder, "--out", "list.csv", "--reason", "check")
    Path("short.csv").write_text("\n".join(Path("list.csv").read_text().splitlines()[:-1]))
    decrypt = "tally", "decrypt", "copy", *share(hosted), "--letters", "letters"
    assert "--attendance" in evote(*decrypt, status=1)
    evote(*decrypt, "--attendance", "short.csv", status=3)
    assert "1 of 1" in evote(*decrypt, "--attendance", "list.csv")


def test_command_fetches_list_from_the_server(at, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_LINK", link(hosted := at("sealed"), "alice"))
    with answering_with(hosted.app):
        assert "--act open --letters FOLDER" in evote("sync", "copy")
        assert "Every sealed key" in evote("sign", "copy", *share(hosted), "--letters", "letters")
        evote("sync", "copy")
    assert has_acted(hosted)


def test_trustee_is_warned_if_minutes_omit_a_decision(at) -> None:
    (hosted := at("closed").run_until("minutes")).office.export("copy")
    add_decisions(Path("copy"), hosted.office.election, [REMARK])
    assert f"omit a decision. {REMARK}" in Proposal.read("copy", "minutes").summary()


@pytest.mark.parametrize("data", [b"\x1b[2J", b"a" * 40_000], ids=["control", "long"])
def test_unpublishable_decision_on_a_stick_is_refused(at, data) -> None:
    (office := at("sealed").office).export("copy")
    decisions_file(Path("copy"), office.election).write_bytes(data)
    assert office.collect("copy").refused
    assert not read_decisions(office.folder, office.election)


def test_seal_says_whether_voting_codes_are_used(at) -> None:
    assert ISSUER.text in (at("sealed").root / "seal.txt").read_text()
    assert str(describe_credentials(hosted_draft())) == "No voting codes are used."


def test_synthetic_voters_refuse_an_election_with_voting_codes(at) -> None:
    with pytest.raises(StateError) as refused:
        cast_all(at("sealed").folder, VotingPlan({}), Engine(), print)
    assert refused.value.check == "ELG-2"
