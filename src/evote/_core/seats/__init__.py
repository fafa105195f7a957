# SPDX-License-Identifier: GPL-3.0-or-later
"""From votes to seats, majorities, motions and the unions' audience. Its public names are in `evote.seats`.

Spec: SEA
"""
