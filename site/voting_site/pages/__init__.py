# SPDX-License-Identifier: GPL-3.0-or-later
"""What voters and the public see."""
