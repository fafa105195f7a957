# SPDX-License-Identifier: GPL-3.0-or-later
"""The terminal implementation of the wizards' user interface."""

# ruff: noqa: D102, ARG002 - `WizardUI` documents the methods
from __future__ import annotations

import time
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, cast

from evote.cli.terminal import console, prompts
from evote.cli.terminal.i18n import language_in_use, translated
from evote.languages import Language
from evote.office.wizard.ui import PathPurpose, RemarksDraft, ShareFinder, WizardUI
from evote.phrases import Phrase, printable

if TYPE_CHECKING:  # every command loads this module
    from evote._core.manifest.model import Mode
    from evote.office.count.remarks_for_minutes import Remarks
    from evote.verify.report import Report


class TerminalUI(WizardUI):
    """The terminal user interface of the guided sessions: plain text in reading order, and typed answers."""

    is_terminal = True
    show_text = staticmethod(prompts.tell)
    show_digest = staticmethod(console.say_digest)
    waiting = staticmethod(console.spinner)
    progress = staticmethod(console.progress_bar)
    confirm = staticmethod(prompts.confirm)
    choose = staticmethod(prompts.choose)
    ask_receipts = staticmethod(prompts.ask_text)
    ask_hidden = staticmethod(prompts.ask_hidden)
    ask_new_secret = staticmethod(prompts.ask_new_secret)
    ask_new_code = staticmethod(prompts.ask_new_code)
    show_new_code = staticmethod(prompts.show_new_code)

    @property
    def language(self) -> Language:
        return language_in_use()

    def begin_step(self, title: Phrase, description: Phrase, mode: Mode, steps: Sequence[Phrase]) -> None:
        if steps:
            number = steps.index(title) + 1
            title = Phrase("Step {step} of {total} — {title}", step=number, total=len(steps), title=title)
        prompts.heading(title, mode)
        prompts.tell(description)

    def set_current_person(self, who: Phrase) -> None:
        """Do nothing: on a terminal, every prompt already names the trustee who is to answer."""

    def show_command(self, command: Phrase) -> None:
        prompts.show_command(command)

    def pause(self, seconds: float) -> None:
        time.sleep(seconds)

    def show_list(self, items: Sequence[Phrase | str]) -> None:
        for item in items:
            self.show_text(Phrase("    {item}", item=item))

    def show_failure(self, sentence: Phrase) -> None:
        console.say()
        prompts.tell(sentence)

    def show_check(self, item: object, found: object, *, right: bool) -> None:
        if right:
            self.show_text(Phrase("  [ok]    {item}: {found}", item=item, found=found))
        else:
            self.show_text(Phrase("  [WRONG] {item}: {reason}", item=item, reason=found))

    def show_report(self, report: Report) -> None:
        from evote.cli.terminal.report_format import print_report

        print_report(report)

    def ask(self, question: Phrase) -> str:
        return prompts.ask_line(translated(question))

    def ask_remarks(self, remarks: RemarksDraft) -> str:
        from evote.cli.terminal.minutes_remarks_prompt import ask_own_remarks, write_observations
        from evote.office.wizard.remote.remarks import RemoteRemarks

        if isinstance(remarks, RemoteRemarks) and remarks.is_personal:
            return ask_own_remarks()
        # This also offers the file to an editor.
        return write_observations(cast("Remarks | RemoteRemarks", remarks))

    def ask_path(self, question: Phrase, purpose: PathPurpose) -> Path:
        return prompts.ask_path(question)

    def ask_share_file(self, question: Phrase, known: Path | None, find: ShareFinder) -> Path:
        return prompts.ask_path(question, known, before_a_code=True)

    def wait_for_usb_drive(self, who: Phrase) -> None:
        self.show_text(Phrase("Plug in the USB stick of {who}.", who=who))

    def deliver_share(self, who: Phrase, share: Path) -> None:
        self.show_text(Phrase("Written for {who}: {path}", who=who, path=printable(share)))

    def is_temporary_copy(self, share: Path) -> bool:
        return False
