# SPDX-License-Identifier: GPL-3.0-or-later
"""The cases of the test vectors, by subject; `tests/vectors/make.py` writes them."""
