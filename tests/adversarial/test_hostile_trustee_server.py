# SPDX-License-Identifier: GPL-3.0-or-later
"""RMT-20: a trustee's client against a server that lies, fails, or changes its files meanwhile."""

from __future__ import annotations

import json
import random
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import Any
from unittest.mock import ANY, Mock

import pytest
from click.testing import CliRunner, Result

from evote import Trustee
from evote._core.record.key_share import KeyShareFile
from evote.cli import main
from evote.errors import (
    BoardInconsistency,
    CouldNotCheck,
    ParameterError,
    StateError,
    StorageError,
    WrongFile,
)
from evote.keys.dealer import deal_keys
from evote.office import RemoteElection, prepare_duty
from evote.office.remote_client import file_listing
from evote.office.remote_client.http_connection import Answer
from evote.office.remote_client.remote_election import Synced
from evote.office.remote_client.server_state import parse_state
from evote.office.trustee.proposal import read_verified_closing
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.files import try_lock, write_durably
from evote.verify.report import no_progress
from support.hosted import CODE, HostedElection
from support.remote_in_process import LINK, TOKEN, FileServer, answering, answering_with
from support.scripted_terminal import ScriptedTerminal
from support.trustees_on_a_call import past_election

Files = dict[str, bytes]
SIGNATURE = "inbox/alice/sign-close.json"


def offered(hosted: HostedElection) -> Files:
    seat = hosted.seat("alice")
    return {name: seat.read_file(name) for name in seat.files()}


@pytest.fixture(scope="module")
def exports(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Files]:
    """What an honest server offers at some stages; then a second box under the same seal, and Alice's share."""
    hosted, found = past_election(tmp_path_factory.mktemp("server")), {}
    for stage in ("drill", "opening", "voting"):
        found[stage] = offered(hosted.run_until(stage))
    second = hosted.copy_to(tmp_path_factory.mktemp("second"))
    found["decryption"] = offered(hosted.run_until("decryption"))
    with pytest.MonkeyPatch.context() as patch:  # for trustees who have not seen the first box
        patch.setenv("EVOTE_STATE_HOME", str(tmp_path_factory.mktemp("state")))
        found["second box"] = offered(second.run_until("decryption", votes=("together", "together")))
    return found | {"share": {"alice.share": hosted.share_file("alice").read_bytes()}}


@pytest.fixture
def server(exports: dict[str, Files]) -> Iterator[FileServer]:
    with answering(server := FileServer(exports["voting"])):
        yield server


@pytest.fixture
def copy() -> StoragePath:
    return StoragePath(MemoryStorage()) / "copy"


def sync(copy: Any) -> Synced:
    with RemoteElection(LINK) as election:
        return election.sync(copy)


def visible(copy: Any) -> Files:
    return {name: data for name, data in read_files(copy).items() if not name.startswith(".sync/")}


def as_json(value: object) -> Answer:
    return Answer(200, json.dumps(value).encode())


def refusal(status: int, message: str = "No.") -> Answer:
    return Answer(status, json.dumps({"message": message, "check": "ACT-8"}).encode())


def run(*arguments: object, **options: Any) -> Result:
    return CliRunner().invoke(main, list(map(str, arguments)), catch_exceptions=False, **options)


# The link


@pytest.mark.parametrize(
    "link",
    [
        *(LINK[:-1], LINK + "A", TOKEN, LINK.replace("/#", "#"), LINK.replace("https", "ftp"), ""),
        *(
            f"{start}/#{TOKEN}"
            for start in ("http://vote.test", "http://127.0.0.1.vote.test", "https://a@vote.test")
        ),
        *(f"https://vote.test{rest}/#{TOKEN}" for rest in (":0", ":99999", "/a b", "/a\r\nHost: b", "/?a=")),
    ],
)
def test_unusable_link_is_refused_without_being_quoted(link: str) -> None:
    with pytest.raises(ParameterError) as raised:
        RemoteElection(link)
    assert raised.value.check == "RMT-20"
    assert TOKEN[:12] not in str(raised.value)


@pytest.mark.parametrize("host", ["127.0.0.1:8000", "localhost", "[::1]:8000"])
def test_plain_http_is_accepted_on_loopback(host: str) -> None:
    assert RemoteElection(f" <http://{host}/#{TOKEN}>\n").address == f"http://{host}/"


