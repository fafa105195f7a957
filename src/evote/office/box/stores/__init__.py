# SPDX-License-Identifier: GPL-3.0-or-later
"""The databases of the register and the box.

Spec: BOX-2
"""
