# SPDX-License-Identifier: GPL-3.0-or-later
"""Every path of the web API (WEB-1), who may use it (WEB-4, WEB-5, WEB-9), and its errors (WEB-6)."""

from __future__ import annotations

import gzip
import hashlib
import threading
from functools import partial
from unittest.mock import Mock
from urllib.parse import quote

import httpx
import pytest

from evote import Office, PublicElection
from evote._core.crypto.signed_notes import NoteKey, open_note
from evote._core.encoding.base64url import encode_base64url
from evote._core.record import paths
from evote._core.record.amendments import HoursChange, ResumeChange, SuspendChange
from evote.ballot.receipt_qr_code import reference_url
from evote.box import BallotBox, Phase
from evote.errors import EncodingError, ParameterError, StorageError, VerificationError
from evote.web import AnotherVoter, Hook, RequestRefused, verify_same_voter
from support import honest_server as office
from support.simulator import OPENS
from support.voter_client import check_receipt
from support.web_api import HOST


def refusal(answer: httpx.Response) -> tuple[int, str, str]:
    """Return status, class and check of a refusal, which has three fields and no more."""
    assert set(answer.json()) == {"error", "check", "message"}
    return answer.status_code, answer.json()["error"], answer.json()["check"]


def test_voter_can_cast_ballot_and_find_it_through_web_api(site) -> None:
    ada = site.device("ada")
    assert ada.get("/voter").json() == {"contests": {"one": "not voted", "two": "not voted"}}
    ballot = ada.encrypt("one", "a")
    assert ada.get("/voter").json()["contests"]["one"] == "in progress"
    receipt = ada.cast(ballot)
    assert ada.get("/voter").json()["contests"] == {"one": "voted", "two": "not voted"}

    verdict = site.device().post("/reference", {"reference": str(receipt.reference)}).json()
    assert (verdict["signature"], verdict["presence"], verdict["index"]) == (True, "pending", -1)
    site.box.publish(forced=True)
    verdict = site.device().post("/reference", {"reference": str(receipt.reference)}).json()
    assert (verdict["presence"], verdict["contest"], verdict["section"]) == (
        "found",
        "Contest one",
        "Section all",
    )
    assert verdict["index"] == -1  # its place in a log that is not public would tell how many there are
    found = site.device().post("/code", {"code": receipt.code.lower()}).json()
    assert found["code"] == receipt.code
    assert [(one["contest"], one["index"]) for one in found["ballots"]] == [("one", -1)]


def test_cancelled_vote_takes_no_ballot_and_says_so_for_a_receipt(site) -> None:
    ada, office = site.device("ada"), Office(site.folder, clock=site.clock)
    receipt, late = ada.cast(ada.encrypt("one", "a")), ada.encrypt("two", "a")
    office.cancel_vote(reason="A list was left out.")
    office.amend()
    assert refusal(ada.post("/ballot", late.to_bytes())) == (403, "NotOpen", "CAN-4")
    assert ada.get("/election").json()["phase"] == "cancelled"
    verdict = ada.post("/reference", {"reference": str(receipt.reference)}).json()
    assert (verdict["cancelled"], verdict["presence"]) == (True, "unknown")


def test_request_from_page_of_another_voter_returns_412(site_of) -> None:
    """Ada's page is still open when Bea signs in beside it."""
    site = site_of(authenticate=lambda request: request.headers["session"])
    page = site.device()
    page.http.headers.update({"session": "ada", "Evote-Voter": "ada"})
    ballot = page.encrypt("one", "a")
    page.http.headers["session"] = "bea"
    for answer in (
        page.post("/ballot", ballot.to_bytes()),
        page.post("/slot", {"contest": "two"}),
        page.get("/voter"),
        page.get("/voter/attendance/one"),
    ):
        assert refusal(answer) == (412, "AnotherVoter", "WEB-9")
        assert "somebody else is signed in" in answer.text.lower()
    assert site.box.turnout() == {"one": 0, "two": 0}
    assert site.box.status("bea") == {"one": "not voted", "two": "not voted"}
    page.http.headers["session"] = "ada"
    page.cast(ballot)
    assert site.box.status("ada")["one"] == "voted"


