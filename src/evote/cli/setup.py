# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote setup`: a draft from the files that a commissioner has, and later changes to it."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import click

from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.draft import Draft
from evote._core.manifest.validation import verify_election
from evote._core.record import paths
from evote.cli.amend import TimeParameter
from evote.cli.hosted.address import UrlParameter, VoteUrl
from evote.cli.hosted.host import advise_hosting_without_key
from evote.cli.setup_files import SetUpFiles
from evote.cli.terminal.console import format_time, say
from evote.cli.terminal.i18n import Refusal, usage_error
from evote.cli.terminal.options import FILE_PATH, FOLDER_PATH, folder_argument
from evote.cli.terminal.table_options import ignore_option, number_options, parse_choices
from evote.office.organiser_api import Office
from evote.office.setup import civil_service_drafts as drafts
from evote.office.setup.hosting import plan_hosting
from evote.office.wizard.draft_display import show_body_rules, show_consequences
from evote.office.wizard.prompts import confirm, tell
from evote.office.wizard.sealing import show_review
from evote.storage.election.hosting_note import read_hosting_note
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import exists


@dataclass(frozen=True, slots=True)
class _Given:
    """The command's options. None leaves that part of the election as it is."""

    roll: Path | None
    candidates: Path | None
    bureau: Path | None
    professions: Path | None
    rules: Path | None
    encoding: str
    choices: dict[str, str]
    ignore_other_columns: bool
    numbers: dict[int, str]
    same_people: bool
    opens: int | None
    closes: int | None
    title: str | None
    template: str | None
    test: bool
    toy_key: bool
    ballot_audit: bool | None
    accept_small: bool | None
    accept_rare_weights: bool
    host: VoteUrl | None
    no_host: bool

    @property
    def is_complete(self) -> bool:
        return all((self.roll, self.candidates, self.bureau, self.opens, self.closes))


