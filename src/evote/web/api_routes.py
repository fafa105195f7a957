# SPDX-License-Identifier: GPL-3.0-or-later
"""The web API's routes: for signed-in voters (status, slot, cast), for everybody (receipts, look-ups, turnout), and for
files (those that a voting device needs, and the record).

Spec: WEB-1, WEB-4, WEB-5, WEB-7
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import asdict, replace
from functools import partial
from typing import Annotated, Any, Final, TypeVar

from fastapi import APIRouter, Path
from starlette.requests import Request
from starlette.responses import PlainTextResponse, Response

from evote._core.encoding.base64url import encode_base64url
from evote._core.record import paths
from evote._core.record.ballot_reference import Receipt, parse_code
from evote._core.record.log_tiles import CHECKPOINT
from evote.ballot.receipt_qr_code import reference_url
from evote.verify.file_inventory import is_known_file
from evote.web import schemas
from evote.web.document_response import REVALIDATE, has_cached
from evote.web.errors import NotFound
from evote.web.file_response import OpenFileResponse
from evote.web.route_dependencies import Body, CurrentService, Place, Signature, Voter

BALLOTS: Final = "evote.ballots"
"""The key, in a request's ASGI scope, of the function with which `Elections` lists a voter's ballots."""
voter_router = APIRouter(tags=["voters"])
ContestId = Annotated[str, Path(pattern=r"^[a-z0-9](?:[a-z0-9-]{0,62}[a-z0-9])?$", examples=["cspm-2"])]
public_router = APIRouter(tags=["everybody"])
file_router = APIRouter(tags=["files"])
RecordName = Annotated[str, Path(max_length=200, examples=["checkpoint", "tile/0/000"])]
_Result = TypeVar("_Result")
_CLAIMED: Final = (
    "The service says that the ballot is in the closed box. Only a check on your own device confirms that."
)
_SEALED_FILES: Final = frozenset({paths.SEAL, *paths.SET_UP_FILES, paths.CIRCLE, paths.README})
_DEVICE_FILE: Final[dict[int | str, dict[str, Any]]] = {
    **schemas.error_responses(),
    200: {
        "description": "The canonical bytes, as in the record; the ETag is their SHA-256.",
        "content": {
            "application/json": {
                "schema": {"type": "object", "required": ["type", "version"]},
                "example": {"type": "evote/seal", "version": 1},
            }
        },
    },
    304: {"description": "Unchanged: the request named the ETag."},
}


@voter_router.get("/voter", responses=schemas.error_responses(400, 401, 403, 412))
async def status(service: CurrentService, voter: Voter) -> schemas.VoterAnswer:
    """Return the voter's state in each of their contests: not voted, in progress, voted."""
    return schemas.VoterAnswer.make(contests=await service.call(service.box.status, voter))


@voter_router.get(
    "/voter/ballots",
    responses=schemas.error_responses(400, 401, 403, 404, 412),
    response_model_exclude_none=True,
)
async def ballots(service: CurrentService, request: Request, voter: Voter) -> schemas.BallotsAnswer:
    """Return the voter's own ballots except those given away, and then those that they hold by proxy."""
    if BALLOTS not in request.scope:
        raise NotFound("Only Elections lists a voter's ballots.")
    found = await service.call(request.scope[BALLOTS], voter)
    return schemas.BallotsAnswer.make(ballots=found)


@voter_router.post(
    "/slot",
    responses=schemas.error_responses(400, 401, 403, 412, 415),
    openapi_extra=schemas.json_body(schemas.SlotQuestion),
    response_model_exclude_none=True,
)
async def slot(service: CurrentService, place: Place, body: Body) -> schemas.SlotAnswer:
    """Return the unit and weight of the voter's ballot, with their proof.

    While the vote is open, this marks the voter as «in progress».
    """
    contest = schemas.SlotQuestion.from_edited_text(body).contest
    voter, holder = place
    found = await service.write(_with_given(service.box.slot, holder=holder), voter, contest)
    return schemas.SlotAnswer.make(
        **{name: value for name, value in asdict(found).items() if (found.voter or value) and value != ""}
    )


