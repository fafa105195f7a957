# SPDX-License-Identifier: GPL-3.0-or-later
"""One form for each of the organiser's decisions: what it explains, what it asks, and what it calls."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from io import BytesIO
from typing import BinaryIO, Final, Literal, NamedTuple

from evote.errors import ParameterError, about_argument
from evote.languages import display_zone, hour_in_words, zone_in_words
from evote.office.remote.decisions import verify_texts
from evote.office.wizard.typed_time import TimeReader
from evote.phrases import Phrase
from evote.web._hosting.contest_turnout import closing_warnings
from evote.web._hosting.screens.page_locale import language
from evote.web.elections.database.overview import Overview
from evote.web.elections.database.vote import DatabaseVote

Typed = Mapping[str, str]


class Field(NamedTuple):
    """A required field. Its name is that of the argument which it fills, so that an error finds it."""

    name: str
    label: Phrase | str
    kind: Literal["text", "datetime-local", "number", "password", "textarea", "radio", "checkbox"] = "text"
    hint: Phrase | str = ""
    value: str = ""
    choices: Mapping[str, Phrase] = {}


class Download(NamedTuple):
    """A file that answers a form."""

    name: str
    file: BinaryIO


class Form(NamedTuple):
    """`submit` gets a value for every field. It may return a `Download`."""

    paragraphs: Sequence[Phrase | str]
    fields: Sequence[Field]
    submit: Callable[[Typed], object]


BUTTONS: Final = {
    "invitation": Phrase("Invite the voters"),
    "reminder": Phrase("Send a reminder"),
    "result": Phrase("Send the result to the voters"),
    "link": Phrase("Send a new link"),
    "extend": Phrase("Extend the vote"),
    "close-early": Phrase("Close the vote now"),
    "cancel": Phrase("Cancel the vote"),
    "withdraw": Phrase("Take the decision back"),
    "gap": Phrase("Say what has happened"),
    "lots": Phrase("Record the lots"),
    "attendance": Phrase("Download the attendance list"),
    "archive": Phrase("Download the archive"),
    "close-file": Phrase("Close the file"),
}
"""By the name of the action. Each is also its form's title."""
_REASON: Final = Field("reason", Phrase("Reason"), hint=Phrase("It will be published, so name no voter."))
_IRREVERSIBLE: Final = Field("sure", Phrase("I understand that this cannot be undone."), "checkbox")
_AT_ONCE: Final = Phrase("This takes effect at once.")


def _invitation(vote: DatabaseVote, _overview: Overview, _subject: str) -> Form:
    text = Phrase("Everybody on the roll gets one message, with the hours, the link and the election id.")
    return Form([text], [], lambda _typed: vote.invite())


def _reminder(vote: DatabaseVote, _overview: Overview, _subject: str) -> Form:
    text = Phrase("Everybody who can still vote gets one message. You are not told who they are.")
    return Form([text], [], lambda _typed: vote.remind())


def _result(vote: DatabaseVote, _overview: Overview, _subject: str) -> Form:
    text = Phrase("Everybody on the roll gets one message, with the link to the result and the minutes.")
    return Form([text], [], lambda _typed: vote.announce_result())


def _link(vote: DatabaseVote, overview: Overview, trustee: str) -> Form:
    text = Phrase(
        "{name} gets a new link, and their former one stops working. You will not see it. The other trustees are "
        "told, and asked to check with them.",
        name=next(one.name for one in overview.status.participants if one.id == trustee),
    )
    return Form([text], [], lambda _typed: vote.request_link(trustee))


def _extend(vote: DatabaseVote, overview: Overview, _subject: str) -> Form:
    def submit(typed: Typed) -> None:
        with about_argument("closes"):
            closes = TimeReader(may_ask=False).parse(typed["closes"])
        vote.extend_vote(closes, reason=typed["reason"])

    closes = overview.hours.closes
    signing = Phrase("A quorum of the trustees must sign this before that time.")
    paragraphs = [
        Phrase("The vote closes {time}.", time=hour_in_words(closes)),
        _AT_ONCE if overview.status.server_held else signing,
        Phrase("The voters see the new time on their page. They get no message, unless you send a reminder."),
    ]
    hint, value = zone_in_words(display_zone()), f"{vote.closes:%Y-%m-%dT%H:%M}"
    time = Field("closes", Phrase("New closing time"), "datetime-local", hint, value)
    return Form(paragraphs, [time, _REASON], submit)


def _close_early(vote: DatabaseVote, overview: Overview, _subject: str) -> Form:
    signing = Phrase("A quorum of the trustees must sign this within five minutes, so call them first.")
    paragraphs: list[Phrase | str] = [
        *closing_warnings(overview.plan, overview.turnout),
        _AT_ONCE if overview.status.server_held else signing,
        Phrase("The voters are told."),
    ]
    return Form(paragraphs, [_REASON, _IRREVERSIBLE], lambda typed: vote.close_early(reason=typed["reason"]))


def _cancel(vote: DatabaseVote, overview: Overview, _subject: str) -> Form:
    signing = Phrase("A quorum of the trustees must sign this. Until then, the vote goes on.")
    paragraphs = [
        Phrase("No ballot will ever be counted, and there will be no result."),
        _AT_ONCE if overview.status.server_held else signing,
        Phrase("The voters are told."),
    ]
    return Form(paragraphs, [_REASON, _IRREVERSIBLE], lambda typed: vote.cancel_vote(reason=typed["reason"]))


def _withdraw(vote: DatabaseVote, overview: Overview, _subject: str) -> Form:
    return Form([*overview.sentences()], [], lambda _typed: vote.withdraw_decision())


