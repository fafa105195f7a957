# SPDX-License-Identifier: GPL-3.0-or-later
"""Request and response models, from which the OpenAPI document is generated.

Spec: WEB-1, WEB-6
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, Final, Literal

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Field, Identifier, Text, Time, Title
from evote._core.manifest.model import Mode
from evote._core.record.ballot import Ballot
from evote.office.box.attendance_and_turnout import VoterStatus
from evote.office.box.election_phase import Phase
from evote.storage.election.closed_box import ClosingSigner
from evote.storage.election.reference_verdict import Presence, Waiting
from evote.web.errors import (
    AnotherVoter,
    BodyTooLarge,
    BodyTooSlow,
    NotSignedIn,
    RequestRefused,
    ServiceFailed,
    Unavailable,
    WrongMediaType,
)

Code = Annotated[str, Field(pattern=r"^[0-9A-Z]{4}-[0-9A-Z]{4}-[0-9A-Z]{4}$")]
LogIndex = Annotated[int, Field(ge=-1, description="Place in the log; -1 while the log is not public.")]
_DIGEST: Final = r"^[A-Za-z0-9_-]{43}$"
_REFERENCE: Final = "AQVf3mQ9…"
_CODE: Final = "DJJK-XMZX-XEQE"
_ELECTION: Final = "pob9LzovrrVbGPTRxLd0wFAJpwmS5sXFMOk0D4Pw8sY"


def _with_example(**example: object) -> Any:
    """Return a Pydantic model configuration that adds an example to the OpenAPI document."""
    return {"json_schema_extra": {"examples": [example]}}


class Refused(Part):
    """Any refusal. `error` and `check` are for programs, `message` is one sentence for people."""

    error: Annotated[str, Field(description="Name of the class.")]
    check: Annotated[str, Field(description="Rule of the specification, or empty.")]
    message: str


class ElectionAnswer(Part):
    """A public summary of the election. Times are POSIX seconds."""

    model_config = _with_example(
        id=_ELECTION,
        event="Élections de juin",
        title="CSPM",
        mode="REAL",
        phase="open",
        audience="bureau",
        opens=1718089200,
        closes=1718722800,
        grace_ends=1718724000,
        amendments=0,
        suspended=(),
    )

    id: Annotated[str, Field(pattern=_DIGEST, description="SHA-256 of seal.json, base64url.")]
    event: Title
    title: Title
    mode: Mode
    phase: Phase
    audience: Literal["bureau", "public"]
    opens: Time
    closes: Time
    grace_ends: Time
    amendments: Annotated[
        int, Field(ge=0, le=100, description="How many there are: record/amendments/<n>.json.")
    ]
    suspended: Annotated[
        tuple[Identifier, ...], Field(description="Contests in which no ballot is taken for the time being.")
    ]


class VoterAnswer(Part):
    """The state of a voter in each of their contests."""

    model_config = _with_example(contests={"cspm-2": "voted", "csn-ph-medecine": "not voted"})

    contests: dict[str, VoterStatus]


class BallotState(Part):
    """A ballot, whether it can be cast now, and the elector whose it is. With `holder`, it is cast by proxy."""

    contest: Identifier
    state: VoterStatus
    open: bool
    voter: str
    name: str
    holder: str | None = None


class BallotsAnswer(Part):
    """The ballots that are the signed-in voter's to cast."""

    model_config = _with_example(
        ballots=[
            {"contest": "cspm-2", "state": "not voted", "open": True, "voter": "1001", "name": "Ada Roy"}
        ]
    )

    ballots: tuple[BallotState, ...]


class SlotQuestion(Part):
    """The contest for which a slot is requested."""

    model_config = _with_example(contest="cspm-2")

    contest: Identifier


