# SPDX-License-Identifier: GPL-3.0-or-later
"""ANS-8: the core, the checks of a record and a trustee's commands work on Windows; all else says that it does not."""

from __future__ import annotations

import json
import shutil
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from types import SimpleNamespace

import click
import pytest
import time_machine
from click.testing import CliRunner

from cli.windows_machine import WINDOWS_PYTHON, WindowsMachine
from dkg.trustee_processes import office_of
from evote import BallotBox, Office, Trustee
from evote.cli import main
from evote.cli.terminal.raw_keyboard_input import WindowsKeyboard
from evote.errors import CouldNotCheck, is_about_the_file
from evote.phrases import Phrase
from evote.storage import MemoryStorage
from evote.storage.file_lock import require_posix
from evote.storage.folder import FolderStorage
from support.dkg import bureau_of
from support.guide_blocks import block
from support.honest_server import tree
from support.hosted import CODE
from support.hosted_stages import with_endings_at
from support.paper import paper_at
from support.ports import reserved_port
from support.trustees_on_a_call import past_election
from support.waiting import DEADLINE
from voting_site.command import main as site_commands

from .conftest import TRUSTEES, VOTES, code_of, present_draft, run, share_options, succeed

__all__ = ["paper_at", "with_endings_at"]
EXAMPLES = Path(__file__).parents[2] / "examples"
SENTENCE = "This needs Linux or macOS; on Windows, evote only checks records and does a trustee's part."
READING = {
    "verify": ("election/record", "VERIFIED"),
    "inspect": ("election/record/seal.json", "The seal"),
    "events": ("election/record", "seal"),
    "results": ("election/record --csv", "one"),
    "minutes": ("election/record --html --pdf --out printed", ".pdf"),
    "lists print": ("election/record --html --out printed", ".html"),
    "board monitor": ("election/record --saved saved", "First run"),
    "attendance check": ("proof --record election/record", "is marked as having voted"),
    "attendance check-list": ("list --record election/record", "matches the sealed roll"),
    "archive verify": ("bundle.tar", "as they were archived"),
    "archive open-roll": ("bundle.tar --out roll --code-file election/shares/roux.code", "unencrypted"),
    "share show": ("election/shares/roux.share", "identifier roux"),
    "share status": ("election", "(president)"),
    "ceremony codes": ("", " "),
    "selftest": ("", "PASSED"),
}
"""Command that needs no more than a finished election -> its arguments, and words that it prints."""
TESTED_APART = {
    *("trustee", "sync", "tally list", "tally announce", "paper"),
    *("check", "sign", "share check", "share recode", "share destroy", "tally decrypt", "tally guided"),
    *(f"ceremony {step}" for step in ("check", "guided", "expect", "join", "fetch", "open")),
    *(f"draw {step}" for step in ("commit", "accept", "reveal")),
}


def all_commands(group: click.Group = main, *path: str) -> Iterator[tuple[str, click.Command]]:
    context = click.Context(group)
    for name in group.list_commands(context):
        command = group.get_command(context, name)
        if isinstance(command, click.Group):
            yield from all_commands(command, *path, name)
        else:
            yield " ".join((*path, name)), command


def server_command_lines() -> list[list[str]]:
    """Return a well-formed call of every command that is not known to work on Windows."""
    lines = []
    for name, command in all_commands():
        if name not in READING and name not in TESTED_APART:
            lines.append(name.split())
            for parameter in (parameter for parameter in command.params if parameter.required):
                value = {"closes": "2030-01-01T10:00+01:00", "limit": "1"}.get(parameter.name, "election")
                value = value if getattr(parameter.type, "dir_okay", True) else "file"
                lines[-1] += [parameter.opts[0]] * isinstance(parameter, click.Option)
                lines[-1].append(getattr(parameter.type, "choices", [value])[0])
    assert len(lines) > 40
    return lines


@pytest.fixture
def windows(tmp_path: Path) -> WindowsMachine:
    return WindowsMachine(tmp_path)


@pytest.fixture
def without_flock(monkeypatch, tmp_path: Path) -> None:
    monkeypatch.setattr("evote.storage.file_lock._HAS_FLOCK", False)
    monkeypatch.chdir(tmp_path)


def share_of(trustee: str) -> str:
    return f"--share 'clé USB/{trustee}.share' --code-file 'clé USB/{trustee}.code'"


