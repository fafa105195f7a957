# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands of the election office: new, stores, seal, open, close."""

from __future__ import annotations

import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from itertools import dropwhile
from pathlib import Path

import click

from evote._core.manifest.candidate_checks import awaiting_candidates, short_name
from evote._core.manifest.hospital_election_drafts import cspm_2024
from evote._core.manifest.preference_rules import JudgmentRule, RankingRule
from evote._core.manifest.question_validation import max_options
from evote._core.manifest.regime import RegimeId
from evote._core.manifest.roll_commitment import roll_digest
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote._core.manifest.voter_anonymity_check import ballots_to_cast, describe_turnout_risks
from evote._internal.translatable_count_phrases import ballots_in_words
from evote.cli.hosted.address import VoteUrl, locate
from evote.cli.hosted.second_round import follow_hosted_round
from evote.cli.operator_commands import say_cosigned
from evote.cli.terminal import options
from evote.cli.terminal.console import format_time, say, say_digest, spinner
from evote.cli.terminal.i18n import usage_error
from evote.cli.terminal.paper_voting import say_paper_hours, say_paper_steps
from evote.errors import EvoteError, StateError
from evote.office.box.election_phase import Phase
from evote.office.box.service import BallotBox
from evote.office.documents.question_text import describe_seats
from evote.office.documents.seal_text import describe_hours, describe_minimum
from evote.office.documents.signed_act_text import describe_act
from evote.office.organiser_api import Office
from evote.office.readers.roll.eligibility_rules import RULES_FILE, EligibilityRules
from evote.office.review.changes_since_seal import changes_since_seal
from evote.office.review.consequences import describe_list_rules
from evote.office.review.small_electorates import FEW_RANKING_VOTERS
from evote.office.setup.election_folder_creation import create_from_rehearsal
from evote.office.setup.hosting import verify_stays_in_folder
from evote.office.setup.second_round import create_second_round
from evote.office.wizard.closing_question import agrees_to_close
from evote.office.wizard.draft_display import show_body_rules, show_consequences
from evote.office.wizard.prompts import show_lines
from evote.office.wizard.sealing import show_check_list, show_review
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import CLOSE, OPEN, SEAL, ActsFolder
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import write_durably

_HOUR = 3600
_EARLY = Phrase(" (before the sealed time, mode TEST)")
_TEMPLATES = {"cspm-2024": cspm_2024, "small": small_list_election, **QUESTION_TEMPLATES}


@click.command()
@options.folder_argument
@click.option("--template", default="cspm-2024", show_default=True, type=click.Choice(sorted(_TEMPLATES)),
              help="cspm-2024: 24 contests of hospital doctors; small: one contest with two lists; works-council: "
              "lists with strike-outs; board: up to three names; order: pairs; referendum: yes or no; association: "
              "motions, approvals and grades; ranking: Schulze or Borda; judgment: majority judgment.")  # fmt: skip
@click.option("--from", "rehearsal", type=options.FOLDER_PATH,
              help="Rehearsal folder: copy only its manifest, switched to REAL mode.")  # fmt: skip
@click.option("--second-round", "first", type=options.FOLDER_PATH,
              help="Folder of a counted first round: ask again what it left vacant or undecided.")  # fmt: skip
