# SPDX-License-Identifier: GPL-3.0-or-later
"""The wording of mailings. An organiser's text is only ever joined to ours, and never read as a template."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, suppress
from typing import Final, NamedTuple

from django.conf import settings
from django.contrib.auth.models import User
from django.utils.translation import gettext as _
from django.utils.translation import override

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote.board.proxies import Proxy
from evote.web._hosting.screens import mailing_wording as words
from evote.web._hosting.screens.counting_notices import counting_notices
from evote.web._hosting.screens.mailing_wording import Wording, closed_notice, lines, planned_hours
from evote.web._hosting.screens.paper_notices import PaperNotices
from evote.web._hosting.screens.restore_notices import restore_notice
from evote.web._hosting.screens.time_formatting import from_timestamp
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.accounts.models import Account, name_of_addressee
from voting_site.accounts.number_labels import number_label_of
from voting_site.accounts.voter_usernames import full_name_of, username_of, voter_id
from voting_site.bilingual_settings import in_language
from voting_site.elections.registry import served_elections
from voting_site.languages import if_offered
from voting_site.letters import Letter, joined_pdf, letters_pdf
from voting_site.mailings.voting_hours import (
    continued_phases,
    current_hours,
    further_notices,
    online_hours,
    paper_lines,
)
from voting_site.outbox.content import Route
from voting_site.outbox.letterhead import Letterhead
from voting_site.outbox.models import Mailing
from voting_site.presentation.page_context import has_voting_codes, overall_status, topics_of
from voting_site.setting_dependent_phrases import link_warning, support_contact
from voting_site.sign_in.codes import letter_password
from voting_site.sign_in.links import example_link, issue_link, issued_link
from voting_site.sign_in.requirements import letters_need_number, signs_in_by_link
from voting_site.votes import current_vote

_MAX_TOPICS: Final = 12


def in_its_language(mailing: Mailing, account: Account) -> AbstractContextManager[None]:
    """Write in a voter's language from the roll, or else in the mailing's, whatever the officer reads."""
    return override(if_offered(account.language) or mailing.language or settings.LANGUAGE_CODE)


def example_account(email: str = "voter@example.org", phone: str = "+33600000000") -> Account:
    """Return an unsaved account for a preview or a test, so that neither shows a real identifier."""
    return Account(
        user=User(username=username_of("000"), email=email, last_name="…"),
        phone=phone,
        identifier="XXXXXXXXXX",
    )


def routes_for(mailing: Mailing, account: Account, *, is_personal: bool = True) -> list[Route]:
    """Return a mailing's email to a voter, then its text message, as far as the voter can get them.

    Without `is_personal` a reminder leaves the identifier out, as it must if that came by letter.
    """
    letterhead, elections = Letterhead.current(), [served.manifest for served in served_elections()]
    with in_its_language(mailing, account):
        if mailing.kind == Mailing.Kind.INVITATION:
            hours = _ByChannel(online_hours(event=elections[0].event), online_hours())
            notices = _ByChannel(lines(*further_notices()), lines(*further_notices("hours-and-secrecy")))
            wording = _invitation(
                mailing, account, elections, hours, notices, issue_link(account), by_link=signs_in_by_link()
            )
        elif mailing.kind == Mailing.Kind.NO_RESULT and (ending := overall_status().ending):
            again = _("If the vote is held again, you will need to vote again.")
            subject = f"{ending.label} – {letterhead.event}"
            wording = Wording(subject, [ending.explanation, again], lines(ending.text, current_vote().url))
        elif mailing.kind == Mailing.Kind.CLOSING:
            wording = _early_closing(letterhead.event)
        elif mailing.kind == Mailing.Kind.RESULTS:
            wording = words.results(letterhead.event, current_vote().url)
        else:
            link = issued_link(account) if is_personal else current_vote().url
            if mailing.kind == Mailing.Kind.RESTORE:
                wording = _after_restore(letterhead.event, account, link)
            else:
                wording = _reminder(mailing, account, elections, link)
        return _routes(mailing, account, letterhead, wording)


def invitation_preview(invitation: Mailing, draft: Election) -> Route:
    """Return the email that will invite the voters of a draft, as the current vote would sign it."""
    account, timetable = example_account(), draft.timetable
    with in_its_language(invitation, account):
        hours = planned_hours(from_timestamp(timetable.opens), from_timestamp(timetable.closes), draft.event)
        notices = lines(*counting_notices([draft]), *(PaperNotices(draft.paper).lines if draft.paper else ()))
        by_link = draft.sign_in == "link"
        link = example_link(account, signs_in=by_link)
        wording = _invitation(
            invitation,
            account,
            [draft],
            _ByChannel(hours, ""),
            _ByChannel(notices, ""),
            link,
            by_link=by_link,
        )
        return _routes(invitation, account, Letterhead.of(draft), wording)[0]


def correction_notice(account: Account) -> list[Route]:
    """Return the messages that tell a voter that the help desk is changing their account."""
    text = _(
        "Your contact details or your voter ID for the vote have been replaced. If you did not expect this, "
        "contact %(assistance)s now."
    )
    if signs_in_by_link():
        text = _(
            "Your personal link for the vote has been replaced. If you did not expect this, "
            "contact %(assistance)s now."
        )
    text %= {"assistance": support_contact()}
    return Letterhead.current().routes(account, _("Your voting account has changed"), text)


class _ByChannel(NamedTuple):
    email: str
    text_message: str


def _closing_hours(*, after: str = "") -> _ByChannel:
    return _ByChannel(
        lines(current_hours(closing_only=True), after),
        lines(current_hours(closing_only=True, paper="hours"), after),
    )


def _routes(mailing: Mailing, account: Account, letterhead: Letterhead, wording: Wording) -> list[Route]:
    body = wording.body(letterhead.event, name_of_addressee(account), mailing.text)
    subject = mailing.subject or wording.subject
    return letterhead.by_mail(account, subject, body) + letterhead.by_text(account, wording.text_message)


def _early_closing(event: str) -> Wording:
    news, hours = _("The closing was brought forward."), _closing_hours()
    reason, link = _("Reason: %(reason)s") % {"reason": overall_status().closed_early}, current_vote().url
    return Wording(
        f"{event} – {news}", [f"{news} {reason}", hours.email, link], lines(news, hours.text_message, link)
    )


def _after_restore(event: str, account: Account, link: str) -> Wording:
    if not continued_phases():
        notice = restore_notice("stopped", is_open=False)
        subject = _("Voting is interrupted")
        return Wording(f"{event} – {subject}", [notice], notice)
    is_open = "open" in continued_phases()
    if signs_in_by_link() and link != current_vote().url:
        link = lines(link, link_warning())
    hours = _closing_hours(after=_proxies_given(account)) if is_open else _ByChannel("", "")
    notice = restore_notice("continued", is_open=is_open)
    subject = words.loss_subject(event)
    return Wording(subject, [notice, hours.email, link], lines(notice, hours.text_message, link))


def _reminder(mailing: Mailing, account: Account, elections: Sequence[Election], link: str) -> Wording:
    """Word a reminder or the news of a resumption or an extension. None depends on whether the voter has voted."""
    subject, news = "", ""
    if mailing.kind == Mailing.Kind.RESUMPTION:
        subject = _("Voting has resumed: %(event)s")
        news = _("Voting has resumed after a suspension.")
    elif mailing.kind == Mailing.Kind.EXTENSION:
        subject = _("Voting is extended: %(event)s")
        news = _("The vote has been extended.")
    event = elections[0].event
    if signs_in_by_link() and link != current_vote().url:
        link = lines(link, link_warning())
    opening = lines(news, online_hours(closing_only=True, event=event))
    text_message = lines(news, online_hours(closing_only=True), link)
    notices = _ByChannel(lines(*further_notices()), lines(*further_notices("hours")))
    given, code = _proxies_given(account), words.voting_code_notice(elections)
    held = "" if given else _proxies_held(account)
    wording = words.reminder(event, opening, link, [held, code, notices.email])
    subject = subject % {"event": event} or wording.subject
    if given:
        text_message = lines(text_message, given, notices.text_message)
        return Wording(subject, [given, notices.email], text_message, [opening, link])
    return wording._replace(
        subject=subject, text_message=lines(text_message, held, code, notices.text_message)
    )


def _invitation(
    mailing: Mailing,
    account: Account,
    elections: Sequence[Election],
    hours: _ByChannel,
    notices: _ByChannel,
    link: str,
    *,
    by_link: bool,
) -> Wording:
    identifier = _("Your voter ID is %(identifier)s.") % {"identifier": account.identifier}
    number = _("To sign in, you will also need to fill in the field “%(name)s”.") % {
        "name": in_language(current_vote().number_name) or number_label_of(account)
    }
    if account.rpps and not account.professional_number:  # the field may be named after the Ordre number
        number = _("To sign in, you will also need your RPPS number.")
    link = lines(_("Your personal link: %(link)s") % {"link": link}, link_warning() if by_link else "")
    given, code = _proxies_given(account), words.voting_code_notice(elections)
    paragraphs = [
        given or _proxies_held(account),
        lines("" if by_link else identifier, "" if by_link or mailing.gives_number else number, code),
        _topics(_own_contests(account, elections)),
        notices.email,
    ]
    wording = words.invitation(elections[0].event, hours.email, link, paragraphs, is_update=mailing.is_update)
    return wording._replace(text_message=lines(hours.text_message, link, given, code, notices.text_message))


def letters_for(invitation: Mailing, accounts: Sequence[Account]) -> bytes:
    """Return an invitation as a PDF with one page for each voter, grouped by language."""
    groups: dict[str, list[Account]] = {}
    for account in accounts:
        groups.setdefault(if_offered(account.language), []).append(account)
    documents = [(_letters_in_one_language(invitation, group), len(group)) for group in groups.values()]
    return joined_pdf(documents)


def _letters_in_one_language(invitation: Mailing, accounts: Sequence[Account]) -> bytes:
    letterhead = Letterhead.current()
    with in_its_language(invitation, accounts[0]):
        over = closed_notice(overall_status())
        letters = [
            Letter(
                account.user.get_full_name(),
                account.identifier or "",
                issue_link(account),
                letter_password(account),
                account.postal_address,
                over or _proxies_given(account),
                number_label_of(account),
                asks_number=not invitation.gives_number
                or (account.is_reached_by_letter and letters_need_number()),
                link_signs_in=signs_in_by_link(),
            )
            for account in accounts
        ]
        return letters_pdf(
            letters,
            event=letterhead.event,
            hours=current_hours(paper=None),  # its frame is too small for that
            text="\n\n".join(filter(None, [invitation.text, lines(*paper_lines())])),
            needs_voting_code=has_voting_codes(),
            test_notice=letterhead.test_notice,
        )


def _own_contests(account: Account, elections: Sequence[Election]) -> list[AnyContest]:
    """Return the recipient's contests. An example account gets all, and so does a voter while a box cannot be read."""
    contests = [contest for election in elections for contest in election.contests]
    if account.pk and len(contests) > 1:
        with suppress(*ELECTION_FAILURES):
            voter = voter_id(account.user)
            return [own for served in served_elections() for own in served.contests_of(voter)] or contests
    return contests


