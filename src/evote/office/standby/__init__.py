# SPDX-License-Identifier: GPL-3.0-or-later
"""A second server that takes over when the first one fails. Its public names are in `evote.standby`.

Spec: SRV
"""
