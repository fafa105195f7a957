# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry point of the `evote` script and of `python -m evote`."""

from __future__ import annotations

import sys

from evote._internal.ctrl_c_handling import interrupts


def main() -> None:
    """Run the command line as a standalone process."""
    interrupts.install()
    try:
        from evote import cli
        from evote.cli.terminal.error_to_exit_status import standalone_process
    except (ImportError, MemoryError, OSError) as error:  # the catalogues cannot be read either
        sys.stderr.write(
            f"evote: Could not be checked or finished: the program cannot be loaded ({error!r}).\n"
        )
        raise SystemExit(3) from None
    with standalone_process():
        cli.main(prog_name="evote")


def __getattr__(name: str) -> object:
    """Resolve the attribute `program`: `main` when run as the `evote` script, otherwise the top-level click group."""
    if name != "program":
        raise AttributeError(name)
    if sys.argv[0].removesuffix(".exe").endswith("evote"):
        return main
    from evote import cli

    return cli.main


if __name__ == "__main__":
    main()