@click.command()
@folder_argument
@click.option("--roll", type=FILE_PATH, help="The personnel export.")
@click.option("--candidates", type=FILE_PATH, help="The table of candidates.")
@click.option("--bureau", type=FILE_PATH, help="The committee's table, with the columns name and role.")
@click.option(
    "--opens",
    type=TimeParameter(),
    metavar="HOUR",
    help="When the vote opens, as in '2027-06-08 09:00+02:00'.",
)
@click.option("--closes", type=TimeParameter(), metavar="HOUR", help="When it closes.")
@click.option("--title", help="The election's name.")
@click.option(
    "--professions",
    type=FOLDER_PATH,
    help="Folder of the professions de foi; by default beside the candidates' table, or in 'professions' there.",
)
@click.option("--rules", type=FILE_PATH, help="Table of eligibility rules, in place of the template's.")
@click.option(
    "--encoding",
    default="",
    metavar="NAME",
    help="The encoding of a CSV file, such as cp1250; by default it is detected.",
)
@click.option(
    "--column",
    "choices",
    multiple=True,
    callback=parse_choices,
    metavar="NAME=HEADING",
    help="Read the column with this heading or letter as the roll's weight or voter_id, or as the candidates' "
    "position. May be repeated.",
)
@ignore_option
@number_options
@click.option(
    "--template",
    type=click.Choice([drafts.HOSPITAL, drafts.OTHER_BODY]),
    help="By default, the hospital doctors' 24 contests. With civil-service, those that the candidates' table names.",
)
@click.option("--test", is_flag=True, help="Make a test election, for a rehearsal.")
@click.option(
    "--toy-key", is_flag=True, help="With --test: use a small key, which is quick and protects nothing."
)
@click.option("--ballot-audit/--no-ballot-audit", default=None, help="Offer voters a ballot audit.")
@click.option(
    "--accept-small/--no-accept-small", default=None, help="Publish a result however few people vote."
)
@click.option(
    "--accept-rare-weights", is_flag=True, help="Accept that the result can show the votes of rare weights."
)
@click.option(
    "--host",
    type=UrlParameter(),
    help="Prepare it for evote host, at this address of your own site, and refuse what a database cannot hold.",
)
@click.option("--no-host", is_flag=True, help="Take back --host, and keep the vote in its folder.")
def setup(directory: Path, **options: Any) -> None:
    """Set up a French civil service election from your files, or change a draft.

    A new election needs --roll, --candidates, --bureau, --opens and --closes. Every file is read, and the bad lines of
    all are listed together. Correct them and run the command again: until the vote opens, it replaces what you give.

    Example: evote setup election --roll personnel.csv --candidates candidats.csv --bureau bureau.csv
    --opens "2027-06-08 09:00+02:00" --closes "2027-06-15 17:00+02:00"
    """
    given = _Given(**options)
    if given.professions and not given.candidates:
        raise usage_error("--professions needs --candidates, whose table names the files.")
    if given.rules and not given.roll:
        raise usage_error("--rules needs --roll, to which the rules apply.")
    tables = {"weight": given.roll, "voter_id": given.roll, "position": given.candidates}
    if not all(map(tables.get, given.choices)):
        raise usage_error(
            "Here --column takes weight or voter_id with --roll, and position with --candidates."
        )
    if given.host and given.no_host:
        raise usage_error("Give either --host or --no-host.")
    if given.toy_key and not given.test:
        raise usage_error("--toy-key needs --test, since such a key protects nothing.")
    is_new = not exists(directory / DRAFT_FILE)
    draft = _first_draft(given) if is_new else _revise(directory, given)
    say("Opens: {time}", time=format_time(draft.timetable.opens))
    say("Closes: {time}", time=format_time(draft.timetable.closes))
    files = SetUpFiles(
        directory,
        draft,
        is_new=is_new,
        encoding=given.encoding,
        choices=given.choices,
        ignore_other_columns=given.ignore_other_columns,
        numbers=given.numbers,
        same_people=given.same_people,
    )
    _read_files(files, given)
    refused = ", ".join(map(str, files.refused))
    if is_new:
        if refused:
            raise Refusal(
                "Nothing was created. Correct {files}, and run the same command again.", files=refused
            )
        _create(files, given)
        _plan_hosting(directory, given)
    office = Office(directory)
    files.save(office)
    if refused:
        raise Refusal(
            "The set-up is not complete. Correct {files}, and run the same command again.", files=refused
        )
    if given.accept_rare_weights:
        office.accept_rare_weights()
    show_body_rules(office.draft)
    show_consequences(office.draft, office.voters())
    findings = office.review()
    show_review(findings)
    if any(finding.kind in ("small-roll", "rare-weights") for finding in findings):
        say("To publish the result anyway: evote setup {directory} --accept-small", directory=directory)
    if any(finding.blocks for finding in findings):
        _show_commands_for_empty_contests(office)
        raise Refusal("The election cannot be sealed until what is marked above is corrected.")
    if ElectionFolder(directory).is_sealed:
        say("The election was sealed before: any change needs a new seal.")
    if (note := read_hosting_note(directory)) and note.is_hosted:
        say('Next: evote host {directory}, with --reason "why" if the vote is sealed', directory=directory)
        return
    say("Next: evote ceremony {directory}", directory=directory)
    if given.toy_key:
        say("Or, to rehearse only the tally ceremony: evote simulate {directory}", directory=directory)
    advise_hosting_without_key(directory)


def _plan_hosting(directory: Path, given: _Given) -> None:
    if given.host or given.no_host:
        plan_hosting(directory, str(given.host or ""))


def _show_commands_for_empty_contests(office: Office[Path]) -> None:
    """Give the ids that `evote lists none` needs, since the review names contests by their titles."""
    empty = [
        contest.id
        for contest in office.draft.contests
        if any(PLACEHOLDER_OPTION_ID in question.ids for question in contest.questions)
    ]
    if empty:
        say("Only where nobody stands, record it with:")
    for contest in empty:
        say("    evote lists none {directory} {contest}", directory=office.folder, contest=contest)


