# SPDX-License-Identifier: GPL-3.0-or-later
"""The issuer of voting codes, on a machine of the committee. Its public names are in `evote.issuer`.

Spec: ELG
"""
