# SPDX-License-Identifier: GPL-3.0-or-later
"""What the templates of all pages share: their tags, their filters, their context and the active locale."""
