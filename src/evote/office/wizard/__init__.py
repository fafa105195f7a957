# SPDX-License-Identifier: GPL-3.0-or-later
"""Guided sessions that take a committee or a trustee through an election step by step, in any user interface.

The library decides the steps, their order and their wording. The terminal and the desk each have a `WizardUI`, which
shows and asks. A session blocks, so the desk runs it in a thread.
"""