def test_voter_header_accepts_percent_encoded_unicode_id(site_of) -> None:
    site = site_of(authenticate=lambda _: "Zoé 1/2")
    for named, status in (
        (quote("Zoé 1/2", safe=""), 403),
        (quote("Zoe 1/2"), 412),
        ("", 412),
        ("%zz%ff", 412),
    ):
        assert site.device().get("/voter", headers={"Evote-Voter": named}).status_code == status


def test_verify_same_voter_raises_on_mismatched_voter_header() -> None:
    verify_same_voter("Zoé", None)
    verify_same_voter("Zoé", "Zo%C3%A9")
    with pytest.raises(AnotherVoter) as caught:
        verify_same_voter("Zoé", "Zoe")
    assert isinstance(caught.value, RequestRefused)
    assert caught.value.check == "WEB-9"


def test_authentication_hook_may_be_any_callable_returning_awaitable(site_of) -> None:
    async def look_up(voter: str) -> str:
        return voter

    hook: Hook = partial(lambda voter, _: look_up(voter), "dan")
    assert site_of(authenticate=hook).device().get("/voter").json() == {"contests": {"two": "not voted"}}


@pytest.mark.on_disk
def test_api_serves_seal_manifest_and_keys_identical_to_record(site) -> None:
    for name in ("seal.json", "manifest.json", "keys.json"):
        answer = site.device().get(f"/{name}", headers={"Accept-Encoding": "identity"})
        data = (site.folder / "record" / name).read_bytes()
        assert answer.content == data
        assert answer.headers["content-type"] == "application/json"
        assert answer.headers["cache-control"] == "public, no-cache"
        tag = answer.headers["etag"]
        assert tag == f'"{encode_base64url(hashlib.sha256(data).digest())}"'
        for sent in (tag, f'"other", W/{tag}'):
            again = site.device().get(f"/{name}", headers={"If-None-Match": sent})
            assert (again.status_code, again.content) == (304, b"")
        assert site.device().get(f"/{name}", headers={"If-None-Match": '"other"'}).status_code == 200


def test_sealed_documents_are_compressed_once_for_clients_that_accept_gzip(site, monkeypatch) -> None:
    monkeypatch.setattr(gzip, "compress", compress := Mock(wraps=gzip.compress))
    device = site.device()
    for name in ("/manifest.json", "/keys.json"):
        for refusing in ("", "br", "gzip;q=0", "br, gzip ; q=0.000"):
            plain = device.get(name, headers={"Accept-Encoding": refusing})
            assert "content-encoding" not in plain.headers
        for accepting in ("gzip", "br, GZIP;q=0.5"):
            packed = device.get(name, headers={"Accept-Encoding": accepting})
            assert (packed.headers["content-encoding"], packed.content) == ("gzip", plain.content)
            assert int(packed.headers["content-length"]) < len(plain.content)
        tag = packed.headers["etag"]
        again = device.get(name, headers={"Accept-Encoding": "gzip", "If-None-Match": tag})
        assert (again.status_code, again.headers["etag"], tag) == (304, tag, f"W/{plain.headers['etag']}")
        assert {one.headers["vary"] for one in (plain, packed, again)} == {"Accept-Encoding"}
    assert compress.call_count == 2


def test_sealed_documents_follow_a_new_seal(site, monkeypatch) -> None:
    device, former = site.device(), site.box.public
    assert device.get("/seal.json").content == former.seal.to_bytes()
    seal = former.seal.replace(reason="A list was withdrawn.")
    resealed = Mock(id=hashlib.sha256(seal.to_bytes()).digest(), seal=seal)
    monkeypatch.setattr(BallotBox, "public", resealed)
    assert device.get("/seal.json").content == seal.to_bytes()


