# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that `evote setup` is given. All are read before any is saved, so that a refusal creates no election."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path

from evote._core.encoding.text_decoding import CODE_PAGES, decode
from evote._core.manifest.civil_service_policy import civil_service_policy
from evote._core.manifest.draft import Draft
from evote._core.manifest.trustee_threshold_policy import KeyPolicy, Role
from evote._core.manifest.voter_anonymity_check import ballots_to_cast
from evote._internal.translatable_count_phrases import ballots_in_words, voters_in_words
from evote.cli.lists import ask_for_roll_again
from evote.cli.terminal.console import say, say_each, spinner
from evote.cli.terminal.error_to_exit_status import print_notices
from evote.cli.terminal.i18n import Refusal
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.errors import REFUSALS, ParameterError
from evote.notices import collect_notices, notice
from evote.office.documents.bureau_members_text import describe_quorum, describe_trustees
from evote.office.organiser_api import Office
from evote.office.readers.bureau_table import MAX_BUREAU_BYTES, read_bureau
from evote.office.readers.candidates.columns import MAX_LISTS_BYTES, names_no_known_body
from evote.office.readers.candidates.new_contests import targets_of
from evote.office.readers.candidates.profession_files import ProfessionFiles
from evote.office.readers.candidates.reading import PreparedLists, read_lists
from evote.office.readers.doubts import collect_doubts
from evote.office.readers.roll.eligibility_rules import RULES_FILE, EligibilityRules
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import MAX_ROLL_BYTES
from evote.office.readers.table_input import table_reader
from evote.office.setup import civil_service_drafts as drafts
from evote.office.setup.doubts import save_doubts
from evote.office.setup.election_folder_creation import roll_commitments
from evote.office.setup.first_round_winners import follows_first_round
from evote.office.setup.import_changes import report_committee_changes
from evote.office.setup.list_advice import command_advice
from evote.office.setup.list_composition import import_warnings
from evote.office.setup.list_import import save_lists
from evote.office.setup.roll_details import applicable_rules, stored_rules
from evote.office.wizard.encoding_question import ask_about_encoding
from evote.office.wizard.label_questions import LabelQuestions
from evote.office.wizard.number_questions import with_earlier_numbers
from evote.office.wizard.prompts import confirm
from evote.office.wizard.roll_reading import read_roll_for_draft
from evote.office.wizard.table_questions import (
    answer_open_questions,
    ask_about_columns,
    ask_about_lines,
)
from evote.phrases import Phrase
from evote.storage.files import write_durably
from evote.storage.tables.flag_hints import choice_hints
from evote.storage.tables.open_questions import OpenQuestionError
from evote.storage.tables.reading import TableReader


