# SPDX-License-Identifier: GPL-3.0-or-later
"""What the five parts are built from: formats, arithmetic, proofs and counting rules. No I/O."""
