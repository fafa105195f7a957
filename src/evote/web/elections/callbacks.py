# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's `notify` and `on_change`. The scheduler awaits nothing, so a coroutine must not count as finished."""

from __future__ import annotations

import json
import logging
import re
import sys
import traceback
from asyncio import CancelledError
from collections.abc import Callable, Collection, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from inspect import iscoroutine, iscoroutinefunction
from threading import current_thread, main_thread

from evote.errors import CouldNotCheck, ParameterError
from evote.languages import LANGUAGES, translate, using_zone
from evote.office.remote.status import ExchangeStatus
from evote.phrases import Joined, Phrase
from evote.web._hosting.notifications import Message, Notification
from evote.web._hosting.screens.page_locale import FixedLocale, using_locale
from evote.web.elections.site_settings import SiteSettings
from evote.web.elections.trustee_accounts import TrusteeAccounts

log = logging.getLogger("evote.web")


def verify_callback(argument: str, callback: object) -> None:
    """Refuse a callback that plainly cannot work."""
    if callback is not None and (not callable(callback) or iscoroutinefunction(callback)):
        raise _refusal(argument)


def synchronous(argument: str, callback: Callable[..., object]) -> Callable[..., object]:
    """Return the callback, changed to raise an `Exception` if it returns a coroutine or is interrupted."""

    def call(*values: object) -> object:
        try:
            result = callback(*values)
        except (CancelledError, SystemExit) as error:  # these would end a job's thread in silence
            if (
                isinstance(error, SystemExit) and current_thread() is main_thread()
            ):  # a signal may stop a tick
                raise
            raise RuntimeError(f"{argument} was interrupted.") from error
        if iscoroutine(result):
            result.close()
            raise _refusal(argument)
        return result

    return call


def _refusal(argument: str) -> ParameterError:
    return ParameterError(
        "{argument} must be an ordinary function. To run a coroutine, call asyncio.run in it.",
        argument=argument,
    )


@contextmanager
def job_context(settings: SiteSettings, *, in_background: bool) -> Iterator[None]:
    """Set the time zone, and close the connections that a callback has made Django open in a job's thread."""
    try:
        with using_zone(settings.zone.key):
            yield
    finally:
        if in_background and (django := sys.modules.get("django.db")):
            with suppress(Exception):  # Django may be imported, but not set up
                django.connections.close_all()


def with_remedy(kind: str, text: Phrase, name: str, gap: str = "") -> Phrase:
    """Add the call that an alert asks for. The alert itself names none, since trustees and the desk show it too."""
    vote = f'votes["{name}"]'
    if kind == "gap":
        named = f'gap="{gap}", ' if gap else ""
        remedy = Phrase(
            "To continue, call {call}.", call=f"{vote}.continue_vote({named}reason=…, restored=…)"
        )
    elif kind == "halted":
        remedy = Phrase("To continue, call {call}.", call=f"{vote}.continue_vote()")
    elif kind == "cancel-only":
        remedy = Phrase("To cancel, call {call}.", call=f"{vote}.cancel_vote(reason=…)")
    elif kind == "late":
        remedy = Phrase("To see whom it waits for, call {call}.", call=f"{vote}.status()")
    elif kind == "tie":
        remedy = Phrase("To see between whom, call {call}.", call=f"{vote}.open_ties()")
    else:
        return text
    return Joined(" ", (text, remedy))


def make_notification(
    settings: SiteSettings,
    name: str,
    title: str,
    message: Message,
    message_id: str,
    read_accounts: Callable[[], TrusteeAccounts],
    page: str = "",
) -> Notification:
    """Word a message of the vote `name` for the host. `page` is the organiser's, if there is one."""
    accounts = message.accounts or message.recipients
    if message.audience == "trustees" and not message.accounts:
        accounts = tuple(map(read_accounts().host_id_of, message.recipients))
    if message.wording:
        language = _language_for(settings, accounts, settings.languages)
        with voters_locale(settings, language):
            subject, text = message.wording()
    else:
        language = _language_for(settings, accounts, LANGUAGES)
        is_for_staff = page and message.kind in ("tie", "late")  # the page shows all that the call would
        sentences = (
            message.text if is_for_staff else with_remedy(message.kind, message.text, name, message.gap)
        )
        subject, text = title, f"{title}\n\n{translate(language, sentences)}"
        if message.kind == "failure":  # the cause may name files and servers, so it stays out of mail
            text += " " + translate(language, Phrase("To see it, call {call}.", call="votes.check()"))
        text += f"\n\n{page}" if page else ""
    subject = " ".join(subject.splitlines())
    return Notification(
        message_id,
        name,
        message.kind,
        message.audience,
        message.recipients,
        text,
        accounts,
        language,
        subject,
    )


def voters_locale(settings: SiteSettings, language: str = "") -> AbstractContextManager[object]:
    """Return the context in which messages to voters are worded; by default in the site's first language."""
    language = language or settings.language
    return using_locale(FixedLocale(language, settings.zone, language))


def _language_for(settings: SiteSettings, accounts: tuple[str, ...], written: Collection[str]) -> str:
    """Return a recipient's language if the site offers it and the text exists in it; or else the site's first."""
    wish = ""
    if settings.language_of and len(accounts) == 1:
        try:
            wish = re.split("[-_]", str(settings.language_of(accounts[0])).lower())[0]
        except Exception as error:  # noqa: BLE001 - a trustee may have no account, and must still get their link
            log.warning("language_of raised %s, so the first language is used.", type(error).__name__)
    return next(
        (one for one in (wish, settings.language) if one in settings.languages and one in written), "en"
    )


def call_notify(notify: Callable[[Notification], object] | None, notification: Notification) -> None:
    """Pass a notification on, or raise."""
    try:
        if notify:
            notify(notification)
    except Exception as error:  # the host's own code, whose author needs the traceback
        if notification.audience != "voters":
            log.exception("notify failed for the vote %s, and will be called again.", notification.vote)
            raise _notify_failed_error(error) from error
        log.error(  # noqa: TRY400 - the exception's text may name the voter, and its lines do not
            "notify raised %s for a voter's %s in the vote %s, and will be called again.\n%s",
            type(error).__name__,
            notification.kind,
            notification.vote,
            "".join(traceback.format_tb(error.__traceback__)),
        )
        raise _notify_failed_error(error) from None


def _notify_failed_error(error: Exception) -> CouldNotCheck:
    """Return what stands for an exception of `notify`, whose text may name a voter, and so is never stored."""
    return CouldNotCheck(
        "notify has raised {kind}; the log evote.web says where. For a person who cannot be reached, have it return.",
        kind=type(error).__name__,
    )


def news_of(status: ExchangeStatus) -> bytes:
    """Return what must differ from the last report for `on_change` to be called."""
    awaited = () if status.meeting else status.awaited  # a key meeting has hundreds of rounds
    alerts = sorted({alert.kind for alert in status.alerts})
    return json.dumps([status.stage, status.act, awaited, alerts]).encode()


def call_on_change(
    on_change: Callable[[str, ExchangeStatus], object], name: str, status: ExchangeStatus
) -> bool:
    """Report a status, and tell whether that has worked."""
    try:
        on_change(name, status)
    except Exception:  # the host's own code, which was told nothing about any voter
        log.exception("on_change failed for the vote %s, and will be called again.", name)
        return False
    return True