def test_election_endpoint_returns_phase_and_timetable(site) -> None:
    answer = site.device().get("/election").json()
    hours = site.box.public.manifest.timetable
    assert answer["phase"] == "open"
    assert (answer["mode"], answer["audience"], answer["amendments"]) == ("TEST", "bureau", 0)
    assert answer["id"] == encode_base64url(site.box.public.id)
    assert answer["event"] == site.box.public.manifest.event
    assert (answer["opens"], answer["closes"], answer["grace_ends"]) == (
        hours.opens,
        hours.closes,
        hours.grace_ends,
    )


@pytest.mark.on_disk
def test_api_reports_suspended_contest_and_rejects_its_ballots(site) -> None:
    ada = site.device("ada")
    ballot = ada.encrypt("one")
    assert ada.get("/election").json()["suspended"] == []

    def amend(change) -> None:
        office.amend(site.folder, change, site.clock.now, "a name is wrong")

    hours = site.box.public.timetable
    amend(HoursChange.make(closes=hours.closes + 600, grace_ends=hours.grace_ends + 600))
    amend(SuspendChange.make(contests=("one",)))
    answer = ada.get("/election").json()
    assert (answer["phase"], answer["suspended"], answer["closes"]) == ("open", ["one"], hours.closes + 600)
    assert (answer["amendments"], answer["grace_ends"]) == (2, hours.grace_ends + 600)
    assert site.device().get(f"/record/{paths.amendment_path(2)}").status_code == 200
    refused = ada.post("/ballot", ballot.to_bytes())
    assert refusal(refused) == (403, "NotOpen", "BOX-16")
    assert "a name is wrong" in refused.json()["message"]
    assert refusal(ada.post("/slot", {"contest": "one"})) == (403, "NotOpen", "BOX-16")
    ada.cast(ada.encrypt("two"))
    amend(ResumeChange.make(contests=()))
    assert ada.get("/election").json()["suspended"] == []
    ada.cast(ballot)


def test_every_api_response_has_security_headers(site) -> None:
    """WEB-7."""
    urls = ("/election", "/voter", "/nothing", "/turnout", "/record/nothing")
    for answer in [site.device("ada").get(path) for path in urls]:
        assert answer.headers["cache-control"] == "no-store"
        assert answer.headers["x-content-type-options"] == "nosniff"
        assert answer.headers["referrer-policy"] == "no-referrer"
        assert answer.headers["content-security-policy"] == "default-src 'none'; frame-ancestors 'none'"


def test_unauthenticated_voter_request_returns_401(site) -> None:
    nobody, ada = site.device(), site.device("ada")
    ballot = ada.encrypt("one")
    assert refusal(nobody.get("/voter")) == (401, "NotSignedIn", "WEB-4")
    assert refusal(nobody.post("/slot", {"contest": "one"})) == (401, "NotSignedIn", "WEB-4")
    assert refusal(nobody.post("/ballot", ballot.to_bytes())) == (401, "NotSignedIn", "WEB-4")
    assert refusal(nobody.get("/voter/attendance/one")) == (401, "NotSignedIn", "WEB-4")
    ada.cast(ballot)


def test_authentication_hook_returning_falsy_value_denies_access(site_of) -> None:
    for nobody in ("", None, False, 0):
        site = site_of(authenticate=lambda _, found=nobody: found, bureau=lambda _, found=nobody: found)
        assert refusal(site.device("ada").get("/voter")) == (401, "NotSignedIn", "WEB-4")
        assert refusal(site.bureau().get("/turnout")) == (403, "BureauOnly", "WEB-5")


