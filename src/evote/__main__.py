# SPDX-License-Identifier: GPL-3.0-or-later
"""The program `evote`, and `python -m evote`."""

from __future__ import annotations

from evote.interrupts import interrupts


def main() -> None:
    """Run the command line as a process of its own."""
    interrupts.hold()
    try:
        from evote import cli
        from evote.cli.ending import own_process
    except (ImportError, MemoryError, OSError) as error:  # the catalogues cannot be read either
        import sys

        sys.stderr.write(
            f"evote: Could not be checked or finished: the program cannot be loaded ({error!r}).\n"
        )
        raise SystemExit(3) from None
    with own_process():
        cli.main(prog_name="evote")


if __name__ == "__main__":
    main()