class SlotAnswer(Part):
    """The unit and weight for which the device encrypts the voter's ballot.

    The fields from `voter` on prove the voter's entry on the roll (WGT-4); version 1 elections omit them.
    `key` comes with voting codes, and `letter` if the issuer has given the place to another key (ELG-6).
    """

    model_config = _with_example(
        contest="cspm-2",
        section="france",
        unit="cspm-2",
        weight=1,
        voter="1001",
        salt=_ELECTION,
        place=17,
        roll_path=[_ELECTION],
    )

    contest: Identifier
    section: Identifier
    unit: Identifier
    weight: Annotated[Count, Field(ge=1)]
    voter: Text | None = None
    salt: Annotated[str, Field(pattern=_DIGEST)] | None = None
    place: Count | None = None
    roll_path: tuple[Annotated[str, Field(pattern=_DIGEST)], ...] | None = None
    key: Annotated[str, Field(pattern=_DIGEST)] | None = None
    letter: str | None = None


class ReceiptAnswer(Part):
    """A receipt, which the device must verify before showing it."""

    model_config = _with_example(
        reference=_REFERENCE,
        code=_CODE,
        publish_by=1718180400,
        url=f"https://vote.example.org/r#{_REFERENCE}",
    )

    reference: Annotated[str, Field(description="Compact form, 159 characters of base64url.")]
    code: Code
    publish_by: Time
    url: Annotated[str, Field(description="What the QR code holds; its fragment reaches no server.")]


class ReferenceQuestion(Part):
    """A reference as pasted or scanned."""

    model_config = _with_example(reference=_REFERENCE)

    reference: Annotated[str, Field(min_length=1, max_length=1000)]


class CodeQuestion(Part):
    """A short code as typed."""

    model_config = _with_example(code="DJJK-XMZX-XEQE")

    code: Annotated[str, Field(min_length=1, max_length=40)]


class ReferenceAnswer(Part):
    """Separate verdicts on the signature and the ballot's presence. Unknown values are empty or -1.

    All of it, `confirmed` included, is the service's claim. Only a check on the voter's device confirms a ballot.
    """

    model_config = _with_example(
        signature=True,
        signature_sentence="The signature is valid: this election accepted the ballot, unaltered.",
        presence="found",
        presence_sentence="The ballot was found in the server's list. Not yet confirmed by the trustees.",
        event="Élections de juin",
        college="Praticiens hospitaliers",
        contest="CSPM, collège 2",
        section="France",
        code=_CODE,
        publish_by=1718180400,
        index=-1,
        withdrawn=False,
        overdue=False,
        confirmed=False,
        closing_signer="trustees",
        closing_unread=False,
        waiting="unknown",
        cancelled=False,
    )

    signature: bool
    signature_sentence: str
    presence: Presence
    presence_sentence: str
    event: str
    college: str
    contest: str
    section: str
    code: str
    publish_by: Annotated[int, Field(ge=-1)]
    index: LogIndex
    withdrawn: bool
    overdue: bool
    confirmed: bool
    closing_signer: ClosingSigner
    closing_unread: bool
    waiting: Waiting
    cancelled: bool


class FoundAnswer(Part):
    """A published ballot with the requested code. `confirmed` is only the service's claim."""

    contest: str
    unit: str
    college: str
    section: str
    index: LogIndex
    confirmed: bool
    closing_signer: ClosingSigner
    closing_unread: bool


class CodeAnswer(Part):
    """The published ballots with a given code. A code is only a label and proves nothing."""

    model_config = _with_example(
        code=_CODE,
        ballots=[
            {
                "contest": "cspm-2",
                "unit": "cspm-2",
                "college": "Praticiens hospitaliers",
                "section": "France",
                "index": -1,
                "confirmed": False,
                "closing_signer": "trustees",
                "closing_unread": False,
            }
        ],
    )

    code: Code
    ballots: tuple[FoundAnswer, ...]


class HourAnswer(Part):
    """Votes in the hour from `start`."""

    start: Time
    voted: Count


class ContestTurnout(Part):
    """Turnout of a contest; hours with fewer votes than the sealed minimum are left out."""

    contest: Identifier
    registered: Count
    voted: Count
    hours: tuple[HourAnswer, ...]


