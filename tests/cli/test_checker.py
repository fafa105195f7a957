# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote checker`."""

from __future__ import annotations

import base64
import hashlib
import json
from pathlib import Path

import pytest
from bs4 import BeautifulSoup
from tests.cli.conftest import run, succeed

from evote.encoding import decode_base64url
from evote.storage.election.record_folder import RecordFolder
from evote.storage.files import read_files


def read_page(out: Path) -> tuple[dict, dict[str, str]]:
    """Return the settings, and the policy without the digests of script and style, which are checked here."""
    page = BeautifulSoup((out / "index.html").read_text(encoding="utf-8"), "html.parser")
    policy = dict(one.split(" ", 1) for one in page.select_one("meta[http-equiv]")["content"].split("; "))
    for tag in ("script", "style"):
        (content,) = page.select(f"{tag}:not([type])")
        digest = base64.b64encode(hashlib.sha256(content.string.encode()).digest()).decode()
        assert policy.pop(f"{tag}-src") == f"'sha256-{digest}'"
    return json.loads(page.select_one("#settings").string), policy


def test_checker_of_an_open_vote_is_one_file_with_the_amended_election(at, tmp_path: Path) -> None:
    folder, out = at("voted"), tmp_path / "out"
    succeed("suspend", folder, "--reason", "A test")
    succeed("amend", "apply", folder)
    pinned = RecordFolder(folder / "record").election().id.hex()
    said = succeed("checker", folder, "--out", out, "--election", pinned, "--phone", "01\u00a099 00 12 34")
    (page,) = read_files(out).values()
    assert hashlib.sha256(page).hexdigest() in said
    settings, policy = read_page(out)
    names = ("seal.json", "manifest.json", "keys.json", "amendments/1.json")
    assert [*map(decode_base64url, settings.pop("files"))] == [
        (folder / "record" / one).read_bytes() for one in names
    ]
    assert settings.pop("languages") == {}
    assert settings == {"election": pinned, "phone": "01 99 00 12 34", "closed": False, "log": "log/"}
    assert policy == {
        **dict.fromkeys(("default-src", "trusted-types", "base-uri", "form-action"), "'none'"),
        "require-trusted-types-for": "'script'",
        "connect-src": "'self'",
        "img-src": "data:",
    }


def test_checker_holds_only_the_offered_languages(stages, tmp_path: Path) -> None:
    command = ("checker", stages["sealed"], "--out", tmp_path, "--offer")
    assert "takes one of: de, es" in run(*command, "german").output
    succeed(*command, "de", "--offer", "en")
    languages = read_page(tmp_path)[0]["languages"]
    assert {code: texts["Blank vote"] for code, texts in languages.items()} == {"de": "Leere Stimme"}


def test_checker_gains_the_log_after_the_closing(stages, tmp_path: Path) -> None:
    succeed("checker", stages["sealed"], "--out", tmp_path)
    before, record = read_files(tmp_path), stages["closed"] / "record"
    assert "includes the public log" in succeed("checker", record, "--out", tmp_path)
    log = {
        f"log/{name}": data
        for name, data in read_files(record).items()
        if name.split("/")[0] in ("tile", "checkpoint", "checkpoints", "close.json")
    }
    page = before["index.html"].replace(b'"closed": false', b'"closed": true')
    assert read_files(tmp_path) == {"index.html": page} | log


def test_checker_with_a_log_address_may_connect_only_there(stages, tmp_path: Path) -> None:
    succeed("checker", stages["closed"], "--out", tmp_path, "--log", "https://vote.example.org/v1/record")
    settings, policy = read_page(tmp_path)
    assert settings["log"] == policy["connect-src"] == "https://vote.example.org/v1/record/"
    assert [*read_files(tmp_path)] == ["index.html"]


@pytest.mark.parametrize(
    ("stage", "options"),
    [
        ("ready", ()),
        ("sealed", ("--election", "0" * 64)),
        ("sealed", ("--election", "")),
        ("sealed", ("--phone", "</script>")),
        ("sealed", ("--log", "http://vote.example.org/")),
        ("sealed", ("--log", "https://vote.example.org/; img-src *")),
    ],
)
def test_checker_refuses_bad_input_and_writes_nothing(stages, tmp_path: Path, stage, options) -> None:
    result = run("checker", stages[stage], "--out", tmp_path, *options)
    assert isinstance(result.exception, SystemExit)
    assert not read_files(tmp_path)


def test_checker_spares_other_pages_and_the_record(at, tmp_path: Path) -> None:
    folder = at("sealed")
    (tmp_path / "index.html").write_text("The union's home page")
    before = read_files(tmp_path)
    for out in (tmp_path, folder / "record" / "checker"):
        assert run("checker", folder, "--out", out).exit_code == 2
    assert read_files(tmp_path) == before
