# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-10: the trustees' web API over a `Board`. Their own commands use it in test_board_trustee_commands.py."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import json
from unittest.mock import Mock

import pytest

from evote import ParameterError, StateError
from evote._core.record.key_share import ShareDestruction, sign_statement
from evote._core.record.remarks import MAX_OWN_REMARKS_CHARACTERS
from evote._core.record.tally import DecryptionShare
from evote.manifest import Contest
from evote.office.documents import render
from evote.software import read_trustee_page
from evote.testing import play_trustees
from support import simulator
from support.board_election import CLOSES, COUNCIL, OPENS, BoardElection, make_draft
from support.forgery import refused
from support.served_board import ServedBoard, refusal, serve_board  # noqa: F401 - a fixture

JURY = Contest.of_lists("Jury", {"Blue": ["Cem"], "Green": ["Dee"]}, seats=1)
LATER = CLOSES + 3600


@pytest.fixture
def served(serve_board) -> ServedBoard:
    vote = BoardElection.opened()
    vote.cast("voter-a")
    return serve_board(vote)


@pytest.fixture
def closed(serve_board) -> ServedBoard:
    """A vote with two sums, which awaits their decryption."""
    vote = BoardElection.opened(make_draft(COUNCIL, JURY))
    vote.cast("voter-a", "blue", "council")
    vote.cast("voter-a", "green", "jury")
    vote.ask_once(CLOSES)
    return serve_board(vote, CLOSES)


@pytest.fixture
def counted(served) -> ServedBoard:
    """A vote whose minutes await signatures."""
    served.vote.ask_once(CLOSES)
    served.vote.ask_once(CLOSES)
    served.set_time(CLOSES)
    return served


def remark(served: ServedBoard, trustee: str, text: str):
    return served.link(trustee).post("remarks", json={"text": text})


def final_remarks(served: ServedBoard) -> list[str]:
    served.vote.finish()
    return json.loads(served.board.record["minutes.json"])["remarks"].splitlines()


def destruction(served: ServedBoard, trustee: str, signer: str) -> bytes:
    bare = ShareDestruction.make(
        election=served.board.election.id, trustee=trustee, time=CLOSES, signature=b"", method="by-hand"
    )
    return sign_statement(bare, served.vote.shares[signer].signing_key).to_bytes()


def test_new_token_revokes_the_former_one_and_neither_is_stored(served) -> None:
    clerk = served.token("clerk")
    former = served.board.issue_token("chair")
    assert served.bearer(former).get("state").status_code == 200
    token = served.board.issue_token("chair")
    for wrong in (former, token[:-1], ""):
        assert refusal(served.bearer(wrong).get("state")) == (401, "RMT-19")
    assert served.bearer(token).get("state").json()["you"]["id"] == "chair"
    assert served.bearer(clerk).get("state").json()["you"]["id"] == "clerk"
    assert token not in repr(served.vote.backup())


def test_token_is_refused_for_a_stranger(served) -> None:
    with refused(ParameterError, "RMT-19"):
        served.board.issue_token("voter-a")


def test_link_shows_the_page_only_in_a_test_election(serve_board) -> None:
    trial = serve_board(BoardElection()).bearer("")
    real = serve_board(BoardElection.in_real_mode()).bearer("")
    assert trial.get("https://vote.test/").content == read_trustee_page()
    assert "<script" not in real.get("https://vote.test/").text
    assert real.get("https://vote.test/trustee.html").content == read_trustee_page()


