# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of a drawing's witnesses are published."""

from unittest.mock import patch

from evote.office.wizard import manual_lots
from evote.phrases import Phrase


def test_number_of_a_menu_entry_is_not_taken_as_a_witness() -> None:
    with patch.object(manual_lots, "ask", side_effect=["2", "Ada, Bo"]), patch.object(manual_lots, "tell"):
        assert manual_lots.ask_names(Phrase("Who?")) == ["Ada", "Bo"]
