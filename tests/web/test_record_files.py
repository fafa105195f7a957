# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may read which file of the record over HTTP, under which names, and how long it may be kept."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from evote.errors import ParameterError
from evote.storage.election.record_folder import RecordFolder
from evote.verify import audit_record
from evote.web import record_files
from support.web_api import connect, head, make_app, read_all
from web.raw_requests import RawRequest

pytestmark = pytest.mark.on_disk


def published(site) -> None:
    """Cast a ballot and publish it."""
    ada = site.device("ada")
    ada.cast(ada.encrypt("one"))
    site.box.publish(forced=True)


def files_of(site) -> list[str]:
    return sorted(RecordFolder(site.folder / "record").files())


def of_the_sealing(name: str) -> bool:
    return name in ("seal.json", "manifest.json", "keys.json", "drill.json", "README.txt") or name.startswith(
        "prof"
    )


def test_restricted_record_is_bureau_only_until_closing(site) -> None:
    published(site)
    assert any(name.startswith("ballots/") for name in files_of(site))
    for name in files_of(site):
        data = (site.folder / "record" / name).read_bytes()
        bureau = site.bureau().get(f"/record/{name}")
        assert (bureau.status_code, bureau.content) == (200, data)
        assert bureau.headers["content-length"] == str(len(data))
        assert (bureau.headers["content-type"] == "application/json") == name.endswith(".json")
        for device in (site.device(), site.device("ada")):
            answer = device.get(f"/record/{name}")
            if of_the_sealing(name):
                assert (answer.status_code, answer.content) == (200, data)
            else:
                assert (answer.status_code, answer.json()["check"]) == (403, "WEB-5")
                assert bureau.headers["cache-control"] == "no-store"
    site.clock.now = site.box.public.manifest.timetable.closes
    site.box.close_vote()
    for name in files_of(site):
        assert site.device().get(f"/record/{name}").content == (site.folder / "record" / name).read_bytes()


@pytest.mark.e2e
def test_public_record_can_be_downloaded_and_verified_anonymously(site_of, tmp_path) -> None:
    site = site_of("public")
    published(site)
    for name in files_of(site):
        answer = site.device().get(f"/record/{name}")
        target = tmp_path / "copy" / name
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(answer.content)
    assert audit_record(tmp_path / "copy", until="open").verified


def test_reference_lookup_returns_log_index_when_record_is_public(site_of) -> None:
    site = site_of("public")
    ada = site.device("ada")
    receipt = ada.cast(ada.encrypt("one"))
    site.box.publish(forced=True)
    answer = site.device().post("/reference", {"reference": str(receipt.reference)}).json()
    place = site.box.check_reference(str(receipt.reference)).index
    assert place > 0
    assert answer["index"] == place
    assert site.device().post("/code", {"code": receipt.code}).json()["ballots"][0]["index"] == place
    site.clock.now = site.box.public.manifest.timetable.closes
    site.box.close_vote()
    answer = site.device().post("/reference", {"reference": str(receipt.reference)}).json()
    assert answer["confirmed"]
    assert answer["presence_sentence"].startswith("The service says that")


def test_record_files_are_revalidated_and_full_ones_not_sent_twice(site_of) -> None:
    site = site_of("public")
    (partial,) = RecordFolder(site.folder / "record").names_in("tile/0")
    assert ".p/" in partial
    expected = {"checkpoint": "no-store", partial: "public, no-cache", "seal.json": "public, no-cache"}
    for name, caching in expected.items():
        answer = site.device().get(f"/record/{name}")
        assert (answer.status_code, answer.headers["cache-control"]) == (200, caching)
    for name in ("tile/0/000", "ballots/000"):  # what a log of 256 entries has
        (site.folder / "record" / name).write_bytes(bytes(8192))
        for election_id, status in ((site.box.public.id, 304), (bytes(32), 200)):
            answer = site.device().get(f"/record/{name}", headers={"If-None-Match": f'"{election_id.hex()}"'})
            assert (answer.status_code, answer.headers["cache-control"]) == (status, "public, no-cache")
            assert answer.headers["etag"] == f'"{site.box.public.id.hex()}"'


