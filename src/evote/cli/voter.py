# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote vote`: encrypting and casting a ballot from the command line."""

from __future__ import annotations

import sys
from collections import Counter
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import click

from evote._core.manifest.answers import Answer
from evote._core.manifest.contests import AnyContest, Contest, QuestionContest
from evote._core.manifest.voter_anonymity_check import FEW
from evote._core.protocol.roll_inclusion_check import verify_slot
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.ballot_reference import Receipt
from evote._core.record.sealed_election_data import PublicElection
from evote.ballot import Choice, EncryptedBallot, encrypt_ballot
from evote.ballot.receipt_qr_code import draw_qr, verify_qr_options
from evote.ballot.typed_answers import GRADES_HINT, RANKING_HINT
from evote.cli.terminal.console import say
from evote.cli.terminal.i18n import translated
from evote.cli.terminal.options import FILE_PATH, OUT_FILE, folder_argument
from evote.cli.terminal.secret_input import ask_without_echo, read_text
from evote.errors import AlreadyVoted, InvalidBallot, ParameterError, StateError
from evote.office.box.election_phase import Phase
from evote.office.box.service import BallotBox
from evote.office.documents.question_text import how_to_vote, option_label
from evote.phrases import Phrase
from evote.storage.credentials.credential import Credential
from evote.storage.files import exists, read_document, write_durably


@click.command()
@folder_argument
@click.option("--voter", required=True, help="Voter id as on the roll.")
@click.option("--contest", required=True, help="Contest id.")
@click.option(
    "--choice",
    default="",
    help="List id, or 'blank'; list-a:2,5 strikes out names; ada,bo=cy ranks; ada:good,bo:poor grades, "
    "and ada:#3 gives the third best grade; 'budget=yes board=ada,bo' answers questions. It stays "
    "in the shell's history, and others on this machine can see it while the command runs: omit it to get a "
    "hidden prompt.",
)
@click.option(
    "--ballot",
    "ballot_file",
    type=OUT_FILE,
    help="Keep the encrypted ballot in this file; if it was cast, the same command gives its receipt again.",
)
@click.option(
    "--qr",
    "qr_file",
    type=OUT_FILE,
    help="Save the reference's QR code to this file, .svg or .png (extra evote[qr]); needs --host.",
)
@click.option("--host", default="", help="Host of the page that checks references, e.g. vote.example.org.")
@click.option("--holder", help="Id of the elector who casts this voter's ballot by proxy.")
@click.option(
    "--code-file",
    type=FILE_PATH,
    help="With voting codes: a file that holds the voting code, instead of the prompt.",
)
def vote(
    directory: Path,
    voter: str,
    contest: str,
    choice: str,
    ballot_file: Path | None,
    qr_file: Path | None,
    host: str,
    holder: str | None,
    code_file: Path | None,
) -> None:
    """Encrypt a choice here, cast it, check the receipt, and print the code and reference.

    The choice is prompted for and hidden as you type; a script can write it to standard input.

    Example: evote vote election --voter 1000056696 --contest cspm-2
    """
    if qr_file is not None and not host:
        raise ParameterError(
            "--qr needs --host: the host of the page that checks references, e.g. vote.example.org.",
            check="REF-8",
        )
    if qr_file is not None:
        verify_qr_options(qr_file.name, host)  # before anything is marked
    with BallotBox.open(directory) as box:
        box.publish()  # any ballots that are due
        saved = ballot_file and exists(ballot_file) and _receipt_of_saved_ballot(box, ballot_file, contest)
        ballot, receipt = saved or _cast(box, voter, contest, choice, ballot_file, holder, code_file)
        replace(ballot, election=box.public).check_receipt(receipt)  # with any amendment made meanwhile
    lines = (
        Phrase("Your ballot is in the box. The receipt is checked: keep it."),
        Phrase("Code:      {code}", code=receipt.code),
        Phrase("Reference: {reference}", reference=receipt.reference),
    )
    try:
        for line in lines:
            say(line)
    except OSError:
        click.echo("\n".join(map(translated, lines)), err=True)  # there is no second receipt
        raise
    if qr_file is not None:
        write_durably(qr_file, draw_qr(qr_file.name, receipt.reference, host), mode=0o600)
        say("QR code:   {path}", path=qr_file)


