# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-12: the voters' web API over a `Board`."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import httpx
import pytest
from fastapi import FastAPI
from fastapi.middleware.cors import CORSMiddleware

from evote import Choice, Contest, ParameterError, PublicElection, Slot, encrypt_ballot
from evote._core.manifest.candidate_checks import without_candidates
from evote._core.record.attendance import AttendanceNote
from evote.web import create_app
from evote.web._board.box import BoardBox
from support.asgi import AsgiTransport
from support.board_election import CLOSES, COUNCIL, OPENS, BoardElection, make_draft
from support.forgery import refused
from support.served_board import ServedBoard, refusal, serve_board  # noqa: F401 - a fixture

HOUR = OPENS + 3600
COMMITTEE = {"Committee": "chair"}


def with_audience(audience: str) -> BoardElection:
    draft = make_draft(times=[HOUR])
    return BoardElection.opened(draft.replace(publication=draft.publication.replace(audience=audience)))


@pytest.fixture
def served(serve_board) -> ServedBoard:
    return serve_board(with_audience("bureau"))


def cast(served: ServedBoard, voter: str) -> dict:
    return served.visitor(voter).post("ballot", content=served.vote.encrypt(voter)).raise_for_status().json()


def test_voter_casts_with_nothing_but_the_api_and_finds_the_ballot_in_the_record(served) -> None:
    voter = served.visitor("voter-a")
    anybody = served.visitor()
    files = [anybody.get(f"{name}.json").content for name in ("seal", "manifest", "keys")]
    election = PublicElection.from_bytes(*files, election=served.board.election.id)
    assert voter.get("voter").json() == {"contests": {"council": "not voted"}}
    answer = voter.post("slot", json={"contest": "council"}).json()
    slot = Slot.from_answer(answer, contest="council", voter="voter-a")
    ballot = encrypt_ballot(election, slot, Choice.list("green")).to_bytes()
    assert refusal(anybody.post("receipt", content=ballot)) == (404, "BOX-6")

    receipt = voter.post("ballot", content=ballot).json()
    assert receipt["url"].startswith("https://vote.test/r")
    assert voter.post("ballot", content=ballot).json() == receipt
    assert anybody.post("receipt", content=ballot).json() == receipt
    assert voter.get("voter").json() == {"contests": {"council": "voted"}}
    question = {"reference": receipt["reference"]}
    assert anybody.post("reference", json=question).json()["presence"] == "pending"

    assert served.vote.finish()["council"]["green"] == 1
    served.set_time(CLOSES)
    assert anybody.post("reference", json=question).json()["index"] > 0
    assert len(anybody.post("code", json={"code": receipt["code"]}).json()["ballots"]) == 1
    assert refusal(anybody.post("receipt", content=ballot)) == (404, "BOX-6")
    for name, data in served.board.record.items():
        assert anybody.get(f"record/{name}").content == data


def test_refused_casts_get_the_statuses_of_the_api(served) -> None:
    ballot = served.vote.encrypt("voter-a")
    cast(served, "voter-a")
    assert refusal(served.visitor().post("ballot", content=ballot)) == (401, "WEB-4")
    assert refusal(served.visitor("stranger").post("ballot", content=ballot)) == (403, "BOX-7")
    assert refusal(served.visitor("stranger").get("voter")) == (403, "BOX-7")
    assert refusal(served.visitor("voter-a").post("ballot", content=ballot)) == (409, "BOX-7")
    assert served.visitor("voter-b").post("ballot", content=b"{}").status_code == 422
    served.set_time(CLOSES)
    assert refusal(served.visitor("voter-b").post("ballot", content=ballot)) == (403, "BOX-8")


def test_proof_of_voting_is_the_registers_note(served) -> None:
    assert refusal(served.visitor("voter-a").get("voter/attendance/council")) == (404, "BOX-7")
    cast(served, "voter-a")
    note = served.visitor("voter-a").get("voter/attendance/council").content
    found = AttendanceNote.from_note(note, served.board.election)
    assert (found.voter, found.contest, found.minute) == ("voter-a", "council", OPENS)
    assert refusal(served.visitor("stranger").get("voter/attendance/council")) == (403, "BOX-7")


def test_turnout_is_the_committees_until_the_closing(served) -> None:
    assert served.visitor().get("turnout").status_code == 403
    for number, voter in enumerate(("voter-a", "voter-b"), 1):
        cast(served, voter)
        assert served.visitor().get("turnout", headers=COMMITTEE).json()["contests"][0]["voted"] == number
    served.vote.finish()
    served.set_time(CLOSES)
    (contest,) = served.visitor().get("turnout").json()["contests"]
    assert (contest["registered"], contest["voted"]) == (3, 2)


def test_contest_without_candidates_is_named_apart_from_the_status(serve_board) -> None:
    empty = without_candidates(Contest.of_lists("Empty", {"Red": ["Cy"], "Pink": ["Di"]}, seats=1))
    box = BoardBox(serve_board(BoardElection.opened(make_draft(COUNCIL, empty))).board)
    assert box.status("voter-a") == {"council": "not voted"}
    assert box.without_candidates("voter-a") == ("empty",)
    assert box.without_candidates("stranger") == ()