def test_hook_http_exception_keeps_status_and_hides_detail(site_of) -> None:
    from starlette.exceptions import HTTPException

    async def refuse(request):
        status = int(request.headers["authorization"].split()[1])
        raise HTTPException(status, "ada is a secret", headers={"WWW-Authenticate": "Bearer"})

    site = site_of(authenticate=refuse)
    answer = site.device("401").get("/voter")
    assert refusal(answer) == (401, "NotSignedIn", "WEB-4")
    assert answer.headers["www-authenticate"] == "Bearer"
    answer = site.device("429").get("/voter")
    assert answer.status_code == 429
    assert "secret" not in answer.text


def test_voter_not_on_roll_gets_403(site) -> None:
    assert refusal(site.device("eve").get("/voter")) == (403, "NotEligible", "BOX-7")
    assert refusal(site.device("eve").post("/slot", {"contest": "one"})) == (403, "NotEligible", "BOX-7")
    assert refusal(site.device("dan").post("/slot", {"contest": "one"})) == (403, "NotEligible", "BOX-7")
    assert refusal(site.device("ada").post("/slot", {"contest": "none"})) == (400, "ParameterError", "BOX-7")
    assert refusal(site.device("dan").get("/voter/attendance/one")) == (403, "NotEligible", "BOX-7")


def test_second_ballot_returns_409_and_resent_first_returns_receipt(site) -> None:
    ada = site.device("ada")
    first, second = ada.encrypt("one", "a"), ada.encrypt("one", "b")
    receipt = ada.cast(first)
    assert refusal(ada.post("/ballot", second.to_bytes())) == (409, "AlreadyVoted", "BOX-7")
    assert ada.cast(first) == receipt


def test_receipt_endpoint_returns_receipt_of_cast_ballot_without_sign_in(site) -> None:
    ada, nobody = site.device("ada"), site.device()
    ballot = ada.encrypt("one", "a")
    assert nobody.post("/receipt", ballot.to_bytes()).status_code == 404
    assert site.box.turnout()["one"] == 0
    assert ada.cast(ballot) == check_receipt(ballot, nobody.post("/receipt", ballot.to_bytes()))


def test_invalid_ballot_returns_422_with_rule_id(site) -> None:
    ada, bea = site.device("ada"), site.device("bea")
    good = ada.encrypt("one", "a")
    proof = good.ballot.proof
    crooked = good.ballot.replace(proof=proof.replace(z=proof.z[::-1])).to_bytes()
    assert refusal(ada.post("/ballot", crooked)) == (422, "InvalidBallot", "SEL-4")
    assert refusal(ada.post("/ballot", good.to_bytes() + b" ")) == (422, "InvalidBallot", "ENC-1")
    assert refusal(ada.post("/ballot", b"\xff")) == (422, "InvalidBallot", "ENC-5")
    ada.cast(good)
    assert refusal(bea.post("/ballot", good.to_bytes())) == (422, "InvalidBallot", "BAL-4")
    assert bea.get("/voter").json()["contests"]["one"] != "voted"


def test_ballot_post_without_json_content_type_returns_415(site) -> None:
    ada = site.device("ada")
    ballot = ada.encrypt("one", "a")
    for kind in ("text/plain", "application/x-www-form-urlencoded", "multipart/form-data", ""):
        answer = ada.post("/ballot", ballot.to_bytes(), **{"Content-Type": kind})
        assert refusal(answer) == (415, "WrongMediaType", "WEB-1")
    answer = ada.post("/ballot", ballot.to_bytes(), **{"Content-Type": "Application/JSON; charset=utf-8"})
    check_receipt(ballot, answer)