@options.regime_option
def new(
    directory: Path, template: str, rehearsal: Path | None, first: Path | None, regime: RegimeId | None
) -> None:
    """Create an election folder with an editable manifest.json.

    Example: evote new election --template small
    """
    if regime and (first or rehearsal):
        raise usage_error("A copy or a second round keeps its regime. To change that, use evote options.")
    if first is not None:
        if rehearsal is not None:
            raise usage_error("Give --from or --second-round, not both.")
        _new_second_round(directory, first)
        return
    if rehearsal is not None:
        real = create_from_rehearsal(directory, rehearsal)
        say(
            "Created {directory}/manifest.json from the rehearsal {rehearsal}, in REAL mode. Edit its "
            "times. Neither roll nor key was copied: import the roll, and deal a new key.",
            directory=directory,
            rehearsal=rehearsal,
        )
        rehearsed = read_draft(rehearsal)
        if not real.paper and any(map(rehearsed.accepts_small, rehearsed.contests)):
            say("A result of fewer ballots than the minimum will now be withheld.")
        say("Next: evote ceremony {directory}", directory=directory)
        return
    opens = (int(time.time()) // _HOUR + 24) * _HOUR
    # The round is stated, or an origin that the organiser ends in /2 would make it a second.
    draft = _TEMPLATES[template](opens).replace(regime=regime, round=1)
    Office.create(directory, draft)
    say(
        "Created {directory}/manifest.json from the template {template}, in TEST mode. "
        "Edit it: lists, times, committee.",
        directory=directory,
        template=template,
    )
    if isinstance(rule := draft.contests[0].questions[0].result, RankingRule | JudgmentRule):
        say(
            "Offer from 2 to {most} options. With fewer than {few} voters, the totals may reveal votes. The method is "
            "not proportional, and there is no single transferable vote.",
            most=max_options(rule, draft.sizes),
            few=FEW_RANKING_VOTERS,
        )
    if template == "cspm-2024":
        write_durably(directory / RULES_FILE, EligibilityRules.of_cspm_2024().to_csv())
        say("{path} says who is an elector; edit it in a spreadsheet.", path=directory / RULES_FILE)
    say("Next: evote roll import {directory} voters.csv", directory=directory)


def _new_second_round(directory: Path, first: Path) -> None:
    url = locate(first)
    draft = (
        follow_hosted_round(directory, first, url)
        if isinstance(url, VoteUrl)
        else create_second_round(directory, first)
    )
    say(
        "Created {directory}/manifest.json for the vacant seats, with the same roll:"
        if all(question.seats for question in draft.questions.values())
        else "Created {directory}/manifest.json for what is undecided, with the same roll:",
        directory=directory,
    )
    empty = awaiting_candidates(draft)
    for name, question in draft.questions.items():
        short = short_name(draft, name)
        say("  {id}: {name}", id=short, name=describe_seats(question) if question.seats else question.title)
        if not question.seats:
            say("    It was not decided, and is asked again with the same quorum and majority.")
        elif short in empty:
            say(
                "    Nobody is left to stand. If there are no new candidates: evote lists none {directory} {contest}",
                directory=directory,
                contest=name.partition(".")[0],
            )
        else:
            say("    Those who were not elected stand again.")
    say("The vote opens {time}. Edit the times and the candidates.", time=format_time(draft.timetable.opens))
    if draft.paper:
        say_paper_hours(draft.paper)
    if isinstance(url, VoteUrl):
        say(
            "To host it too, first run: evote setup {directory} --host {url}",
            directory=directory,
            url=f"{url}-2",
        )
    say(
        "Next: evote lists import {directory} FILE" if empty else "Next: evote ceremony {directory}",
        directory=directory,
    )


@click.command()
@options.folder_argument
@click.option("--register", default="", help="Database URL of the register; by default private/register.db.")
@click.option("--box", default="", help="Database URL of the ballot box; by default private/box.db.")
@click.option("--spare", default="", help="Folder on another disk for a second copy of the slot key.")
def stores(directory: Path, register: str, box: str, spare: str) -> None:
    """Set where the register and the box are stored, while still empty: two databases, two roles.

    Leave passwords in PostgreSQL's own password file (.pgpass): a URL stays in the shell's history, and others on this
    machine can see it while the command runs.

    Example: evote stores election --register postgresql+psycopg://evote_register@db/register
    --box postgresql+psycopg://evote_box@db/box
    """
    Office(directory).use_stores(register, box, spare)
    own = Phrase("a separate database")
    say("Register: {store}.", store=own if register else "private/register.db")
    say("Box:      {store}.", store=own if box else "private/box.db")
    say("Both are reachable, and are empty or belong to this election.")
    say("Next: evote roll import {directory} voters.csv", directory=directory)


@click.command()
@options.folder_argument
@click.option("--reason", default="", help="Reason for sealing the election again.")
@click.option("--check", "only_check", is_flag=True, help="Only print the full checklist.")
@options.signed_option
@options.actor_option
def seal(directory: Path, reason: str, actor: str, *, only_check: bool, signed: bool) -> None:
    """Check the whole set-up and the empty box, and seal the election.

    In REAL mode the committee signs first: run evote sign, then rerun this command.

    Example: evote seal election
    """
    with spinner("Looking for an earlier seal"):
        changes = changes_since_seal(directory)
    show_lines(changes)
    if only_check:
        options.verify_is_election(directory)
        with spinner("Checking the set-up"):
            items = Office(directory).check_list()
        with suppress(EvoteError):  # the list says why a draft cannot be read
            for line in describe_list_rules(Office(directory).draft):
                say(line)
        show_check_list(items)
        raise SystemExit(0 if items else 1)
    verify_stays_in_folder(directory)  # before the long review
    office = Office(directory)
    with spinner("Checking the set-up"):
        findings, voters = office.review(), office.voters()
    show_body_rules(office.draft)
    show_consequences(office.draft, voters)
    del voters  # the sealing reads its own copy, and a large roll takes much memory
    show_review(findings)
    with showing_unsigned_act(directory, SEAL, shown=changes), spinner("Sealing the election"):
        election = Office(directory, actor, signed).seal(reason=reason)
    manifest = election.manifest
    say(
        "Sealed: {event}, {title}, mode {mode}, {parameters}.",
        event=manifest.event,
        title=manifest.title,
        mode=manifest.mode,
        parameters=manifest.parameters,
    )
    most = ballots_to_cast(manifest, manifest.roll)
    say(
        "{contests}, {ballots} to cast at most.",
        contests=Phrase("{number} contest", "{number} contests", len(manifest.contests)),
        ballots=ballots_in_words(most),
    )
    show_lines(describe_hours(manifest))
    show_lines(describe_minimum(manifest))
    minimum = manifest.counting.minimum
    if unsure := describe_turnout_risks(manifest, manifest.roll, 4 * minimum):
        say("POSSIBLY NO RESULT if fewer than {minimum} of these vote: {few}.", minimum=minimum, few=unsure)
    say_digest(roll_digest(manifest.roll), "Digest of the roll:")
    say_digest(election.id, "Election id, to compare aloud:")
    say(
        "Next: evote open {directory}, from {time}",
        directory=directory,
        time=format_time(manifest.timetable.opens),
    )


@click.command(name="open")
@options.folder_argument
@options.signed_option
@options.actor_option
def open_(directory: Path, actor: str, *, signed: bool) -> None:
    """Open the vote, certifying that the box and the attendance list are empty.

    In REAL mode the committee signs too, in advance if it wishes: run evote sign, then rerun this at opening time.

    Example: evote open election
    """
    office = Office(directory, actor, signed)
    with showing_unsigned_act(directory, OPEN), spinner("Checking the roll and the ballot box"):
        act = office.open_vote()
    early = _EARLY if act.early else ""
    say("Open since {time}{early}: 0 ballots, 0 attendance marks.", time=format_time(act.time), early=early)
    say("The vote closes {time}.", time=format_time(office.election.timetable.closes))


@click.command()
@options.folder_argument
@options.signed_option
@options.actor_option
def close(directory: Path, actor: str, *, signed: bool) -> None:
    """Close the vote: publish all ballots and commit to the attendance lists.

    In REAL mode no ballot is accepted from then on, and the committee signs: run evote sign, then rerun this command.

    Example: evote close election
    """
    with spinner("Checking the roll and the ballot box"):
        box = BallotBox.open(directory)
    with box:
        public = box.public
        if sys.stdin.isatty() and not agrees_to_close(Office(directory)):
            raise click.Abort
        awaits_paper = bool(public.manifest.paper) and not Office(directory).paper_status().latest
        with showing_unsigned_act(directory, CLOSE):
            try:
                with spinner("Closing the vote"):
                    act = box.close_vote(actor=actor, signed=signed)
            except StateError as error:
                if not awaits_paper or (error.check, error.subject) != ("ACT-8", CLOSE):
                    raise
                _say_closing_proposed(directory, public.manifest)
                return
        voters = sum(entry.voters for entry in act.marks)
        early_note = _EARLY if act.early else ""
        say(
            "Closed {time}{early_note}: ballots {voters}, attendance marks {voters}.",
            time=format_time(act.time),
            early_note=early_note,
            voters=voters,
        )
        if box.phase == Phase.TALLIED:
            say("Next: evote verify {record}", record=ElectionFolder(directory).record.path)
        elif awaits_paper:
            say_cosigned(box)
            say_paper_steps(directory)
        elif say_cosigned(box):
            say("Next: evote tally start {directory}", directory=directory)
        else:
            say(
                "The trustees' tools are waiting for the witnesses. Next: run evote close {directory} again, or "
                "import the cosignatures:",
                directory=directory,
            )
            say("  evote board cosign {directory} FILE", directory=directory)


def _say_closing_proposed(directory: Path, manifest: Manifest) -> None:
    """Go on to the paper vote, which does not wait for a quorum to sign the closing (PAP-2)."""
    say(
        "No more online ballots are accepted. The closing is proposed; trustees sign it with the paper count."
    )
    if manifest.checking_minutes:
        say("If they sign it now, the checking period can begin, but the online turnout becomes public.")
    say_paper_steps(directory)


@contextmanager
def showing_unsigned_act(directory: Path, name: str, shown: Iterable[Phrase] = ()) -> Iterator[None]:
    """If the block fails because the bureau's act `name` lacks signatures, print its text and how to sign it.

    The error is then raised again. First lines that were just `shown` are not repeated.
    """
    try:
        yield
    except StateError as error:
        if (error.check, error.subject) == ("ACT-8", name):
            folder = ActsFolder(directory)
            election = folder.election_of(name)
            lines = describe_act(folder.read_any(name), election, folder.record, folder.proposed_circle())
            known = set(map(str, shown))
            show_lines(dropwhile(lambda line: isinstance(line, Phrase) and str(line) in known, lines))
            say("Next: trustees run: evote sign {directory} --share FILE", directory=directory)
            say("Then run this command again.")
        raise
