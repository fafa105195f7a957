# SPDX-License-Identifier: GPL-3.0-or-later
"""Coq accepts every proof, and nothing is assumed."""

from __future__ import annotations

from pathlib import Path

import pytest

from proofs.coq import NotChecked, check_proofs, sources

pytestmark = pytest.mark.proofs
NUMBERED = {
    "count_of_lists",
    "any_plan",
    "only_rankings_pass",
    "batch_is_sound",
    "count_of_any_contest",
    "certificate_gives_key",
}
TRUE = "Theorem easy : True. Proof. exact I. Qed.\n"


def test_every_theorem_is_proved_without_assumptions(tmp_path: Path) -> None:
    assert set(check_proofs(tmp_path, sources())) >= NUMBERED


def test_comments_may_say_anything(tmp_path: Path) -> None:
    assert check_proofs(tmp_path, {"Theorems.v": f"(* Theorem 1 (* has *) no Axiom *) {TRUE}"}) == ["easy"]


@pytest.mark.parametrize(
    ("text", "refusal"),
    [
        ("Lemma no : False. Admitted.", "uses Admitted"),
        ('(* "(*" *) Lemma no : False. Admitted.', "uses Admitted"),
        ("Axiom no : False.", "uses Axiom"),
        ("Parameter no : False.", "uses Parameter"),
        ("Hypothesis no : False.", "local-declaration"),
        ("Unset Guard (* for now *) Checking.", "uses Guard"),
        ("Unset Positivity Checking.", "uses Positivity"),
        ("Unset Universe Checking.", "uses Universe"),
        ("#[bypass_check(guard)] Fixpoint no (n : nat) : False := no n.", "uses bypass_check"),
        ("Lemma no : False. Proof. exact I. Qed.", "Unused.v failed"),
    ],
)
def test_unproved_step_is_refused_even_if_no_theorem_uses_it(tmp_path: Path, text: str, refusal: str) -> None:
    with pytest.raises(NotChecked, match=refusal):
        check_proofs(tmp_path, {"lemmas/Unused.v": text, "Theorems.v": TRUE})


def test_axiom_of_the_standard_library_is_refused(tmp_path: Path) -> None:
    text = r"Require Import Classical_Prop. Theorem middle P : P \/ ~ P. Proof. apply classic. Qed."
    with pytest.raises(NotChecked, match=r"Axioms:\s+Classical_Prop.classic"):
        check_proofs(tmp_path, {"Theorems.v": TRUE + text})


def test_file_without_theorems_is_refused(tmp_path: Path) -> None:
    with pytest.raises(NotChecked, match="no theorem"):
        check_proofs(tmp_path, {"Theorems.v": f"(* {TRUE} *)"})


def test_missing_coq_is_a_failure(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(NotChecked, match="is missing"):
        check_proofs(tmp_path, {"Theorems.v": TRUE})
