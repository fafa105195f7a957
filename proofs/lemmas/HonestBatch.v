(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** The converse of theorem 4: a batch whose squared equations hold passes with all exponents, so it is not lucky. *)
From Coq Require Import Lia Morphisms.
From Evote Require Import Definitions lemmas.Forms lemmas.Plaintext lemmas.BatchRows lemmas.Batch lemmas.Powers.

Section Honest.
  Context {label : Type} (pk : public_key).
  Notation N := (modulus pk * modulus pk).
  Notation H := (power pk (root pk) (modulus pk)).
  Infix "==" := (congruent N) (at level 70).
  Hypothesis nonzero : N <> 0.

  (* SEL-4 and SEL-5 both have this shape, which products and powers keep. *)
  Definition balanced z x := 0 <= z /\ (H ^ z) ^ 2 == x ^ 2.

  Lemma balanced_test z x : 0 <= z -> power pk (power pk H z) 2 = power pk x 2 <-> balanced z x.
  Proof. intros positive. rewrite (same_squares nonzero), (power_natural nonzero H z positive). unfold balanced. tauto. Qed.

  Lemma balanced_one x : x == 1 -> balanced 0 x.
  Proof. intros E. split; [lia|]. now rewrite E. Qed.

  Lemma balanced_mul z z' x x' y : balanced z x -> balanced z' x' -> y == x * x' -> balanced (z + z') y.
  Proof. intros [? E] [? F] G. split; [lia|]. rewrite G, Z.pow_add_r, 2 Z.pow_mul_l by trivial. now apply congruent_mul. Qed.

  Lemma balanced_pow z x : balanced z x -> forall r, 0 <= r -> balanced (r * z) (x ^ r).
  Proof.
    intros once. apply natlike_ind; [now apply balanced_one|]. intros r ? IH.
    rewrite Z.mul_succ_l, Z.pow_succ_r by trivial. apply (balanced_mul _ _ _ _ _ IH once). same_integer.
  Qed.

  Definition right_side B f v := product pk [commitment v; power pk (encrypted pk (bases pk B) f) (challenge v)].

  (* Collecting the exponents of each ciphertext, as SEL-5 does, changes nothing. *)
  Lemma row_factor_step B r f v l : forallb (is_unit pk) (bases pk B) = true -> 0 <= r -> 0 <= challenge v ->
    row_factor pk (B, (r, (f, v)) :: l) == right_side B f v ^ r * row_factor pk (B, l).
  Proof.
    intros units R E. unfold right_side, row_factor, row_commitments. cbn [map]. rewrite 5 product_step.
    rewrite (encrypted_add nonzero _ (times (r * challenge v) f) (row_form l) (row_form (_ :: l)) units) by (intros; apply value_app).
    rewrite (encrypted_times nonzero _ f units) by now apply Z.mul_nonneg_nonneg.
    rewrite (power_natural nonzero _ _ R), (power_natural nonzero _ _ E). change (product pk []) with 1.
    rewrite Z.mul_1_r, Z.pow_mul_l, (Z.mul_comm r), Z.pow_mul_r by trivial. same_integer.
  Qed.

  Lemma row_balanced B l : forallb (is_unit pk) (bases pk B) = true ->
    Forall (fun '(r, (f, v)) => 0 <= r /\ 0 <= challenge v /\ balanced (response v) (right_side B f v)) l ->
    balanced (row_response l) (row_factor pk (B, l)).
  Proof.
    intros units. induction 1 as [|[r [f v]] l (R & E & once) _ IH].
    - apply balanced_one. unfold row_factor. now rewrite product_step, (encrypted_zero nonzero).
    - apply (balanced_mul _ _ _ _ _ (balanced_pow _ _ once r R) IH). now apply row_factor_step.
  Qed.

  Lemma rows_balanced rows : Forall (fun '(B, l) => balanced (row_response l) (row_factor pk (B, l))) rows ->
    balanced (batch_response rows) (product pk (map (row_factor pk) rows)).
  Proof.
    induction 1 as [|[B l] rows first _ IH]; [now apply balanced_one|]. apply (balanced_mul _ _ _ _ _ first IH), product_step.
  Qed.

  Variable batch : list (plan label * ballot).
  Hypothesis honest : forall P B, In (P, B) batch -> sel123 pk P B = true /\
    forall f v, In (f, v) (equations P B) -> power pk (power pk H (response v)) 2 = power pk (right_side B f v) 2.

  Lemma honest_passes rho : (forall j i, 1 <= rho j i < 2 ^ 128) -> sel5 pk batch rho = true.
  Proof.
    intros ranges. apply sel5_spec. split; [apply honest|]. split.
    { intros B l r fv (P & _ & inside)%rows_in (_ & j & i & ->)%inside. apply ranges. }
    enough (whole : balanced (batch_response (rows_of batch rho)) (product pk (map (row_factor pk) (rows_of batch rho))))
      by (apply balanced_test; apply whole).
    apply rows_balanced, Forall_forall. intros [B l] (P & [ok squares]%honest & inside)%rows_in.
    apply row_balanced; [eapply bases_are_units, ok|]. apply Forall_forall. intros [r [f v]] (I & j & i & ->)%inside.
    destruct (equation_move_ok _ _ _ _ _ ok I) as (_ & [? _] & [? _]).
    split; [specialize (ranges j i); lia|]. split; trivial. apply balanced_test; auto.
  Qed.

  (* Any one exponent may be 1 or 2. *)
  Lemma honest_not_lucky : ~ lucky_batch pk batch.
  Proof.
    intros (j & i & unique). pose (rho j' i' := if (j' =? j)%nat && (i' =? i)%nat then 2 else 1).
    enough (E : rho j i = 1) by (unfold rho in E; now rewrite !Nat.eqb_refl in E).
    apply (unique rho (fun _ _ => 1)); unfold rho.
    - intros j' i' other. destruct (Nat.eqb_spec j' j), (Nat.eqb_spec i' i); trivial. congruence.
    - apply honest_passes. intros. destruct (_ && _); lia.
    - apply honest_passes. lia.
  Qed.
End Honest.

Theorem honest_batch label pk (batch : list (plan label * ballot)) : key_ok pk = true ->
  (forall P B, In (P, B) batch -> sel123 pk P B = true /\ forall f v, In (f, v) (equations P B) ->
     power pk (power pk (power pk (root pk) (modulus pk)) (response v)) 2 = power pk (right_side pk B f v) 2) ->
  ~ lucky_batch pk batch /\ forall rho, (forall j i, 1 <= rho j i < 2 ^ 128) -> sel5 pk batch rho = true.
Proof.
  intros [_ [range%within_spec _]%andb_prop]%andb_prop honest. assert (modulus pk * modulus pk <> 0) by lia.
  split; [now apply honest_not_lucky|now apply honest_passes].
Qed.
