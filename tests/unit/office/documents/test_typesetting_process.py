# SPDX-License-Identifier: GPL-3.0-or-later
"""Documents are typeset in a child process, wherever one can be started."""

from __future__ import annotations

import errno
import subprocess
import sys
from unittest.mock import Mock

import pytest
import typst

from evote.errors import REFUSALS, CouldNotCheck
from evote.languages import zone_by_name
from evote.office.documents import pdf, typesetter
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.template_context import LayoutData, compose
from evote.office.wizard import paper_vote
from support import sample_results, shortcuts


@pytest.fixture(autouse=True)
def _with_child(monkeypatch) -> None:
    monkeypatch.setattr(pdf, "_typeset_in_child", shortcuts.TYPESET_IN_CHILD)


@pytest.fixture(scope="module")
def document() -> LayoutData:
    paper = minutes_printout(sample_results.reading(), contests=["ph"], operations=False)
    return compose(paper, LocaleFormatter("fr", zone_by_name("UTC"))) | {"chapters": [], "election": "Privé"}


@pytest.mark.smoke
def test_child_prints_the_same_pages_and_gets_no_text_in_its_arguments(document, monkeypatch) -> None:
    with monkeypatch.context() as patch:
        patch.delattr(typst, "compile")
        patch.setattr(subprocess, "run", run := Mock(wraps=subprocess.run))
        assert pdf.render_pdf(document).startswith(b"%PDF")
        pages = pdf.render_png(document, 30)
    assert "Priv" not in str(run.call_args.args)
    monkeypatch.setattr(sys, "frozen", True, raising=False)
    monkeypatch.delattr(subprocess, "run")
    assert pdf.render_png(document, 30) == pages


@pytest.mark.parametrize("program", [None, "", "uwsgi"])
def test_program_that_embeds_python_is_not_started_again(document, monkeypatch, program) -> None:
    monkeypatch.setattr(sys, "executable", program)
    monkeypatch.delattr(subprocess, "run")
    assert pdf.render_pdf(document).startswith(b"%PDF")


@pytest.mark.parametrize("outcome", [FileNotFoundError, TypeError, Mock(stdout=b"")])
def test_caller_prints_if_the_child_cannot_start(document, monkeypatch, outcome) -> None:
    monkeypatch.setattr(subprocess, "run", Mock(side_effect=[outcome]))
    assert pdf.render_pdf(document).startswith(b"%PDF")


@pytest.mark.parametrize(
    "outcome",
    [
        subprocess.TimeoutExpired("", 1),
        OSError(errno.ENOMEM, ""),
        Mock(stdout=b"", returncode=-9),
        *(Mock(stdout=typesetter.STARTED + part) for part in (b"", b'["JVBE')),
    ],
)
def test_child_that_dies_gives_neither_a_verdict_nor_a_part_of_a_file(document, monkeypatch, outcome) -> None:
    monkeypatch.setattr(subprocess, "run", Mock(side_effect=[outcome]))
    with pytest.raises(CouldNotCheck, match="could not be typeset") as caught:
        pdf.render_pdf(document)
    assert not isinstance(caught.value, REFUSALS)


def test_wizard_saves_paper_sheets_as_html_if_the_child_dies(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(paper_vote, "ask_folder", lambda *_: tmp_path)
    monkeypatch.setattr(paper_vote, "tell", Mock())
    monkeypatch.setattr(paper_vote.ElectionFolder, "election", lambda _: Mock(id=bytes(32)))
    paper_vote.save_sheets(tmp_path, Mock(side_effect=[CouldNotCheck("", check="DOC-3"), b"<html>"]))
    assert (tmp_path / "paper-sheets-00000000.html").read_bytes() == b"<html>"
