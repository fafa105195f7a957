(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Numbers modulo q, written with L signed digits in base D. *)
From Evote Require Import lemmas.Forms lemmas.RankingOrder.

(* Digits smaller in size than the base make a number smaller in size than D^k, which is 0 only if they all are. *)
Lemma signed_digits D (k : nat) d : (forall j, (j < k)%nat -> - D < d j < D) ->
  - D ^ k < SUM j < k, d j * D ^ j < D ^ k /\ (SUM j < k, d j * D ^ j = 0 -> forall j, (j < k)%nat -> d j = 0).
Proof.
  induction k; intros small; [now cbn|]. destruct IHk as [size zero]; [auto|]. specialize (small k (le_n _)).
  rewrite sum_last, Nat2Z.inj_succ, Z.pow_succ_r by lia.
  revert size zero. generalize (SUM j < k, d j * D ^ j) (D ^ k). intros low unit size zero.
  split; [clear zero; nia|]. intros E j J.
  assert (low = 0) by (apply (small_multiple unit); [exists (- d k)|]; lia).
  destruct (Nat.eq_dec j k) as [->|]; [apply (Z.mul_reg_r _ _ unit) | apply zero]; lia.
Qed.

Definition written (L : nat) D q x (d : nat -> Z) := (q | x - SUM j < L, d j * D ^ j).

Section Written.
  Context {L : nat} {D q : Z}.
  Notation written := (written L D q).

  Lemma written_ext {x d e} : written x d -> (forall j, (j < L)%nat -> d j = e j) -> written x e.
  Proof. intros H E. red. erewrite each_ext; [exact H|]. intros j J. cbn beta. now rewrite E. Qed.

  Lemma written_congruent {x y d} : (q | x - y) -> written y d -> written x d.
  Proof. intros [s S] [t T]. exists (s + t). lia. Qed.

  Lemma written_zero : written 0 (fun _ => 0).
  Proof. exists 0. now rewrite sum_zero. Qed.

  Lemma written_power i : (i < L)%nat -> written (D ^ i) (fun j => same i j).
  Proof. intros I. exists 0. rewrite (sum_single _ _ i I); intros; compare_all. Qed.

  Lemma written_linear c {x y d e} : written x d -> written y e -> written (x + c * y) (fun j => d j + c * e j).
  Proof.
    intros [s S] [t T%(f_equal (Z.mul c))]. exists (s + c * t).
    rewrite (each_ext _ _ (fun j => d j * D ^ j + c * (e j * D ^ j))), sum_linear by (intros; ring). lia.
  Qed.

  Lemma written_add {x y d e} : written x d -> written y e -> written (x + y) (fun j => d j + e j).
  Proof. intros X Y. rewrite <- (Z.mul_1_l y). apply (written_ext (written_linear 1 X Y)). intros. ring. Qed.

  Lemma written_sub {x y d e} : written x d -> written y e -> written (x - y) (fun j => d j - e j).
  Proof. exact (written_linear (-1)). Qed.

  Lemma written_sum {k x d} :
    (forall i, (i < k)%nat -> written (x i) (d i)) -> written (SUM i < k, x i) (fun j => SUM i < k, d i j).
  Proof.
    induction k; intros H; [exact written_zero|]. rewrite sum_last.
    eapply written_ext; [refine (written_add (IHk _) (H k _)); auto|]. intros. now rewrite sum_last.
  Qed.

  (* Congruent numbers agree digit by digit. *)
  Lemma digits_agree {x y d e} : D ^ L <= q -> (q | x - y) -> written x d -> written y e ->
    (forall j, (j < L)%nat -> - D < d j - e j < D) -> forall j, (j < L)%nat -> d j = e j.
  Proof.
    intros fits [s S] X Y [size zero]%signed_digits j J. destruct (written_sub X Y) as [t T].
    apply Zminus_eq, zero, J. apply (small_multiple q); [exists (s - t)|]; lia.
  Qed.
End Written.
