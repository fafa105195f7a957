# SPDX-License-Identifier: GPL-3.0-or-later
"""The equations that provers and verifiers share. No I/O."""