def test_malformed_api_request_returns_400_404_or_405(site) -> None:
    ada = site.device("ada")
    for body in (
        b"",
        b"{}",
        b'{"contest":"one","more":1}',
        b'{"contest":"one","contest":"one"}',
        b'{"contest":1}',
        b"[]",
    ):
        assert refusal(ada.post("/slot", body)) == (400, "EncodingError", "ENC-5")
    assert ada.post("/slot", b' {"contest": "one"}\n').status_code == 200
    assert refusal(ada.post("/reference", {"reference": "x" * 1001})) == (400, "EncodingError", "ENC-5")
    assert refusal(ada.post("/code", {"code": "AAAA-AAAA-AAAB"})) == (400, "ParameterError", "REF-5")
    assert refusal(ada.post("/code", {"code": "A" * 41}))[:2] == (400, "EncodingError")
    assert refusal(ada.get("/code/DJJK-XMZX-XEQE")) == (404, "NotFound", "WEB-1")  # access logs would keep it
    assert refusal(ada.get("/voter/attendance/No Contest")) == (400, "RequestRefused", "WEB-1")
    for path in ("/nothing", "/election/"):
        assert refusal(ada.get(path)) == (404, "NotFound", "WEB-1")
    assert refusal(ada.http.put("/ballot")) == (405, "MethodNotAllowed", "WEB-1")


def test_api_rejects_ballot_started_after_closing_time(site) -> None:
    ada = site.device("ada")
    ballot = ada.encrypt("one")
    grace = site.box.public.manifest.timetable.closes
    site.clock.now = grace
    assert ada.get("/election").json()["phase"] == "grace"
    bea = site.device("bea")
    assert refusal(bea.post("/ballot", bea.encrypt("one").to_bytes())) == (403, "NotOpen", "BOX-8")
    ada.cast(ballot)
    site.box.close_vote()
    assert ada.get("/election").json()["phase"] == "closed"
    assert refusal(bea.post("/ballot", bea.encrypt("one").to_bytes())) == (403, "NotOpen", "BOX-8")


def test_attendance_endpoint_returns_note_signed_by_register(site) -> None:
    ada = site.device("ada")
    assert refusal(ada.get("/voter/attendance/one")) == (404, "NotFound", "BOX-7")
    ada.cast(ada.encrypt("one"))
    answer = ada.get("/voter/attendance/one")
    assert answer.headers["content-type"] == "text/plain; charset=utf-8"
    key = NoteKey.from_text(site.box.public.seal.register_key)
    text = open_note(answer.content, [key]).splitlines()
    assert (text[0], text[3], text[4]) == ("evote/attendance/v1", "one", "ada")
    assert refusal(ada.get("/voter/attendance/two")) == (404, "NotFound", "BOX-7")


def test_turnout_endpoint_is_bureau_only_until_closing(site_of) -> None:
    for audience in ("bureau", "public"):  # the audience of the log, not of the counters
        site = site_of(audience)
        for voter in ("ada", "bea"):
            device = site.device(voter)
            device.cast(device.encrypt("one"))
        assert refusal(site.device().get("/turnout")) == (403, "BureauOnly", "WEB-5")
        assert refusal(site.device("ada").get("/turnout")) == (403, "BureauOnly", "WEB-5")
        one, two = site.bureau().get("/turnout").json()["contests"]
        assert (one["contest"], one["registered"], one["voted"], two["voted"]) == ("one", 3, 2, 0)
        assert [hour["voted"] for hour in one["hours"]] == [2]
        site.clock.now = site.box.public.manifest.timetable.closes
        site.box.close_vote()
        assert site.device().get("/turnout").json()["contests"][0]["voted"] == 2


def test_bureau_endpoints_return_403_without_bureau_hook(site_of) -> None:
    site = site_of(bureau=None)
    assert refusal(site.bureau().get("/turnout")) == (403, "BureauOnly", "WEB-5")
    assert refusal(site.bureau().get("/record/checkpoint")) == (403, "BureauOnly", "WEB-5")


@pytest.mark.on_disk
def test_reference_lookup_on_damaged_log_returns_503(site) -> None:
    ada = site.device("ada")
    receipt = ada.cast(ada.encrypt("one"))
    (site.folder / "record" / "checkpoint").write_bytes(b"nothing\n")
    answer = ada.post("/reference", {"reference": str(receipt.reference)})
    assert answer.status_code == 503
    assert answer.json()["error"] == "Unavailable"
    assert answer.headers["retry-after"]
    assert str(site.folder) not in answer.text


