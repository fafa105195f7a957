# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for drawing lots."""

from __future__ import annotations

import time
from pathlib import Path

import click

from evote._core.manifest.lot_drawing_model import Drawing, announcements_digest, tidy_name
from evote.cli.hosted import decisions
from evote.cli.hosted.address import Place, UrlGroup, VoteUrl, locate, place_argument
from evote.cli.terminal.console import say, say_digest
from evote.cli.terminal.i18n import Refusal, language_in_use
from evote.cli.terminal.options import FILE_PATH, OUT_FOLDER, actor_option, folder_argument
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.cli.terminal.secret_input import ask_phrase
from evote.errors import ParameterError, StateError
from evote.office.lots.commit_reveal import DrawingTable, next_step, verify_all_ready
from evote.office.lots.in_progress_drawing_files import FOLDER as DRAWS
from evote.office.lots.in_progress_drawing_files import Announcement, Revelation, parse_step
from evote.office.lots.manual_drawing_correction import correct_drawing
from evote.office.lots.same_order_across_contests import copy_drawn_order
from evote.office.setup.candidate_list_editing import apply_drawing, drawing_tables
from evote.office.wizard.manual_lots import confirm_order, election_of
from evote.office.wizard.prompts import confirm
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import read_bounded
from evote.verify.lot_drawing_summary import list_names

_MAX_STEP_BYTES = 1 << 20

contest_option = click.option(
    "--contest", "contests", multiple=True, metavar="ID", help="Contest; repeat for each. By default all to be drawn."
)  # fmt: skip
same_order_option = click.option(
    "--same-order", is_flag=True, help="Give this order to every undrawn contest whose lists are among these."
)
participant_option = click.option("--participant", required=True, metavar="NAME", help="Participant's name.")
secret_option = click.option(
    "--secret",
    "own",
    type=OUT_FOLDER,
    help="On your own machine: the folder that keeps the secret until it is revealed.",
)
phrase_file_option = click.option(
    "--phrase-file",
    type=FILE_PATH,
    help="Read the words from a file instead of asking; an empty file for none.",
)


class _DrawGroup(UrlGroup):
    DEFAULT = "by-hand"


@click.group(cls=_DrawGroup)
def draw() -> None:
    """Draw lots in a way anyone can check, for the order of the lists, or a tie at the count.

    Everybody commits to a secret (commit), the commitments are read aloud (announce), everybody reveals (reveal), and
    the order follows from all secrets (finish). Or the committee draws from a hat (by-hand).

    If a machine stops, repeat the command. If somebody does not reveal, run void and start again. If the folder draws
    is lost, run announce again, and have everybody reveal again. If a list is added or withdrawn, import the lists
    again and draw again.

    Each contest gets an order of its own. To get one order for all, give --contest for the contest that has all the
    lists, and add --same-order to finish or by-hand. After drawing for a tie, run evote tally finish again.

    A tie of a vote in a database is drawn by hand. Give its URL in place of DIR; evote draw URL is short for by-hand.
    evote status URL lists the ties.
    """


def _drawings_in_progress(
    directory: Path, contests: tuple[str, ...], own: Path | None = None
) -> list[DrawingTable]:
    """Return the drawings of lots for `contests`; by default those in which somebody has committed, or else all."""
    tables = drawing_tables(directory, contests, own)
    return [table for table in tables if contests or table.state().committed] or tables


@draw.command(short_help="Commit to a secret.")
@folder_argument
@contest_option
@participant_option
@secret_option
@phrase_file_option
def commit(
    directory: Path, contests: tuple[str, ...], participant: str, own: Path | None, phrase_file: Path | None
) -> None:
    """Commit to a secret: a random number from this machine and words of your choice, hidden as you type.

    The words are optional. You type them again to reveal them, and they are then published: never use a password.

    Example: evote draw commit election --participant "Anne Lefèvre"
    """
    tables, name = drawing_tables(directory, contests, own), tidy_name(participant)
    waiting = [table for table in tables if name not in table.state().committed]
    for table in waiting or tables:
        table.verify_open(name)
    phrase = tidy_name(ask_phrase(name, phrase_file, twice=True))
    for table in waiting:
        file = table.commit(name, phrase)
        subject = table.subject
        say("{name} has committed to a secret for {contest}: {items}.",
            name=name, contest=subject.contest, items=", ".join(subject.items))  # fmt: skip
        if own is not None:
            say("Take this file to the committee: {file}", file=file)
    if own is not None:
        say("Keep {folder} to yourself until the commitments are announced.", folder=own)
        return
    say(
        "The secret is kept in {folder}, which must stay with the committee. On your own machine, use --secret.",
        folder=ElectionFolder(directory).private / DRAWS,
    )
    say("Committed so far: {names}.", names=", ".join(waiting[0].state().committed))
    say("Next: the other participants with the same command; then: evote draw announce {directory}",
        directory=directory)  # fmt: skip