def _gap(vote: DatabaseVote, overview: Overview, gap: str) -> Form:
    def submit(typed: Typed) -> None:
        vote.continue_vote(gap=gap, reason=typed["reason"], restored=typed["restored"] == "yes")

    answers = {"yes": Phrase("Yes, or data may have been lost. The voters are told.")}
    if not overview.gaps[gap].has_loss:
        answers["no"] = Phrase("No, and nothing was lost.")
    paragraphs = [
        overview.gaps[gap].describe(),
        Phrase("Ask whoever runs this site before you answer. Your answer goes into the minutes, for good."),
    ]
    restored = Field("restored", Phrase("Was earlier data put back?"), "radio", choices=answers)
    return Form(paragraphs, [restored, _REASON], submit)


def _lots(vote: DatabaseVote, overview: Overview, contest: str) -> Form:
    tie = overview.ties[contest]

    def submit(typed: Typed) -> None:
        by_place = {typed[f"place-{option}"]: option for option in tie.options}
        places = [str(place) for place in range(1, len(tie.options) + 1)]
        if by_place.keys() != set(places):
            raise ParameterError("Give each a different number, from 1 to {last}.", last=len(places))
        order = [by_place[place] for place in places]
        vote.draw_by_hand(contest, order, witnesses=typed["witnesses"].splitlines())

    text = Phrase(
        "Write each name on a slip, and draw them all in front of witnesses. Then give each the number of its turn: "
        "1 was drawn first, and wins."
    )
    names = [Field(f"place-{option}", name, "number") for option, name in tie.options.items()]
    hint = Phrase("Write one name on each line. They will be published.")
    witnesses = Field("witnesses", Phrase("Witnesses"), "textarea", hint)
    return Form([tie.title, text], [*names, witnesses, _IRREVERSIBLE], submit)


def _attendance(vote: DatabaseVote, overview: Overview, _subject: str) -> Form:
    def submit(typed: Typed) -> Download:
        if typed["format"] == "csv":
            data = vote.export_attendance(reason=typed["reason"])
        else:  # a PDF of a long roll would take minutes
            data = vote.attendance_list(reason=typed["reason"], language=language())
        return Download(f"{vote.name}-attendance.{typed['format']}", BytesIO(data))

    text = Phrase("This list says who has voted. It is confidential, and each download is logged.")
    formats = {"html": Phrase("To print and sign (web page)")} if overview.has_closing else {}
    formats["csv"] = Phrase("For a spreadsheet (CSV)")
    reason = _REASON._replace(hint=Phrase("It goes into the log of operations, so name no voter."))
    return Form([text], [Field("format", Phrase("Format"), "radio", choices=formats), reason], submit)


def _archive(vote: DatabaseVote, _overview: Overview, _subject: str) -> Form:
    def submit(typed: Typed) -> Download:
        keepers = {typed[f"name-{number}"].strip(): typed[f"code-{number}"] for number in (1, 2)}
        for number in (1, 2):
            if typed[f"code-{number}"] != typed[f"again-{number}"]:
                raise ParameterError("The two codes differ.", argument=f"again-{number}")
        return Download(f"{vote.name}-archive.tar", vote.open_archive(keepers))

    paragraphs = [
        Phrase(
            "The archive holds the record, the minutes and the attendance list. That list is encrypted for two "
            "people. Each chooses a secret code, such as four unrelated words, and keeps it: nobody can recover it."
        ),
        Phrase("Verify the archive before you close the file. The text in it says how."),
    ]
    fields = []
    for number in (1, 2):
        fields += [
            Field(f"name-{number}", Phrase("Name of person {number}", number=number)),
            Field(f"code-{number}", Phrase("Code of person {number}", number=number), "password"),
            Field(f"again-{number}", Phrase("Code of person {number}, again", number=number), "password"),
        ]
    return Form(paragraphs, fields, submit)


def _close_file(vote: DatabaseVote, _overview: Overview, _subject: str) -> Form:
    paragraphs = [
        Phrase(
            "This asks the trustees to destroy their shares. It erases the roll and who has voted, unless the law "
            "keeps them for longer. The results stay online."
        ),
        Phrase("The archive can only be made before that."),
        Phrase("Do not close the file while the vote is challenged."),
    ]
    return Form(paragraphs, [_IRREVERSIBLE], lambda _typed: vote.close_file(by=vote.actor))


FORMS: Final[dict[str, Callable[[DatabaseVote, Overview, str], Form]]] = {
    "invitation": _invitation,
    "reminder": _reminder,
    "result": _result,
    "link": _link,
    "extend": _extend,
    "close-early": _close_early,
    "cancel": _cancel,
    "withdraw": _withdraw,
    "gap": _gap,
    "lots": _lots,
    "attendance": _attendance,
    "archive": _archive,
    "close-file": _close_file,
}


def verify_filled(form: Form, typed: Typed) -> None:
    """Raise `ParameterError` for the first field that is empty, has none of its choices, or cannot be stored."""
    for field in form.fields:
        value = typed.get(field.name, "")
        if field.kind == "radio" and value not in field.choices:
            raise ParameterError("Choose an answer.", argument=field.name)
        if field.kind == "checkbox" and not value:
            raise ParameterError("Tick this box to go on.", argument=field.name)
        if not value.strip():
            raise ParameterError("Fill this in.", argument=field.name)
        if field.kind == "text":
            try:
                verify_texts(reason=value)
            except ParameterError:
                text = Phrase("This is too long, or has a character that is not allowed.")
                raise ParameterError(text, argument=field.name) from None
