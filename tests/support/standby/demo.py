# SPDX-License-Identifier: GPL-3.0-or-later
"""What `scripts/standby.sh` runs."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise

import click

from support.standby.balancer import Balancer
from support.standby.checks import violations
from support.standby.databases import Databases
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.vote import Vote
from support.standby.voter import Voter, voting

_VOTERS_PER_TAKEOVER, _AT_ONCE = 48, 8


def _take_over(vote: Vote, voters: Sequence[Voter], databases: Databases | None) -> None:
    """Kill the active server while some voters sign in and cast; with `databases`, their primary too."""
    site, receipts = vote.site, vote.seen.receipts
    old, primary, before = site.active(), databases.primary() if databases else "", len(receipts)
    early, *others = voters
    second_ballot = early.prepare()
    early.cast()
    with voting(others, at_once=_AT_ONCE, pause=0.5):
        site.sandbox.wait_until(lambda: vote.seen.errors or len(receipts) > before + _AT_ONCE)
        vote.publish()
        site.servers[old].kill()
        if databases:
            databases.kill(primary)
        click.echo(
            f"  Killed server {old}{' and the primary database' * bool(databases)}, after {len(receipts)} receipts."
        )
        site.sandbox.wait_until(lambda: vote.seen.errors or len(receipts) == before + len(voters))
    gap = max(later - earlier for earlier, later in pairwise(sorted(one.time for one in receipts[before:])))
    click.echo(f"  Server {site.active()} took over: {len(receipts)} receipts, with a gap of {gap:.1f} s.")
    if not early.cast(second_ballot, may_be_second=True):  # otherwise the final check reports it
        click.echo("  An earlier voter is still signed in, and their second ballot is refused.")
    site.serve(old)
    if databases:
        databases.rejoin(primary)
    click.echo(f"  Server {site.wait_for_standby()} is back, as the standby.")


def _hold_vote(sandbox: Sandbox, takeovers: int) -> dict[str, list]:
    click.echo("Starting three etcd members, and two PostgreSQL nodes under Patroni.")
    databases = Databases(sandbox)
    site = Site(sandbox, Balancer(sandbox), databases, WORKERS="2")
    click.echo(f"Starting the servers a and b behind HAProxy, at {site.url}/")
    site.serve_pair()
    click.echo(f"Opening a test vote with a toy key for {takeovers * _VOTERS_PER_TAKEOVER} simulated voters.")
    vote = Vote(site, takeovers * _VOTERS_PER_TAKEOVER, minutes=20 + 10 * takeovers)
    for number in range(takeovers):
        click.echo(f"Takeover {number + 1} of {takeovers}, with {_AT_ONCE} voters at a time:")
        _take_over(vote, vote.voters[number::takeovers], databases if number % 2 else None)
    click.echo("Closing, counting, and downloading the record.")
    if not (broken := violations(vote.count(), vote.seen)):
        click.echo(
            f"Both verifiers accept it. It has all {len(vote.seen.receipts)} ballots that got a receipt, and no other.\n"
            f"Nobody voted twice or saw an error, and all {len(vote.seen.checkpoints)} checkpoints that voters were served "
            "are prefixes of its log."
        )
    return broken


@click.command(context_settings={"help_option_names": ["-h", "--help"]})
@click.option(
    "--takeovers",
    type=click.IntRange(1, 20),
    default=2,
    show_default=True,
    help="Every second one also kills the primary database.",
)
def main(takeovers: int) -> None:
    """Hold a vote on two servers, kill the active one, go on voting, count and verify.

    Everything listens on loopback, and is removed at the end.
    """
    with Sandbox() as sandbox:
        sandbox.push(
            lambda _, error, __: (
                click.echo(sandbox.logs(), err=True) if isinstance(error, Exception) else None
            )
        )
        if broken := _hold_vote(sandbox, takeovers):
            raise click.ClickException(f"The vote did not survive: {broken}")


if __name__ == "__main__":
    main(prog_name="standby.sh")