@voter_router.post(
    "/ballot",
    responses=schemas.error_responses(400, 401, 403, 409, 412, 415, 422),
    openapi_extra=schemas.ballot_body(),
)
async def cast(
    service: CurrentService, place: Place, body: Body, signature: Signature
) -> schemas.ReceiptAnswer:
    """Cast the voter's ballot, given as canonical bytes. The cast is atomic and final.

    The same bytes sent again give the same receipt.
    """
    voter, holder = place
    cast_ballot = _with_given(service.box.cast, holder=holder, signature=signature)
    return receipt_answer(await service.write(cast_ballot, voter, body), service.host)


@voter_router.get(
    "/voter/attendance/{contest}",
    responses={
        **schemas.error_responses(400, 401, 403, 404, 412),
        200: schemas.text_response(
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


def _with_given(method: Callable[..., _Result], **options: object) -> Callable[..., _Result]:
    """Pass only the options that are given: a subclass of the box that was written earlier does not take them."""
    return partial(method, **{name: value for name, value in options.items() if value is not None})


def receipt_answer(receipt: Receipt, host: str) -> schemas.ReceiptAnswer:
    """Convert a ballot's receipt to the web API's response model."""
    return schemas.ReceiptAnswer.make(
        reference=str(receipt.reference),
        code=receipt.code,
        publish_by=receipt.reference.publish_by,
        url=reference_url(receipt.reference, host),
    )


@public_router.get("/election", responses=schemas.error_responses())
async def election(service: CurrentService) -> schemas.ElectionAnswer:
    """Return the election's phase, current timetable and suspended contests."""
    box = service.box
    public, phase, is_interrupted = await service.call(lambda: (box.public, box.phase, box.is_interrupted))
    manifest, hours = public.manifest, public.timetable
    return schemas.ElectionAnswer.make(
        id=encode_base64url(public.id),
        event=manifest.event,
        title=manifest.title,
        mode=manifest.mode,
        phase=phase,
        audience=manifest.publication.audience,
        opens=hours.opens,
        closes=hours.closes,
        grace_ends=hours.grace_ends,
        amendments=len(public.amendments),
        suspended=tuple(
            contest.id for contest in manifest.contests if is_interrupted or public.is_suspended(contest.id)
        ),
    )


@public_router.post(
    "/receipt", responses=schemas.error_responses(404, 415), openapi_extra=schemas.ballot_body()
)
async def receipt(service: CurrentService, body: Body) -> schemas.ReceiptAnswer:
    """Return the receipt of a ballot in the box to whoever holds its bytes, signed in or not, until closing."""
    found = await service.call(service.box.receipt, body, absent="BOX-6")
    return receipt_answer(found, service.host)


@public_router.post(
    "/reference",
    responses=schemas.error_responses(400, 415),
    openapi_extra=schemas.json_body(schemas.ReferenceQuestion),
)
async def check_reference(service: CurrentService, body: Body) -> schemas.ReferenceAnswer:
    """Check a reference's signature and its ballot's presence. It is sent in the body to stay out of access logs."""
    text = schemas.ReferenceQuestion.from_edited_text(body).reference
    verdict = await service.read_log(service.box.check_reference, text)
    if not await service.is_public(record=True):
        verdict = replace(verdict, index=-1)
    return schemas.ReferenceAnswer.make(
        **asdict(verdict),
        signature_sentence=verdict.signature_sentence,
        presence_sentence=_CLAIMED if verdict.confirmed else verdict.presence_sentence,
    )


@public_router.post(
    "/code",
    responses=schemas.error_responses(400, 415),
    openapi_extra=schemas.json_body(schemas.CodeQuestion),
)
async def find_code(service: CurrentService, body: Body) -> schemas.CodeAnswer:
    """Return every published ballot with a short code; a code is a label, never evidence.

    It is sent in the body to stay out of access logs.
    """
    wanted = parse_code(schemas.CodeQuestion.from_edited_text(body).code)
    ballots = await service.read_log(service.box.find, wanted)
    if not await service.is_public(record=True):
        ballots = tuple(replace(ballot, index=-1) for ballot in ballots)
    return schemas.CodeAnswer.make(
        code=wanted, ballots=tuple(schemas.FoundAnswer.make(**asdict(ballot)) for ballot in ballots)
    )


@public_router.get("/turnout", responses=schemas.error_responses(401, 403))
async def turnout(service: CurrentService, request: Request) -> schemas.TurnoutAnswer:
    """Return the turnout: to the committee, and to everybody once the vote is closed."""
    if not await service.is_public(record=False):
        await service.verify_bureau(request)
    manifest = (await service.election()).manifest
    voted = await service.call(service.box.turnout)
    hours = await service.call(service.box.turnout_by_hour)
    return schemas.TurnoutAnswer.make(
        contests=tuple(
            schemas.ContestTurnout.make(
                contest=contest.id,
                registered=manifest.voters_of(contest.id),
                voted=voted[contest.id],
                hours=tuple(
                    schemas.HourAnswer.make(start=start, voted=count)
                    for start, count in sorted(hours.get(contest.id, {}).items())
                ),
            )
            for contest in manifest.contests
        )
    )


@file_router.get("/seal.json", responses=_DEVICE_FILE, response_class=Response)
async def seal(service: CurrentService, request: Request) -> Response:
    """Return the seal; its SHA-256 is the election id."""
    return (await service.document("seal")).response(request)


@file_router.get("/manifest.json", responses=_DEVICE_FILE, response_class=Response)
async def manifest(service: CurrentService, request: Request) -> Response:
    """Return the sealed manifest; the seal names its SHA-256."""
    return (await service.document("manifest")).response(request)


@file_router.get("/keys.json", responses=_DEVICE_FILE, response_class=Response)
async def keys(service: CurrentService, request: Request) -> Response:
    """Return the key record; the seal names its SHA-256."""
    return (await service.document("keys")).response(request)


@file_router.get(
    "/record/{name:path}",
    responses={
        **schemas.error_responses(400, 401, 403, 404),
        200: schemas.text_response(
            "The file, byte for byte.",
            "vote.example.org/2024\n412\n…",
            "application/octet-stream",
            "text/plain",
        ),
        304: _DEVICE_FILE[304],
    },
    response_class=Response,
)
async def record_file(service: CurrentService, request: Request, name: RecordName) -> Response:
    """Return a file of the record.

    Sealed files and amendments are public. The rest is limited to the sealed audience until the vote is closed.
    """
    election = await service.election()
    if not is_known_file(election, name):
        raise NotFound
    always_public = name in _SEALED_FILES or name.startswith(("professions/", f"{paths.AMENDMENTS}/"))
    public = always_public or await service.is_public(record=True)
    if not public:
        await service.verify_bureau(request)
    file = await service.read_log(service.open_record_file, name)
    headers = {"Cache-Control": REVALIDATE if public and name != CHECKPOINT else "no-store"}
    if public:  # a checker on another host reads the log (CHK-8)
        headers["Access-Control-Allow-Origin"] = "*"
    if public and _is_final(name):  # but another election may take over the address
        headers["ETag"] = f'"{election.id.hex()}"'
        if has_cached(request, headers["ETag"]):
            file.close()
            return Response(status_code=304, headers=headers)
    kind = "application/json" if name.endswith(".json") else "application/octet-stream"
    if name in (CHECKPOINT, paths.CLOSING_CHECKPOINT):
        kind = "text/plain; charset=utf-8"
    return OpenFileResponse(file, kind, headers)


def _is_final(name: str) -> bool:
    """Tell whether a file of the record is a full tile or bundle, which never changes within its election."""
    return name.startswith(("tile/", "ballots/")) and ".p/" not in name
