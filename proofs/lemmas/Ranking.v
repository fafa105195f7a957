(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Rankings: the plan's clauses are the congruences of RankingSteps.v, and its blocks hold the pairwise table. *)
From Evote Require Import lemmas.Forms lemmas.RankingOrder lemmas.RankingDigits lemmas.RankingSteps.

Lemma digit_power b (i s : nat) : digit b (i * s) = digit b s ^ i.
Proof. unfold digit. rewrite Nat.mul_comm, Nat2Z.inj_mul. apply Z.pow_mul_r; lia. Qed.

Lemma only_form {A} (P : A -> Prop) x : Exists P [x] -> P x.
Proof. now intros [H | H%Exists_nil]%Exists_cons. Qed.

Lemma ranking_table (b before L : nat) q m : let D := digit b (stride b) in
  (0 < L)%nat -> L * (L * L + 2) < D -> D ^ L <= q -> m O = 1 -> satisfies q m (clauses (ranking_plan b before L)) ->
  exists rank blank, (q | value m (made before (3 * L - 1)) - Z.b2z blank) /\
    (forall i, (i < L)%nat -> (q | value m (made before (2 * L - 1 + i)) - SUM j < L, Z.b2z (rank i <? rank j) * D ^ j)) /\
    if blank then forall j, (j < L)%nat -> rank j = 0 else lawful (Ranking L) (Ranked rank).
Proof.
  intros D some wide fits one H. unfold satisfies, ranking_plan, clauses in H.
  apply Forall_app in H as [C1 H]. apply Forall_app in H as [C2%Forall_inv%only_form H].
  apply Forall_app in H as [C3%Forall_rev H]. apply Forall_app in H as [C4 H].
  apply Forall_cons_iff in H as [C5%only_form H]. apply Forall_cons_iff in H as [[z C6]%bit_true C7%Forall_inv].
  rewrite rev_involutive in C3. rewrite Forall_each in C1, C3, C4. rewrite value_minus, !value_total in C2, C5.
  rewrite value_const, Z.mul_1_r in C6 by easy.
  assert (power : forall i, value m (const (digit b (i * stride b))) = D ^ i) by (intros; now rewrite value_const, digit_power).
  pose (P t := value m (made before t)).
  pose (U t := value m (total L (fun u => if (t <? u)%nat then made before u else []))).
  pose (V t := value m (if (S t <? L)%nat then made before (2 * L - 2 - t) else [])).
  pose (R i := P (2 * L - 1 + i)%nat).
  destruct (finite_choice O L (fun t i => (i < L)%nat /\ (q | P t - D ^ i))) as [option_in step1].
  { intros t [i H]%C1%one_of_true. rewrite power in H. eauto. }
  destruct (finite_choice true (L - 1) (fun t x => (q | V t - if x then U t else V (S t)))) as [strict step3].
  { intros t [H | H%only_form]%C3%Exists_cons; rewrite value_minus in H; [exists true | exists false]; exact H. }
  destruct (finite_choice O L (fun i t => (t < L)%nat /\ (q | R i - (V t + L * (i + 1) * (P t - D ^ i))))) as [picked step4].
  { intros i [t H]%C4%one_of_true. rewrite value_app, value_times, value_minus, power in H. exists t. exact H. }
  destruct (steps_give_order L D q P U V R z) with (option_in := option_in) (strict := strict) (picked := picked)
    as [rank H]; try assumption.
  - intros t. unfold U. rewrite value_total. f_equal. apply each_ext. intros u _. now destruct (t <? u)%nat.
  - unfold V. now compare_all.
  - now rewrite (each_ext _ _ _ (fun i _ => power i)) in C2.
  - destruct C6 as [s C6]. apply Exists_app in C7 as [(f & (t & T & ->)%in_each & [r H])%Exists_exists | [r H]%only_form].
    + left. exists t. split; [easy|]. exists (r - s). rewrite value_app, value_minus in H. fold (U t) (V t) in H. lia.
    + right. exists (r + s). rewrite value_minus, value_app, value_const in H by easy. fold (V O) in H. lia.
  - exists rank, z. exact (conj C6 H).
Qed.

(** The manifest's rules give the bounds. *)
Lemma stride_bits b : (1 <= b -> 13 <= b * stride b)%nat.
Proof. unfold stride, ceiling. intros B. pose proof (Nat.mul_succ_div_gt (13 + b - 1) b). lia. Qed.

Lemma base_is_wide (b L : nat) : (1 <= b)%nat -> (L <= 20)%nat -> L * (L * L + 2) < digit b (stride b).
Proof.
  intros B%stride_bits most. unfold digit. rewrite <- Z.pow_mul_r by lia.
  apply Z.lt_le_trans with (2 ^ 13); [|apply Z.pow_le_mono_r; lia].
  apply Z.le_lt_trans with (20 * (20 * 20 + 2)); [|easy]. clear B. apply Z.mul_le_mono_nonneg; nia.
Qed.

(** In a row, each cell is followed by counters that count nothing. *)
Definition spaced {A} (filler : A) gap k cell := concat (each k (fun j => cell j :: repeat filler gap)).

Lemma spaced_last {A} (x : A) gap k cell : spaced x gap (S k) cell = spaced x gap k cell ++ cell k :: repeat x gap.
Proof. unfold spaced. rewrite each_last, concat_app. cbn [concat]. now rewrite app_nil_r. Qed.

Lemma spaced_length {A} (x : A) gap k cell : length (spaced x gap k cell) = (k * S gap)%nat.
Proof. induction k; [easy|]. rewrite spaced_last, app_length. cbn [length]. rewrite repeat_length. lia. Qed.

Lemma pack_spaced b gap k d : pack b (spaced 0 gap k d) = SUM j < k, d j * digit b (S gap) ^ j.
Proof.
  assert (zeros : pack b (repeat 0 gap) = 0) by (unfold pack; induction gap; cbn [repeat fold_right]; [|rewrite IHgap]; ring).
  induction k; [easy|]. rewrite spaced_last, pack_app, spaced_length, digit_power, sum_last, IHk.
  change (pack b (?x :: ?xs)) with (x + 2 ^ b * pack b xs). rewrite zeros. ring.
Qed.

Lemma labelled_spaced f gap k l d :
  labelled f (spaced None gap k l) (spaced 0 gap k d) = SUM j < k, (if is_label f (l j) then d j else 0).
Proof.
  assert (zeros : labelled f (repeat None gap) (repeat 0 gap) = 0) by now induction gap.
  induction k; [easy|]. rewrite !spaced_last, labelled_app, labelled_cons, sum_last by now rewrite !spaced_length. lia.
Qed.

Definition cell_label i j := if (i =? j)%nat then None else Some (Above i j).

Lemma other_cell f i j : f <> Above i j -> is_label f (cell_label i j) = false.
Proof.
  intros N. unfold cell_label. destruct (i =? j)%nat; [easy|].
  apply not_true_is_false. now intros E%internal_figure_dec_bl.
Qed.

Lemma labelled_table f gap L d z :
  labelled f (concat (each L (fun i => spaced None gap L (cell_label i)) ++ [[Some Blanks]]))
             (concat (each L (fun i => spaced 0 gap L (d i)) ++ [[z]]))
  = SUM i < L, SUM j < L, (if is_label f (cell_label i j) then d i j else 0) + labelled f [Some Blanks] [z].
Proof.
  unfold each at 1 2 3. induction (seq 0 L) as [|i rest IH]; [easy|]. cbn [map app concat].
  rewrite labelled_app, labelled_spaced, IH, sum_cons by now rewrite !spaced_length. ring.
Qed.

Theorem ranking_sound : forall L, sound (Ranking L).
Proof.
  intros L b room before q m B _ fits _ ok P one solved.
  apply andb_prop in ok as [[least%Nat.leb_le most%Nat.leb_le]%andb_prop row_fits%Nat.leb_le].
  assert (gap : S (stride b - 1) = stride b) by (apply stride_bits in B; destruct (stride b); lia).
  destruct (ranking_table b before L q m) as (rank & blank & flag & rows & order); [lia | now apply base_is_wide | | easy | easy |].
  { rewrite <- digit_power. apply Z.le_trans with (digit b room); [apply Z.pow_le_mono_r|]; lia. }
  exists (if blank then Blank else Ranked rank),
    (each L (fun i => spaced 0 (stride b - 1) L (fun j => Z.b2z (rank i <? rank j))) ++ [[Z.b2z blank]]).
  change (blocks P) with (each L (fun i => (made before (2 * L - 1 + i), spaced None (stride b - 1) L (cell_label i)))
                          ++ [(made before (3 * L - 1), [Some Blanks])]).
  split; [now destruct blank | split].
  - apply Forall2_app; [|constructor; [now apply bit_holds | constructor]].
    apply Forall2_each. intros i I. repeat split; cbn [fst snd].
    + now rewrite !spaced_length.
    + apply Forall_concat, Forall_each. intros j _. constructor; [apply b2z_range|].
      apply Forall_forall. now intros x ->%repeat_spec.
    + rewrite pack_spaced, gap. now apply rows.
  - intros f F. rewrite map_app, map_each. cbn [map snd]. rewrite labelled_table.
    destruct F as [<- | (row & (i & I & ->)%in_each & (j & J & ->)%in_each)%in_concat].
    + rewrite sum_zero; [now destruct blank|]. intros. apply sum_zero. intros. now rewrite other_cell.
    + rewrite (sum_single _ _ i I) by (intros; apply sum_zero; intros; now rewrite other_cell by congruence).
      rewrite (sum_single _ _ j J), Z.add_0_r by (intros; now rewrite other_cell by congruence).
      transitivity (Z.b2z (rank i <? rank j)); [|destruct blank; [now rewrite !order | easy]].
      unfold cell_label. destruct (Nat.eqb_spec i j) as [->|]; [now rewrite Z.ltb_irrefl|].
      unfold is_label. now rewrite internal_figure_dec_lb.
Qed.
