(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** The counting arguments of "Why only rankings pass" (rankings.md). They speak of integers only. *)
From Evote Require Import lemmas.Forms.

Notation "'SUM' i < k , x" := (sum (each k (fun i : nat => x))) (at level 45, i name, k at level 9, x at level 45).
Notation same i j := (Z.b2z (Nat.eqb i j)).

(* Decides every comparison in the goal, then calls linear arithmetic. *)
Ltac compare_all := cbn beta; repeat match goal with
  | |- context [Nat.eqb ?x ?y] => destruct (Nat.eqb_spec x y)
  | |- context [Nat.ltb ?x ?y] => destruct (Nat.ltb_spec x y)
  | |- context [Z.ltb ?x ?y] => destruct (Z.ltb_spec x y)
  end; cbn [Z.b2z]; try lia.

Lemma b2z_range x : 0 <= Z.b2z x <= 1.
Proof. now destruct x. Qed.

Lemma sum_linear k f x g : SUM i < k, (f i + x * g i) = SUM i < k, f i + x * (SUM i < k, g i).
Proof. induction k; [cbn | rewrite !sum_last, IHk]; ring. Qed.

Lemma sum_between (k : nat) f low high :
  (forall i, (i < k)%nat -> low <= f i <= high) -> k * low <= SUM i < k, f i <= k * high.
Proof. induction k; intros H; [easy|]. rewrite sum_last. destruct IHk, (H k); auto. lia. Qed.

Lemma count_range (k : nat) p : 0 <= SUM i < k, Z.b2z (p i) <= k.
Proof. pose proof (sum_between k _ 0 1 (fun i _ => b2z_range (p i))). lia. Qed.

Lemma count_not_all (k : nat) p j : (j < k)%nat -> p j = false -> SUM i < k, Z.b2z (p i) < k.
Proof.
  intros J H. induction J; rewrite sum_last.
  - rewrite H. pose proof (count_range j p). cbn [Z.b2z]. lia.
  - pose proof (b2z_range (p m)). lia.
Qed.

Lemma count_witness k p : SUM i < k, Z.b2z (p i) <> 0 -> exists i, (i < k)%nat /\ p i = true.
Proof.
  induction k; [easy|]. rewrite sum_last. destruct (p k) eqn:E; [eauto|].
  rewrite Z.add_0_r. intros (i & I & H)%IHk. eauto.
Qed.

Section Terms.
  Variable f : nat -> Z.
  Hypothesis nonnegative : forall i, 0 <= f i.

  Lemma sum_grows j k : (j <= k)%nat -> SUM i < j, f i <= SUM i < k, f i.
  Proof. induction 1; [lia|]. rewrite sum_last. specialize (nonnegative m). lia. Qed.

  Lemma one_term j k : (j < k)%nat -> f j <= SUM i < k, f i.
  Proof.
    intros J%sum_grows. rewrite sum_last in J.
    assert (0 <= SUM i < j, f i) by apply (sum_grows 0), Nat.le_0_l. lia.
  Qed.

  Lemma two_terms h j k : (h < j)%nat -> (j < k)%nat -> f h + f j <= SUM i < k, f i.
  Proof. intros H%one_term J%sum_grows. rewrite sum_last in J. lia. Qed.
End Terms.

(* Place t holds [option_in t], and option j stands in [place_of j]. *)
Definition inverse L (option_in place_of : nat -> nat) := forall j, (j < L)%nat ->
  (place_of j < L)%nat /\ forall t, (t < L)%nat -> option_in t = j <-> t = place_of j.

Lemma one_place_each L option_in :
  (forall j, (j < L)%nat -> SUM t < L, same (option_in t) j = 1) -> exists place_of, inverse L option_in place_of.
Proof.
  intros once. apply (finite_choice O L (fun j u => (u < L)%nat /\ forall t, (t < L)%nat -> option_in t = j <-> t = u)).
  intros j J%once. destruct (count_witness L (fun t => option_in t =? j)%nat) as (u & U & E%Nat.eqb_eq); [lia|].
  exists u. split; [easy|]. intros t T. split; [intros F | now intros ->].
  pose proof (two_terms (fun t => same (option_in t) j) (fun _ => proj1 (b2z_range _))) as H.
  generalize (H t u L) (H u t L). rewrite E, F, J, Nat.eqb_refl. cbn [Z.b2z]. lia.
Qed.

(* Row i has weight i + 1. If the rows that pick option j never weigh more than j + 1, each row picks its own:
   a smaller option cannot bear it, and a greater one is already filled by its own row. *)
Lemma weights_force_identity L (picks : nat -> nat) :
  (forall i, (i < L)%nat -> (picks i < L)%nat) ->
  (forall j, (j < L)%nat -> SUM i < L, (i + 1) * same (picks i) j <= j + 1) ->
  forall i, (i < L)%nat -> picks i = i.
Proof.
  intros range light i. induction i as [i IH] using (well_founded_ind (Nat.gt_wf L)). intros I.
  specialize (range i I). specialize (light _ range).
  assert (N : forall h : nat, 0 <= (h + 1) * same (picks h) (picks i)) by (intros; compare_all).
  destruct (Nat.lt_ge_cases i (picks i)) as [greater|].
  - generalize (two_terms _ N _ _ _ greater range). rewrite (IH (picks i)), Nat.eqb_refl by lia. cbn [Z.b2z]. lia.
  - generalize (one_term _ N _ _ I). rewrite Nat.eqb_refl. cbn [Z.b2z]. lia.
Qed.

(* One digit of step 5. The V bring in more than -L, which cannot make up for a unit of weight, worth L. *)
Lemma weight_at_most (L j u : nat) (picks : nat -> nat) (taken below : nat -> bool) :
  (j < L)%nat -> (u < L)%nat -> below u = false ->
  SUM i < L, (Z.b2z (taken i) + L * (i + 1) * (same (picks i) j - same i j)) = SUM t < L, Z.b2z (below t) ->
  SUM i < L, (i + 1) * same (picks i) j <= j + 1.
Proof.
  intros J U B.
  rewrite (each_ext _ _ (fun i => Z.b2z (taken i) + L * ((i + 1) * same (picks i) j) + - L * ((i + 1) * same i j))) by (intros; ring).
  rewrite !sum_linear, (sum_single L (fun i => (i + 1) * same i j) j J), Nat.eqb_refl by (intros; compare_all).
  pose proof (count_range L taken). pose proof (count_not_all L below u U B). cbn [Z.b2z]. intros E.
  apply Z.lt_succ_r, (Z.mul_lt_mono_pos_l L); lia.
Qed.

(* The tier of a place: how many earlier places do not tie with the next. *)
Definition tier (strict : nat -> bool) t := SUM u < t, Z.b2z (strict u).

Lemma tier_next strict t : tier strict (S t) = tier strict t + Z.b2z (strict t).
Proof. apply sum_last. Qed.

Lemma tier_grows strict t u : (t <= u)%nat -> tier strict t <= tier strict u.
Proof. apply (sum_grows (fun u => Z.b2z (strict u))). intros. apply b2z_range. Qed.