@dataclass(slots=True)
class SetUpFiles:
    """Reads a commissioner's files for a draft, says what each holds, and keeps that until `save`.

    Attributes:
        is_new: Whether `directory` holds no election yet.
        encoding: That of the tables that are not in Unicode, if it was named.
        choices: The columns that were chosen, in the roll and in the table of candidates.
        ignore_other_columns: Answers "none of them" for both tables.
        numbers: The answers on who is who, by line of the roll.
        same_people: Whether the other unclear lines are the earlier electors whom they resemble.
        refused: The files that could not be read. The reason has been shown.
        names_no_known_body: Whether the table of candidates was refused, and is about none of the draft's bodies.
    """

    directory: Path
    draft: Draft
    is_new: bool
    encoding: str = ""
    choices: dict[str, str] = field(default_factory=dict)
    ignore_other_columns: bool = False
    numbers: dict[int, str] = field(default_factory=dict)
    same_people: bool = False
    refused: list[Path] = field(default_factory=list)
    names_no_known_body: bool = False
    _code_pages: set[str] = field(default_factory=set)
    _policy: KeyPolicy | None = None
    _committee_doubts: list[dict[str, str]] = field(default_factory=list)
    _lists: PreparedLists | None = None
    _rules: EligibilityRules | None = None
    _roll: PreparedRoll | None = None

    def __post_init__(self) -> None:
        if self.is_new and drafts.is_hospital(self.draft):
            self._rules = EligibilityRules.of_cspm_2024()

    @contextmanager
    def _reading(self, file: Path) -> Iterator[None]:
        say("")
        say("Reading {file}", file=file)
        with collect_notices(alone=True) as noticed:  # a note does not name its file
            try:
                yield
            except REFUSALS as error:
                Refusal(error).show()
                self.refused.append(file)
            finally:
                print_notices(noticed)

    def _reader(self, file: Path, limit: int, *columns: str) -> TableReader:
        reader = table_reader(file, limit)
        if self.encoding:
            self._verify_one_code_page(reader.data)
        return replace(
            reader,
            encoding=self.encoding,
            choices={name: self.choices[name] for name in columns if name in self.choices},
            ignore_other_columns=self.ignore_other_columns,
        )

    def _verify_one_code_page(self, data: bytes) -> None:
        """One option names the encoding of all tables, so the answer for one could change the names in another."""
        try:
            detected, named = decode(data), decode(data, self.encoding)
        except (UnicodeDecodeError, LookupError):  # a workbook, or a fault that the reading reports
            return
        if named == detected:  # it would be read so without the option, and without a question
            return
        self._code_pages |= {detected.encoding}.intersection(CODE_PAGES)
        if len(self._code_pages) > 1:
            raise ParameterError(
                "These tables seem to have different encodings, and --encoding names only one. In the spreadsheet, "
                "save each as 'CSV UTF-8'.",
                check="BOX-24",
            )

    def read_bureau(self, file: Path) -> None:
        """Read the committee, and show who holds which share."""
        with self._reading(file):
            with collect_doubts() as doubts:
                policy = civil_service_policy(_read_bureau_asking(self._reader(file, MAX_BUREAU_BYTES)))
            self._policy = policy
            self._committee_doubts = doubts
            say_each(list(describe_trustees(*policy.groups)))
            say("Opening the box requires: {quorum}.", quorum=describe_quorum(policy))

    def read_lists(self, file: Path, professions: Path | None) -> None:
        """Read the candidates, and the professions de foi in this folder or else beside their table."""
        with self._reading(file):
            reader = self._reader(file, MAX_LISTS_BYTES, "position")
            files = ProfessionFiles(professions) if professions else ProfessionFiles.beside(file)
            try:
                self._lists = self._read_lists_asking(reader, files)
            except ParameterError:
                self.names_no_known_body = names_no_known_body(reader, targets_of(self.draft))
                raise
            for hint in choice_hints(reader):
                notice("With evote lists import: {hint}.", hint=hint)
            say(reader.describe_columns())
            say(_describe_lists(self._lists))

    def _read_lists_asking(self, reader: TableReader, files: ProfessionFiles | None) -> PreparedLists:
        is_second_round = not self.is_new and follows_first_round(self.directory, self.draft)
        answers: dict[str, bool] = {}

        def two_people(twice: Phrase) -> bool:
            if str(twice) not in answers:  # the table may be read again
                answers[str(twice)] = confirm(Phrase("{twice}. Are these two people?", twice=twice))
            return answers[str(twice)]

        while True:
            if is_interactive():  # scripts answer by options
                answer_open_questions(reader, lambda: read_lists(reader, self.draft))
            try:
                return read_lists(
                    reader, self.draft, second_round=is_second_round, two_people=two_people, professions=files
                )
            except OpenQuestionError:
                raise
            except ParameterError:
                if not (ask_about_columns(reader) or ask_about_lines(reader)):
                    raise

    @property
    def _with_lists(self) -> Draft:
        return self._lists.draft if self._lists else self.draft

    def read_rules(self, file: Path) -> None:
        """Read the eligibility rules. An existing election takes them at once, since answers are added to its file."""
        with self._reading(file):
            self._rules = EligibilityRules.read(file, self._with_lists)
            if not self.is_new:
                write_durably(self.directory / RULES_FILE, self._rules.to_csv())

    def read_roll(self, file: Path) -> None:
        """Read the roll, for the contests that the candidates make."""
        with self._reading(file):
            reader = self._reader(file, MAX_ROLL_BYTES, "weight", "voter_id")
            draft = self._with_lists
            rules = applicable_rules(
                self._rules or stored_rules(self.directory, draft), self.directory, reader
            )
            # Answers would be lost with an election that is not going to be created.
            asks = is_interactive() and not (self.is_new and self.refused)
            labels = LabelQuestions(rules, self.directory, asks, is_created=not self.is_new)
            self._roll = read_roll_for_draft(reader, draft, labels)
            self._rules = labels.rules or self._rules

    def create(self, with_choices: Callable[[Draft], Draft]) -> None:
        """Create the election, with the choices that were made after its files were read."""
        self.draft = with_choices(self.draft)
        if self._lists:
            self._lists = replace(self._lists, before=self.draft, draft=with_choices(self._lists.draft))
        Office.create(self.directory, self.draft)
        if self._rules:
            write_durably(self.directory / RULES_FILE, self._rules.to_csv())

    def save(self, office: Office[Path]) -> None:
        """Save the files that were read, and say what they change."""
        with collect_notices(alone=True) as noticed:
            try:
                self._save_lists(office)  # first, since they were read for the draft as it is
                self._save_bureau(office)
                self._save_roll(office)
            finally:
                for warning in import_warnings(office.folder, office.draft):  # the review follows
                    noticed.sentences.pop(f"{warning}.", None)
                print_notices(noticed)
        say("")

    def _save_lists(self, office: Office[Path]) -> None:
        if lists := self._lists:
            imported = save_lists(office.folder, lists, voters=office.voters)
            for advice in command_advice(lists.draft, lists.questions, imported.omitted):
                notice("{text}", text=advice)
            if not self._roll:
                ask_for_roll_again(lists.before, lists.draft)

    def _save_bureau(self, office: Office[Path]) -> None:
        if self._policy:
            before = office.draft
            office.revise(before.replace(policy=self._policy))
            save_doubts(office.folder, "committee", self._committee_doubts)
            if not drafts.has_sample_bureau(before):
                report_committee_changes(before.policy, self._policy)

    def _save_roll(self, office: Office[Path]) -> None:
        if self._roll:
            roll = with_earlier_numbers(
                office, self._roll, self.numbers, asks=is_interactive(), are_same=self.same_people
            )
            with spinner("Saving the roll"):
                counted = office.import_roll(roll)
            ballots = ballots_in_words(ballots_to_cast(office.draft, roll_commitments(office.folder)))
            say(
                "{voters} imported, {ballots} to cast.",
                voters=voters_in_words(counted.voters),
                ballots=ballots,
            )


def _read_bureau_asking(reader: TableReader) -> list[tuple[str, Role]]:
    try:
        return read_bureau(reader)
    except ParameterError:
        if not (is_interactive() and ask_about_encoding(reader)):
            raise
    return read_bureau(reader)


def _describe_lists(prepared: PreparedLists) -> Phrase:
    lists = [option for question in prepared.questions.values() for option in question.options]
    candidates = sum(len(option.candidates) for option in lists)
    return Phrase(
        "{contests}, {lists}, {candidates}; lists with a profession de foi: {stated}.",
        contests=Phrase("{number} contest", "{number} contests", len(prepared.questions)),
        lists=Phrase("{number} list", "{number} lists", len(lists)),
        candidates=Phrase("{number:,} candidate", "{number:,} candidates", candidates),
        stated=sum(bool(option.professions) for option in lists),
    )
