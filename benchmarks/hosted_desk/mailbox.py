# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's mail backend and `SEND_TEXT` function. The site imports it, so it imports nothing of the benchmark."""

import os
import re
from pathlib import Path

from django.core.mail.backends.base import BaseEmailBackend


class Backend(BaseEmailBackend):
    """Appends each mail's recipient, and its personal link if it has one, to the file that MAILBOX names."""

    def send_messages(self, email_messages):
        with Path(os.environ["MAILBOX"]).open("a", encoding="utf-8") as file:
            for message in email_messages:
                link = re.search(r"http\S+#key=\S+", message.body)
                file.write(f"{message.to[0]} {link[0] if link else '-'}\n")
        return len(email_messages)


def send_text(_phone: str, _text: str) -> None:
    """Send nothing."""
