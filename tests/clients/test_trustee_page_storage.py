# SPDX-License-Identifier: GPL-3.0-or-later
"""The storage of the trustee's page, without a browser; `test_trustee_page.py` tests what the page puts there."""

from __future__ import annotations

import pytest

from support.node import CLIENT, run


@pytest.mark.smoke
def test_page_memory_reports_every_refused_read_and_write() -> None:
    """RMT-8."""
    report = run("node", "--test", "--test-reporter=tap", CLIENT / "test" / "page" / "storage.test.js")
    assert "\n# pass 4\n" in report