@draw.command(short_help="Lock the commitments and show them.")
@folder_argument
@contest_option
def announce(directory: Path, contests: tuple[str, ...]) -> None:
    """Lock the commitments before any secret is revealed, and show what to read aloud and write down.

    Example: evote draw announce election
    """
    tables = _drawings_in_progress(directory, contests)
    verify_all_ready(tables, "announce")
    announced = [table.announce() for table in tables]
    _say_all_announced([announcement for announcement, _ in announced])
    for _, file in announced:
        say("For participants on their own machines: {file}", file=file)
    _say_next_step(directory, tables)


def _say_all_announced(announced: list[Announcement]) -> bytes:
    """Print the participants' commitments in several drawings of lots, and return one digest of them all."""
    for announcement in announced:
        _say_announced(announcement)
    digest = announcements_digest([announcement.announced_digest() for announcement in announced])
    if len(announced) > 1:
        say_digest(digest, "All contests together, to be read aloud and noted:")
    return digest


def _say_announced(announced: Announcement) -> None:
    for participant in announced.participants:
        say_digest(participant.commitment, "Commitment of {name}:", name=participant.name)
    say(
        "All commitments for {contest} together, to be read aloud and noted:",
        contest=announced.subject.contest,
    )
    say_digest(announced.announced_digest())


@draw.command(short_help="Reveal a secret.")
@folder_argument
@contest_option
@participant_option
@secret_option
@phrase_file_option
@click.option("--announced", "heard", metavar="HEX",
              help="With --secret: the digest that was read aloud, as you noted it; skips the question.")  # fmt: skip
def reveal(
    directory: Path,
    contests: tuple[str, ...],
    participant: str,
    own: Path | None,
    phrase_file: Path | None,
    heard: str | None,
) -> None:
    """Reveal the secret you committed to, after the announcement.

    If the secret is in your own folder, compare what is shown with what was read aloud to everyone: whoever learns a
    secret earlier can choose the order.

    Example: evote draw reveal election --participant "Anne Lefèvre"
    """
    tables, name, phrase = _drawings_in_progress(directory, contests, own), tidy_name(participant), ""
    announced = [table.announced() for table in tables]
    verify_all_ready(tables, "reveal", name)
    if own is not None or heard is not None:
        _confirm_announcement(announced, heard)
    for table, announcement in zip(tables, announced, strict=True):
        try:
            file = table.reveal(name, phrase, announcement.announced_digest())
        except ParameterError as error:
            if error.check != "LOT-3":
                raise
            phrase = tidy_name(ask_phrase(name, phrase_file, twice=False))
            file = table.reveal(name, phrase, announcement.announced_digest())
        say("{name} has revealed a secret for {contest}.", name=name, contest=table.subject.contest)
        if own is not None:
            say("Take this file to the committee: {file}", file=file)
    if own is None:
        _say_next_step(directory, tables)


def _confirm_announcement(announced: list[Announcement], heard: str | None) -> None:
    """Have a participant in a drawing of lots confirm that these commitments are the ones that were read aloud.

    Raise `StateError` if they do not (LOT-7).
    """
    digest = _say_all_announced(announced)
    if heard is not None:
        same = "".join(heard.split()).lower() == digest.hex()
    else:
        try:
            same = confirm("Was this last fingerprint read aloud to everyone, and is it the one you noted?")
        except EOFError:
            raise Refusal("Cannot ask for confirmation; pass what was read aloud with --announced.") from None
    if not same:
        raise StateError(
            "This is not the announcement that was read aloud: reveal nothing, and tell everybody.",
            check="LOT-7",
        )


def _say_next_step(directory: Path, tables: list[DrawingTable]) -> None:
    table = next((candidate for candidate in tables if candidate.state().missing), tables[0])
    if missing := table.state().missing:
        say("Not revealed yet: {names}.", names=", ".join(missing))
    say("Next: {command}", command=next_step(directory, table, drawings=len(tables)))


@draw.command(short_help="Import files from participants.")
@folder_argument
@click.argument("files", nargs=-1, required=True, metavar="FILE...", type=FILE_PATH)
def accept(directory: Path, files: tuple[Path, ...]) -> None:
    """Import the commitment or revealed secret of a participant who works on their own machine.

    On that machine, it imports the committee's announcement, and refuses one that changed the participant's commitment.

    The participant works on a copy made by evote export. They run commit with --secret, accept each contest's
    announced.json, and run reveal with --secret. They reveal only if the fingerprint on their screen was read aloud
    to the whole room, and object if the announcement is refused. The committee accepts the files that commit and
    reveal write.

    Example: evote draw accept election /media/stick/commitment-1f3a.json
    """
    for file in files:
        data = read_bounded(file, _MAX_STEP_BYTES)
        (table,) = drawing_tables(directory, (parse_step(data).subject.contest,))
        step = table.accept(data)
        if isinstance(step, Announcement):
            _say_announced(step)
        elif isinstance(step, Revelation):
            say("{name} has revealed a secret for {contest}.", name=step.name, contest=step.subject.contest)
            _say_next_step(directory, [table])
        else:
            say("{name} has committed for {contest}.", name=step.name, contest=step.subject.contest)


