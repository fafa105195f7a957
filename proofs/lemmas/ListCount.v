(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Theorem 1: a contest of lists, in which a ballot holds M^j and count j is digit j of the opened number. *)
From Coq Require Import Lia.
From Evote Require Import Definitions lemmas.Forms lemmas.Counters lemmas.Plaintext lemmas.AnyPlan lemmas.Count.

Section Digits.
  Variable b : nat.
  Definition vote_total Bs js := sum (map (fun '(B, j) => weight B * digit b j) (combine Bs js)).

  Lemma counter_positive j : 0 < digit b j.
  Proof. unfold digit. repeat apply Z.pow_pos_nonneg; lia. Qed.

  Lemma counter_above i j : (i < j)%nat -> exists k, 0 < k /\ digit b j = digit b i * 2 ^ b * k.
  Proof.
    intros H. exists (digit b (j - S i)). split; [apply counter_positive|].
    rewrite (Z.mul_comm _ (2 ^ b)), <- counter_shift. unfold digit. rewrite <- Z.pow_add_r by lia. f_equal. lia.
  Qed.

  Lemma counter_grows i j : (i < j)%nat -> digit b i * 2 ^ b <= digit b j.
  Proof. intros (k & Hk & E)%counter_above. pose proof (counter_positive j). nia. Qed.

  (* Votes for later options are multiples of M^(j+1), and each vote for an earlier one is at most M^(j-1). *)
  Lemma vote_total_split j Bs : Forall (fun B => 1 <= weight B) Bs -> forall js, length Bs = length js ->
    let W := sum (map weight Bs) in let count := weight_for (Nat.eqb j) Bs js in
    exists low high, vote_total Bs js = digit b j * (2 ^ b * high + count) + low /\ 0 <= count <= W /\
      0 <= low /\ low * 2 ^ b <= W * digit b j /\ (Forall (fun k => k < j)%nat js -> vote_total Bs js = low).
  Proof.
    cbv zeta. unfold vote_total, weight_for. induction 1 as [|B Bs Hw _ IH]; intros [|k js] Hlength; try discriminate.
    { exists 0, 0. cbn. lia. }
    destruct (IH js (eq_add_S _ _ Hlength)) as (low & high & E & Hcount & Hlow & Hsmall & Hall). clear IH Hlength.
    cbn [combine map]. rewrite !sum_cons.
    assert (Hpos : forall i, 0 <= weight B * digit b i) by (intros i; apply Z.mul_nonneg_nonneg; [lia|apply Z.lt_le_incl, counter_positive]).
    pose proof (Hpos j). pose proof (Hpos k).
    destruct (Nat.eqb_spec j k) as [<-|Hne]; cbn [Z.b2z]; [|destruct (Nat.lt_ge_cases k j) as [Hk|Hk]].
    - exists low, high. rewrite Forall_cons_iff. lia.
    - apply counter_grows, (Z.mul_le_mono_nonneg_l _ _ (weight B)) in Hk; [|lia].
      exists (weight B * digit b k + low), high. repeat split; try lia. now intros ->%Forall_inv_tail%Hall.
    - destruct (counter_above j k) as (x & _ & ->); [lia|]. exists low, (weight B * x + high). rewrite Forall_cons_iff. lia.
  Qed.

  Lemma vote_total_digits j Bs js : Forall (fun B => 1 <= weight B) Bs -> length Bs = length js -> sum (map weight Bs) < 2 ^ b ->
    (vote_total Bs js / digit b j) mod 2 ^ b = weight_for (Nat.eqb j) Bs js /\
    (Forall (fun k => k < j)%nat js -> 0 <= vote_total Bs js < digit b j).
  Proof.
    intros Hw Hlength HW. destruct (vote_total_split j Bs Hw js Hlength) as (low & high & E & Hcount & Hlow & Hsmall & Hall).
    assert (low < digit b j).
    { apply (Z.mul_lt_mono_pos_r (2 ^ b)); [lia|]. apply (Z.mul_lt_mono_pos_r _ _ _ (counter_positive j)) in HW. lia. }
    split; [|now intros ->%Hall]. apply Z.div_unique_pos in E as <-; [|lia].
    symmetry. apply Z.mod_unique_pos with high; lia.
  Qed.
End Digits.

Section Lists.
  Variables (pk : public_key) (q : Z) (b L : nat).
  Hypothesis K : key pk q.
  Notation P := (ballot_plan pk b [Lists L]).
  Notation votes := (Forall2 (fun B j => (j <= L)%nat /\ holds pk q (nth 0 (ciphertexts B) 1) (digit b j))).

  Lemma list_votes Bs ms : Forall2 (fun B m => plaintexts pk q B m /\ satisfies q m (clauses P)) Bs ms ->
    exists js, votes Bs js /\ length Bs = length js /\ Forall (fun j => j < S L)%nat js /\ (q | weighted Bs ms (made 0 0) - vote_total b Bs js).
  Proof.
    induction 1 as [|B m Bs ms [[H0 Hm] Hsat] _ (js & Hjs & Hlength & Hrange & [x E])].
    { exists []. repeat split; trivial. apply Z.divide_0_r. }
    apply Forall_inv, (choose_true q m (made 0 0) (const 1) (S L)) in Hsat as (j & Hj & Hvote).
    rewrite value_const, Z.mul_1_r in Hvote by trivial.
    exists (j :: js). repeat split; [|cbn; auto|auto|].
    - constructor; trivial. split; [lia|]. apply (holds_congruent K _ _ _ (Hm 1%nat)).
      now replace (m 1%nat) with (value m (made 0 0)) by (cbn -[Z.mul]; ring).
    - destruct Hvote as [y Hy%Z.sub_move_r]. exists (weight B * y + x).
      unfold weighted, vote_total in *. cbn [combine map]. rewrite !sum_cons, Hy. lia.
  Qed.

  Lemma list_count Bs m R : Forall (accepted pk P) Bs -> count_ok pk b [Lists L] Bs [(m, R)] = true ->
    Exists (lucky pk q P) Bs \/ exists js, votes Bs js /\ forall j, (m / digit b j) mod 2 ^ b = weight_for (Nat.eqb j) Bs js.
  Proof.
    intros HBs (Hroom & Hfits & _ & HW & Hopen)%count_ok_spec.
    destruct (any_plan _ pk q P Bs K HBs) as [Hlucky|(ms & Hms & Hsum)]; [now left|right].
    apply list_votes in Hms as (js & Hjs & Hlength & Hrange & [x E]). exists js. split; trivial.
    assert (exists labels, blocks P = [(made 0 0, labels)] /\ length labels = S L) as (labels & HP & HL).
    { exists (map (option_map (pair O)) (each (S L) (at_place true))). now rewrite map_length, each_length. }
    rewrite HP in *. apply Forall_inv, (capacity_fits pk q b _ K Hroom) in Hfits.
    inversion_clear Hopen as [|? ? ? ? Ho _]. cbn [fst snd] in Ho, Hfits. rewrite HL in *.
    destruct (Hsum _ _ _ _ Ho) as [y Hy]. fold (weighted Bs ms (made 0 0)) in Hy. apply opens_ranges in Ho as [Hw Hm].
    apply (vote_total_digits b (S L) Bs js Hw Hlength HW) in Hrange.
    assert (m - vote_total b Bs js = 0) as ->%Zminus_eq by (apply (small_multiple q); [exists (x + y)|]; lia).
    intros j. now apply vote_total_digits.
  Qed.
End Lists.

(* So an honest ballot counts for the option that its voter chose. *)
Lemma one_option pk q b (K : key pk q) i j alpha : (i < capacity pk b)%nat -> (j < capacity pk b)%nat -> 0 <= alpha ->
  holds pk q (encrypt pk (digit b i) alpha) (digit b j) -> i = j.
Proof.
  intros Hi Hj Halpha H. assert (Hroom : (1 <= capacity pk b)%nat) by lia.
  apply Nat.lt_le_incl, (capacity_fits pk q b _ K Hroom) in Hi, Hj.
  apply (encryption_holds K _ _ _ Halpha), small_multiple, Zminus_eq in H.
  - apply capacity_positive in Hroom. apply Nat2Z.inj, (Z.pow_inj_r (2 ^ b)); [apply Z.pow_gt_1| | |exact H]; lia.
  - pose proof (counter_positive b i). pose proof (counter_positive b j). lia.
Qed.