def _first_draft(given: _Given) -> Draft:
    if not (given.is_complete and given.opens and given.closes):
        raise usage_error("A new election needs --roll, --candidates, --bureau, --opens and --closes.")
    template = given.template or drafts.HOSPITAL
    if template == drafts.OTHER_BODY and not given.title:
        raise usage_error("Give the election's name with --title.")
    draft = drafts.first_draft(template, given.opens, given.closes, given.title or "", is_test=given.test)
    if given.toy_key:
        draft = draft.replace(parameters="toy-512")
    verify_election(draft)  # before the files are read
    return draft


def _create(files: SetUpFiles, given: _Given) -> None:
    audit = _ask_about_audit() if given.ballot_audit is None else given.ballot_audit
    small = _ask_about_small_counts(files.draft) if given.accept_small is None else given.accept_small
    files.create(partial(_with_choices, audit=audit, small=small))
    draft = files.draft
    say(
        "Created {directory}: {event}, mode {mode}.",
        directory=files.directory,
        event=draft.event,
        mode=draft.mode,
    )


def _revise(directory: Path, given: _Given) -> Draft:
    office = Office(directory)
    draft = office.draft
    if given.closes and ElectionFolder(directory).record.has(paths.OPEN):
        raise Refusal(
            "The vote has been opened, so its set-up can no longer change. The committee can postpone the closing "
            'with: evote amend hours {directory} --closes HOUR --reason "why"',
            directory=directory,
        )
    if given.test and draft.mode != "TEST":
        raise usage_error("This folder holds a real election. Make the test in another folder.")
    if given.is_complete and not given.test and draft.mode == "TEST":
        raise usage_error(
            "This folder holds a test election. Add --test, or make the real one in another folder."
        )
    if given.toy_key and not draft.sizes.toy:
        raise usage_error("This folder was set up for a key of real size. Choose a new folder.")
    if given.template and (given.template == drafts.HOSPITAL) != drafts.is_hospital(draft):
        raise usage_error("This folder was made from another template. Choose a new folder.")
    if given.bureau and not drafts.has_civil_service_bureau(draft):
        raise usage_error(
            "--bureau makes the committee of a civil service election. For this one, edit the trustees in {path}.",
            path=directory / DRAFT_FILE,
        )
    _plan_hosting(directory, given)
    if given.title:
        draft = drafts.with_title(draft, given.title)
    draft = drafts.with_hours(draft, given.opens, given.closes)
    office.revise(_with_choices(draft, audit=given.ballot_audit, small=given.accept_small))
    say(
        "Revising {directory}: {event}, mode {mode}.", directory=directory, event=draft.event, mode=draft.mode
    )
    return office.draft


def _with_choices(draft: Draft, *, audit: bool | None, small: bool | None) -> Draft:
    if audit is not None:
        draft = draft.replace(ballot_audit=None if audit else False)
    return draft if small is None else draft.with_small_counts(accepted=small)


def _ask_about_audit() -> bool:
    tell(
        "With the ballot audit, a voter can check on a second device that their ballot holds their choice. You must "
        "then publish the checker (evote checker) on a site that somebody else runs. Without the audit, a voter cannot "
        "detect a device or a voting page that changes their choice."
    )
    return confirm("Offer the ballot audit?")


def _ask_about_small_counts(draft: Draft) -> bool:
    tell(
        "If fewer than {minimum} people vote in a contest, its result may show how they voted. Unless you accept that "
        "now, such a contest is never counted, and has no result.",
        minimum=draft.counting.minimum,
    )
    return confirm("Publish every result, however few people vote?")


def _read_files(files: SetUpFiles, given: _Given) -> None:
    if given.bureau:
        files.read_bureau(given.bureau)
    if given.candidates:
        files.read_lists(given.candidates, given.professions)
        if files.is_new and not given.template and files.names_no_known_body:
            raise Refusal(
                "Nothing was created: {file} names none of the hospital doctors’ bodies, which are the default. For "
                "another election, add: --template civil-service --title NAME",
                file=given.candidates,
            )
    has_contests = given.candidates not in files.refused or drafts.is_hospital(files.draft)
    if has_contests and given.rules:
        files.read_rules(given.rules)
    if given.roll:
        if has_contests and given.rules not in files.refused:
            files.read_roll(given.roll)
        else:
            say("{file} was not read, since it depends on the file above.", file=given.roll)
    say("")