# In this process


@pytest.mark.exhaustive
def test_trustee_on_windows_writes_the_list_for_electors(with_endings_at, request, tmp_path: Path) -> None:
    with_endings_at("decryption").office.export(tmp_path / "stick")
    request.getfixturevalue("without_flock")
    assert "tracking-codes-" in succeed("tally", "list", "stick", "--workers", 1)


@pytest.mark.e2e
def test_trustee_on_windows_prints_the_paper_sheets_but_enters_no_count(
    paper_at, request, tmp_path: Path
) -> None:
    office = paper_at("paper").office
    succeed("attendance", "export", office.folder, "--reason", "sheets", "--out", tmp_path / "list")
    office.export(tmp_path / "stick")
    request.getfixturevalue("without_flock")
    printing = ("paper", "stick", "--print", "sheets.html", "--workers", 1, "--lang", "en")
    assert "--attendance" in run(*printing).output
    with time_machine.travel(office.clock()):
        succeed(*printing, "--attendance", "list")
    assert "Voted online" in Path("sheets.html").read_text()
    assert "entered by the organiser" in run("paper", "stick", "--enter", "list").output
    assert SENTENCE in run("paper", office.folder, "--enter", "list").output


@pytest.mark.e2e
@pytest.mark.usefixtures("without_flock")
def test_server_commands_on_windows_exit_with_3_and_write_nothing(tmp_path: Path) -> None:
    for line in server_command_lines():
        result = run(*line)
        assert (result.exit_code, result.output) == (
            3,
            f"evote: Could not be checked or finished: {SENTENCE}\n",
        ), line
    assert not list(tmp_path.iterdir())
    assert "Example:" in succeed("seal", "--help")


@pytest.mark.usefixtures("without_flock")
def test_office_and_ballot_box_on_windows_reject_folders_but_memory_storage_works(tmp_path: Path) -> None:
    for use in (require_posix, lambda: Office.create("new", present_draft()), lambda: Office.open("new"),
                lambda: BallotBox.open("new"), lambda: Office(FolderStorage("new"))):  # fmt: skip
        with pytest.raises(CouldNotCheck, match="needs Linux or macOS"):
            use()
    assert Office.create(MemoryStorage(), present_draft()).draft.mode == "TEST"
    assert not list(tmp_path.iterdir())


@pytest.mark.usefixtures("without_flock")
def test_site_command_on_windows_exits_with_3_and_writes_nothing(tmp_path: Path) -> None:
    result = CliRunner().invoke(site_commands, ["desk", "new"])
    assert (result.exit_code, result.output, list(tmp_path.iterdir())) == (3, f"Error: {SENTENCE}\n", [])


@pytest.mark.usefixtures("without_flock")
@pytest.mark.parametrize(("first", "second"), [(True, True), (True, False), (False, True), (False, False)])
def test_sqlite_file_lock_is_held_concurrently_only_in_shared_mode(
    tmp_path: Path, first: bool, second: bool
) -> None:
    storage = FolderStorage(tmp_path)
    with storage.lock("lock") as later:
        with storage.lock("lock") as earlier:
            assert earlier(shared=first)
            assert later(shared=second, wait=False) == (first and second)
            assert [(path.name, path.stat().st_size) for path in tmp_path.iterdir()] == [("lock", 0)]
        assert (first and second) or later(shared=second, wait=False)


@pytest.mark.usefixtures("without_flock")
def test_sqlite_lock_reports_failures_as_os_errors(tmp_path: Path) -> None:
    (tmp_path / "text").write_text("no database" * 99)
    for name, is_verdict in (("missing/lock", True), ("text", False)):
        with pytest.raises(OSError) as raised, FolderStorage(tmp_path).lock(name) as acquire:
            acquire()
        assert is_about_the_file(raised.value) == is_verdict