def _cast(
    box: BallotBox,
    voter: str,
    contest: str,
    choice: str,
    ballot_file: Path | None,
    holder: str | None,
    code_file: Path | None,
) -> tuple[EncryptedBallot, Receipt]:
    """Read the voter's choice, encrypt it and cast it; return the ballot and its receipt."""
    election = box.public
    offered, asking = election.manifest.contest(contest), not choice and sys.stdin.isatty()
    if not asking and offered.has_candidates:  # otherwise the box says that nobody stands
        chosen = Choice.from_text(choice or sys.stdin.readline(), offered)
        chosen.answers_to(offered)  # before anything is marked
    slot = box.slot(voter=voter, contest=contest, holder=holder)
    if box.status(voter)[contest] == "voted":
        raise AlreadyVoted(
            "This voter has already voted in this contest; a vote is final.", check="BOX-7", subject=contest
        )
    _show_voter_and_weight(election, slot, voter)
    credential = _ask_credential(election, slot, holder or voter, code_file)
    if asking:
        chosen = _ask_choice(offered) if isinstance(offered, Contest) else _ask_answers(offered)
    elif choice:  # a choice that was given unseen is never repeated
        _warn_of_blanks(chosen, offered)
    ballot = encrypt_ballot(election, slot, chosen)
    _save_ballot(ballot_file, ballot)
    signature = credential.sign_mark(election, slot) if credential else b""
    try:
        receipt = box.cast(voter=voter, ballot=ballot.to_bytes(), holder=holder, signature=signature)
    except InvalidBallot as refusal:
        if refusal.check != "BAL-4":
            raise
        say("Somebody has cast a copy of your ballot: report it. Yours is being re-encrypted.")
        ballot = encrypt_ballot(election, slot, chosen)
        _save_ballot(ballot_file, ballot)
        receipt = box.cast(voter=voter, ballot=ballot.to_bytes(), holder=holder, signature=signature)
    return ballot, receipt


def _ask_credential(
    election: PublicElection, slot: Slot, owner: str, code_file: Path | None
) -> Credential | None:
    """Ask for the voting code, if the election uses them, and check that it is the one for this place (ELG-6)."""
    if not (issuer := election.manifest.issuer):
        return None
    code = (
        read_text(code_file)
        if code_file
        else ask_without_echo(Phrase("Your voting code (hidden):"), "--code-file")
    )
    credential = Credential.derive(code, issuer, owner)
    credential.verify_slot(election, slot)
    return credential


def _warn_of_blanks(chosen: Choice, contest: AnyContest) -> None:
    """Say so if an answer counts as a blank vote although it was not written as one."""
    lawful = dict(
        zip((question.id for question in contest.questions), chosen.answers_to(contest), strict=True)
    )
    blank = [given for question, given in chosen.given if lawful[question] == Answer()]
    if any(given.struck for given in blank):
        click.echo(translated("You struck out every name of the list: that vote is blank."), err=True)
    if any(given.ranks for given in blank):
        click.echo(translated("You ranked all options equally: that vote is blank."), err=True)


def _show_voter_and_weight(election: PublicElection, slot: Slot, voter: str) -> None:
    """Show the voter's id and voting weight, and warn if so few share that weight that the result may reveal the vote.

    The id goes only to a terminal, so that it is never saved in a file with the reference.

    Spec: WGT-4
    """
    manifest = election.manifest
    if manifest.seals_weights:
        verify_slot(election, slot)
    if sys.stderr.isatty():
        who = slot.voter or voter
        click.echo(
            translated("You vote as {voter}, weight {weight}.", voter=who, weight=slot.weight), err=True
        )
    weights = next(
        (commitment.voters_by_weight for commitment in manifest.roll if commitment.unit == slot.unit),
        Counter[int](),
    )
    if len(weights) > 1 and weights[slot.weight] < max(FEW, manifest.counting.minimum):
        click.echo(translated("Few voters have your number of votes: the result may reveal yours."), err=True)


