# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's votes, in any framework. `python voting.py` runs their clock."""

import club

from evote import KeyPolicy
from evote.manifest import real_draft
from evote.web import Elections


def changed(name, status):
    for trustee in status.awaited:
        mailed = votes[name].office.folder / f"mailed-{trustee}-{status.stage}-{status.act}"
        if not mailed.exists():
            club.mail(trustee, f"The vote {name} needs you. Please open your trustee's link.")
            mailed.touch()
    for problem in [alert.text for alert in status.alerts] + [f"Tie in {tie}." for tie in status.ties]:
        club.mail("secretary", f"The vote {name} needs you. {problem}")
    if status.stage == "ended":
        club.announce(name, votes.results(name))


votes = Elections(
    club.FOLDER, url=club.URL, sign_in="/login?next={next}", on_change=changed, clock=lambda: club.now()
)


def start(name, contest, *, opens, closes, trustees=(), **changes):
    majority, origin = len(trustees) // 2 + 1, f"club.example.org/{name}"
    policy = KeyPolicy.of(trustees, threshold=majority) if trustees else KeyPolicy.server_held("The club")
    draft = real_draft(contest, title=contest.title, origin=origin, opens=opens, closes=closes, policy=policy)
    vote = votes.create(name, draft.replace(languages=["en"], **changes))
    vote.office.import_roll({"voter_id": member, "name": full} for member, full in club.MEMBERS.items())
    vote.submit()
    for trustee in trustees:
        club.mail(trustee, f"Your trustee's link: {club.URL}/{name}/trustee/#{vote.issue_token(trustee)}")


if __name__ == "__main__":
    votes.run()
