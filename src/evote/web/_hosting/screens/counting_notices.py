# SPDX-License-Identifier: GPL-3.0-or-later
"""What voters are told beforehand of an early closing and of a checking period.

Spec: CKP-4
"""

from __future__ import annotations

from collections.abc import Iterable

from evote._core.manifest.model import Election
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.page_locale import ngettext


def period_in_words(minutes: int) -> str:
    """Return a duration in whole hours if it can be, and otherwise in minutes."""
    if minutes % 60:
        return ngettext("%(count)s minute", "%(count)s minutes", minutes) % {"count": minutes}
    return ngettext("%(count)s hour", "%(count)s hours", minutes // 60) % {"count": minutes // 60}


def checking_notice(election: Election) -> str:
    """Say what a voter does in the checking period; "" if there is none."""
    if not election.checking_minutes:
        return ""
    return _(
        "After the closing, the trustees give voters the list of tracking codes. You then have %(period)s to find "
        "yours. If it is missing, tell two trustees before the deadline on the list."
    ) % {"period": period_in_words(election.checking_minutes)}


def counting_notices(elections: Iterable[Election], *, is_closed: bool = False) -> list[str]:
    """Return the sentences that apply to these elections, each once."""
    notices = []
    for election in elections:
        if election.early_closing and not is_closed:
            notices.append(_("This vote may be closed early, so do not wait until the last moment."))
        notices.append(checking_notice(election))
    return list(dict.fromkeys(filter(None, notices)))
