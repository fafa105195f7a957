# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims checked against a record: attendance, disputes and proposed acts."""
