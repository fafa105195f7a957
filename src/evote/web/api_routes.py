# SPDX-License-Identifier: GPL-3.0-or-later
"""The web API's routes for signed-in voters (status, slot, cast) and for everybody (receipts, look-ups, turnout).

Spec: WEB-1, WEB-4, WEB-5
"""

from __future__ import annotations

from dataclasses import asdict, replace
from typing import Annotated

from fastapi import APIRouter, Path
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response

from evote.ballot.qr import reference_url
from evote.encoding import encode_base64url
from evote.record.reference import Receipt, parse_code
from evote.web.schemas import (
    CodeAnswer,
    ContestTurnout,
    ElectionAnswer,
    FoundAnswer,
    HourAnswer,
    ReceiptAnswer,
    ReferenceAnswer,
    ReferenceQuestion,
    SlotAnswer,
    SlotQuestion,
    TurnoutAnswer,
    VoterAnswer,
    ballot_body,
    error_responses,
    json_body,
    text_response,
)
from evote.web.service import Body, CurrentService, Voter

voter_router = APIRouter(tags=["voters"])
ContestId = Annotated[str, Path(pattern=r"^[a-z0-9](?:[a-z0-9-]{0,62}[a-z0-9])?$", examples=["cspm-2"])]
public_router = APIRouter(tags=["everybody"])
CodeText = Annotated[str, Path(max_length=40, examples=["DJJK-XMZX-XEQE"])]


@voter_router.get("/voter", responses=error_responses(400, 401, 403, 412))
async def status(service: CurrentService, voter: Voter) -> VoterAnswer:
    """Return the voter's state in each of their contests: not voted, in progress, voted."""
    return VoterAnswer.make(contests=await service.call(service.box.status, voter))


@voter_router.post(
    "/slot",
    responses=error_responses(400, 401, 403, 412, 415),
    openapi_extra=json_body(SlotQuestion),
    response_model_exclude_none=True,
)
async def slot(service: CurrentService, voter: Voter, body: Body) -> SlotAnswer:
    """Return the unit and weight of the voter's ballot, with their proof.

    While the vote is open, this marks the voter as «in progress».
    """
    contest = SlotQuestion.from_edited_text(body).contest
    found = await service.call(service.box.slot, voter, contest)
    return SlotAnswer.make(**{name: value for name, value in asdict(found).items() if found.voter or value})


@voter_router.post(
    "/ballot", responses=error_responses(400, 401, 403, 409, 412, 415, 422), openapi_extra=ballot_body()
)
async def cast(service: CurrentService, voter: Voter, body: Body) -> ReceiptAnswer:
    """Cast the voter's ballot, given as canonical bytes. The cast is atomic and final.

    The same bytes sent again give the same receipt.
    """
    return receipt_answer(await service.call(service.box.cast, voter, body), service.host)


@voter_router.get(
    "/voter/attendance/{contest}",
    responses={
        **error_responses(400, 401, 403, 404, 412),
        200: text_response(
            "A signed note.",
            "evote/attendance/v1\nvote.example.org\n…\ncspm-2\n1001\n1718180400\n\n— vote.example.org/register …\n",
            "text/plain",
        ),
    },
    response_class=Response,
)
async def attendance(service: CurrentService, voter: Voter, contest: ContestId) -> Response:
    """Return a note, signed by the register's key, that the voter has voted; it reveals nothing about the ballot."""
    note = await service.call(service.box.attendance_note, voter, contest, absent="BOX-7")
    return PlainTextResponse(note)


def receipt_answer(receipt: Receipt, host: str) -> ReceiptAnswer:
    """Convert a receipt to its response model."""
    return ReceiptAnswer.make(
        reference=str(receipt.reference),
        code=receipt.code,
        publish_by=receipt.reference.publish_by,
        url=reference_url(receipt.reference, host),
    )


@public_router.get("/election", responses=error_responses())
async def election(service: CurrentService) -> ElectionAnswer:
    """Return the election's phase, current timetable and suspended contests."""
    public = await service.election()
    manifest, hours = public.manifest, public.timetable
    return ElectionAnswer.make(
        id=encode_base64url(public.id),
        event=manifest.event,
        title=manifest.title,
        mode=manifest.mode,
        phase=await service.phase(),
        audience=manifest.publication.audience,
        opens=hours.opens,
        closes=hours.closes,
        grace_ends=hours.grace_ends,
        amendments=len(public.amendments),
        suspended=tuple(contest.id for contest in manifest.contests if public.is_suspended(contest.id)),
    )


@public_router.post("/receipt", responses=error_responses(404, 415), openapi_extra=ballot_body())
async def receipt(service: CurrentService, body: Body) -> ReceiptAnswer:
    """Return the receipt of a ballot in the box to whoever holds its bytes, signed in or not, until closing."""
    found = await service.call(service.box.receipt, body, absent="BOX-6")
    return receipt_answer(found, service.host)


@public_router.post(
    "/reference", responses=error_responses(400, 415), openapi_extra=json_body(ReferenceQuestion)
)
async def check_reference(service: CurrentService, body: Body) -> ReferenceAnswer:
    """Check a reference's signature and its ballot's presence. It is sent in the body to stay out of access logs."""
    text = ReferenceQuestion.from_edited_text(body).reference
    verdict = await service.read_log(service.box.check_reference, text)
    if not await service.is_public(record=True):
        verdict = replace(verdict, index=-1)
    return ReferenceAnswer.make(
        **asdict(verdict),
        signature_sentence=verdict.signature_sentence,
        presence_sentence=verdict.presence_sentence,
    )


@public_router.get("/code/{code}", responses=error_responses(400))
async def find_code(service: CurrentService, code: CodeText) -> CodeAnswer:
    """Return every published ballot with a short code; a code is a label, never evidence."""
    wanted = parse_code(code)
    ballots = await service.read_log(service.box.find, wanted)
    if not await service.is_public(record=True):
        ballots = tuple(replace(ballot, index=-1) for ballot in ballots)
    return CodeAnswer.make(
        code=wanted, ballots=tuple(FoundAnswer.make(**asdict(ballot)) for ballot in ballots)
    )


@public_router.get("/turnout", responses=error_responses(401, 403))
async def turnout(service: CurrentService, request: Request) -> TurnoutAnswer:
    """Return the turnout: to the bureau, and to everybody once the vote is closed."""
    if not await service.is_public(record=False):
        await service.verify_bureau(request)
    manifest = (await service.election()).manifest
    voted = await service.call(service.box.turnout)
    hours = await service.call(service.box.turnout_by_hour)
    return TurnoutAnswer.make(
        contests=tuple(
            ContestTurnout.make(
                contest=contest.id,
                registered=manifest.voters_of(contest.id),
                voted=voted[contest.id],
                hours=tuple(
                    HourAnswer.make(start=start, voted=count)
                    for start, count in sorted(hours.get(contest.id, {}).items())
                ),
            )
            for contest in manifest.contests
        )
    )
