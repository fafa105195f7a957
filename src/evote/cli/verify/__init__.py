# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for anybody who checks a record: verify, inspect, selftest."""
