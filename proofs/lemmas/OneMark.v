(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** One mark: PLACE picks a position, exactly one page takes it, and strike-outs land on that same position. *)
From Evote Require Import lemmas.Forms.

Lemma ceiling_positive x y : (1 <= x -> 1 <= y -> 1 <= ceiling x y)%nat.
Proof. intros. apply Nat.div_le_lower_bound; lia. Qed.

Lemma ceiling_fits x y : (1 <= x <= y -> ceiling x y = 1)%nat.
Proof. intros. symmetry. apply Nat.div_unique with (x - 1)%nat; lia. Qed.

Lemma ceiling_by_one x : ceiling x 1 = x.
Proof. unfold ceiling. rewrite Nat.div_1_r. lia. Qed.

Lemma nth_le_max names : forall o, (nth o names 0 <= list_max names)%nat.
Proof. unfold list_max. induction names as [|n names IH]; intros [|o]; cbn; try specialize (IH o); lia. Qed.

Lemma multiple_of_base q c x base y : (q | c - x * base) -> (q | base - y) -> (q | c - x * y).
Proof. intros [s S] [t T]. exists (s + x * t). replace base with (y + t * q) in S; lia. Qed.

(* No row begins after N - r, so that the row and the place in it add up to less than N. *)
Lemma place_true b before q m N : m O = 1 -> satisfies q m (place b before N) ->
  exists i, (i < N)%nat /\ (q | value m (made before (length (place b before N) - 1)) - digit b i).
Proof.
  intros One. unfold place. destruct (N <=? 16)%nat; intros H;
    destruct (choose_true _ _ _ _ _ _ (Forall_inv H)) as (j & J & Row); rewrite value_const, Z.mul_1_r in Row by easy.
  - now exists j.
  - apply Forall_inv_tail, Forall_inv, choose_true in H as (i & I & H).
    pose proof (Nat.sqrt_up_le_lin N (Nat.le_0_l N)). set (r := Nat.sqrt_up N) in *.
    exists (i + min (j * r) (N - r))%nat. split; [lia|].
    unfold digit. rewrite Nat2Z.inj_add, Z.pow_add_r by lia. exact (multiple_of_base _ _ _ _ _ H Row).
Qed.

(* Each of k pages takes all that is left of y, or nothing. So one page s has y; s = k if it is still left. *)
Lemma one_page_takes q m before u y Y k :
  let rest s := minus y (total s (fun t => made before (u + t))) in
  (q | value m y - Y) -> satisfies q m (each k (fun s => bit before (u + s) (rest s))) ->
  exists s, (s <= k)%nat /\ (q | value m (rest k) - Z.b2z (k =? s)%nat * Y) /\
    forall t, (t < k)%nat -> (q | value m (made before (u + t)) - Z.b2z (t =? s)%nat * Y).
Proof.
  intros rest Hy. unfold satisfies. rewrite Forall_each. induction k as [|k IH]; intros H.
  { exists O. repeat split; try lia. unfold rest. now rewrite value_minus, Z.sub_0_r, Z.mul_1_l. }
  destruct IH as (s & Hs & Left & Earlier); [auto|].
  destruct (bit_true _ _ _ _ _ (H k (le_n _))) as [x X]. pose proof (multiple_of_base _ _ _ _ _ X Left) as Taken.
  assert (Step : value m (rest (S k)) = value m (rest k) - value m (made before (u + k))).
  { unfold rest. rewrite !value_minus, !value_total, sum_last. lia. }
  destruct Left as [l Left], Taken as [c Taken].
  exists (if (k =? s)%nat && negb x then S k else s). repeat split.
  - destruct (_ && _); lia.
  - exists (l - c). destruct (Nat.eqb_spec k s), x; cbn [andb negb];
      rewrite ?Nat.eqb_refl, ?(proj2 (Nat.eqb_neq (S k) s)) by lia; cbn [Z.b2z] in *; lia.
  - intros t T. assert (Not_last : (t =? S k)%nat = false) by (apply Nat.eqb_neq; lia).
    destruct (Nat.eq_dec t k) as [->|Other].
    + exists c. destruct (k =? s)%nat eqn:Here, x; cbn [andb negb]; rewrite ?Here, ?Not_last; cbn [Z.b2z] in *; lia.
    + specialize (Earlier t ltac:(lia)). destruct (Nat.eqb_spec k s) as [<-|], x; cbn [andb negb]; try exact Earlier.
      apply Nat.eqb_neq in Other. now rewrite Not_last, <- Other.
