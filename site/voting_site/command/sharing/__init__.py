# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the folders of a site with two servers. Nothing here needs Django to be set up."""
