# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-17: one new check is shown by Python, by commands, by the guided session and by the desk."""

from __future__ import annotations

from contextlib import closing

from click.testing import CliRunner

from evote._core.manifest.templates import small_list_election
from evote.cli import main
from evote.notices import collect_notices
from evote.office import Exchange
from evote.office.review import checks as review
from evote.phrases import Phrase
from support.desk_client import NOW, Laptop
from support.scripted_terminal import ScriptedTerminal


def test_new_warning_takes_one_function(at: Laptop, monkeypatch) -> None:
    def short_title(set_up):
        yield Phrase("the title “{title}” is short", title=set_up.draft.title)

    added = review.Check("short", "ballots", short_title, when="the title is short")
    monkeypatch.setattr(review, "CHECKS", (*review.CHECKS, added))
    office = at.open("vote", small_list_election(NOW + 86_400).replace(title="AGM"))
    office.import_roll({"voter_id": number} for number in range(30))
    sentence, folder = "The title “AGM” is short.", str(office.folder)

    assert [(one.step, str(one.text), one.blocks) for one in office.review()] == [
        ("ballots", sentence, False)
    ]
    assert list(map(str, office.check_list()[0].doubts)) == [sentence]

    for command in (["seal", folder], ["seal", folder, "--check"]):
        assert f"[CHECK] {sentence}\n" in CliRunner().invoke(main, command).output

    with closing(ScriptedTerminal(office.folder, "ceremony", folder)) as terminal:
        assert terminal.see(f"[CHECK] {sentence}", "Is all of this correct?").endswith(sentence)

    (notice,) = (one for one in at.step("review/").page.select(".notice.wait") if sentence in one.text)
    assert notice.a["href"].endswith("/ballots/")

    with collect_notices() as noticed:
        Exchange(office.folder).submit()
    assert list(noticed.sentences) == [sentence]