def test_every_route_answers_before_the_seal_without_a_failure(serve_board, caplog) -> None:
    ballot = BoardElection.opened().encrypt("voter-a")
    voter = serve_board(BoardElection()).visitor("voter-a")
    assert voter.get("voter").status_code == 200
    assert voter.post("slot", json={"contest": "council"}).status_code == 200
    assert voter.get("voter/attendance/council").status_code == 404
    routes = ("election", "seal.json", "manifest.json", "keys.json", "record/checkpoint", "turnout")
    responses = [
        *(voter.get(route, headers=COMMITTEE) for route in routes),
        voter.post("code", json={"code": "DJJK-XMZX-XEQE"}),
        voter.post("ballot", content=ballot),
        voter.post("receipt", content=ballot),
        voter.post("reference", json={"reference": "A" * 159}),
    ]
    assert [(response.status_code, response.json()["error"]) for response in responses] == [
        (403, "NotOpen")
    ] * len(responses)
    assert not caplog.records


def test_election_route_follows_the_phases_and_an_extension(serve_board) -> None:
    served = serve_board(BoardElection(), OPENS - 60)

    def shown() -> tuple[str, int, int]:
        answer = served.visitor().get("election").json()
        return answer["phase"], answer["closes"], answer["amendments"]

    served.vote.ask_trustees(OPENS - 60)
    assert shown() == ("sealed", CLOSES, 0)
    served.set_time(OPENS)
    assert shown() == ("open", CLOSES, 0)
    cast(served, "voter-a")
    later = CLOSES + 60
    served.board.extend_vote(later, OPENS, reason="An outage.")
    served.vote.ask_once(OPENS)
    assert shown() == ("open", later, 1)
    assert served.visitor().get("record/amendments/1.json").status_code == 200
    served.set_time(later)
    assert shown() == ("closing", later, 1)
    served.vote.ask_once(later)
    assert shown() == ("closed", later, 1)
    served.vote.finish(later)
    assert shown() == ("tallied", later, 1)


def test_other_origin_cannot_use_a_sign_in_under_the_sites_permissive_cors(served) -> None:
    site = FastAPI()
    site.add_middleware(CORSMiddleware, allow_origins=["*"], allow_credentials=True, allow_headers=["*"])
    site.mount("/vote", served.voter_app)
    headers = {"Member": "voter-a", "Content-Type": "application/json", "Origin": "https://blog.vote.test"}
    browser = httpx.Client(
        transport=AsgiTransport(site), base_url="https://vote.test/vote/v1", headers=headers
    )
    ballot = served.vote.encrypt("voter-a")
    for relation in ("same-site", "cross-site"):
        browser.headers["Sec-Fetch-Site"] = relation
        assert refusal(browser.post("ballot", content=ballot)) == (403, "WEB-4")
        assert refusal(browser.post("slot", json={"contest": "council"})) == (403, "WEB-4")
        assert refusal(browser.get("voter")) == (403, "WEB-4")
        assert refusal(browser.get("record/checkpoint", headers=COMMITTEE)) == (403, "WEB-4")
        assert browser.get("election").status_code == 200
    assert not served.board.has_voted("voter-a", "council")
    browser.headers["Sec-Fetch-Site"] = "same-origin"
    assert browser.post("ballot", content=ballot).status_code == 200


def test_header_evote_for_casts_for_nobody(served) -> None:
    voter = served.visitor("voter-a")
    voter.headers["Evote-For"] = "voter-b"
    assert refusal(voter.post("slot", json={"contest": "council"})) == (403, "PRX-3")
    assert refusal(voter.post("ballot", content=served.vote.encrypt("voter-b"))) == (403, "PRX-3")
    assert served.vote.rows("voted/") == []


@pytest.mark.parametrize("option", [{"record": "election/record"}, {"sequencer": True}], ids=str)
def test_record_or_sequencer_is_refused_with_a_board(option) -> None:
    with refused(ParameterError, "BBD-12"):
        create_app(BoardElection().board, authenticate=lambda _: "", host="vote.test", **option)


def test_log_is_for_the_committee_alone_until_the_closing_is_signed(served) -> None:
    receipt = cast(served, "voter-a")
    anybody = served.visitor()
    for now in (HOUR, CLOSES):
        served.set_time(now)
        assert anybody.post("reference", json={"reference": receipt["reference"]}).json()["index"] == -1
        assert [
            found["index"] for found in anybody.post("code", json={"code": receipt["code"]}).json()["ballots"]
        ] == [-1]
        log = [name for name in served.board.record if name.startswith(("checkpoint", "tile/", "ballots/"))]
        for name in log:
            assert refusal(anybody.get(f"record/{name}")) == (403, "WEB-5")
            assert anybody.get(f"record/{name}", headers=COMMITTEE).status_code == 200
        assert anybody.get("record/drill.json").status_code == 200
    served.vote.ask_once(CLOSES)
    assert anybody.get("record/checkpoint").status_code == 200


def test_earlier_partial_tile_is_still_served_and_nothing_outside_the_record(serve_board) -> None:
    served = serve_board(with_audience("public"))
    earlier = {name: data for name, data in served.board.record.items() if name.startswith("tile/")}
    cast(served, "voter-a")
    served.set_time(HOUR)
    anybody = served.visitor()
    anybody.get("election")
    assert earlier
    for name, data in earlier.items():
        assert name not in served.board.record
        assert anybody.get(f"record/{name}").content == data
    for name in ("tile/0/000.p/200", "close.json", "state", "%2e%2e/acts/close.json"):
        assert anybody.get(f"record/{name}").status_code == 404