@draw.command(short_help="Compute and record the order.")
@folder_argument
@contest_option
@same_order_option
def finish(directory: Path, contests: tuple[str, ...], *, same_order: bool) -> None:
    """Compute the order from all secrets, and record the drawing.

    Example: evote draw finish election
    """
    tables = _drawings_in_progress(directory, contests)
    verify_all_ready(tables, "finish")
    drawings = [table.finish() for table in tables]  # finish all before applying any
    _record_drawings(directory, drawings, same_order=same_order)


@draw.command(short_help="Declare an attempt void.")
@folder_argument
@contest_option
def void(directory: Path, contests: tuple[str, ...]) -> None:
    """Declare an attempt void if somebody does not reveal; their name stays in the drawing.

    Example: evote draw void election
    """
    tables = _drawings_in_progress(directory, contests)
    verify_all_ready(tables, "void")
    for table in tables:
        say("Void for {contest}: {names} did not reveal. This stays on record.",
            contest=table.subject.contest, names=", ".join(table.declare_void()))  # fmt: skip
    _say_next_step(directory, tables)


@draw.command(name="by-hand", short_help="Record a drawing from a hat.")
@place_argument
@click.option("--contest", required=True, metavar="ID", help="The contest.")
@click.option("--order", required=True, metavar="ID,ID", help="The lists or candidates in the order drawn.")
@click.option("--witness", "witnesses", multiple=True, metavar="NAME",
              help="Person who drew or watched; repeat for each.")  # fmt: skip
@click.option("--remark", default="", help="How it was done; published.")
@click.option(
    "--correct",
    "reason",
    default="",
    metavar="WHY",
    help="Correct the order entered earlier; the reason is published.",
)
@click.option("--yes", "sure", is_flag=True, help="Do not ask for confirmation of the order.")
@same_order_option
@actor_option
def by_hand(
    directory: Place,
    contest: str,
    order: str,
    witnesses: tuple[str, ...],
    remark: str,
    reason: str,
    actor: str,
    *,
    sure: bool,
    same_order: bool,
) -> None:
    """Record a drawing that the committee made by hand. It records what was declared but proves nothing.

    Example: evote draw by-hand election --contest cspm-1 --order list-b,list-a --witness "Anne Lefèvre"
    """
    if not witnesses and not reason:
        raise click.MissingParameter(param_type="option", param_hint="'--witness'")
    names = [name.strip() for name in order.split(",")]
    directory = _place_of_lots(directory)
    if isinstance(directory, VoteUrl):
        decisions.refuse_options({"--correct": reason, "--same-order": same_order})
        decisions.draw_by_hand(directory, contest, names, witnesses, remark, sure=sure)
        return
    (table,) = drawing_tables(directory, (contest,))
    if not sure and is_interactive() and not confirm_order(directory, table.subject, names):
        raise Refusal("Nothing was recorded.")
    if reason:
        drawing = correct_drawing(
            directory, table.subject, names, reason, actor=actor, language=language_in_use()
        )
    else:
        drawing = table.draw_by_hand(names, witnesses, remark)
    _record_drawings(directory, [drawing], same_order=same_order)


def _place_of_lots(place: Place) -> Place:
    """A hosted folder's lists may be drawn again, for hosting it again. Only from its closing are lots for a tie."""
    found = locate(place)
    if isinstance(place, Path) and found != place and time.time() < read_draft(place).timetable.closes:
        return place
    return found


def _record_drawings(directory: Path, drawings: list[Drawing], *, same_order: bool) -> None:
    """Apply finished drawings of lots to the election, and print the orders drawn and the next command."""
    election = election_of(directory, drawings[0].subject)
    copies = copy_drawn_order(directory, drawings) if same_order else []
    apply_drawing(directory, *drawings)
    for drawing in (*drawings, *copies):
        say("The order drawn for {contest}:", contest=drawing.subject.contest)
        names = list_names(election, drawing.subject)
        for place, list_id in enumerate(drawing.order, 1):
            say("{place}. {list}", place=place, list=names[list_id])
    if drawings[0].subject.purpose == "lists":
        say(
            "Everybody notes these names in this order, beside any fingerprint read aloud, to compare with the seal."
        )
        say("manifest.json now holds the drawing, and the lists in the order drawn.")
        say("Next: evote status {directory}", directory=directory)
    else:
        say("Next: evote tally finish {directory}", directory=directory)