def test_windows_console_input_ignores_arrow_keys_and_key_releases(monkeypatch) -> None:
    def event(character: str, *, down: int = 1, key: int = 0, repeats: int = 1, kind: int = 1) -> bytes:
        return bytes([kind, 0, 0, 0, down, 0, 0, 0, repeats, 0, key, 0, 0, 0]) + (
            character.encode("utf-16-le", "surrogatepass") + bytes(4)
        )

    events = [
        event("à"),
        event("à", down=0),
        event("\0", key=0x25),
        event("x", kind=2),
        event("o", repeats=3),
    ]
    events += [event("\b"), event("œ", down=0, key=0x12), event("\ud83d"), event("\ude00"), event("\r")]

    def read(_handle, buffer, _most, count) -> bool:
        buffer.raw, count[0] = b"".join(events), len(events)
        return True

    kernel = SimpleNamespace(
        FlushConsoleInputBuffer=id, WaitForSingleObject=lambda *_: 0, ReadConsoleInputW=read
    )
    monkeypatch.setattr("ctypes.WinDLL", lambda _: kernel, raising=False)
    monkeypatch.setitem(sys.modules, "msvcrt", SimpleNamespace(get_osfhandle=int))
    shown: list[str] = []
    assert WindowsKeyboard(3, shown.append).line("Code: ", lambda _: "") == "àooœ\U0001f600"
    assert "".join(shown) == "Code: \n"


@pytest.mark.parametrize(
    ("path", "quoted"), [(r"E:\élection\record", r"E:\élection\record"), (r"E:\l'urne 2", '"E:\\l\'urne 2"')]
)
def test_path_in_printed_command_is_quoted_for_windows(monkeypatch, path: str, quoted: str) -> None:
    monkeypatch.setattr("evote.phrases.sys", SimpleNamespace(platform="win32"))
    assert str(Phrase("evote verify {record}", record=path)) == f"evote verify {quoted}"


# In processes without the POSIX modules


@pytest.mark.smoke
def test_verify_command_on_windows_accepts_record_and_creates_cache(windows: WindowsMachine, stages) -> None:
    assert json.loads(windows.evote("verify --json", stages["ended"] / "record"))["verified"]
    assert list(windows.folder.glob("state/verified/*/lock"))


@pytest.mark.e2e
def test_library_modules_import_on_windows_without_posix_modules(windows: WindowsMachine) -> None:
    program = """if True:
        import evote, importlib.util, pkgutil
        assert not any(map(importlib.util.find_spec, ("fcntl", "termios", "resource", "pwd", "grp")))
        for module in pkgutil.walk_packages(evote.__path__, "evote.", lambda _: None):
            if not module.name.startswith(("evote.web", "evote.testing", "evote.cli.__main__")):
                importlib.import_module(module.name)"""
    assert windows.python("-c", program) == ""


@pytest.mark.exhaustive
def test_in_memory_examples_run_on_windows(windows: WindowsMachine) -> None:
    assert windows.python("-c", block(EXAMPLES.parent / "README.md", "play_trustees"))
    assert windows.python(EXAMPLES / "in_memory.py")


@pytest.mark.e2e
def test_server_commands_on_windows_are_refused_and_leave_election_unchanged(
    windows: WindowsMachine, at, tmp_path: Path
) -> None:
    before, lines = tree(at("voted")), server_command_lines()
    program = """if True:
        import json, sys
        from evote.cli import main
        for line in json.load(sys.stdin):
            try:
                main(line)
            except SystemExit as ending:
                assert ending.code == 3, line"""
    printed = windows.python("-c", program, typed=json.dumps(lines).encode())
    assert printed == f"evote: Could not be checked or finished: {SENTENCE}\n" * len(lines)
    assert tree(tmp_path / "election") == before


@pytest.mark.exhaustive
@pytest.mark.parametrize("command", READING)
def test_read_only_commands_print_expected_output_on_windows(
    windows: WindowsMachine, at, tmp_path: Path, command: str
) -> None:
    office, (arguments, words) = at("ended"), READING[command]
    if command.startswith("attendance"):
        succeed(
            "attendance", "prove", office, "--voter", "ada", "--contest", "one", "--out", tmp_path / "proof"
        )
        succeed("attendance", "export", office, "--reason", "test", "--out", tmp_path / "list")
    if command.startswith("archive"):
        (tmp_path / "codes").write_text(f"Ann\t{code_of('roux')}\nBob\tlantern meadow granite oyster\n")
        succeed("archive", office, "--codes", tmp_path / "codes", "--out", tmp_path / "bundle.tar")
    assert words in windows.evote(f"{command} {arguments}")


