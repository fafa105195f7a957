# SPDX-License-Identifier: GPL-3.0-or-later
"""What every request passes through, whatever the page: connections, limits, headers, compression and static files."""