def test_state_gives_each_duty_from_the_seal_to_the_end(serve_board) -> None:
    served = serve_board(BoardElection(), OPENS - 60)

    def perform(stage: str, duty: dict[str, str], now: int) -> None:
        served.set_time(now)
        awaited = ["chair", "clerk", "observer"]
        for trustee in ("chair", "clerk"):
            state = served.state(trustee)
            assert (state["stage"], state["duties"], state["awaited"]) == (stage, [duty], awaited)
            assert served.post(trustee, served.files_of(trustee, now)) == [204]
            awaited.remove(trustee)

    perform("seal", {"step": "sign", "act": "seal"}, OPENS - 60)
    perform("opening", {"step": "sign", "act": "open"}, OPENS - 60)
    assert served.state()["stage"] == "scheduled"
    served.set_time(OPENS)
    served.board.extend_vote(LATER, OPENS, reason="An outage.")
    perform("voting", {"step": "sign", "act": "amend-1"}, OPENS)
    assert served.state()["vote"]["closes"] == LATER
    served.vote.cast("voter-a")
    perform("closing", {"step": "sign", "act": "close"}, LATER)
    perform("decryption", {"step": "decrypt", "act": ""}, LATER)
    perform("minutes", {"step": "sign", "act": "minutes"}, LATER)
    assert served.state()["stage"] == "ended"


def test_link_posts_only_its_own_files(closed) -> None:
    chair = closed.link("chair")
    data = closed.files_of("clerk", CLOSES)["inbox/clerk/council.json"]
    before = closed.vote.backup()
    assert refusal(chair.put("inbox/clerk/council.json", content=data)) == (403, "RMT-19")
    assert refusal(chair.put("inbox/council.json", content=data)) == (422, "EXC-2")
    for name in ("state", "council", "senate.json"):
        assert refusal(chair.put(f"inbox/{name}", content=data)) == (409, "EXC-2")
    assert closed.vote.backup() == before


def test_link_cannot_post_another_trustees_signature(counted) -> None:
    (data,) = counted.files_of("clerk", CLOSES).values()
    assert refusal(counted.link("chair").put("inbox/sign-minutes.json", content=data)) == (422, "EXC-2")
    assert counted.state()["signers"] == []


def test_link_reads_the_public_rows_and_no_private_one(closed) -> None:
    closed.post("clerk", closed.files_of("clerk", CLOSES))
    chair = closed.link("chair")
    listing = chair.get("files").json()
    assert listing.keys() == {"ceremony/keys.json", *closed.board.public}
    for name, data in closed.board.public.items():
        assert chair.get(f"files/{name}").content == data
        assert listing[name]["size"] == len(data)
    for name in (*closed.vote.store["private"], "record/%2e%2e/state", "record/a%00b"):
        assert chair.get(f"files/{name}").status_code == 404
    assert not [name for name in listing if "shares/" in name]


def test_routes_for_what_a_board_lacks_are_absent(served) -> None:
    chair = served.link("chair")
    responses = [
        *map(chair.get, ("share", "circle/invitation", "circle/1/commit", "circle/1/commit/1")),
        chair.post("circle/invitation"),
        *(chair.put(route, json={}) for route in ("key", "circle/1/commit/1")),
    ]
    assert {response.status_code for response in responses} == {404}
    assert chair.post("attendance").status_code == 409  # without voting codes, as in a folder


def test_signature_on_a_lapsed_extension_is_not_acknowledged(served) -> None:
    served.board.extend_vote(LATER, OPENS, reason="An outage.")
    assert served.post("chair", served.files_of("chair", OPENS)) == [204]
    late = served.files_of("clerk", OPENS)
    served.set_time(CLOSES)
    for _ in ("while it is still proposed", "once it is dropped"):
        assert served.post("clerk", late) == [422]
    assert served.board.election.amendments == ()


def test_signature_on_a_replaced_extension_is_not_acknowledged(served) -> None:
    served.board.extend_vote(LATER + 60, OPENS, reason="An outage.")
    stale = served.files_of("observer", OPENS)
    served.board.extend_vote(LATER, OPENS, reason="An outage.")
    beyond_the_quorum = served.files_of("observer", OPENS)
    assert served.post("observer", stale) == [422]
    served.vote.ask_once(OPENS)
    assert served.post("observer", stale) == [422]
    assert served.post("observer", beyond_the_quorum) == [204]


