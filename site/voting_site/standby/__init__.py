# SPDX-License-Identifier: GPL-3.0-or-later
"""The supervisor of a site on two servers: it holds the lease and runs the workers, or stands by."""
