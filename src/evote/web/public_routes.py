# SPDX-License-Identifier: GPL-3.0-or-later
"""Routes that need no voter sign-in: election, receipts, references, codes and turnout.

Spec: WEB-1, WEB-5
"""

from __future__ import annotations

from dataclasses import asdict, replace
from typing import Annotated

from fastapi import APIRouter, Path
from starlette.requests import Request

from evote.encoding import encode_base64url
from evote.record.reference import parse_code
from evote.web.schemas import (
    CodeAnswer,
    ContestTurnout,
    ElectionAnswer,
    FoundAnswer,
    HourAnswer,
    ReceiptAnswer,
    ReferenceAnswer,
    ReferenceQuestion,
    TurnoutAnswer,
    ballot_body,
    error_responses,
    json_body,
)
from evote.web.service import Body, CurrentService
from evote.web.voter_routes import receipt_answer

router = APIRouter(tags=["everybody"])
CodeText = Annotated[str, Path(max_length=40, examples=["DJJK-XMZX-XEQE"])]


@router.get("/election", responses=error_responses())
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


@router.post("/receipt", responses=error_responses(404, 415), openapi_extra=ballot_body())
async def receipt(service: CurrentService, body: Body) -> ReceiptAnswer:
    """Return the receipt of a ballot in the box to whoever holds its bytes, signed in or not, until closing."""
    found = await service.call(service.box.receipt, body, absent="BOX-6")
    return receipt_answer(found, service.host)


@router.post("/reference", responses=error_responses(400, 415), openapi_extra=json_body(ReferenceQuestion))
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


@router.get("/code/{code}", responses=error_responses(400))
async def find_code(service: CurrentService, code: CodeText) -> CodeAnswer:
    """Return every published ballot with a short code; a code is a label, never evidence."""
    wanted = parse_code(code)
    ballots = await service.read_log(service.box.find, wanted)
    if not await service.is_public(record=True):
        ballots = tuple(replace(ballot, index=-1) for ballot in ballots)
    return CodeAnswer.make(
        code=wanted, ballots=tuple(FoundAnswer.make(**asdict(ballot)) for ballot in ballots)
    )


@router.get("/turnout", responses=error_responses(401, 403))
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