def _ask_choice(contest: Contest) -> Choice:
    """Ask the voter which candidate list to vote for, without echo, until the answer is valid."""
    for option in contest.lists:
        say("  {id}: {name}", id=option.id, name=option.name)
    say("  blank")
    while True:
        typed = ask_without_echo(Phrase("Your choice (hidden):"), "--choice").strip()
        typed = next(
            (option.id for option in contest.lists if option.name.casefold() == typed.casefold()),
            typed.lower(),
        )
        with suppress(ParameterError):  # its message would reveal the input
            contest.option(typed)
            return Choice(typed)
        say("That is not one of the choices; type one exactly as shown above.")


def _ask_answers(contest: QuestionContest) -> Choice:
    """Ask each question of a contest, without echo, until its answer is valid."""
    given: list[tuple[str, Answer]] = []
    for question in contest.questions:
        say("{text}", text=question.title)
        for option in question.options:
            name = option.name if question.strike else option_label(option)
            say("  {id}: {name}", id=option.id, name=name)
            for place, candidate in enumerate(option.candidates if question.strike else (), 1):
                say("    {place}. {name}", place=place, name=candidate.name)
        say(how_to_vote(question))
        for number, grade in enumerate(question.scale, 1):
            say("  {id}: {name}", id=f"#{number}", name=grade)
        if question.preferential:
            say(RANKING_HINT if question.ranked else GRADES_HINT)
        if question.most > 1:
            say("Type ids with commas between them.")
        if question.blank or not question.least:
            say("To choose none, type blank.")
        if question.ranked:
            say("If you rank all options equally, your vote is blank.")
        if question.strike:
            say("To strike out names, add their numbers: {example}", example=f"{question.ids[0]}:1,3")
            say("If you strike out every name, your vote is blank.")
        alone = contest.replace(id=question.id if contest.questions[1:] else contest.id, questions=[question])
        while True:
            try:
                typed = ask_without_echo(Phrase("Your choice (hidden):"), "--choice")
                given.append((question.id, Choice.from_text(typed, alone).answers_to(alone)[0]))
                break
            except ParameterError as error:
                if error.check != "QST-8":
                    raise
                say(error.phrase)
    return Choice("", given=tuple(given))


def _save_ballot(ballot_file: Path | None, ballot: EncryptedBallot) -> None:
    """Save an encrypted ballot to a file, keeping any earlier one under another name because it may be evidence."""
    if ballot_file is None:
        return
    if exists(ballot_file):
        earlier = read_document(ballot_file, Ballot)
        beside = ballot_file.with_name(f"{ballot_file.name}.{earlier.digest().hex()[:8]}.earlier")
        write_durably(beside, earlier.to_bytes(), mode=0o600)
        say("The ballot of an earlier attempt is kept as {path}.", path=beside)
    write_durably(ballot_file, ballot.to_bytes(), mode=0o600)


def _receipt_of_saved_ballot(
    box: BallotBox, ballot_file: Path, contest: str
) -> tuple[EncryptedBallot, Receipt] | None:
    """Return the ballot saved in a file and its receipt if the ballot box has it already, and otherwise None.

    The saved ballot is never cast, because the choice encrypted in it cannot be checked.
    """
    ballot = EncryptedBallot(box.public, read_document(ballot_file, Ballot))
    if ballot.ballot.contest != contest:
        raise StateError(
            "{path} holds a ballot for {contest}; choose another file.",
            path=ballot_file,
            contest=ballot.ballot.contest,
            check="BOX-6",
        )
    try:
        receipt = box.receipt(ballot.to_bytes())
    except StateError as error:
        if error.check != "BOX-6" or box.phase in (Phase.CLOSED, Phase.TALLIED):
            raise
        return None
    say("{path} holds a ballot that was already cast; this is its receipt, not a new vote.", path=ballot_file)
    return ballot, receipt
