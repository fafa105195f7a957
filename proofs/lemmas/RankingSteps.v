(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** The seven steps of RNK-3, as congruences, admit only the table of a weak order. Places count from 0. *)
From Evote Require Import lemmas.Forms lemmas.RankingOrder lemmas.RankingDigits.

Section Steps.
  Variables (L : nat) (D q : Z) (P U V R : nat -> Z) (z : bool).
  Notation written := (written L D q).
  Hypothesis some_option : (0 < L)%nat.
  Hypothesis wide : L * (L * L + 2) < D.
  Hypothesis fits : D ^ L <= q.
  Hypothesis U_is : forall t, U t = SUM u < L, (if (t <? u)%nat then P u else 0).
  Hypothesis V_last : V (L - 1) = 0.

  (* Which form is 0 in each clause of steps 1, 3 and 4. Step 6 makes z a bit. *)
  Variables (option_in : nat -> nat) (strict : nat -> bool) (picked : nat -> nat).
  Hypothesis step1 : forall t, (t < L)%nat -> (option_in t < L)%nat /\ (q | P t - D ^ option_in t).
  Hypothesis step2 : (q | SUM t < L, P t - SUM i < L, D ^ i).
  Hypothesis step3 : forall t, (t < L - 1)%nat -> (q | V t - if strict t then U t else V (S t)).
  Hypothesis step4 : forall i, (i < L)%nat ->
    (picked i < L)%nat /\ (q | R i - (V (picked i) + L * (i + 1) * (P (picked i) - D ^ i))).
  Hypothesis step5 : (q | SUM i < L, R i - SUM t < L, V t).

  Lemma base_above : 2 * L < D.
  Proof. assert (0 <= L * (L * L)) by (repeat apply Z.mul_nonneg_nonneg; lia). lia. Qed.

  Lemma P_digits t : (t < L)%nat -> written (P t) (fun j => same (option_in t) j).
  Proof. intros [I H]%step1. now apply (written_congruent H), written_power. Qed.

  Lemma places_exist : exists place_of, inverse L option_in place_of.
  Proof.
    apply one_place_each. intros j J.
    rewrite (digits_agree fits step2 (written_sum P_digits) (written_sum written_power)); [| |easy].
    - rewrite (sum_single _ _ j J); intros; compare_all.
    - intros k _. generalize base_above (count_range L (fun t => option_in t =? k)%nat) (count_range L (fun i => i =? k)%nat). lia.
  Qed.

  Section Places.
    Variable place_of : nat -> nat.
    Hypothesis places : inverse L option_in place_of.
    Notation rank j := (tier strict (place_of j)).
    Notation below t j := (tier strict t <? rank j).

    Lemma place_of_option t : (t < L)%nat -> place_of (option_in t) = t.
    Proof. intros T. symmetry. apply places; auto. now apply step1. Qed.

    (* U t has the options in later places. *)
    Lemma U_digits t : written (U t) (fun j => Z.b2z (t <? place_of j)%nat).
    Proof.
      rewrite U_is. apply (written_ext (d := fun j => SUM u < L, (if (t <? u)%nat then same (option_in u) j else 0))).
      - apply written_sum. intros u I. destruct (t <? u)%nat; [now apply P_digits | apply written_zero].
      - intros j [J only]%places. rewrite (sum_single _ _ _ J).
        + apply only in J. compare_all.
        + intros u I%only N. compare_all.
    Qed.

    (* V t has the options in later tiers: by induction from the last place. *)
    Lemma V_digits t : (t < L)%nat -> written (V t) (fun j => Z.b2z (below t j)).
    Proof.
      induction t as [t IH] using (well_founded_ind (Nat.gt_wf L)). intros T.
      destruct (Nat.eq_dec t (L - 1)) as [->|].
      - rewrite V_last. apply (written_ext written_zero). intros j [J _]%places.
        generalize (tier_grows strict (place_of j) (L - 1)). compare_all.
      - eapply written_congruent; [apply step3; lia|]. pose proof (tier_next strict t) as next.
        destruct (strict t); cbn [Z.b2z] in next.
        + apply (written_ext (U_digits t)). intros j _.
          generalize (tier_grows strict (place_of j) t) (tier_grows strict (S t) (place_of j)). compare_all.
        + rewrite Z.add_0_r in next. rewrite <- next. apply IH; lia.
    Qed.

    Let row_digit (i j : nat) := Z.b2z (below (picked i) j) + L * (i + 1) * (same (option_in (picked i)) j - same i j).

    Lemma R_digits i : (i < L)%nat -> written (R i) (row_digit i).
    Proof.
      intros I. destruct (step4 i I) as [T H].
      exact (written_congruent H (written_linear _ (V_digits _ T) (written_sub (P_digits _ T) (written_power i I)))).
    Qed.

    Lemma row_digit_range j i : (i < L)%nat -> - (L * L) <= row_digit i j <= L * L + 1.
    Proof. clear. intros I. assert (0 <= L * (i + 1) <= L * L) by nia. unfold row_digit. compare_all. Qed.

    Lemma picks_own_place : forall i, (i < L)%nat -> option_in (picked i) = i.
    Proof.
      apply weights_force_identity; [intros; now apply step1, step4|]. intros j J.
      apply (weight_at_most L j (place_of j) _ (fun i => below (picked i) j) (fun t => below t j) J);
        [now apply places | apply Z.ltb_irrefl |].
      apply (digits_agree fits step5 (written_sum R_digits) (written_sum V_digits)); [|easy].
      intros k _. generalize (sum_between _ _ _ _ (row_digit_range k)) (count_range L (fun t => below t k)). lia.
    Qed.

    Lemma R_is_row i : (i < L)%nat -> written (R i) (fun j => Z.b2z (rank i <? rank j)).
    Proof.
      intros I. apply (written_ext (R_digits i I)). intros j _. unfold row_digit.
      generalize (place_of_option _ (proj1 (step4 i I))). rewrite (picks_own_place i I). intros ->. ring.
    Qed.

    Lemma bit_digits x : written (Z.b2z x) (fun j => if x then same 0 j else 0).
    Proof. destruct x; [exact (written_power 0 some_option) | exact written_zero]. Qed.

    (* Step 7. No digit of V t exceeds that of U t, so nothing cancels z. *)
    Lemma not_blank t : (t < L - 1)%nat -> (q | U t + Z.b2z z - V t) -> z = false /\ lawful (Ranking L) (Ranked (fun j => rank j)).
    Proof.
      intros T H. assert (this : (t < L)%nat) by lia. assert (next : (S t < L)%nat) by lia.
      pose proof (digits_agree fits H (written_add (U_digits t) (bit_digits z)) (V_digits t this)) as E.
      lapply E; [clear E; intros E | intros j _; generalize base_above; case z; compare_all].
      split.
      - generalize (E O some_option) (tier_grows strict (place_of O) t). case z; [compare_all | easy].
      - exists (option_in t), (option_in (S t)). repeat split; try now apply step1.
        generalize (E _ (proj1 (step1 _ next))). rewrite !place_of_option by easy. case z; compare_all.
    Qed.

    Lemma blank_ties : (q | V O + 1 - Z.b2z z) -> z = true /\ forall j, (j < L)%nat -> rank j = tier strict 0.
    Proof.
      intros H. pose proof (digits_agree fits H (written_add (V_digits O some_option) (bit_digits true)) (bit_digits z)) as E.
      lapply E; [clear E; intros E | intros j _; generalize base_above; case z; compare_all].
      split.
      - generalize (E O some_option). case z; [easy | compare_all].
      - intros j J. generalize (E j J) (tier_grows strict O (place_of j)). case z; compare_all.
    Qed.
  End Places.

  Lemma steps_give_order :
    (exists t, (t < L - 1)%nat /\ (q | U t + Z.b2z z - V t)) \/ (q | V O + 1 - Z.b2z z) ->
    exists rank, (forall i, (i < L)%nat -> written (R i) (fun j => Z.b2z (rank i <? rank j))) /\
      if z then forall j, (j < L)%nat -> rank j = 0 else lawful (Ranking L) (Ranked rank).
  Proof.
    intros step7. destruct places_exist as [place_of places].
    exists (fun j => tier strict (place_of j)). split; [now apply R_is_row|].
    destruct step7 as [(t & T & H) | H].
    - destruct (not_blank _ places t T H) as [E order]. now rewrite E.
    - destruct (blank_ties _ places H) as [E ties]. now rewrite E.
  Qed.
End Steps.
