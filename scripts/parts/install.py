# SPDX-License-Identifier: GPL-3.0-or-later
"""Install into the running environment, with the versions and hashes of `requirements.lock`.

    install.py '.[dev]' ./site    these projects of the clone, editable, unless they are there
    install.py --site             a copy of the library and the site, with the driver for PostgreSQL
    install.py --patroni          Patroni, unless it is there

pip needs the network even when it has nothing to do, and the desk must start without one. So the environment remembers
what was installed, and for which requirements.
"""

from __future__ import annotations

import hashlib
import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from lock_file import LOCK, ROOT, LockError, locked

MEMORY = "evote-installed.txt"


def pip(root: Path, command: str, *arguments: str) -> None:
    """Run a command of pip that fetches no dependency by itself: the lock lists them all."""
    program = [sys.executable, "-m", "pip", command, "--quiet", "--disable-pip-version-check", "--no-deps"]
    subprocess.run([*program, *arguments], cwd=root, check=True)


def pip_with_lock(root: Path, command: str, parts: list[str], *options: str) -> None:
    """Install or download parts of the lock. pip refuses a file that has another hash."""
    with tempfile.TemporaryDirectory() as folder:
        requirements = Path(folder, "requirements.txt")
        requirements.write_text(locked(root, parts), encoding="utf-8")
        pip(root, command, "--require-hashes", f"--requirement={requirements}", *options)


def install_projects(root: Path, parts: list[str], projects: list[str], *options: str) -> None:
    """Install parts of the lock, and then projects of the clone."""
    with tempfile.TemporaryDirectory() as build_tools:
        # pip builds in an environment of its own, for which it would take the newest tools, without a hash.
        pip_with_lock(root, "download", ["build"], f"--dest={build_tools}")
        pip_with_lock(root, "install", parts, *options)
        from_build_tools = ["--no-index", f"--find-links={build_tools}"]
        pip(root, "install", "--force-reinstall", *from_build_tools, *options, *projects)


def install_editable(root: Path, projects: list[str]) -> None:
    """Install projects such as `.[dev]` or `./site` so that they run from the clone."""
    parts = ["library"]
    for project in projects:
        parts += re.findall(r"[\w-]+", project)  # the extras of the library, or `site`
    editable = ["--editable=."]
    if "./site" in projects:
        editable.append("--editable=./site")
    install_projects(root, parts, editable, "--no-compile")


def install_site(root: Path) -> None:
    """Install what a server runs, and no longer needs the clone for."""
    install_projects(root, ["library", "site", "postgresql"], [".", "./site"])
    # An operator may have taken the lock from a later commit, whose versions this one need not allow.
    check = [sys.executable, "-m", "pip", "check", "--disable-pip-version-check"]
    subprocess.run(check, cwd=root, check=True)


def install_patroni(root: Path) -> None:
    """Install Patroni. One of its dependencies has no wheel, and is built with the lock's setuptools."""
    pip_with_lock(root, "install", ["patroni-build"])
    pip_with_lock(root, "install", ["patroni"], "--use-pep517", "--no-build-isolation")


def requirements_digest(root: Path) -> str:
    """Return a digest of all that an editable installation takes from the clone."""
    inputs: list[object] = [str(root), (root / LOCK).read_bytes()]
    for folder in (root, root / "site"):
        settings = tomllib.loads((folder / "pyproject.toml").read_text(encoding="utf-8"))
        hatch = settings["tool"]["hatch"]
        copied = hatch["build"]["targets"]["wheel"].get("shared-scripts", ())
        inputs += [settings["project"], hatch, *((folder / name).read_bytes() for name in copied)]
    return hashlib.sha256(repr(inputs).encode()).hexdigest()


def install_missing(root: Path, environment: Path, wanted: list[str]) -> None:
    """Run pip if something is missing or the requirements have changed."""
    memory, digest = environment / MEMORY, requirements_digest(root)
    known = memory.read_text(encoding="utf-8").split() if memory.exists() else []
    installed = set(known[1:]) if known[:1] == [digest] else set()
    if installed.issuperset(wanted):
        return
    names = " and ".join(one.removeprefix("--") for one in wanted)
    print(f"Installing {names} into {environment}; this needs the network once.", file=sys.stderr)
    if wanted == ["--site"]:  # never remembered: the sources can change while the requirements stay
        memory.unlink(missing_ok=True)  # the copy replaces any editable installation
        install_site(root)
        return
    if wanted == ["--patroni"]:
        install_patroni(root)
    else:
        install_editable(root, wanted)
        installed.add(".")
    if ".[dev]" in wanted:
        installed |= {".[documents]", ".[docs,web]"}
    memory.write_text("\n".join([digest, *sorted(installed.union(wanted)), ""]), encoding="utf-8")


def install(root: Path, environment: Path, wanted: list[str]) -> int:
    """Install what the arguments ask for, and return the exit status."""
    try:
        install_missing(root, environment, wanted)
    except KeyboardInterrupt:
        print("The installation was interrupted. Run the script again to finish it.", file=sys.stderr)
        return 130
    except subprocess.CalledProcessError as error:
        print("The installation failed. Correct what pip reports, and run the script again.", file=sys.stderr)
        return error.returncode
    except (LockError, OSError) as error:
        print(f"The installation failed: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(install(ROOT, Path(sys.prefix), sys.argv[1:]))
