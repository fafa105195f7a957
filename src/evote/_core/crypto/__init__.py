# SPDX-License-Identifier: GPL-3.0-or-later
"""Cryptographic primitives: exponentiation, hashing, secret sharing, signing, encryption. Numbers are `gmpy2.mpz`.

Nothing here verifies a Paillier key; `verify_key_record` does.
"""
