# SPDX-License-Identifier: GPL-3.0-or-later
"""Zero-knowledge proofs that a ballot is valid and that a decryption share is correct.

These functions take a bare key, and assume that it has passed `verify_key_record`. Under an unverified key a ballot may
be readable, and a false proof can pass. `evote.ballot` and `evote.tally` make that check themselves.

Spec: SEL, DEC
"""
