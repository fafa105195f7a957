# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's votes, in any framework. `python voting.py` runs their scheduler."""

from datetime import datetime, timedelta

import club

from evote import Draft, KeyPolicy
from evote.manifest import Contest, QuestionContest, real_draft
from evote.web import Elections, Look, Notification


def notify(notification: Notification) -> None:
    if notification.kind == "result":
        club.save_results(notification.vote, votes[notification.vote].export_results())
    if notification.audience == "organiser":
        club.mail(club.SECRETARY, notification.text)
    for member in notification.accounts:
        text = notification.text
        if notification.kind == "link":  # for a trustee
            vote = votes[notification.vote]
            text += f"\n{vote.url}trustee/#{vote.issue_token(member)}"
        club.mail(member, text)


votes: Elections = Elections(
    club.VOTES_PLACE,
    url=club.VOTES_URL,
    sign_in="/login?next={next}",
    site_name=club.NAME,
    logo="/static/logo.svg",
    look=Look(background="#f6f1e7", header="#1c2b24", font="Georgia", header_links=[("Club", "/")]),
    zone=club.ZONE,
    notify=notify,
    language_of=club.language_of,
    # Only for a folder:
    databases=club.DATABASES,
    backup_to=club.BACKUP_TO,
    backup_key=club.BACKUP_KEY,
    spare=club.SPARE,
)


def make_draft(name: str, contest: Contest | QuestionContest, opens: datetime, closes: datetime) -> Draft:
    """Describe a vote under the club's rules."""
    draft = real_draft(
        contest,
        title=contest.title,
        origin=f"{club.DOMAIN}/{name}",
        opens=opens,
        closes=closes,
        grace=timedelta(minutes=20),
        policy=KeyPolicy.of(club.TRUSTEES, threshold=2),
        minimum=5,
    )
    return draft.replace(languages=["en"])


if __name__ == "__main__":
    votes.run()