def _topics(contests: Sequence[AnyContest]) -> str:
    topics = topics_of((contest for contest in contests if contest.has_candidates), room=_MAX_TOPICS)
    if len(topics) > _MAX_TOPICS:
        topics[_MAX_TOPICS - 1 :] = [_("and %(count)s more") % {"count": len(topics) - _MAX_TOPICS + 1}]
    return lines(_("What is voted on:"), *(f"- {topic}" for topic in topics)) if topics else ""


def _proxies(account: Account) -> Iterator[tuple[Election, Proxy]]:
    """Yield the proxies in force that a voter has given or holds. An example account has none."""
    for served in served_elections() if account.pk else ():
        for proxy in served.box.proxies(voter_id(account.user)) if served.manifest.proxy_limit else ():
            if not proxy.revoked:
                yield served.manifest, proxy


def _proxies_held(account: Account) -> str:
    """For a voter who has given no proxy, name those whose proxies they hold."""
    givers = dict.fromkeys(proxy.giver for _election, proxy in _proxies(account))
    return lines(*(words.proxy_held(full_name_of(giver) or giver) for giver in givers))


def _proxies_given(account: Account) -> str:
    return lines(
        *(
            f"{election.title} – " * (len(current_vote().folders) > 1)
            + words.proxy_given(full_name_of(proxy.holder) or proxy.holder)
            for election, proxy in _proxies(account)
            if proxy.giver == voter_id(account.user)
        )
    )
