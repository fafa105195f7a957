# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting code, its key, and the issuer's files. Its public names are in `evote.credentials`.

Spec: ELG
"""
