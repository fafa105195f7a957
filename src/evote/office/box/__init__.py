# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot box of an election in a folder: register, casting, publication. Its public names are in `evote.box`.

Spec: BOX
"""