def test_shares_come_one_at_a_time_in_any_order(closed) -> None:
    chair_council, chair_jury = closed.files_of("chair", CLOSES).items()
    clerk_council, clerk_jury = closed.files_of("clerk", CLOSES).items()
    late = closed.files_of("observer", CLOSES)
    for trustee, file in (("chair", chair_jury), ("clerk", clerk_council), ("chair", chair_jury)):
        assert closed.post(trustee, dict([file])) == [204]
        assert closed.state()["awaited"] == ["chair", "clerk", "observer"]
    assert closed.post("chair", dict([chair_council])) == [204]
    assert closed.state()["awaited"] == ["clerk", "observer"]
    assert closed.post("clerk", dict([clerk_jury])) == [204]
    assert closed.state()["stage"] == "minutes"
    assert closed.post("observer", late) == [204, 204]
    assert closed.vote.rows("inbox/") == []
    assert closed.vote.finish() == {"council": {"blue": 1, "green": 0}, "jury": {"blue": 0, "green": 1}}


def test_invalid_share_is_refused_at_once_and_not_stored(closed) -> None:
    files = closed.files_of("chair", CLOSES)
    council, jury = files.values()
    relabelled = DecryptionShare.from_bytes(jury).replace(unit="council").to_bytes()
    before = closed.vote.rows("")
    for data in (council[:-1], jury, relabelled):
        assert closed.post("chair", {"inbox/council.json": data}) == [422]
    assert closed.vote.rows("") == sorted([*before, "token/chair"])
    assert closed.post("chair", files) == [204, 204]
    assert "chair" not in closed.state()["awaited"]


def test_share_before_the_count_is_refused(served) -> None:
    assert refusal(served.link("chair").put("inbox/council.json", content=b"{}")) == (409, "SUM-3")


def test_remarks_from_the_closing_on_reach_the_minutes_and_are_never_removed(served) -> None:
    assert refusal(remark(served, "chair", "Too early.")) == (409, "MIN-2")
    served.set_time(CLOSES)
    served.board.advance(CLOSES)
    for text in ("It rained.", "It rained.\n[Clerk] I agree."):
        assert remark(served, "chair", text).status_code == 204
    for text in ("It rained.", ""):
        assert refusal(remark(served, "chair", text)) == (409, "MIN-2")
    served.vote.ask_once(CLOSES)
    served.vote.ask_once(CLOSES)
    assert remark(served, "clerk", "It snowed.").status_code == 204
    assert served.state()["remarks"] == [
        {"trustee": "chair", "text": "It rained.\n[Clerk] I agree."},
        {"trustee": "clerk", "text": "It snowed."},
    ]
    assert final_remarks(served) == ["[Chair] It rained.", "[Chair] [Clerk] I agree.", "[Clerk] It snowed."]
    assert served.state()["remarks_closed"]
    assert refusal(remark(served, "observer", "Too late.")) == (409, "MIN-2")


def test_new_remark_voids_the_signatures_and_a_repeated_one_does_not(counted) -> None:
    remark(counted, "observer", "It rained.")
    signature = counted.files_of("chair", CLOSES)
    counted.post("chair", signature)
    remark(counted, "observer", "It rained.")
    assert counted.state()["signers"] == ["chair"]
    remark(counted, "observer", "It rained.\nIt snowed.")
    assert counted.state()["signers"] == []
    assert counted.post("chair", signature) == [422]


def sign(served: ServedBoard, *trustees: str) -> None:
    for trustee in trustees:
        assert served.post(trustee, served.files_of(trustee, CLOSES)) == [204]


def test_colleagues_signature_changes_no_file(counted) -> None:
    before = counted.link("observer").get("files").json()
    sign(counted, "chair", "clerk")
    assert counted.link("observer").get("files").json() == before
    assert counted.state("observer")["signers"] == ["chair", "clerk"]


