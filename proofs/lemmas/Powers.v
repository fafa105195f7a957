(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** The laws of exponents for [power], [product] and [encrypted], modulo n^2. *)
From Coq Require Import Lia Morphisms.
From Evote Require Import Definitions lemmas.Forms.

(* A type of its own, so that [rewrite] does not look inside. *)
Inductive congruent N x y : Prop := Congruent : x mod N = y mod N -> congruent N x y.
#[export] Instance congruent_equivalence N : Equivalence (congruent N).
Proof. split; [now split|intros ? ? []; now split|intros ? ? ? [] []; split; congruence]. Qed.
#[export] Instance congruent_mul N : Proper (congruent N ==> congruent N ==> congruent N) Z.mul.
Proof. intros ? ? [E] ? ? [F]. split. now rewrite Zmult_mod, E, F, <- Zmult_mod. Qed.
#[export] Instance congruent_pow N : Proper (congruent N ==> eq ==> congruent N) Z.pow.
Proof.
  intros x y E _ k ->. destruct (Z_lt_le_dec k 0) as [|positive]; [now rewrite !Z.pow_neg_r|].
  revert k positive. apply natlike_ind; [reflexivity|]. intros. rewrite !Z.pow_succ_r by trivial. now apply congruent_mul.
Qed.
Lemma congruent_mod N x : congruent N (x mod N) x.
Proof. split. apply Zmod_mod. Qed.
Ltac same_integer := split; f_equal; ring.

Section Powers.
  Context {pk : public_key}.
  Notation N := (modulus pk * modulus pk).
  Infix "==" := (congruent N) (at level 70).
  Hypothesis nonzero : N <> 0.

  Lemma product_step x xs : product pk (x :: xs) == x * product pk xs.
  Proof. apply congruent_mod. Qed.

  Lemma power_reduced x k : 0 <= k -> power pk x k = x ^ k mod N.
  Proof. intros. unfold power. destruct (Z.ltb_spec k 0); [lia|]. now apply Zpow_mod_correct. Qed.

  Lemma power_natural x k : 0 <= k -> power pk x k == x ^ k.
  Proof. intros. rewrite power_reduced by trivial. apply congruent_mod. Qed.

  Lemma same_squares x y : power pk x 2 = power pk y 2 <-> x ^ 2 == y ^ 2.
  Proof. rewrite !power_reduced by lia. split; [now split|now intros []]. Qed.

  (* A power of a unit, however its exponent is written as a difference. *)
  Lemma power_difference x k b : is_unit pk x = true -> 0 <= b -> 0 <= k + b -> power pk x k == x ^ (k + b) * inverse pk x ^ b.
  Proof.
    intros [_ inverts%Z.eqb_eq]%andb_prop ? ?.
    assert (cancel : forall y c, 0 <= c -> y == y * (x ^ c * inverse pk x ^ c)).
    { intros. rewrite <- Z.pow_mul_l, <- (congruent_mod N (x * _)), inverts, Z.pow_1_l by trivial. same_integer. }
    unfold power. destruct (Z.ltb_spec k 0); rewrite Zpow_mod_correct, congruent_mod by trivial.
    - etransitivity; [now apply (cancel _ (k + b))|].
      replace (inverse pk x ^ b) with (inverse pk x ^ (- k + (k + b))) by (f_equal; ring).
      rewrite (Z.pow_add_r _ (- k)) by lia. same_integer.
    - etransitivity; [now apply (cancel _ b)|]. rewrite Z.pow_add_r by lia. same_integer.
  Qed.

  Lemma power_add x k l : is_unit pk x = true -> power pk x (k + l) == power pk x k * power pk x l.
  Proof.
    intros U. rewrite (power_difference x k (Z.abs k) U), (power_difference x l (Z.abs l) U) by lia.
    rewrite (power_difference x _ (Z.abs k + Z.abs l) U), Z.add_shuffle1 by lia.
    rewrite (Z.pow_add_r x (k + _)), (Z.pow_add_r _ (Z.abs k)) by lia. same_integer.
  Qed.

  Lemma encrypted_zero cs f : (forall m, value m f = 0) -> encrypted pk cs f == 1.
  Proof.
    intros zero. unfold encrypted, each, multiple. induction (seq 0 (length cs)) as [|k l IH]; [reflexivity|].
    cbn [map]. now rewrite product_step, IH, zero, power_natural.
  Qed.

  Lemma encrypted_add cs f g h : forallb (is_unit pk) cs = true -> (forall m, value m h = value m f + value m g) ->
    encrypted pk cs h == encrypted pk cs f * encrypted pk cs g.
  Proof.
    intros units adds. rewrite forallb_forall in units.
    assert (all : Forall (fun k => is_unit pk (nth k cs 1) = true) (seq 0 (length cs))).
    { apply Forall_forall. intros k I%in_seq. apply units, nth_In, I. }
    unfold encrypted, each, multiple. induction all as [|k l U _ IH]; [reflexivity|].
    cbn [map]. rewrite 3 product_step, IH, adds, (power_add _ _ _ U). same_integer.
  Qed.

  Lemma encrypted_times cs f : forallb (is_unit pk) cs = true ->
    forall k, 0 <= k -> encrypted pk cs (times k f) == encrypted pk cs f ^ k.
  Proof.
    intros units. apply natlike_ind.
    - apply encrypted_zero. intros. now rewrite value_times.
    - intros k ? IH. rewrite Z.pow_succ_r, <- IH by trivial. apply encrypted_add; trivial. intros. rewrite !value_times. ring.
  Qed.
End Powers.
