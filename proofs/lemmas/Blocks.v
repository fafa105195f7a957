(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** What the proof for each kind of question has to show. *)
From Evote Require Import Definitions.

(* The number with these digits, lowest first. *)
Definition pack (b : nat) (ds : list Z) := fold_right (fun d x => d + 2 ^ b * x) 0 ds.

(* The sum of those digits that count the figure f. *)
Definition labelled (f : figure) (labels : list (option figure)) (ds : list Z) :=
  sum (map (fun '(label, d) => match label with Some g => if figure_beq f g then d else 0 | None => 0 end) (combine labels ds)).

(* Modulo q, the block holds these digits, each 0 or 1. *)
Definition block_holds {label} b q m (block : form * list (option label)) (ds : list Z) :=
  length ds = length (snd block) /\ Forall (fun d => 0 <= d <= 1) ds /\ (q | value m (fst block) - pack b ds).

Definition sound (Q : question) := forall (b room before : nat) q m,
  (1 <= b)%nat -> (1 <= room)%nat -> digit b room < q -> 1024 < q -> question_ok b room Q = true ->
  let P := question_plan b room before Q in
  m O = 1 -> satisfies q m (clauses P) ->
  exists A dss, lawful Q A /\ Forall2 (block_holds b q m) (blocks P) dss /\
    forall f, In f (figures Q) -> labelled f (concat (map snd (blocks P))) (concat dss) = Z.b2z (counts_for A f).