def test_objection_after_a_quorum_reaches_the_minutes_and_the_last_signature_ends_them(counted) -> None:
    counted.token("observer")
    sign(counted, "chair", "clerk")
    state = counted.state("observer")
    assert (state["duties"], state["awaited"]) == ([{"step": "sign", "act": "minutes"}], ["observer"])
    assert remark(counted, "observer", "I object.").status_code == 204
    sign(counted, "chair", "clerk", "observer")
    minutes = json.loads(counted.board.record["minutes.json"])
    assert (minutes["remarks"], len(minutes["signatures"])) == ("[Observer] I object.", 3)


def test_absent_trustee_delays_the_end_by_a_day_from_the_last_quorum(counted) -> None:
    counted.token("observer")
    sign(counted, "chair", "clerk")
    assert counted.board.advance(CLOSES + 3600, remarks="It rained.") == "trustees"
    counted.set_time(LATER)
    sign(counted, "chair", "clerk")
    assert counted.board.advance(LATER + 86_399) == "trustees"
    assert counted.board.advance(LATER + 86_400) == "ended"
    assert refusal(remark(counted, "observer", "Too late.")) == (409, "MIN-2")


def test_only_the_chair_ends_the_wait(counted) -> None:
    counted.token("observer")
    sign(counted, "chair", "clerk")
    assert [counted.state(one)["duties"] for one in ("chair", "clerk")] == [[{"step": "end", "act": ""}], []]
    assert counted.link("clerk").post("end").status_code == 403
    assert counted.link("chair").post("end").status_code == 204
    assert counted.state()["stage"] == "ended"


def test_act_is_fixed_before_a_checkpoint_over_it_is_signed(counted, monkeypatch) -> None:
    counted.token("observer")
    sign(counted, "chair", "clerk")
    late = counted.files_of("observer", CLOSES)
    with monkeypatch.context() as patch:
        patch.setattr("evote.board.last_signatures.end_record", Mock(side_effect=ConnectionError))
        with pytest.raises(ConnectionError):
            counted.board.end_log()
        act = counted.board.public["acts/minutes.json"]
        counted.board.receive(late)
        assert refusal(remark(counted, "observer", "Too late.")) == (409, "MIN-2")
    assert counted.board.advance(CLOSES) == "ended"
    assert counted.board.record["minutes.json"] == act


def test_played_trustees_end_minutes_that_wait(counted) -> None:
    counted.token("observer")
    sign(counted, "chair", "clerk")
    draft = make_draft()
    play_trustees(counted.board, simulator.dealt(draft.parameters, draft.policy, draft.mode)[0], CLOSES)
    assert "end.json" in counted.board.record


def test_remarks_are_limited_for_each_trustee(counted) -> None:
    lines = [f"Line {number}." for number in range(31)]
    for count in range(21, 31):
        assert remark(counted, "chair", "\n".join(lines[:count])).status_code == 204
    assert refusal(remark(counted, "chair", "\n".join(lines))) == (409, "MIN-2")
    assert refusal(remark(counted, "clerk", "x" * (MAX_OWN_REMARKS_CHARACTERS + 1))) == (409, "MIN-2")
    assert refusal(remark(counted, "clerk", "A bell: \a")) == (422, "ENC-5")
    assert remark(counted, "clerk", "Mine.").status_code == 204
    assert len(final_remarks(counted)) == 31


def test_remark_cannot_void_the_needed_signature_of_a_trustee_who_has_destroyed_their_share(counted) -> None:
    counted.post("chair", counted.files_of("chair", CLOSES))
    statement = destruction(counted, "chair", signer="chair")
    assert counted.link("chair").put("inbox/destroyed.json", content=statement).status_code == 204
    assert refusal(remark(counted, "observer", "Now you need me.")) == (409, "MIN-2")
    assert counted.state()["signers"] == ["chair"]