Qed.

Section Answer.
  Variables (names : list nat) (x : nat -> bool).     (* x j: the ballot strikes out name j *)

  (* The answer of a ballot that marks place p. Names that its list lacks are ignored (QST-13). *)
  Definition chosen o := Chosen o (fun j => (j <? nth o names O)%nat && x j).
  Definition answer_at (blank : bool) p := if blank then match p with O => Blank | S o => chosen o end else chosen p.

  Lemma answer_at_lawful L blank p : (p < Nat.b2n blank + L)%nat -> lawful (OneMark L blank names) (answer_at blank p).
  Proof.
    assert (H : forall o, (o < L)%nat -> lawful (OneMark L blank names) (chosen o)).
    { split; [easy|]. now intros j [J%Nat.ltb_lt _]%andb_prop. }
    destruct blank; [destruct p; [easy|]|]; cbn [Nat.b2n]; intros; apply H; lia.
  Qed.

  (* What counter p of name j counts, and what the names of that ballot add to the figure f. *)
  Definition strike_label j p :=
    match p with O => None | S o => if (j <? nth o names O)%nat then Some (StrikeOuts o j) else None end.
  Definition strikes f p := sum (each (list_max names) (fun j => Z.b2z (is_label f (strike_label j p) && x j))).

  Lemma strike_labels L j :
    None :: each L (fun o => if (j <? nth o names O)%nat then Some (StrikeOuts o j) else None) = each (S L) (strike_label j).
  Proof. now rewrite each_first. Qed.

  Lemma strikes_count f o : strikes f (S o) = match f with StrikeOuts _ _ => Z.b2z (counts_for (chosen o) f) | _ => 0 end.
  Proof.
    unfold strikes. destruct f as [| |i n| |]; try (apply sum_zero; intros k _; unfold strike_label; now destruct (_ <? _)%nat).
    rewrite (each_ext _ _ (fun j => Z.b2z ((n =? j)%nat && counts_for (chosen o) (StrikeOuts i j)))).
    2:{ intros j _. cbn [strike_label chosen counts_for]. destruct (_ <? _)%nat; [|now rewrite !andb_false_r].
        change (is_label _ _) with ((i =? o) && (n =? j))%nat. now destruct (i =? o)%nat, (n =? j)%nat. }
    destruct (Nat.lt_ge_cases n (list_max names)) as [N|N].
    - rewrite (sum_single _ _ n N), Nat.eqb_refl; [easy|]. now intros j _ ->%not_eq_sym%Nat.eqb_neq.
    - rewrite sum_zero by (intros j J; destruct (Nat.eqb_spec n j); [lia|easy]).
      pose proof (nth_le_max names o). cbn [chosen counts_for]. now rewrite (proj2 (Nat.ltb_ge _ _)), andb_false_r by lia.
  Qed.

  Lemma answer_at_counts blank p f : names = [] \/ blank = true ->
    Z.b2z (is_label f (at_place blank p)) + strikes f p = Z.b2z (counts_for (answer_at blank p) f).
  Proof.
    destruct blank; [intros _; destruct p | intros [No_names|[=]]].
    - unfold strikes. rewrite sum_zero by easy. now destruct f.
    - rewrite strikes_count. destruct f; now rewrite ?Z.add_0_r.
    - unfold strikes, answer_at, chosen. rewrite No_names, Z.add_0_r. destruct f; try easy.
      destruct p; cbn; now rewrite andb_false_r.
  Qed.