@pytest.mark.parametrize(("failures", "status"), [(3, 200), (4, 503)])
def test_reference_lookup_returns_503_after_four_failed_attempts(site, monkeypatch, failures, status) -> None:
    ada = site.device("ada")
    receipt = ada.cast(ada.encrypt("one"))
    verdict = site.box.check_reference(str(receipt.reference))
    outcomes = [*[StorageError("The log is being written.")] * failures, verdict]
    monkeypatch.setattr(BallotBox, "check_reference", Mock(side_effect=outcomes))
    assert ada.post("/reference", {"reference": str(receipt.reference)}).status_code == status


@pytest.mark.resilience
@pytest.mark.on_disk
def test_reference_lookup_during_publication_never_gives_wrong_verdict(site_of) -> None:
    """Readers and the writer share no lock: a reader that meets both looks again, or says that it cannot answer."""
    site = site_of(served=True)
    devices = [site.device(voter) for voter in ("ada", "bea", "cyd")]
    receipts = [devices[0].cast(devices[0].encrypt("one"))]
    over = threading.Event()
    answers = []

    def read() -> None:
        reader = site.device()
        while not over.is_set():
            answers.append(reader.post("/reference", {"reference": str(receipts[0].reference)}))

    thread = threading.Thread(target=read)
    thread.start()
    try:
        for device in devices[1:]:
            site.box.publish(forced=True)
            receipts.append(device.cast(device.encrypt("one")))
        site.box.publish(forced=True)
    finally:
        over.set()
        thread.join()
    answers.append(site.device().post("/reference", {"reference": str(receipts[0].reference)}))
    assert {answer.status_code for answer in answers} <= {200, 503}
    said = [answer.json()["presence"] for answer in answers if answer.status_code == 200]
    assert set(said) <= {"pending", "found"}
    assert said == sorted(said, reverse=True)  # pending, then found, and never back
    assert said[-1] == "found"


def test_authentication_hook_returning_integer_gives_500_with_hint(site_of) -> None:
    site = site_of(authenticate=lambda _: 7, bureau=lambda _: 7)
    answer = site.device("ada").get("/voter")
    assert (answer.status_code, "id on the roll as text" in answer.json()["message"]) == (500, True)
    assert refusal(site.bureau().get("/turnout")) == (403, "BureauOnly", "WEB-5")


def test_api_returns_voter_section_and_weight_and_same_receipt_as_ballot_box(site) -> None:
    dan = site.device("dan")
    slot = dan.post("/slot", {"contest": "two"}).json()
    assert (slot["contest"], slot["section"], slot["weight"]) == ("two", "y", 3)
    ballot = dan.encrypt("two").to_bytes()
    answer, receipt = dan.post("/ballot", ballot).json(), site.box.receipt(ballot)
    assert answer == {
        "reference": str(receipt.reference),
        "code": receipt.code,
        "publish_by": OPENS + 3600 + 600,
        "url": reference_url(receipt.reference, HOST),
    }


def test_receipt_url_is_below_the_path_of_the_host(site_of) -> None:
    dan = site_of(host="http://localhost:8000/votes/agm/").device("dan")
    answer = dan.post("/ballot", dan.encrypt("two").to_bytes()).json()
    assert answer["url"] == f"http://localhost:8000/votes/agm/r#{answer['reference']}"


def test_turnout_endpoint_lists_hours_chronologically(site, monkeypatch) -> None:
    monkeypatch.setattr(BallotBox, "turnout_by_hour", lambda _: {"one": {OPENS + 3600: 2, OPENS: 5}})
    one, two = site.bureau().get("/turnout").json()["contests"]
    assert one["hours"] == [{"start": OPENS, "voted": 5}, {"start": OPENS + 3600, "voted": 2}]
    assert (two["registered"], two["hours"]) == (4, [])