@pytest.mark.exhaustive
def test_verify_command_on_windows_uses_workers_and_cache_and_rejects_altered_record(
    windows: WindowsMachine, tmp_path: Path
) -> None:
    program = """if True:
        from evote.__main__ import main
        from evote.verify import local_workers
        local_workers._MIN_ENTRIES_FOR_WORKERS, submit, futures = 0, local_workers.RespawningPool.submit, []
        local_workers.RespawningPool.submit = lambda *call: futures.append(submit(*call)) or futures[-1]
        try:
            main()
        finally:
            print("in workers:", any(futures) and not any(future.exception() for future in futures))"""
    record = shutil.copytree(EXAMPLES / "record", tmp_path / "élection été")
    assert "\nVERIFIED\nin workers: True" in windows.python(
        "-c", program, "verify", record.name, "--workers", 2
    )
    assert "\nVERIFIED" in windows.evote("verify", record.name, "--since", record.name)
    (record / "keys.json").unlink()
    (record / "keys.json").mkdir()
    assert "NOT VERIFIED" in windows.evote("verify", record.name, status=1)
    assert "does not exist" in windows.evote("verify", "no<such>name?", status=2)


@pytest.mark.exhaustive
def test_ballot_check_on_windows_reads_receipt_from_argument_pipe_or_console(
    windows: WindowsMachine, at, tmp_path: Path
) -> None:
    office = at("opened")
    receipt = succeed("vote", office, "--voter", "ada", "--contest", "one", "--choice", "a")
    succeed("close", office)
    reference, check = receipt.split("Reference: ")[1].strip(), "check --record election/record"
    assert "Contest: Contest one" in windows.evote(check, reference)
    assert "Contest: Contest one" in windows.evote(
        check, typed=receipt.replace("\n", "\r\n").encode("utf-16")
    )
    with closing(windows.console(check)) as console:
        console.answer("Ballot reference or code:", reference)
        console.see("Contest: Contest one")
        assert console.end() == 0


@pytest.mark.sample("cp850")
@pytest.mark.e2e
@pytest.mark.parametrize("encoding", ["cp1252", "cp850"])
def test_accented_text_and_json_output_stay_intact_under_windows_code_pages(
    windows: WindowsMachine, at, tmp_path: Path, encoding: str
) -> None:
    office = at("opened")
    succeed("close", office, "--actor", "Łukasz Œillet")
    windows.environment["PYTHONIOENCODING"] = encoding
    assert "VÉRIFIÉ" in windows.evote("verify election/record --until closed --lang fr", encoding=encoding)
    events = json.loads(windows.evote("events election/record --json", encoding="ascii"))["events"]
    assert "Łukasz Œillet" in [event["actor"] for event in events]


@pytest.mark.e2e
def test_file_lock_on_windows_excludes_other_process_until_owner_dies(windows: WindowsMachine) -> None:
    start = "import os, sys, pathlib; from evote.storage.files import hold_lock, try_lock; lock = pathlib.Path('lock')\n"
    probe = start + "with try_lock(lock) as acquired: print(acquired)"
    with windows.start(
        "-uc", start + "with hold_lock(lock): print('held'); sys.stdin.read(); os._exit(9)"
    ) as holder:
        assert holder.stdout.readline().strip() == b"held"
        assert windows.python("-c", probe) == "False\n"
        holder.communicate(b"", DEADLINE)
    assert windows.python("-c", probe) == "True\n"


def run_election(office: Path, tmp_path: Path, on_windows) -> None:
    """Hold an election from the drill to the end; `on_windows(step)` does Moreau's part, on a copy."""
    stick, others = tmp_path / "stick", [trustee for trustee in TRUSTEES if trustee != "moreau"]
    (tmp_path / "clé USB").mkdir()
    for file in office.glob("shares/moreau.*"):
        file.rename(tmp_path / "clé USB" / file.name)
    shutil.rmtree(office / "inbox", ignore_errors=True)

    def everybody(step: str, trustees: list[str]) -> None:
        for trustee in trustees:
            succeed(*step.split(), office, *share_options(office, trustee))
        succeed("export", office, stick)
        on_windows(step)
        succeed("collect", office, stick)

    everybody("ceremony check", others)
    for trustee in others:  # only now has everybody contributed
        succeed("ceremony", "check", office, *share_options(office, trustee))
    succeed("ceremony", "drill", office)
    assert "[ACT-8]" in run("seal", office, "--signed").output
    everybody("sign", ["garnier", "roux"])
    succeed("seal", office, "--signed")
    succeed("open", office)
    everybody("share check", [])
    for voter, contest, choice in VOTES:
        succeed("vote", office, "--voter", voter, "--contest", contest, "--choice", choice)
    succeed("close", office)
    succeed("tally", "start", office)
    everybody("tally decrypt", ["garnier", "roux"])
    succeed("tally", "finish", office)
    succeed("export", office, tmp_path / "ended")
    assert "procès-verbal" in succeed("tally", "announce", tmp_path / "ended")
    everybody("share destroy", [])
    assert (office / "inbox" / "moreau" / "destroyed.json").is_file()
    assert [file.name for file in (tmp_path / "clé USB").iterdir()] == ["moreau.code"]
    assert list(tmp_path.glob("state/served/*-moreau.json"))


