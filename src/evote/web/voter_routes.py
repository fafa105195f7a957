# SPDX-License-Identifier: GPL-3.0-or-later
"""Voters' routes, all authenticated by the integrator's hook: status, slot, ballot and attendance note.

Spec: WEB-1, WEB-4
"""

from __future__ import annotations

from dataclasses import asdict
from typing import Annotated

from fastapi import APIRouter, Path
from starlette.responses import PlainTextResponse, Response

from evote.ballot.qr import reference_url
from evote.record.reference import Receipt
from evote.web.schemas import (
    ReceiptAnswer,
    SlotAnswer,
    SlotQuestion,
    VoterAnswer,
    ballot_body,
    error_responses,
    json_body,
    text_response,
)
from evote.web.service import Body, CurrentService, Voter

router = APIRouter(tags=["voters"])
ContestId = Annotated[str, Path(pattern=r"^[a-z0-9](?:[a-z0-9-]{0,62}[a-z0-9])?$", examples=["cspm-2"])]


@router.get("/voter", responses=error_responses(400, 401, 403, 412))
async def status(service: CurrentService, voter: Voter) -> VoterAnswer:
    """Return the voter's state in each of their contests: not voted, in progress, voted."""
    return VoterAnswer.make(contests=await service.call(service.box.status, voter))


@router.post(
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


@router.post(
    "/ballot", responses=error_responses(400, 401, 403, 409, 412, 415, 422), openapi_extra=ballot_body()
)
async def cast(service: CurrentService, voter: Voter, body: Body) -> ReceiptAnswer:
    """Cast the voter's ballot, given as canonical bytes. The cast is atomic and final.

    The same bytes sent again give the same receipt.
    """
    return receipt_answer(await service.call(service.box.cast, voter, body), service.host)


@router.get(
    "/voter/attendance/{contest}",
    responses={
        **error_responses(400, 401, 403, 404, 412),
        **text_response(
            "text/plain",
            "A signed note.",
            "evote/attendance/v1\nvote.example.org\n…\ncspm-2\n1001\n1718180400\n\n— vote.example.org/register …\n",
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