End Answer.

(* A question with strike-outs has a blank vote and fits on one page. *)
Lemma one_mark_ok b room L blank names : question_ok b room (OneMark L blank names) = true ->
  (1 <= Nat.b2n blank + L)%nat /\ (names = [] \/ blank = true /\ ceiling (S L) room = 1%nat).
Proof.
  unfold question_ok. rewrite andb_true_iff, orb_true_iff, !andb_true_iff, !Nat.leb_le, Nat.eqb_eq, length_zero_iff_nil.
  intros [? [?|[[? _] ?]]]; split; auto. right. split; [easy | apply ceiling_fits; lia].
Qed.

Lemma concat_each_length {A B} k (f : nat -> list A) (g : nat -> list B) :
  (forall i, length (f i) = length (g i)) -> length (concat (each k f)) = length (concat (each k g)).
Proof. intros H. induction k; [easy|]. rewrite !each_last, !concat_app. cbn [concat]. now rewrite !app_length, IHk, H. Qed.

Theorem one_mark_sound : forall L blank names, sound (OneMark L blank names).
Proof.
  intros L blank names b room before q m _ Room _ _ [Options Strike]%one_mark_ok.
  cbv beta iota zeta delta [question_plan one_mark_plan clauses blocks].
  set (P := (Nat.b2n blank + L)%nat). set (pages := ceiling P room). set (E := ceiling P pages).
  assert (Some_page : (1 <= pages)%nat) by (apply ceiling_positive; lia).
  intros One [Place [Pages Names]%Forall_app]%Forall_app.
  (* The ballot marks position i of page s, which is place p, and strikes out the names x. *)
  apply (place_true _ _ _ _ _ One) in Place as (i & I & Y).
  destruct (one_page_takes _ _ _ _ _ _ _ Y Pages) as (s & Hs & Last & Earlier).
  rewrite Forall_each in Names.
  destruct (finite_choice false _ _ (fun j J => bit_true _ _ _ _ _ (Names j J))) as [x X].
  clear Pages Names. set (p := min (s * E + i) (P - 1)).
  assert (One_page : forall j, (j < list_max names)%nat -> p = i /\ (i < S L)%nat).
  { intros j J. destruct Strike as [->|[-> Fits]]; [easy|]. change (pages = 1%nat) in Fits.
    unfold E in I. rewrite Fits, ceiling_by_one in I. unfold p. replace s with O by lia. split; [lia | exact I]. }
  exists (answer_at names x blank p),
    (each pages (fun t => one_vote E i (t =? s)%nat) ++ each (list_max names) (fun j => one_vote (S L) i (x j))).
  split; [apply answer_at_lawful; lia|]. split.
  - apply Forall2_app; apply Forall2_each.
    + intros t T. apply one_vote_holds; [exact I|]. destruct (Nat.ltb_spec (S t) pages); [apply Earlier; lia|].
      replace t with (pages - 1)%nat by lia. exact Last.
    + intros j J. rewrite strike_labels. apply one_vote_holds; [apply (One_page j J)|].
      exact (multiple_of_base _ _ _ _ _ (X j J) Y).
  - intros f _. rewrite <- answer_at_counts by tauto. rewrite map_app, !map_each, !concat_app. cbn [snd].
    rewrite labelled_app, !labelled_concat
      by (try apply concat_each_length; intros; unfold one_vote; now rewrite ?strike_labels, !each_length).
    f_equal.
    + rewrite (sum_single _ _ s); [now rewrite labelled_one_vote, Nat.eqb_refl, andb_true_r | lia|].
      intros t _ ->%Nat.eqb_neq. now rewrite labelled_one_vote, andb_false_r.
    + apply (f_equal sum), each_ext. intros j [-> J]%One_page. now rewrite strike_labels, labelled_one_vote.
Qed.
