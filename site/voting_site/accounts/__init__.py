# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' accounts: models, identifiers, contact details and rate limits."""