def type_new_code(windows: WindowsMachine, share: str, code: str) -> None:
    """Change the code of Moreau's share, with a corrected slip, and check that neither code is shown."""
    with closing(windows.console(f"share recode {share}")) as console:
        console.answer_hidden("Activation code for", code_of("moreau"))
        console.answer_hidden("(hidden):", code + "x\b")
        console.answer_hidden("Type it again:", code)
        assert console.end() == 0, console.text
    assert code.split()[1] not in console.text
    assert code_of("moreau") not in console.text


@pytest.mark.e2e
def test_new_activation_code_on_windows_is_not_echoed_and_opens_the_share(
    windows: WindowsMachine, at
) -> None:
    folder = at("opened")
    code = "voilà granit œillet lanterne"
    type_new_code(windows, "election/shares/moreau.share", code)
    assert Trustee.open(folder, folder / "shares" / "moreau.share", code).person.id == "moreau"


@pytest.mark.exhaustive
def test_trustee_commands_work_on_windows_from_key_drill_to_key_share_destruction(
    windows: WindowsMachine, at, tmp_path: Path
) -> None:
    def on_windows(step: str) -> None:
        if step == "share check":
            (tmp_path / "new").write_bytes("à l'été, œillets et granit\r\n".encode("cp1252"))
            windows.evote(f"share recode {share_of('moreau').removeprefix('--share')} --new-code-file new")
            (tmp_path / "new").replace(tmp_path / "clé USB" / "moreau.code")
        windows.evote(f"{step} stick {share_of('moreau')}")

    run_election(at("undrilled"), tmp_path, on_windows)


@pytest.mark.exhaustive
def test_trustee_wizard_completes_on_windows_without_echoing_activation_code(
    windows: WindowsMachine, at, tmp_path: Path
) -> None:
    code = "voilà granit œillet lanterne"

    def on_windows(step: str) -> None:
        if step == "ceremony check":
            type_new_code(windows, "'clé USB/moreau.share'", code)
            (tmp_path / "clé USB" / "moreau.code").write_text(code)
        if step == "share check":  # the code that was typed there is the one that a file gives
            windows.evote(f"share check stick {share_of('moreau')}")
            return
        with closing(
            windows.console("ceremony stick" if step in ("ceremony check", "sign") else "tally stick")
        ) as console:
            console.answer("(0 = back)", '"clé USB"')
            if step == "tally decrypt":
                console.answer("> ", "")  # no receipts
            console.answer("Do you agree? (yes/no)", "yes")
            console.answer_hidden("(hidden):", code)
            if step == "share destroy":
                console.answer("for good? (yes/no)", "yes")
            console.see("You have finished.")
            assert console.end() == 0, console.text
            assert "granit" not in console.text

    run_election(at("undrilled"), tmp_path, on_windows)


@pytest.mark.e2e
def test_ctrl_c_in_wizard_on_windows_prints_command_to_resume(
    windows: WindowsMachine, at, tmp_path: Path
) -> None:
    succeed("export", at("sealed"), tmp_path / "my stick")
    with closing(windows.console("ceremony 'my stick'")) as console:
        console.see("(0 = back)")
        console.press_control_c()
        console.see('evote ceremony "my stick"' if WINDOWS_PYTHON else "evote ceremony 'my stick'")
        assert console.end() == 1


