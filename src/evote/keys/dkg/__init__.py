# SPDX-License-Identifier: GPL-3.0-or-later
"""Distributed key generation: three to nine participants create a threshold Paillier key without a dealer. No I/O.

No outside cryptographer has reviewed this protocol. To read it, start at `protocol.participant_steps`.
Its proof of secrecy is in `proofs/circle-secrecy.md`.

Spec: DKG
"""
