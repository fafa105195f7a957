# SPDX-License-Identifier: GPL-3.0-or-later
"""One-time codes. All that a browser asked for within 15 minutes are good in it, whichever came last.

Who asks for many codes in a voter's name keeps nobody out: beyond a limit one long code is sent, which is good in every
browser that asks, and hopeless to guess.
"""

from __future__ import annotations

import re
import secrets
from datetime import timedelta

from django.conf import settings
from django.db.models import F, QuerySet
from django.http import HttpRequest
from django.utils import timezone
from django.utils.crypto import salted_hmac

from voting_site.accounts.models import Account, Code

LIFE = timedelta(minutes=15)
AGAIN = timedelta(minutes=1)
TRIALS = 5
SHORT, LONG = 8, 16


def new_code(request: HttpRequest, account: Account | None, *, long: bool) -> tuple[Code, str]:
    """Make a one-time code for a browser; return it with what is to be sent: nothing if a long one is good already."""
    code = Code(account=account, browser=_browser(request), long=long)
    sent = Code.objects.filter(account=account, long=True, made__gt=code.made - LIFE * 2 / 3)
    last = sent.exclude(news=Code.News.NOT_SENT).order_by("made").last() if long and account else None
    digits = LONG if long else SHORT
    typed = "" if last else f"{secrets.randbelow(10**digits):0{digits}}"
    code.digest = last.digest if last else _digest(typed)
    code.made = last.made if last else code.made
    code.save()
    return code, " ".join(re.findall("....", typed)) if long else typed


def codes_of(request: HttpRequest) -> QuerySet[Code]:
    """Return the codes that this browser asked for and may use, the newest last."""
    alive = Code.objects.filter(made__gt=timezone.now() - LIFE, trials__lte=TRIALS)
    return alive.filter(browser=_browser(request)).order_by("pk")


def use_code(request: HttpRequest, typed: str) -> Code | None:
    """Return the code that is typed, and use it up; every wrong one counts, also of those that come at once.

    For a minute the browser may send it again, as it does if the answer is lost or somebody clicks twice. One that has
    the answer has another token, and cannot.
    """
    codes_of(request).update(trials=F("trials") + 1)
    mine = codes_of(request).select_related("account__user")
    found = mine.filter(digest=_digest(typed), account__isnull=False).first()
    if found is None:
        return None
    same = Code.objects.filter(account=found.account, digest=found.digest)
    same.exclude(pk=found.pk).delete()
    same.update(made=min(found.made, timezone.now() - LIFE + AGAIN))
    return found


def _browser(request: HttpRequest) -> str:
    """Tell browsers apart by the token that guards their forms."""
    return _digest(request.COOKIES.get(settings.CSRF_COOKIE_NAME, ""))


def _digest(secret: str) -> str:
    return salted_hmac("one-time code", secret, algorithm="sha256").hexdigest()
