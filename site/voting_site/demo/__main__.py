# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m voting_site.demo` is `evote-site demo`."""

from voting_site.command import demo

if __name__ == "__main__":
    demo()
