# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the reduction of the secrecy proof with a toy modulus, and gives all that it makes to the library's verifier."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from dataclasses import replace
from random import Random

from evote import Choice
from evote.errors import ProtocolError
from evote.manifest import Contest

from .adversary import ScriptedAdversary, Target
from .ballots import plaintexts
from .game import Coalition, NotCovered, TrusteeGroup
from .reduction import Simulation, reduction
from .residuosity import Challenger
from .verification import verified_result

_TARGET = Target(
    Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1),
    (Choice.list("blue"), Choice.list("green")),
)
_DELEGATES = Coalition([TrusteeGroup(1, 2), TrusteeGroup(2, 4, held=(1, 2, 3, 4))])


def _report(simulation: Simulation) -> None:
    """Print what was simulated, and verify it."""
    view, foreign = simulation.view, simulation.foreign_ballots
    votes = verified_result(simulation).votes[_TARGET.contest.id]
    print(
        f"  step 3      keys.json, {len(view.shares)} key shares, a drill of {len(view.drills[0].roots)} values"
    )
    print(f"  steps 2, 5  {len(simulation.box.ballots) - foreign} honest ballots in the box")
    print(f"  lemma 1     the roots of {foreign} foreign ballots, in {simulation.further_runs} further runs")
    print(f"  step 3      {len(simulation.decryption_shares)} decryption shares")
    print(f"  verifier    accepted: {', '.join(f'{name} {count}' for name, count in votes.items())}")


def _first_answer(challenger: Challenger, simulation: Simulation) -> int | None:
    """Return the number of the answer that the first honest ballot holds, if it holds either."""
    election, ballot = simulation.box.election, simulation.box.ballots[0]
    held = [challenger.decrypt(c) for c in ballot.ciphertext_numbers(election.key)]
    answers = [plaintexts(election.plan(ballot.contest), answer) for answer in _TARGET.answers]
    return answers.index(held) if held in answers else None


def main(arguments: Sequence[str] | None = None) -> int:
    """Run the reduction for both kinds of y, then two controls. Return 0 if all went as the proof says."""
    parser = argparse.ArgumentParser(prog="python -m proofs.secrecy", description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="chooses n, y and all coins (default: 0)")
    coins = Random(parser.parse_args(arguments).seed)
    challenger, adversary = Challenger.generate(coins), ScriptedAdversary(_DELEGATES, lambda _: [_TARGET])
    n, as_proved = challenger.n, True
    print("Key policy: president or secretary, and 2 of 4 delegates. The coalition: all 4 delegates.")
    print(f"The reduction gets y and a toy modulus n of {n.bit_length()} bits, but no factors.")

    for residue, beta in ((True, 0), (True, 1), (False, 1)):
        print(f"\ny is {'an n-th power' if residue else 'uniform'}, beta = {beta}")
        y = challenger.challenge(coins, residue=residue)
        simulation = reduction(n, y, beta, adversary)
        _report(simulation)
        answer = _first_answer(challenger, simulation)
        held = "neither answer" if answer is None else f"answer {answer}"
        print(f"  afterwards  the factors show that the first honest ballot holds {held}")
        as_proved &= answer == (beta if residue else None)

    print("\nControls, which must fail")
    controls = {
        "an unbalanced box": replace(adversary, balanced=False),
        "the deal of releases up to 0.3.0": replace(adversary, coalition=replace(_DELEGATES, old_deal=True)),
    }
    for name, control in controls.items():
        try:
            verified_result(reduction(n, y, 0, control))
        except ProtocolError as error:
            print(f"  {name}: refused by {error.check}")
        except NotCovered:
            print(f"  {name}: the coalition is not covered")
        else:
            print(f"  {name}: ACCEPTED")
            as_proved = False

    print("\nThe verifier accepted every simulation." if as_proved else "\nTHIS RUN CONTRADICTS THE PROOF.")
    print("A run checks the proof's equations against the code, and not that two distributions are close.")
    return 0 if as_proved else 1


if __name__ == "__main__":
    sys.exit(main())
