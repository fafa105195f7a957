# SPDX-License-Identifier: GPL-3.0-or-later
"""A second server that takes over when the first one fails; it needs PostgreSQL.

You write the loop that supervises each server, from the calls below. The voting site does all of this by
itself.

The two servers share a folder, whose files a `Mirror` keeps in PostgreSQL and on both disks. The server that
holds the `Lease` is *active*, and the other is the *standby*. Each period in which one server holds the lease
is a numbered *term*. `spec/server.md` has the invariants and the limits.

You need psycopg, and four empty databases on a PostgreSQL with synchronous failover. Each database is owned by
its own role, and both servers use the same roles. Below, `databases` maps `"site"`, `"register"`, `"box"` and
`"files"` to libpq connection strings. The database `"site"` is for your own tables. Give its psycopg pool
`connection_class=fenced_connection_class(folder)`, so that a server that was replaced cannot write there.

**Share a folder.** Here, two folders stand for the two servers. The second needs the first one's secret *site
key*. Between real hosts, carry that key over SSH.

```python
from contextlib import closing

from evote.standby import Lease, Mirror, SharedFolder

first = SharedFolder.create("first", databases)
with closing(Lease(first)) as lease, closing(Mirror(first.root)) as mirror:
    lease.create_tables()
    mirror.upload()

second = SharedFolder.create("second", databases, first.site_key())
with closing(Mirror(second.root)) as mirror:
    mirror.replace_delivery_key()  # from now on, it also receives secrets
```

**Take over.** Every server starts as a standby, and calls this function every two seconds. Keep the order of
its steps.

```python
def take_over(folder):
    with closing(Lease(folder)) as lease, closing(Mirror(folder.root)) as mirror:
        mirror.catch_up()
        if not mirror.is_complete or not (term := lease.acquire()):
            return None
        lease.fence(term)  # the other server can no longer write
        mirror.catch_up()  # its last changes
        if not mirror.is_complete:
            lease.release(term)
            return None
        folder.write_term(term)
        return term  # now start your workers
```

Your workers use `Office` and `BallotBox` as usual, with paths in the shared folder. On the standby, these raise
`CouldNotCheck`.

```python
from evote import Office
from evote.manifest import Contest, toy_draft

term = take_over(first)
draft = toy_draft(Contest.of_lists("Council", {"Together": ["First"], "Renewal": ["Second"]}, seats=1))
Office.create("first/council", draft).import_roll({"voter_id": name, "name": name} for name in "abc")

with closing(Lease(first)) as lease:
    lease.release(term)  # if the server dies instead, the lease expires within ten seconds
take_over(second)
office = Office("second/council")  # the same election, with its roll
```

**Keep it running.** On both servers, call:

- at the start, `folder.clear_term()` and then `mirror.catch_up(compare=True)`;
- at the start and every minute, in its own thread, `mirror.replace_delivery_key()`;
- every two seconds, `mirror.report()`;
- before each `catch_up`, `LossWatch.check()`;
- every five seconds, `LossWatch.check(count=True)`.

On the active server, also call:

- in each term, before serving, `restrict_after_losses(folder)`;
- every two seconds, `mirror.redeliver()`;
- every two seconds from `acquire` on, `lease.renew(term)`. If it returns False, kill the workers and call
  `lease.release(term)`.

These rules hold for your own code:

- Allow each process `EVOTE_CONNECTIONS` (4) connections to `"box"`, as many to `"register"`, and as many again to
  hold advisory locks, besides those to `"site"` and `"files"`. All its elections share them.
- Start new worker processes for each term. Those of an earlier term can never write again.
- Write your own files in the folder with `write_durably`, `make_folder`, `move`, `remove_file` and `remove_tree`,
  from `evote.frontend.files`. A direct write never reaches the other server.
- Files with some names, such as `*.db`, are not mirrored.
- Whoever has the database's write-ahead log and the site key can still read a file that you have deleted.
- Before you delete an election's folder, call `drop_shared_stores` from `evote.frontend.files`.
- To bring in an existing election, use `snapshot_election` and `load_snapshot` from the same module. A plain
  copy is refused.

If a call raises `CouldNotCheck`, repeat it. Three of its subclasses need more:

- `NotActive`: This process has no `Term`, or an old one. Kill the workers and release the lease.
- `WrongClock`: This server's clock differs from the database's by two seconds or more. Set both clocks.
- `MirrorConflict`: The database has lost changes that this disk has. Serve nothing from this server. Bring back
  the latest database, or accept the loss as described below.

**Watch it.** These calls give the state of the servers and the databases:

```python
from evote.standby import DatabaseWatch, has_lost_ballots

with closing(Mirror(second.root)) as mirror, closing(DatabaseWatch(second)) as watch:
    mirror.report("second")
    for server in mirror.servers():  # each a ServerStatus
        print(server.label, server.silent_seconds, server.is_complete, server.holds_erased_secret)
    for name, status in watch.statuses().items():  # each a DatabaseStatus
        print(name, status.is_reachable, status.is_synchronous)
    assert mirror.differences() == []  # no direct write

assert not has_lost_ballots(first.root / "council")  # ask the server that was active, for each open vote
```

`holds_erased_secret` means that a server's disk still has a key that the other server has erased. If it stays
true, start that server. Or destroy its disk, and call `mirror.forget_server(server.id)`.

After a takeover, call `record_takeover(path, term.number, seconds, resumed)` for each open vote. It checks that
the log, the register and the box agree, and publishes the outage. `seconds` is the length of the outage. To
estimate it, call `lease.status()` before `acquire`: its `LeaseStatus` says how long ago the lease expired.

**Notice lost data.** A database that returns to an earlier state loses ballots. Each server reports the losses
that it notices. At the start of the next term, `restrict_after_losses` halts the votes concerned, or makes them
read-only.

```python
from evote.standby import LossWatch, restrict_after_losses

with closing(LossWatch(second)) as losses:
    status = losses.check(count=True)  # a LossStatus
assert not (status.is_conflict or status.needs_new_term or status.reported)
restrict_after_losses(second)
```

- If `reported` names votes, tell their election committees. `Office.continue_vote` lifts a halt, and you must
  then tell the voters.
- If `needs_new_term` is true on the active server, kill the workers and release the lease.
- If `is_conflict` is true, do the same. From then on, neither take over nor call `replace_delivery_key`. Once
  the operator has accepted the loss, call `mirror.discard_newer()`.

**Limits.**

- A machine makes one change at a time, and moving a folder uploads it again. A large file therefore delays other
  writes, such as a publication.
- A committed change that the disk refuses stops every lock on that server, until the disk is repaired or the standby
  takes over.
- The shared folder must be one file system, with no mount inside it. A pooler must not share connections between
  clients.
- A loss of commits halts the open votes even if no ballot was cast meanwhile: a standby cannot know that.
- The logged outage omits the time for which a failing server kept the lease. If a server dies before it has logged its
  takeover, only the next one is logged.
- Only the staff are told if the database has lost a vote altogether or has it as a draft, or if both disks are newer
  than the database. In that last case the site is down until the operator acts.

Spec: SRV
"""

from evote.office.standby.databases import DatabaseStatus, DatabaseWatch, fenced_connection_class
from evote.office.standby.lease import Lease, LeaseStatus, WrongClock
from evote.office.standby.losses import LossStatus, LossWatch, restrict_after_losses
from evote.office.standby.mirror import Mirror, ServerStatus
from evote.office.standby.takeover import has_lost_ballots, record_takeover
from evote.storage.mirror.catch_up import MirrorConflict
from evote.storage.server_term import NotActive, Term
from evote.storage.shared_folder import SharedFolder

__all__ = [
    "DatabaseStatus",
    "DatabaseWatch",
    "Lease",
    "LeaseStatus",
    "LossStatus",
    "LossWatch",
    "Mirror",
    "MirrorConflict",
    "NotActive",
    "ServerStatus",
    "SharedFolder",
    "Term",
    "WrongClock",
    "fenced_connection_class",
    "has_lost_ballots",
    "record_takeover",
    "restrict_after_losses",
]