@pytest.mark.usefixtures("server")
def test_link_comes_from_argument_environment_or_pipe_and_is_never_kept(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("EVOTE_STATE_HOME", "state")
    good = [
        run("sync", LINK, "a"),
        run("sync", "a", env={"EVOTE_LINK": LINK}),
        run("sync", "-", "a", input=LINK),
    ]
    bad = [run("sync", LINK), run("sync", "a", LINK), run("sync", LINK[:-1]), run("ceremony", "join", LINK)]
    assert [result.exit_code for result in (*good, *bad)] == [0, 0, 0, 2, 2, 2, 2]
    assert "a is up to date; 0 files were downloaded." in good[1].output
    assert not any(TOKEN[:12] in result.output for result in (*good, *bad))
    assert TOKEN[:12] not in repr(read_files(tmp_path))
    assert run("ceremony", "join", "--relay", LINK, "--yes").exit_code == 1


@pytest.mark.parametrize(
    ("answer", "kind", "check"),
    [
        (Answer(401, b""), StateError, "RMT-19"),
        (Answer(401, b'{"message": "", "check": "RMT-19"}'), StateError, "RMT-19"),
        (Answer(401, b'{"message": "", "check": "RMT-17"}'), CouldNotCheck, "RMT-17"),
        (Answer(404, b"<html>"), StateError, "RMT-20"),
        (Answer(307, b""), CouldNotCheck, "RMT-20"),
        (Answer(503, b""), CouldNotCheck, "RMT-20"),
        (Answer(200, b"[" * 100_000), CouldNotCheck, "RMT-20"),
        (refusal(403, f"\x1b[2J{TOKEN}" + "x" * 9000), StateError, "ACT-8"),
    ],
)
def test_server_failure_becomes_one_short_clean_error(
    server: FileServer, answer: Answer, kind, check: str
) -> None:
    server.answers["state"] = answer
    with pytest.raises(kind) as raised:
        RemoteElection(LINK).state()
    text = str(raised.value)
    assert (raised.value.check, len(server.requests)) == (check, 1)
    assert text.isprintable()
    assert TOKEN not in text
    assert len(text) < 1100


# Names, sizes and counts


@pytest.mark.parametrize(
    "name",
    [
        *("../outside", "/etc/outside", "record/../../outside", "record/..", "record//a", "record/a\\..\\b"),
        *(
            "private/log.key",
            "ceremony/alice.share",
            ".sync/index.json",
            "record/C:a",
            "record/a.",
            "record/a\n",
        ),
        *("record", "record/SEAL.json", "record/seal.json/a", "record/" + "a" * 240, "record" + "/a" * 9),
        *("inbox/a", "record/desktop.ini", "record/é", "record/a?b", "record/%2e%2e"),
    ],
)
def test_listing_with_unsafe_name_is_refused_before_any_download(server: FileServer, copy, name: str) -> None:
    server.files[name] = b"x"
    with pytest.raises(CouldNotCheck):
        sync(copy)
    assert set(read_files(copy.parent)) <= {"copy/.sync/index.json", "copy/.sync/lock"}


@pytest.mark.parametrize(
    "listing",
    [
        {"record/a": {"size": (64 << 20) + 1, "tag": "a"}},
        {"record/a": {"size": -1, "tag": "a"}},
        {"record/a": {"size": 1, "tag": "a" * 129}},
        {f"record/{number}": {"size": 0, "tag": "a"} for number in range(301)},
        [],
    ],
)
def test_listing_beyond_limits_is_refused(server: FileServer, copy, listing: object, monkeypatch) -> None:
    monkeypatch.setattr(file_listing, "MAX_FILES", 300)
    server.answers["files"] = as_json(listing)
    with pytest.raises(CouldNotCheck):
        sync(copy)
    assert server.requests == [("GET", "state"), ("GET", "files")]


@pytest.mark.parametrize(
    ("gibibytes", "words"),
    [
        (257, "257 GiB, but at most 256 GiB .* evote export"),
        (60, "60 GiB, but .* has room for .* larger disk"),
    ],
)
def test_download_that_is_too_large_names_its_limit(
    server: FileServer, copy, gibibytes, words, monkeypatch
) -> None:
    monkeypatch.setattr("shutil.disk_usage", lambda _folder: Mock(free=50 << 30))
    files = {f"record/{number}": {"size": 64 << 20, "tag": "a"} for number in range(16 * gibibytes)}
    server.answers["files"] = as_json(files)
    with pytest.raises(CouldNotCheck, match=words):
        sync(copy)
    assert server.requests == [("GET", "state"), ("GET", "files")]


def test_mutated_state_and_listing_are_parsed_or_refused(server: FileServer) -> None:
    chance, refused = random.Random(1), 0
    server.state |= {"duties": [{"step": "sign", "act": "seal"}], "remarks": [{"trustee": "a", "text": "b"}]}
    values = [None, True, -1, 1e999, "", "../a", "\ud800", [], [[]], [{}], {}, {"id": 1}]
    for document, parse in (
        (server.state, lambda data: parse_state(data, str)),
        (dict(list(server.listing().items())[:2]), file_listing.parse_listing),
    ):
        for _ in range(400):
            place = changed = json.loads(json.dumps(document))
            while True:
                key = chance.choice(list(place) if isinstance(place, dict) else range(len(place)))
                if not place[key] or not isinstance(place[key], dict | list) or chance.random() < 0.4:
                    break
                place = place[key]
            place[key] = chance.choice(values)
            try:
                parse(json.dumps(changed).encode())
            except CouldNotCheck:
                refused += 1
    assert refused > 600


def test_texts_and_ids_of_the_state_are_safe_to_print_and_to_use_as_names(server: FileServer) -> None:
    server.state["alerts"] = ["a\x1b[2J\nb"]
    assert RemoteElection(LINK).state().alerts == ("a\\x1b[2J b",)
    server.state["you"]["id"] = "../alice"
    with pytest.raises(CouldNotCheck):
        RemoteElection(LINK).state()


@pytest.mark.parametrize("change", [{"id": "bruno"}, {"role": "station"}])
def test_link_cannot_become_somebody_elses_during_a_session(server: FileServer, change: dict) -> None:
    """Alice, taken for Bruno, would not be asked for Bruno's fingerprint (RMT-11)."""
    election = RemoteElection(LINK)
    election.state()
    server.state["you"] |= change
    with pytest.raises(StateError, match="somebody else's"):
        election.state()


# The copy


def test_update_downloads_only_what_changed_or_was_damaged(server: FileServer, exports, copy) -> None:
    assert (sync(copy).received, sync(copy).received) == (len(server.files), 0)
    write_durably(copy / "record" / "keys.json", b"damaged")
    write_durably(copy / "alice.share", b"mine")
    server.files, server.requests = exports["decryption"], []
    sync(copy)
    assert visible(copy) == server.files | {"alice.share": b"mine"}
    changed = {name for name, data in server.files.items() if exports["voting"].get(name) != data}
    assert {route[6:] for _, route in server.requests if "/" in route} == {*changed, "record/keys.json"}


def test_files_that_change_during_the_download_are_not_mixed(server: FileServer, exports, copy) -> None:
    server.answers["files/record/seal.json"] = lambda: setattr(server, "files", exports["decryption"])
    sync(copy)
    assert visible(copy) == exports["decryption"]


@pytest.mark.parametrize("lie", ["too long", "never the same", "half published", "unsealed"])
def test_unsettled_server_leaves_copy_as_it_was_and_gives_no_verdict(
    server: FileServer, exports, copy, lie
) -> None:
    sync(copy)
    server.files, versions = dict(exports["decryption"]), count()
    if lie == "too long":
        server.answers["files/record/close.json"] = Answer(200, bytes(1 << 20))
    elif lie == "never the same":
        server.answers["files"] = lambda: server.files.update({"acts/a": b"%d" % next(versions)})
    elif lie == "half published":
        server.files["record/checkpoint"] = exports["voting"]["record/checkpoint"]
    else:
        server.files = exports["drill"]
    with pytest.raises(CouldNotCheck):
        sync(copy)
    assert visible(copy) == exports["voting"]


class FailingStorage(MemoryStorage):
    """Fails for good at the change whose number is `left`."""

    left = -1

    def _counted(change: Callable[..., None]) -> Callable[..., None]:  # noqa: N805
        def counted(self: FailingStorage, *arguments: Any, **options: Any) -> None:
            if self.left == 0:
                raise OSError(5, "failed")
            self.left -= 1
            change(self, *arguments, **options)

        return counted

    write, move, remove = map(_counted, (MemoryStorage.write, MemoryStorage.move, MemoryStorage.remove))


def test_crash_at_any_step_never_leaves_a_mixed_record_or_loses_a_post(
    server: FileServer, exports, copy
) -> None:
    def record_of(files: Files) -> Files:
        return {name: data for name, data in files.items() if name.startswith("record/")}

    sync(copy)
    before = read_files(copy) | {SIGNATURE: b"too early"}
    server.files, server.answers[SIGNATURE] = exports["decryption"], refusal(409)
    for step in count():
        storage = FailingStorage(before)
        storage.left = step
        with suppress(StorageError):
            sync(storage)
            break
        assert record_of(read_files(storage)) in ({}, record_of(before), record_of(server.files)), step
        storage.left = -1
        sync(storage)
        assert visible(storage) == server.files | {SIGNATURE: b"too early"}, step
    assert step > 20


@pytest.mark.parametrize("content", ["record/song.mp3", "private/log.key"])
@pytest.mark.usefixtures("server")
def test_folder_that_holds_something_else_is_left_alone(copy, content: str) -> None:
    write_durably(copy / content, b"mine")
    with pytest.raises(StateError):
        sync(copy)
    assert read_files(copy) == {content: b"mine"}


def test_copy_is_refused_for_another_address_while_locked_or_with_a_link(
    server: FileServer, tmp_path: Path
) -> None:
    server.files = {"manifest.json": b"{}"}
    sync(copy := tmp_path / "copy")
    with pytest.raises(StateError, match="another address"):
        RemoteElection(LINK.replace("club", "other")).sync(copy)
    with try_lock(copy / ".sync" / "lock"), pytest.raises(StateError, match="another window"):
        sync(copy)
    (copy / "acts").symlink_to(tmp_path)
    with pytest.raises(WrongFile):
        sync(copy)


def test_posts_are_sent_once_and_refused_ones_are_kept(server: FileServer, copy) -> None:
    sync(copy)
    share, invalid = "inbox/alice/council.json", "inbox/alice/checked.json"
    for name in (share, invalid, SIGNATURE, "inbox/bruno/checked.json"):
        write_durably(copy / name, b"post")
    server.answers = {invalid: refusal(422), SIGNATURE: refusal(409)}
    done = sync(copy)
    assert (done.sent, [name for name, _ in done.refused]) == ([share], [invalid, SIGNATURE])
    assert read_files(copy / ".sync" / "refused") == {invalid: b"post"}
    server.answers = {}
    assert (sync(copy).sent, sync(copy).sent) == ([SIGNATURE], [])
    server.state |= {"stage": "decryption", "awaited": ["alice"]}  # the server has lost it
    assert sync(copy).sent == [share]


def test_station_keeps_its_key_until_a_meeting_is_open_for_it(copy) -> None:
    hosted = past_election()
    with answering_with(hosted.app):
        station = RemoteElection(f"https://vote.test/#{hosted.token('station')}")
        station.sync(copy)
        keys = deal_keys(hosted.office.draft).record.to_bytes()
        write_durably(copy / "ceremony" / "keys.json", keys)
        with pytest.raises(StateError) as raised:
            station.sync(copy)
        hosted.exchange.open_key_meeting(on_laptop=True)
        done = station.sync(copy)
    assert (raised.value.check, done.sent, done.state.stage) == ("EXC-5", ["ceremony/keys.json"], "drill")
    assert hosted.read("ceremony/keys.json") == keys


def test_share_file_of_another_key_is_not_taken_from_the_server(server: FileServer, exports) -> None:
    election, file = RemoteElection(LINK), KeyShareFile.from_bytes(exports["share"]["alice.share"])
    election.store_share(file)
    assert (server.requests, election.fetch_share(file.header.keys)) == ([("PUT", "share"), ANY], None)
    for keys in (file.header.keys, bytes(32)):
        server.answers[f"share?keys={keys.hex()}"] = Answer(200, file.to_bytes())
    assert election.fetch_share(file.header.keys) == file
    with pytest.raises(CouldNotCheck):
        election.fetch_share(bytes(32))


# One history, one box


@pytest.mark.parametrize("shown", ["voting", "second box"])
def test_log_that_does_not_extend_the_copys_is_refused(server: FileServer, exports, copy, shown: str) -> None:
    server.files = exports["decryption"]
    sync(copy)
    server.files = exports[shown]
    with pytest.raises(BoardInconsistency) as raised:
        sync(copy)
    assert (raised.value.check, visible(copy)) == ("BRD-15", exports["decryption"])


def test_server_that_has_lost_an_open_vote_is_named_as_such(server: FileServer, exports, copy) -> None:
    server.files = exports["voting"]
    sync(copy)
    server.files = {name: data for name, data in exports["voting"].items() if not name.startswith("record/")}
    with pytest.raises(CouldNotCheck, match="ballots may be lost"):
        sync(copy)
    assert visible(copy) == exports["voting"]


@pytest.mark.e2e
def test_resealed_election_is_followed_but_the_old_one_never_comes_back(server: FileServer, copy) -> None:
    hosted = past_election().run_until("opening")
    server.files = old = offered(hosted)
    sync(copy)
    hosted.exchange.unfreeze()
    hosted.office.import_roll([{"voter_id": n, "name": f"V {n}", "contests": "council"} for n in range(1, 9)])
    hosted.exchange.submit(reason="Two more voters.")
    server.files = offered(hosted.run_until("opening"))
    assert server.files["record/seal.json"] != old["record/seal.json"]
    sync(copy)
    server.files = old
    with pytest.raises(BoardInconsistency) as raised:
        sync(copy)
    assert raised.value.check == "RMT-15"


@pytest.fixture
def other_fingerprint(server: FileServer, exports, tmp_path: Path, monkeypatch) -> str:
    """Give Alice her share and a copy with one box, and return the fingerprint of the other."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "state"))
    Path("alice.share").write_bytes(exports["share"]["alice.share"])
    Path("code").write_text(CODE)
    server.files = exports["decryption"]
    server.state |= {"stage": "decryption", "duties": [{"step": "decrypt", "act": ""}]}
    sync("copy")
    return read_verified_closing(
        StoragePath(MemoryStorage(exports["second box"])), 1, no_progress
    ).fingerprint


def has_decrypted() -> bool:
    return any(Path().rglob("inbox/alice/council.json"))


def test_trustee_object_decrypts_only_if_all_fingerprints_agree(other_fingerprint: str) -> None:
    alice = Trustee.open("copy", "alice.share", CODE)
    task = prepare_duty("copy", "decrypt", alice.file)
    with pytest.raises(StateError) as raised:
        alice.perform(task.with_fingerprints([task.fingerprint, other_fingerprint]))
    assert (raised.value.check, has_decrypted()) == ("RMT-11", False)
    alice.perform(task.with_mistake_declared().with_fingerprints(task.fingerprint.upper()))
    assert has_decrypted()


@pytest.mark.parametrize("role", ["trustee", "station"])
def test_decrypt_command_on_synced_copy_requires_fingerprints_and_stops_at_another(
    server: FileServer, other_fingerprint: str, role: str
) -> None:
    server.state["you"]["role"] = role  # only the server says whose link it is
    sync("copy")
    command = ("tally", "decrypt", "copy", "--share", "alice.share", "--code-file", "code", "--workers", 1)
    assert "--fingerprint none" in run(*command).output
    assert "[RMT-11]" in run(*command, "--fingerprint", other_fingerprint).output
    assert "the count stays stopped" in run(*command, "--fingerprint", "none").output
    assert not has_decrypted()


@pytest.mark.parametrize(
    "command", ["trustee --share alice.share", "tally decrypt copy --share alice.share", "tally copy"]
)
def test_second_box_stops_the_count_before_the_code_is_asked_for(
    other_fingerprint, tmp_path: Path, command
) -> None:
    terminal = ScriptedTerminal(tmp_path, *command.split(), environment={"EVOTE_LINK": LINK})
    try:
        if command == "tally copy":
            terminal.answer("(0 = back)", "alice.share")
        terminal.answer("just press Enter. >", "")  # no receipts
        terminal.answer("Bruno Petit sent, or type 'none':", "none")
        terminal.answer("Chloé Durand sent, or type 'none':", other_fingerprint)
        terminal.see("Another trustee was shown a different ballot box.")
    finally:
        terminal.close()
    assert "Activation code" not in terminal.text
    assert not has_decrypted()


def test_share_file_of_another_trustee_than_the_links_stops_the_count(
    server: FileServer, other_fingerprint, tmp_path: Path
) -> None:
    server.state["you"]["id"] = "bruno"
    terminal = ScriptedTerminal(
        tmp_path, "trustee", "--share", "alice.share", environment={"EVOTE_LINK": LINK}
    )
    try:
        assert terminal.see("is not the share file of", "or type 'none':") == "is not the share file of"
    finally:
        terminal.close()


def test_election_id_is_not_shown_for_announcing_before_the_code_vouches_for_the_key(
    server: FileServer, exports, tmp_path: Path
) -> None:
    """A server can give its own key a share file with any header; only the code tells."""
    (tmp_path / "alice.share").write_bytes(exports["share"]["alice.share"])
    server.files = exports["opening"]
    server.state |= {"stage": "opening", "duties": [{"step": "sign", "act": "open"}]}
    terminal = ScriptedTerminal(
        tmp_path, "trustee", "--share", "alice.share", environment={"EVOTE_LINK": LINK}
    )
    try:
        assert terminal.see("Activation code", "announce it") == "Activation code"
        terminal.type(CODE)
        terminal.see("announce it")
    finally:
        terminal.close()


def test_station_that_opened_no_share_shows_no_election_id_to_write_down(
    server: FileServer, tmp_path: Path
) -> None:
    server.state["you"]["role"] = "station"
    terminal = ScriptedTerminal(tmp_path, "trustee", environment={"EVOTE_LINK": LINK})
    try:
        terminal.see("Come back for the count")
    finally:
        terminal.close()
    assert "Election id" not in terminal.text