@pytest.mark.exhaustive
def test_organiser_wizard_on_windows_exits_with_3_and_changes_nothing(
    windows: WindowsMachine, at, tmp_path: Path
) -> None:
    before = tree(at("closed"))
    for command in ("ceremony", "tally"):
        with closing(windows.console(f"{command} election")) as console:
            console.see("This needs Linux or macOS")
            assert console.end() == 3
    assert tree(tmp_path / "election") == before


@pytest.mark.exhaustive
def test_participant_on_windows_can_commit_and_reveal_in_drawing_of_lots(
    windows: WindowsMachine, tmp_path: Path
) -> None:
    office, stick = Office.create(tmp_path / "election", present_draft()).folder, tmp_path / "stick"
    (words := tmp_path / "words").write_text("some words")
    own = "stick --contest one --participant 'Anne Lefèvre' --secret secret --phrase-file words"
    other = (office, "--contest", "one", "--participant", "Samir", "--phrase-file", words)
    succeed("export", office, stick)
    windows.evote(f"draw commit {own}")
    succeed("draw", "accept", office, *stick.rglob("commitment-*.json"))
    succeed("draw", "commit", *other)
    digest = " ".join(succeed("draw", "announce", office).split("and noted:\n")[1].splitlines()[:4])
    windows.evote("draw accept stick", *office.rglob("announced.json"))
    windows.evote(f"draw reveal {own} --announced", digest)
    succeed("draw", "reveal", *other)
    succeed("draw", "accept", office, *stick.rglob("revelation-*.json"))
    assert "The order drawn for one" in succeed("draw", "finish", office)


@pytest.mark.exhaustive
def test_dkg_on_windows_gives_key_shares_to_participants_and_absent_trustee(
    windows: WindowsMachine, tmp_path: Path
) -> None:
    office = office_of(tmp_path / "election", bureau_of(4)).folder
    (tmp_path / "code").write_text("lantern meadow granite oyster")
    own = "--out safe --code-file code"
    for trustee in ("h1", "h2", "h3", "h4"):
        succeed("export", office, tmp_path / trustee)
    windows.evote(f"ceremony expect h4 --as h4 {own}")
    address = f"127.0.0.1:{(port := reserved_port())}"
    with ExitStack() as stack:
        joined = []
        for trustee in ("h1", "h2", "h3"):
            line = f"-m evote ceremony join {trustee} --as {trustee} --relay {address} {own} --yes"
            joined.append(stack.enter_context(windows.start(*line.split())))
            stack.callback(joined[-1].kill)
        succeed(
            "ceremony", "relay", office, "--absent", tmp_path / "h4", "--listen", "127.0.0.1", "--port", port
        )
        for process in joined:
            printed = process.communicate(b"", DEADLINE)
            assert process.returncode == 0, printed
    succeed("export", office, tmp_path / "h4")
    windows.evote("ceremony fetch h4 --code-file code --expected", *tmp_path.glob("safe/*.expected"))
    assert "is valid" in windows.evote("ceremony check h4 --share safe/h4.share --code-file code")
    assert "no refused attempt" in windows.evote("ceremony open h1", status=1)
    kept = [file.name for file in (tmp_path / "safe").iterdir() if file.suffix != ".election"]  # a marker
    assert sorted(kept) == [f"h{n}.share" for n in range(1, 5)]


@pytest.mark.exhaustive
def test_trustee_on_windows_signs_on_a_server_guided_and_by_commands(
    windows: WindowsMachine, tmp_path: Path
) -> None:
    hosted = past_election().run_until("seal")
    hosted.exchange.advance()
    hosted.play("bruno")
    (tmp_path / "code").write_text(CODE)
    with hosted.serve():
        link = hosted.link("chloe")
        assert "--act seal" in windows.evote("sync - 'clé USB'", typed=link.encode())
        windows.evote(
            "sign 'clé USB' --code-file code --share", *tmp_path.glob("state/elections/*/chloe.share")
        )
        assert "Sent: inbox/chloe/sign-seal.json" in windows.evote("sync", link, "clé USB")
        hosted.exchange.advance()
        hosted.play("bruno")
        with closing(windows.console("trustee")) as console:
            console.answer_hidden("Paste your link (hidden):", link)
            console.answer_hidden("(hidden):", CODE)
            console.answer("Do you sign it? (yes/no)", "yes")
            console.see("Nothing else is due now.")
            assert console.end() == 0, console.text
    assert hosted.token("chloe") not in console.text
    assert hosted.stage == "scheduled"
