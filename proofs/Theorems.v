(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** What is proved, in the terms of Definitions.v. The proofs are in lemmas/, and need not be read. *)
From Evote Require Import Definitions.
From Evote Require lemmas.Ranking.

(** Theorem 3, rankings (RNK-3). Whatever satisfies the plan modulo q has the rows R_i of a weak order, and z is 1 exactly
    if all options tie. The first bound on D holds for up to 20 options, and the second if a row fits in a sum. *)
Theorem only_rankings_pass : forall (b before L : nat) q m, let D := digit b (stride b) in
  (0 < L)%nat -> L * (L * L + 2) < D -> D ^ L <= q -> m O = 1 -> satisfies q m (clauses (ranking_plan b before L)) ->
  exists rank z, (q | value m (made before (3 * L - 1)) - Z.b2z z) /\
    (forall i, (i < L)%nat -> (q | value m (made before (2 * L - 1 + i)) - sum (each L (fun j => Z.b2z (rank i <? rank j) * D ^ j)))) /\
    if z then forall j, (j < L)%nat -> rank j = 0 else lawful (Ranking L) (Ranked rank).
Proof. exact Ranking.ranking_table. Qed.
