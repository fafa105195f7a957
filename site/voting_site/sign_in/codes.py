# SPDX-License-Identifier: GPL-3.0-or-later
"""One-time sign-in codes. Every code that a browser requested in the last 15 minutes is valid in that browser.

Requesting many codes in a voter's name cannot lock them out: beyond the rate limit, one long code is sent, which is
valid in every browser that asks and is infeasible to guess.
"""

# ruff: noqa: S608 - only a constant is put into statements

from __future__ import annotations

import re
import secrets
from datetime import datetime, timedelta
from typing import Final

from django.conf import settings
from django.contrib.auth.models import User
from django.http import HttpRequest
from django.utils import timezone
from django.utils.crypto import salted_hmac

from voting_site import sql
from voting_site.accounts.models import Account, SignInCode
from voting_site.outbox.models import State, new_reference
from voting_site.votes import current_vote

CODE_LIFETIME = timedelta(minutes=15)
REPLAY_WINDOW = timedelta(minutes=1)
MAX_ATTEMPTS = 5
SHORT_DIGITS, LONG_DIGITS = 8, 16
_VALID: Final = "browser = %s AND made > %s AND trials <= %s"  # takes `_valid_values`
_NOT_RECEIVED = (SignInCode.DeliveryStatus.NOT_SENT, SignInCode.DeliveryStatus.LOST)


def new_code(request: HttpRequest, account: Account | None, *, long: bool) -> tuple[SignInCode, str]:
    """Create a one-time sign-in code for this browser; return the stored code and the digits to send to the voter.

    The digits are empty if a long code that was sent recently is reused, or if the voter's letter has the code.
    """
    code = SignInCode(account=account, browser=_browser_id(request), long=long, reference=new_reference())
    last = None
    if long and account:
        sent = SignInCode.objects.filter(
            account=account, long=True, made__gt=code.made - CODE_LIFETIME * 2 / 3
        )
        last = sent.exclude(news__in=_NOT_RECEIVED).order_by("made").last()
    digits = LONG_DIGITS if long else SHORT_DIGITS
    typed = "" if last else f"{secrets.randbelow(10**digits):0{digits}}"
    code.digest = last.digest if last else _digest(typed)
    code.made = last.made if last else code.made
    if account and account.is_reached_by_letter:
        typed, code.made = "", timezone.now()
        code.digest = _digest(letter_password(account).replace(" ", ""))
    code.save()
    return code, " ".join(re.findall("....", typed)) if long else typed


def letter_password(account: Account) -> str:
    """Return the password that replaces the sent code for a voter whom no message can reach; else nothing.

    It has the length of a long code, because it can be guessed at for the whole vote. It is derived, and never stored.
    """
    if not account.is_reached_by_letter:
        return ""
    derived = salted_hmac(
        "letter password", f"{account.vote} {account.identifier}", algorithm="sha256"
    ).digest()
    return " ".join(re.findall("....", f"{int.from_bytes(derived) % 10**LONG_DIGITS:0{LONG_DIGITS}}"))


def last_valid_code(request: HttpRequest) -> SignInCode | None:
    """Return the newest unexpired sign-in code that this browser requested and that has attempts left."""
    newest = sql.select(
        SignInCode,
        f"SELECT * FROM accounts_code WHERE {_VALID} ORDER BY id DESC LIMIT 1",
        *_valid_values(request),
    )
    return newest[0] if newest else None


def is_out_of_attempts(request: HttpRequest) -> bool:
    """Tell whether this browser has unexpired sign-in codes, and no attempt left for any of them.

    That depends neither on what was typed nor on whether the account exists, so a page may say it (A54).
    """
    return sql.exists(
        "SELECT 1 FROM accounts_code WHERE browser = %s AND made > %s GROUP BY browser HAVING MIN(trials) >= %s",
        *_valid_values(request),
    )


def is_code_queued(request: HttpRequest, account: Account | None) -> bool:
    """Tell whether this browser still awaits a code for the account, so that another would only lengthen the queue."""
    return sql.exists(
        "SELECT 1 FROM accounts_code JOIN outbox_message USING (reference) "
        "WHERE browser = %s AND accounts_code.account_id = %s AND made > %s AND trials = 0 AND state = %s",
        _browser_id(request),
        account.pk if account else 0,
        timezone.now() - CODE_LIFETIME,
        State.QUEUED,
    )


def use_code(request: HttpRequest, typed: str) -> SignInCode | None:
    """Use up and return this browser's one-time sign-in code that matches `typed`; return None if none does.

    Every attempt counts towards the limit, concurrent ones too.

    The same browser may submit it again for a minute, after a lost response or a double click. Once it has received
    the response its CSRF token has changed, so it cannot.
    """
    valid = _valid_values(request)
    sql.change(f"UPDATE accounts_code SET trials = trials + 1 WHERE {_VALID}", *valid)
    matching = sql.select(  # not a code that was made since, against which this attempt has not counted
        SignInCode,
        f"SELECT * FROM accounts_code WHERE {_VALID} AND trials > 0 AND digest = %s AND account_id IS NOT NULL "
        "ORDER BY id LIMIT 1",
        *valid,
        _digest(typed),
    )
    if not matching:
        return None
    found = matching[0]
    same = found.account_id, found.digest
    made = timezone.now() - CODE_LIFETIME + REPLAY_WINDOW
    sql.change(
        "DELETE FROM accounts_code WHERE account_id = %s AND digest = %s AND id <> %s", *same, found.pk
    )
    # Only the first use forgets earlier typos: each repeat sends a notice, so repeats must stay limited.
    sql.change(
        "UPDATE accounts_code SET made = %s, trials = 1 WHERE id = %s AND made > %s", made, found.pk, made
    )
    found.account = _account_with_user(found.account_id)
    return found


def _account_with_user(key: int | None) -> Account | None:
    for account in sql.select(Account, "SELECT * FROM accounts_account WHERE id = %s", key):
        for user in sql.select(User, "SELECT * FROM auth_user WHERE id = %s", account.user_id):
            account.user = user
            return account
    return None


def _valid_values(request: HttpRequest) -> tuple[str, datetime, int]:
    return _browser_id(request), timezone.now() - CODE_LIFETIME, MAX_ATTEMPTS


def _browser_id(request: HttpRequest) -> str:
    """Return an id for the requesting browser within the current vote: a keyed hash of its CSRF cookie."""
    return _digest(current_vote().scoped(request.COOKIES.get(settings.CSRF_COOKIE_NAME, "")))


def _digest(secret: str) -> str:
    return salted_hmac("one-time code", secret, algorithm="sha256").hexdigest()
