# SPDX-License-Identifier: GPL-3.0-or-later
"""The definition that the seal fixes: contests, lists, timetable, key policy and counting plan.

Its public names are in `evote.manifest`.

Spec: MAN
"""
