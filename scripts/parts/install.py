# SPDX-License-Identifier: GPL-3.0-or-later
"""Install parts of this clone, such as `.[dev]` or `./site`, into the running environment, unless they are there.

pip needs the network even when it has nothing to do, and the desk must start without one. So the environment remembers
what was installed, and for which requirements.
"""

from __future__ import annotations

import hashlib
import subprocess
import sys
import tomllib
from pathlib import Path


def requirements_digest(root: Path) -> str:
    """Return a digest of all that an editable installation takes from the clone."""
    inputs: list[object] = [str(root)]
    for folder in (root, root / "site"):
        settings = tomllib.loads((folder / "pyproject.toml").read_text(encoding="utf-8"))
        hatch = settings["tool"]["hatch"]
        copied = hatch["build"]["targets"]["wheel"].get("shared-scripts", ())
        inputs += [settings["project"], hatch, *((folder / name).read_bytes() for name in copied)]
    return hashlib.sha256(repr(inputs).encode()).hexdigest()


def install(root: Path, environment: Path, parts: list[str]) -> int:
    """Run pip if a part is missing or the requirements have changed; return the exit status."""
    memory, digest = environment / "evote-installed.txt", requirements_digest(root)
    known = memory.read_text(encoding="utf-8").split() if memory.exists() else []
    installed = set(known[1:]) if known[:1] == [digest] else set()
    if installed.issuperset(parts):
        return 0
    print(
        f"Installing {' and '.join(parts)} into {environment}; this needs the network once.", file=sys.stderr
    )
    pip = [sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--disable-pip-version-check"]
    try:
        done = subprocess.run([*pip, *(f"--editable={part}" for part in parts)], cwd=root, check=False)
    except KeyboardInterrupt:
        print("The installation was interrupted. Run the script again to finish it.", file=sys.stderr)
        return 130
    if done.returncode:
        print("The installation failed. Check the network, and run the script again.", file=sys.stderr)
        return done.returncode
    installed |= {".", *parts, *([".[documents]", ".[docs]"] if ".[dev]" in parts else [])}
    memory.write_text("\n".join([digest, *sorted(installed), ""]), encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(install(Path(__file__).resolve().parents[2], Path(sys.prefix), sys.argv[1:]))