def test_turnout_and_log_become_public_only_after_closing(site, monkeypatch) -> None:
    nobody = site.device()
    for phase in Phase:
        monkeypatch.setattr(BallotBox, "phase", phase)
        expected = 200 if phase in (Phase.CLOSED, Phase.TALLIED, Phase.CANCELLED) else 403
        for path in ("/turnout", "/record/checkpoint"):
            assert nobody.get(path).status_code == expected, (phase, path)


def test_origin_decides_for_a_browser_that_sends_no_fetch_metadata(site_of) -> None:
    """WEB-4"""
    ada = site_of(host="vote.example.org:443/agm", origins=["https://app.example.org"]).device("ada")

    def status(origin: str, host: str) -> int:
        ada.http.headers.update({"Origin": origin, "Host": host})
        return ada.get("/voter").status_code

    for host in ("vote.example.org", "backend:8000"):  # a proxy may rewrite it
        assert status("https://vote.example.org", host) == status("https://app.example.org", host) == 200
        for origin in (
            "https://blog.example.org",
            "http://vote.example.org",
            "https://vote.example.org:8443",
            "null",
        ):
            assert status(origin, host) == 403
    assert status("https://alias.example.org", "alias.example.org") == 200


@pytest.mark.parametrize("relation", ["same-site", "cross-site"])
def test_only_a_named_origin_may_use_a_sign_in(site_of, relation: str) -> None:
    """WEB-4"""
    for origins in ([], ["https://App.example.org:443/"]):
        site = site_of(**({"origins": origins} if origins else {}))
        ada, bureau = site.device("ada"), site.bureau()
        ballot = ada.encrypt("one")
        for origin in ("https://blog.example.org", "https://app.example.org.evil.test", "null", ""):
            for device in (ada, bureau):
                device.http.headers.update({"Sec-Fetch-Site": relation, "Origin": origin})
            for answer in (ada.post("/ballot", ballot.to_bytes()), ada.get("/voter"), bureau.get("/turnout")):
                assert refusal(answer) == (403, "AnotherOrigin", "WEB-4")
            assert ada.get("/election").status_code == 200
        assert not any(site.box.turnout().values())
    ada.http.headers["Origin"] = "https://app.example.org"
    assert ada.post("/ballot", ballot.to_bytes()).status_code == 200


@pytest.mark.parametrize(
    "origins",
    ["https://a.org", ["*"], ["null"], ["a.org"], ["https://*.a.org"], ["https://a.org/vote"], [None]],
)
def test_what_is_no_list_of_origins_is_refused(site_of, origins) -> None:
    with pytest.raises(ParameterError) as caught:
        site_of(origins=origins)
    assert caught.value.check == "WEB-4"


def test_election_is_fetched_with_its_amendments_even_without_a_served_record(site_of) -> None:
    site = site_of(record=None)
    hours, ada = site.box.public.timetable, site.device("ada")
    change = HoursChange.make(closes=hours.closes + 600, grace_ends=hours.grace_ends + 600)
    office.amend(site.folder, change, site.clock.now, "a power cut")
    assert ada.get("/record/amendments/1.json").status_code == 200
    assert ada.get("/record/amendments/2.json").status_code == 404
    fetched = PublicElection.fetch(lambda path: ada.get(path).content, election=site.box.public.id)
    assert fetched.timetable.closes == hours.closes + 600


def test_fetch_needs_the_announced_id_and_a_number_of_amendments(site) -> None:
    device = site.device()

    def fetch(election: bytes, answer: bytes = b'{"amendments":0}') -> None:
        PublicElection.fetch(
            lambda path: answer if path == "election" else device.get(path).content, election=election
        )

    with pytest.raises(ParameterError):
        fetch(b"")
    with pytest.raises(VerificationError):
        fetch(bytes(32))
    for answer in (b"<html>", b"[]", b"{}", b"[" * 100_000, b'{"amendments":true}', b'{"amendments":9999}'):
        with pytest.raises(EncodingError):
            fetch(site.box.public.id, answer)
