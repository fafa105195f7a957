# SPDX-License-Identifier: GPL-3.0-or-later
"""What the bureau and the help desk see, and the checks that run for them."""
