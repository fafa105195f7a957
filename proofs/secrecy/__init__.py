# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulator of the proof that votes stay secret. Read it beside `proofs/paper.md`.

game.py          the moves of the game, and which coalitions are covered
reduction.py     the whole game, played from n and y alone; begin here
oracle.py        the programmable random oracle
polynomials.py   step 3: the polynomials K and U
key.py           step 3: the key record, the drill and the decryption shares
ballots.py       steps 2 and 5: the honest ballots
extraction.py    lemma 1: the roots of the foreign ballots
verification.py  the library's verifier, on all that was simulated
adversary.py     a scripted adversary
residuosity.py   challenges (n, y); the only one of these files that has the factors

A key that the trustees make together has its own proof, in `proofs/circle-secrecy.md`. Its steps A and B are not
simulated.

circle.py         step C: the honest participants, and the planted modulus; begin here
circle_rounds.py  steps D and E: their messages for that modulus
circle_check.py   the challenger, and the check against the library's participants; it has the factors

A run shows that the proof's equations fit the code. It does not show that two distributions are close, and it leaves
out the hybrid of step 4, and lemma 2. All randomness is seeded, so nothing here may serve an election.
"""
