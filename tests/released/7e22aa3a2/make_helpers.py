"""What the makers of the folders' archives share. It needs the code of 7e22aa3a2, and no test runs it."""

# ruff: noqa
import json, os, re, subprocess, tempfile
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path

from evote import Contest, KeyPolicy
from evote.manifest import real_draft
from evote.software import software
from stored import CLOSES, HOUR, KNOWN, MEMBERS, OPENS

HERE, PUBLISHES = Path(__file__).absolute().parent, OPENS + HOUR
COUNCIL = Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Cy"]}, seats=1).replace(accept_small=True)
assert software().digest.hex().startswith("529b65ac"), "this is not the release"


def created(votes, name, policy=KeyPolicy.server_held("Riverside Chess Club"), prepare=lambda vote: None):
    """A vote that publishes its ballots once before the closing."""
    draft = real_draft(
        COUNCIL,
        title=name.title(),
        origin=f"club.example.org/{name}",
        opens=OPENS,
        closes=CLOSES,
        policy=policy,
        grace=timedelta(minutes=20),
        minimum=5,
    )
    draft = draft.replace(
        languages=["en"],
        mode="TEST",
        parameters="toy-512",
        publication=draft.publication.replace(times=(PUBLISHES,), audience="public"),
    )
    vote = votes.create(
        name,
        draft,
        voters=MEMBERS,
        prepare=lambda vote: (
            vote.draw_by_hand("council", ["green", "blue"], witnesses=["Ada Roy", "Bo Duc"]),
            prepare(vote),
        ),
    )
    votes.tick()
    KNOWN[name] = {"cast": {}}
    return vote


def dump(cluster):
    """Write all roles and databases as plain SQL."""
    text = cluster._servers.run(
        "pg_dumpall", "-h", cluster._servers.folder, "-p", cluster.port, "-U", "postgres"
    )
    text = re.sub(r"(?m)^(\\(un)?restrict .*|(CREATE|ALTER) ROLE postgres\b.*)\n", "", text)
    Path("databases.sql").write_text(text)


@contextmanager
def packed(archive):
    """Work in an empty folder, and pack it with `known.json`."""
    with (
        tempfile.TemporaryDirectory() as folder,
        tempfile.TemporaryDirectory() as os.environ["EVOTE_STATE_HOME"],
    ):
        os.chdir(folder), os.environ.update(USER="organiser", LOGNAME="organiser"), KNOWN.clear()
        yield
        os.chdir(folder), Path("known.json").write_text(json.dumps(KNOWN, indent=1))
        subprocess.run(
            [
                "tar",
                "cJf",
                HERE / archive,
                "--owner=0",
                "--group=0",
                "--numeric-owner",
                "--sort=name",
                "--mtime=2020-01-06",
                *sorted(os.listdir()),
            ],
            check=True,
            env=os.environ | {"XZ_OPT": "-9"},
        )