def test_statement_of_destruction_is_refused_before_the_minutes(served) -> None:
    statement = destruction(served, "chair", signer="chair")
    assert refusal(served.link("chair").put("inbox/destroyed.json", content=statement)) == (409, "KEY-12")


def test_statement_of_destruction_is_verified_and_stays_private(counted) -> None:
    chair = counted.link("chair")
    own = destruction(counted, "chair", signer="chair")
    counted.vote.finish()
    public = dict(counted.board.public)
    for trustee, check in (("chair", "KEY-12"), ("clerk", "EXC-2")):
        wrong = destruction(counted, trustee, signer="clerk")
        assert refusal(chair.put("inbox/destroyed.json", content=wrong)) == (422, check)
    assert counted.state("chair")["duties"] == [{"step": "destroy", "act": ""}]
    assert chair.put("inbox/destroyed.json", content=own).status_code == 204
    assert counted.state("chair")["duties"] == []
    assert counted.state("clerk")["duties"] == [{"step": "destroy", "act": ""}]
    assert dict(counted.board.public) == public


def test_minutes_are_a_draft_and_then_final_and_each_version_is_rendered_once(counted, monkeypatch) -> None:
    render_printout = render.render_printout

    def as_html(printout, language, *, pdf):
        if pdf:
            raise StateError("typst is not installed.", check="DOC-4")
        return render_printout(printout, language, pdf=False)

    monkeypatch.setattr(render, "render_printout", as_html)
    monkeypatch.setattr(render, "render_trustees_minutes", Mock(wraps=render.render_trustees_minutes))
    chair = counted.link("chair")
    assert refusal(chair.get("minutes/final")) == (409, "DOC-4")
    first = chair.get("minutes/draft").raise_for_status().text
    assert chair.get("minutes/draft").text == first
    remark(counted, "chair", "It rained.")
    draft = chair.get("minutes/draft").text
    assert "It rained." in draft
    counted.vote.finish()
    assert refusal(chair.get("minutes/draft")) == (409, "DOC-4")
    final = chair.get("minutes/final").text
    assert "It rained." in final
    assert final != draft
    assert render.render_trustees_minutes.call_count == 3


@pytest.mark.parametrize(
    ("table", "row"),
    [
        ("public", "record/sums/council.json"),
        ("public", "record/checkpoint"),
        ("private", "documents"),
        ("private", "state"),
    ],
)
def test_damaged_row_is_no_verdict_on_a_share(closed, table, row) -> None:
    files = closed.files_of("chair", CLOSES)
    closed.token("chair")
    rows = closed.vote.store[table]
    good = rows[row]
    rows[row] = good[:-1]
    assert closed.post("chair", files) == [503, 503]
    rows[row] = good
    assert closed.post("chair", files) == [204, 204]


def test_damaged_act_is_no_verdict_on_a_signature(counted) -> None:
    signature = counted.files_of("chair", CLOSES)
    counted.vote.store["public"]["acts/minutes.json"] += b" "
    assert counted.post("chair", signature) == [503]


def test_damaged_share_that_came_earlier_is_no_verdict_on_the_next_and_is_taken_again(closed) -> None:
    council, jury = closed.files_of("chair", CLOSES).items()
    closed.post("chair", dict([jury]))
    (row,) = closed.vote.rows("inbox/")
    closed.vote.store["private"][row] = b"{}"
    assert closed.post("chair", dict([council])) == [204]
    assert "chair" in closed.state()["awaited"]
    assert closed.post("chair", dict([jury])) == [204]
    assert "chair" not in closed.state()["awaited"]


def test_request_to_end_the_log_is_refused_until_a_quorum_has_signed(counted) -> None:
    assert refusal(counted.link("chair").post("end")) == (409, "RMT-18")
    counted.vote.finish()
    assert counted.link("chair").post("end").status_code == 204
