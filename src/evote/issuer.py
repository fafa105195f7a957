# SPDX-License-Identifier: GPL-3.0-or-later
"""The issuer of voting codes: it makes and replaces letters, and signs proxies.

It runs on a machine of the committee, never on the server, which must not know a voting code.

Spec: ELG
"""

from evote.office.issuer.issuer_api import Issuer
from evote.office.issuer.letter_text import LetterText
from evote.office.issuer.state import Batch

__all__ = ["Batch", "Issuer", "LetterText"]
