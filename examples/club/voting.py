# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's votes, in any framework. `python voting.py` runs their clock."""

import club

from evote import KeyPolicy
from evote.manifest import real_draft
from evote.web import Elections


def changed(name, status):
    step = f"{status.stage}-{status.act}"
    due = [(trustee, step, "Please open your trustee's link.") for trustee in status.awaited]
    due += [("secretary", alert.kind, alert.detail() or alert.text) for alert in status.alerts]
    due += [("secretary", f"tie-{number}", f"Tie in {tie}.") for number, tie in enumerate(status.ties)]
    for member, subject, text in due:
        mailed = votes[name].office.folder / f"mailed-{member}-{subject}"
        if not mailed.exists():
            club.mail(member, f"The vote {name} needs you. {text}")
            mailed.touch()
    if status.stage == "ended":
        club.announce(name, votes.results(name))


votes = Elections(
    club.FOLDER, url=club.URL, sign_in="/login?next={next}", on_change=changed, clock=lambda: club.now()
)


def start(name, contest, *, opens, closes, trustees=(), **changes):
    majority, origin = len(trustees) // 2 + 1, f"{club.DOMAIN}/{name}".replace("_", "-")
    policy = KeyPolicy.of(trustees, threshold=majority) if trustees else KeyPolicy.server_held("The club")
    draft = real_draft(contest, title=contest.title, origin=origin, opens=opens, closes=closes, policy=policy)
    vote = votes.create(name, draft.replace(**{"languages": ["en"]} | changes))
    vote.office.import_roll({"voter_id": member, "name": full} for member, full in club.MEMBERS.items())
    vote.submit()
    for trustee in trustees:
        club.mail(trustee, f"Your trustee's link: {club.URL}/{name}/trustee/#{vote.issue_token(trustee)}")


if __name__ == "__main__":
    votes.run()
