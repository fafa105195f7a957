# SPDX-License-Identifier: GPL-3.0-or-later
"""Let mailings reach again the addresses that earlier releases took for wrong without evidence."""

from __future__ import annotations

from typing import Any

from django.db import migrations

EVIDENCE = (
    r"(^| )(5\.1\.(1|2|3|4|6|10)|21211|21217|21610|21614|30005"
    r"|hard_bounce|blacklisted|bl|invalid address|not a mobile number)$"
)
"""The stored statuses that show a wrong address or number."""


def unblame_addresses(apps: Any, _editor: Any) -> None:
    """Keep such an invitation as one that did not arrive."""
    bounced = apps.get_model("outbox", "Message").objects.filter(state="bounced")
    bounced.exclude(status__regex=EVIDENCE).update(state="failed")


class Migration(migrations.Migration):
    """Change the state of some messages."""

    dependencies = [("outbox", "0006_restore")]

    operations = [migrations.RunPython(unblame_addresses, migrations.RunPython.noop)]