class TurnoutAnswer(Part):
    """Turnout of every contest."""

    model_config = _with_example(
        contests=[
            {
                "contest": "cspm-2",
                "registered": 41250,
                "voted": 4120,
                "hours": [{"start": 1718089200, "voted": 61}],
            }
        ]
    )

    contests: tuple[ContestTurnout, ...]


def _refusal(kind: type[RequestRefused], description: str) -> tuple[str, str, str, str]:
    return description, kind.__name__, kind.rule, kind.sentence


# Status -> its description, then the error, check and message of an example.
_REFUSALS: Final[Mapping[int, tuple[str, str, str, str]]] = {
    400: ("The request is not understood.", "EncodingError", "ENC-5", "SlotQuestion: contest: missing."),
    401: _refusal(NotSignedIn, "Nobody is signed in."),
    403: (
        "Not for this voter (NotEligible), not now (NotOpen), or for the committee alone (BureauOnly).",
        "NotOpen",
        "BOX-8",
        "The vote is not open yet.",
    ),
    404: ("There is none.", "NotFound", "BOX-6", "This ballot is not in the box."),
    408: _refusal(BodyTooSlow, "The body did not arrive in time."),
    409: (
        "Another ballot of this voter is in the box; it is final.",
        "AlreadyVoted",
        "BOX-7",
        "This voter's ballot for this contest is in the box; it is final.",
    ),
    412: _refusal(
        AnotherVoter, "Another voter is signed in than the one whom the request names; nothing was done."
    ),
    413: _refusal(BodyTooLarge, "The body is too long."),
    415: _refusal(WrongMediaType, "The body is not declared as JSON."),
    422: (
        "The ballot is refused; nothing was recorded.",
        "InvalidBallot",
        "SEL-4",
        "The ballot is refused: the proof does not verify.",
    ),
    500: _refusal(ServiceFailed, "The service failed."),
    503: _refusal(Unavailable, "The service cannot answer now."),
}


def error_responses(*statuses: int) -> dict[int | str, dict[str, Any]]:
    """Return the OpenAPI entries for these error statuses and those that any route can return."""
    found: dict[int | str, dict[str, Any]] = {}
    for status in sorted({*statuses, 408, 413, 500, 503}):
        description, error, check, message = _REFUSALS[status]
        example = {"error": error, "check": check, "message": message}
        content = {"application/json": {"example": example}}
        found[status] = {"model": Refused, "description": description, "content": content}
    found["default"] = {"model": Refused, "description": "As a proxy or a hook of the integrator answers."}
    return found


def text_response(description: str, example: str, *media_types: str) -> dict[str, Any]:
    """Return the OpenAPI entry of a response that is not JSON."""
    content = {kind: {"schema": {"type": "string"}, "example": example} for kind in media_types}
    return {"description": description, "content": content}


def json_body(kind: type[Part]) -> dict[str, Any]:
    """Return the OpenAPI entry of a JSON request body."""
    return _body(kind.model_json_schema(mode="serialization"))


def ballot_body() -> dict[str, Any]:
    """Return the OpenAPI description of a request body that is a ballot in its canonical encoding."""
    schema = Ballot.model_json_schema(mode="serialization")
    schema["properties"]["proof"] = schema.pop("$defs")["BallotProof"]  # a $ref would not resolve
    schema["properties"]["election"] = {"type": "string", "pattern": _DIGEST}
    schema["required"] = list(schema["properties"])
    schema["examples"] = [
        {
            "ciphertext": "c2l4IGh1bmRyZWQ…",
            "contest": "cspm-2",
            "election": _ELECTION,
            "proof": {"a": ["…", "…"], "e": ["…", "…"], "z": ["…", "…"]},
            "type": "evote/ballot",
            "unit": "cspm-2",
            "version": 1,
            "weight": 1,
        }
    ]
    return _body(schema)


def _body(schema: dict[str, Any]) -> dict[str, Any]:
    return {"requestBody": {"required": True, "content": {"application/json": {"schema": schema}}}}
