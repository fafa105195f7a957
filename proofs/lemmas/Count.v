(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Theorem 5: the figures of an accepted count are those of lawful answers. *)
From Coq Require Import Lia.
From Evote Require Import Definitions lemmas.Blocks lemmas.Counters lemmas.Contest lemmas.Plaintext lemmas.AnyPlan.

(* What the checker runs establishes what the theorems assume. *)
Lemma ballots_accepted pk b Qs Bs exponents : let P := ballot_plan pk b Qs in
  ballots_ok pk b Qs Bs exponents = true -> exponents = None \/ ~ lucky_batch pk (map (pair P) Bs) -> Forall (accepted pk P) Bs.
Proof.
  intros P H Hluck. apply Forall_forall. intros B HB. destruct exponents as [rho|].
  - destruct Hluck as [[=]|Hluck]. right. exists (map (pair P) Bs), rho. auto using in_map.
  - left. exact (proj1 (forallb_forall _ _) H B HB).
Qed.

Lemma capacity_positive pk b : (1 <= capacity pk b -> 1 <= b)%nat.
Proof. destruct b; [|lia]. unfold capacity. now rewrite Zdiv_0_r. Qed.

(* PAR-4 keeps every sum below q. *)
Lemma capacity_fits pk q b k : key pk q -> (1 <= capacity pk b)%nat -> (k <= capacity pk b)%nat -> digit b k < q.
Proof.
  intros K Hroom Hk. assert (Hb := capacity_positive _ _ Hroom).
  eapply Z.le_lt_trans; [|exact (key_capacity K)]. unfold digit, capacity in *. clear K.
  rewrite <- Z.pow_mul_r by lia. apply Z.pow_le_mono_r; [easy|].
  rewrite <- (Z.mul_div_le (bits pk / 2 - 2) b) by lia. apply Z.mul_le_mono_nonneg_l; lia.
Qed.

Lemma count_ok_spec pk b Qs Bs openings : let P := ballot_plan pk b Qs in count_ok pk b Qs Bs openings = true ->
  (1 <= capacity pk b)%nat /\ Forall (fun s => length (snd s) <= capacity pk b)%nat (blocks P) /\
  forallb (question_ok b (capacity pk b)) Qs = true /\ sum (map weight Bs) < 2 ^ b /\
  Forall2 (fun s o => opens pk P Bs (fst s) (digit b (length (snd s))) (fst o) (snd o) = true) (blocks P) openings.
Proof.
  intros P. unfold count_ok. fold P. clearbody P. cbv zeta. rewrite !andb_true_iff, Nat.leb_le, Z.ltb_lt, Nat.eqb_eq.
  intros (((((_ & Hroom & Hsums) & HQs) & HW) & Hlength) & Hopen). repeat split; trivial.
  - apply Forall_forall. intros s Hs. apply Nat.leb_le. exact (proj1 (forallb_forall _ _) Hsums s Hs).
  - clear Hsums. revert openings Hlength Hopen. induction (blocks P); intros [|[m R] openings] [=]; [constructor|].
    cbn [combine forallb]. intros [Hfirst Hrest]%andb_prop. auto.
Qed.

Definition weighted Bs ms (s : form) := sum (map (fun '(B, m) => weight B * value m s) (combine Bs ms)).

Section Count.
  Variables (pk : public_key) (q : Z) (b : nat) (Qs : list question).
  Hypothesis K : key pk q.
  Notation P := (ballot_plan pk b Qs).
  Notation fit := (Forall (fun s => digit b (length (snd s)) <= q)).

  (* Ballot by ballot, no counter exceeds the weight so far. Without sums, nothing has checked the weights, or needs to. *)
  Lemma ballots_show Bs ms : (1 <= capacity pk b)%nat -> fit (blocks P) -> forallb (question_ok b (capacity pk b)) Qs = true ->
    Forall2 (fun B m => plaintexts pk q B m /\ satisfies q m (clauses P)) Bs ms ->
    blocks P = [] \/ Forall (fun B => 1 <= weight B) Bs ->
    exists votes, Forall2 (answers pk b Qs q) Bs votes /\ forall i f, has_figure Qs i f ->
      all_show b q i f (sum (map weight Bs)) (weighted Bs ms) (blocks P) (weight_for (fun As => counts_for (nth i As Blank) f) Bs votes).
  Proof.
    intros Hroom Hfit HQs. assert (Hb := capacity_positive _ _ Hroom).
    induction 1 as [|B m Bs ms [Hm Hsat] _ IH]; intros Hweights.
    { exists []. split; trivial. intros. apply all_show_zero. }
    destruct IH as (votes & Hvotes & Hshow); [destruct Hweights; eauto using Forall_inv_tail|].
    destruct (contest_sound b (capacity pk b) q m) with (Qs := Qs) as (As & HAs & Hone); trivial;
      [now apply (capacity_fits pk)|now apply Z.lt_trans with (2 := key_large K)|apply Hm|].
    fold P in Hone. exists (As :: votes). split.
    - constructor; trivial. split; trivial. exists m. split; trivial. intros i f Hf.
      apply all_show_result with (W := 1); auto. apply Z.pow_gt_1; lia.
    - intros i f Hf. specialize (Hone i f Hf). specialize (Hshow i f Hf). destruct Hweights as [E|Hw%Forall_inv].
      + rewrite E in *. unfold weight_for, sum in *. cbn in *. rewrite Hone, Hshow. ring.
      + refine (all_show_add b q i f (weight B) _ _ _ _ _ _ _ Hone Hshow). lia.
  Qed.

  (* An opened number is below q, so its value modulo q leaves no choice. *)
  Lemma openings_determined Bs v (sums : list (form * list (option (nat * figure)))) openings :
    (forall s bound m R, opens pk P Bs s bound m R = true -> (q | m - v s)) ->
    Forall2 (fun s o => opens pk P Bs (fst s) (digit b (length (snd s))) (fst o) (snd o) = true) sums openings ->
    fit sums -> map fst openings = map (fun s => v (fst s) mod q) sums.
  Proof.
    intros Hv. induction 1 as [|s o sums openings H _ IH]; trivial. intros [Hs Hfit]%Forall_cons_iff.
    cbn [map]. rewrite IH by trivial. f_equal. destruct (Hv _ _ _ _ H) as [k E]. apply opens_ranges in H as [_ H].
    apply Z.mod_unique_pos with (- k); lia.
  Qed.

  Lemma any_count Bs openings : Forall (accepted pk P) Bs -> count_ok pk b Qs Bs openings = true ->
    Exists (lucky pk q P) Bs \/ exists votes, Forall2 (answers pk b Qs q) Bs votes /\ forall i f, has_figure Qs i f ->
      result b (blocks P) (map fst openings) i f = weight_for (fun As => counts_for (nth i As Blank) f) Bs votes.
  Proof.
    intros HBs (Hroom & Hsums & HQs & HW & Hopen)%count_ok_spec.
    destruct (any_plan _ pk q P Bs K HBs) as [Hlucky|(ms & Hms & Hsum)]; [now left|right].
    assert (Hfit : fit (blocks P)).
    { revert Hsums. apply Forall_impl. intros s Hs. now apply Z.lt_le_incl, (capacity_fits pk). }
    destruct (ballots_show Bs ms Hroom Hfit HQs Hms) as (votes & Hvotes & Hshow).
    { destruct Hopen as [|s o ? ? [H _]%opens_ranges]; auto. }
    exists votes. split; trivial. intros i f Hf.
    rewrite (openings_determined Bs (weighted Bs ms) _ _ Hsum Hopen Hfit). eapply all_show_result; eauto.
  Qed.
End Count.