HOSTILE = [
    "/v1/record/../private/log.key",
    "/v1/record/..%2fprivate%2flog.key",
    "/v1/record/%2e%2e/private/log.key",
    "/v1/record/%2e%2e%2fprivate%2flog.key",
    "/v1/record/tile/../../private/log.key",
    "/v1/record/tile/0/..%2f..%2f..%2fprivate%2flog.key",
    "/v1/record//etc/passwd",
    "/v1/record/%2fetc%2fpasswd",
    "/v1/record/..\\private\\log.key",
    "/v1/record/seal.json%00",
    "/v1/record/seal.json/",
    "/v1/record/./seal.json",
    "/v1/record/professions/..%2fseal.json",
    "/v1/record/tile",
    "/v1/record/tile/0",
    "/v1/record/tile/0/000.p/2/x",
    "/v1/record/tile/0/000.p/\u0662",
    "/v1/record/.checkpoint.0123456789abcdef.tmp",
    "/v1/record/private/log.key",
    "/v1/record/",
    "/v1/record",
    "/v1/../private/log.key",
    "/private/log.key",
]


@pytest.mark.parametrize("served", [False, pytest.param(True, marks=pytest.mark.e2e)])
def test_record_route_rejects_path_traversal_and_unknown_names(site_of, served) -> None:
    site = site_of("public", served=served)
    (site.folder / "record" / ".checkpoint.0123456789abcdef.tmp").write_bytes(b"half a checkpoint")
    assert fetch(site, "/v1/record/seal.json")[0] == 200
    for path in HOSTILE:
        status, answer = fetch(site, path)
        assert status in (400, 404), path
        assert b"PRIVATE" not in answer
        assert b"evote/seal" not in answer


def fetch(site, path: str) -> tuple[int, bytes]:
    """Return status and answer for a path that no library has tidied up."""
    if not site.url:
        response = RawRequest("GET", path).send_to(site.app)
        return response.status_code, response.content
    with connect(site.url) as connection:
        connection.sendall(head("GET", path, "Connection: close"))
        answer = read_all(connection)
    return int(answer.split(b" ", 2)[1]), answer


def test_record_file_is_closed_when_client_disconnects_early(site, monkeypatch) -> None:
    opened, open_plain = [], record_files.open_plain
    monkeypatch.setattr(
        record_files, "open_plain", lambda path: opened.append(open_plain(path)) or opened[-1]
    )
    assert RawRequest("GET", "/v1/record/seal.json", reads_answer=False).send_to(site.app).content == b""
    assert [one.closed for one in opened] == [True]


def test_missing_or_non_regular_record_file_returns_404(site_of) -> None:
    site = site_of("public")
    record: Path = site.folder / "record"
    assert site.device().get("/record/end.json").status_code == 404
    (record / "end.json").mkdir()
    assert site.device().get("/record/end.json").status_code == 404
    (partial,) = RecordFolder(record).names_in("tile/0")
    assert site.device().get(f"/record/{partial}").status_code == 200
    shutil.rmtree(record / "tile")
    assert site.device().get(f"/record/{partial}").status_code == 404


def test_log_files_return_404_without_record_folder(site_of) -> None:
    site = site_of("public", record=None)
    assert site.device().get("/record/checkpoint").status_code == 404
    assert site.device().get("/seal.json").status_code == 200


def test_partial_merkle_log_tiles_of_earlier_checkpoint_are_still_served(site_of) -> None:
    site = site_of("public")
    reader = site.device()
    before = {
        name: reader.get(f"/record/{name}").content for name in files_of(site) if name.startswith("tile/")
    }
    published(site)
    assert len(before.keys() - files_of(site)) == 2
    assert {name: reader.get(f"/record/{name}").content for name in before} == before
    for name in ("0/000.p/0", "0/000.p/01", "0/000.p/200", "0/000", "0/001.p/1", "1/000.p/1"):
        assert reader.get(f"/record/tile/{name}").status_code == 404
    headers = reader.get("/record/checkpoint").headers
    assert (headers["content-type"], headers["cache-control"]) == ("text/plain; charset=utf-8", "no-store")


def test_path_that_is_not_the_record_of_the_box_is_refused_at_the_start(site_of, tmp_path: Path) -> None:
    site, other = site_of("public"), site_of("bureau")
    record = site.folder / "record"
    for wrong in (
        site.folder / "recrod",
        site.folder,
        record / "seal.json",
        tmp_path,
        other.folder / "record",
    ):
        with pytest.raises(ParameterError) as caught:
            make_app(site.folder, site.box, record=wrong)
        assert caught.value.check == "WEB-5"
    for right in (str(record), record / ".." / "record", shutil.copytree(record, tmp_path / "mirror")):
        make_app(site.folder, site.box, record=right)
