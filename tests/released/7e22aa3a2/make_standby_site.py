"""How standby-site.tar.xz was made: two servers of `evote-site serve`, stopped in mid-vote, the standby first.

git archive 7e22aa3a2 | tar -x -C OLD
PYTHONPATH=OLD/src:OLD/site:OLD/tests:OLD python make_standby_site.py
"""

# ruff: noqa
import os, shutil, signal, sys
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

sys.dont_write_bytecode = True
from evote import EvoteError, RecordFolder
from in_folders import ROLES, database_server, empty
from make_helpers import dump, packed
from stored import KNOWN
from support.ports import reserved_port
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.two_disks import wait_for_equal_disks
from support.standby.vote import Vote
from support.waiting import wait_until
from with_standby import cast


def published():
    record = RecordFolder(site.folder("a") / "elections" / vote.name / "record")
    with suppress(EvoteError):  # the server is writing
        return sum(bool(entry.ballot_digest) for _, entry in record.log(record.election()).entries())


with packed("standby-site.tar.xz"), database_server(empty(ROLES)) as cluster, Sandbox() as sandbox:
    ports, health = ({name: reserved_port() for name in "ab"} for _ in range(2))
    no_balancer = SimpleNamespace(
        port=ports["a"], url=f"http://localhost:{ports['a']}", ports=ports, health_ports=health
    )
    site = Site(sandbox, no_balancer, SimpleNamespace(service_file=os.environ["PGSERVICEFILE"]))
    clock = Path(site.settings["PYTHONPATH"], "sitecustomize.py").read_text()
    sandbox.write(
        "sitecustomize.py", f"{clock}\nimport socket\nsocket.gethostname = lambda: 'localhost'\n"
    )  # each server stores its name
    site.settings["PYTHONPATH"] = (
        f"{sandbox.folder}:{os.environ['PYTHONPATH']}"  # so that the servers are the release too
    )
    site.serve_pair()
    vote = Vote(site, 6, minutes=120, publish_every=60)
    KNOWN.update(
        name=vote.name,
        id=vote.election.id.hex(),
        url=site.url,
        grace_ends=vote.election.timetable.grace_ends,
        cast={},
    )
    KNOWN["links"] = {one.number: one.link.removeprefix(site.url) for one in vote.voters}
    vote.voters[0].sign_in(), KNOWN.update(api=vote.voters[0].api.removeprefix(site.url))
    (
        cast(site.url, "1", "avenir"),
        cast(site.url, "2", "ensemble"),
        vote.publish(),
        sandbox.wait_until(lambda: published() == 2),
    )
    cast(site.url, "3", "avenir"), cast(site.url, "4", "avenir"), wait_for_equal_disks(site)
    KNOWN["environment"] = {
        name: value
        for name, value in site.environment("a").items()
        if name
        in ("PARAMETERS", "WORKERS", "PROOFS_AT_ONCE", "EMAIL_PER_MINUTE", "SITE_POSTGRESQL", "BACKUPS")
    }
    for name in "ba":
        (
            site.servers[name].processes()[0].send_signal(signal.SIGTERM),
            wait_until(lambda: not site.servers[name].is_running),
            site.servers[name].kill(),
        )
    assert published() == 2
    for name in "ab":
        shutil.copytree(
            site.folder(name), name, ignore=shutil.ignore_patterns("evote-site.service")
        )  # it names this machine's folders
    KNOWN["now"] = site.now()
    dump(cluster)
