(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Only lawful answers satisfy the plans of lists, of several marks, and of a majority judgment. *)
From Evote Require Import lemmas.Forms.

Lemma lists_sound L : sound (Lists L).
Proof.
  intros b room before q m _ _ _ _ _ P one H. subst P. cbn [question_plan list_plan clauses blocks] in *.
  apply Forall_inv, choose_true in H as (j & J & H). rewrite value_const, Z.mul_comm in H by easy.
  exists (match j with O => Blank | S o => Chosen o (fun _ => false) end), [one_vote (S L) j true]. split; [|split].
  - destruct j; cbn; [easy|]. split; [lia | easy].
  - constructor; [now apply one_vote_holds | constructor].
  - intros f F. cbn [map concat snd]. rewrite !app_nil_r, labelled_one_vote, andb_true_r by easy.
    destruct F as [<- | (o & _ & ->)%in_each]; now destruct j.
Qed.

(* Every option's grade is multiplied by 1 - blank, so a ballot grades all options or none. *)
Lemma judgment_sound L G : sound (Judgment L G).
Proof.
  intros b room before q m _ _ _ _ _ P one H. subst P. cbn [question_plan judgment_plan clauses blocks] in *.
  apply Forall_cons_iff in H as [[blank B]%bit_true H]. rewrite value_const, Z.mul_1_r in B by easy.
  rewrite Forall_each in H.
  destruct (finite_choice O L _ (fun o I => choose_true _ _ _ _ _ _ (H o I))) as [grade graded].
  exists (if blank then Blank else Graded grade), ([Z.b2z blank] :: each L (fun o => one_vote G (grade o) (negb blank))).
  split; [|split].
  - destruct blank; [easy|]. exact (fun o I => proj1 (graded o I)).
  - constructor; [now apply bit_holds|]. apply Forall2_each. intros o [I [s S]]%graded. apply one_vote_holds; [easy|].
    rewrite value_minus, value_const in S by easy. destruct B as [t T]. exists (s - digit b (grade o) * t).
    apply Z.sub_move_r in T. rewrite T in S. destruct blank; cbn [negb Z.b2z] in *; lia.
  - intros f F. cbn [map concat snd app]. rewrite map_each. cbn [snd].
    rewrite labelled_cons, labelled_concat by (intros; unfold one_vote; now rewrite !each_length).
    erewrite each_ext by (intros o I; apply labelled_one_vote, graded, I).
    destruct F as [<- | (row & (o & O & ->)%in_each & (g & _ & ->)%in_each)%in_concat].
    + rewrite sum_zero by easy. now destruct blank.
    + cbn [is_label figure_beq]. change internal_nat_beq with Nat.eqb. rewrite (sum_single _ _ o O).
      * rewrite Nat.eqb_refl, Nat.eqb_sym. destruct blank; cbn; now destruct Nat.eqb.
      * now intros i _ ->%not_eq_sym%Nat.eqb_neq.
Qed.

Definition number k (x : nat -> bool) := sum (each k (fun i => Z.b2z (x i))).

Lemma number_bounds k x : 0 <= number k x <= k /\ forall i, (i < k)%nat -> Z.b2z (x i) <= number k x.
Proof.
  unfold number. induction k as [|k [B IH]]; [cbn; split; intros; lia|]. rewrite sum_last.
  assert (0 <= Z.b2z (x k) <= 1) by (destruct (x k); cbn; lia). split; [lia|].
  intros i I. destruct (Nat.eq_dec i k) as [->|]; [|specialize (IH i)]; lia.
Qed.

(* The total of the marks is small, so its clause holds in whole numbers. *)
Lemma total_in_range q m f x (least most : nat) : m O = 1 -> (q | value m f - x) -> 0 <= x < q -> most < q ->
  clause_true q m (one_of f (each (S most - least) (fun v => const (least + v)))) -> least <= x <= most.
Proof.
  intros one [s S] X M (v & V & t & T)%one_of_true. rewrite value_const in T by easy.
  enough (x - (least + v) = 0) by lia. apply (small_multiple q); [exists (t - s)|]; lia.
Qed.

Lemma votes_labelled L o d : (o < L)%nat -> labelled (Votes o) (each L (fun i => Some (Votes i))) (each L d) = d o.
Proof.
  intros O. rewrite labelled_each. cbn [is_label figure_beq]. change internal_nat_beq with Nat.eqb.
  rewrite (sum_single _ _ o O), Nat.eqb_refl; [easy|]. now intros i _ ->%not_eq_sym%Nat.eqb_neq.
Qed.

Lemma concat_singletons {A} k (f : nat -> A) : concat (each k (fun i => [f i])) = each k f.
Proof. unfold each. induction (seq 0 k); cbn; congruence. Qed.

(* A blank vote weighs `most` marks, which leaves no room for another. *)
Lemma marks_sound L least most blank : sound (Marks L least most blank).
Proof.
  intros b room before q m _ _ _ large ok P one H. subst P. cbn [question_plan marks_plan clauses blocks] in *.
  unfold question_ok in ok. rewrite !andb_true_iff, !Nat.leb_le in ok.
  apply Forall_app in H as [H limit]. rewrite Forall_each in H. set (P := (Nat.b2n blank + L)%nat) in *.
  destruct (finite_choice false P _ (fun i I => bit_true _ _ _ _ _ (H i I))) as [x bits]. clear H.
  rewrite value_const in bits by easy. setoid_rewrite Z.mul_1_r in bits.
  set (marked o := x (Nat.b2n blank + o)%nat). destruct (number_bounds L marked) as [bounds each_mark].
  assert (range : least <= most * Z.b2z (blank && x O) + number L marked <= most).
  { destruct (blank || _ || _) eqn:needed.
    - apply Forall_inv in limit. revert limit. apply total_in_range; [easy | | destruct (blank && x O); cbn [Z.b2z]; lia | lia].
      rewrite value_total.
      replace (_ + number L marked) with (sum (each P (fun i => (if blank && (i =? 0)%nat then Z.of_nat most else 1) * Z.b2z (x i)))).
      + apply sum_congruent. intros i I. rewrite value_times, <- Z.mul_sub_distr_l. now apply Z.divide_mul_r, bits.
      + unfold number, marked, P. destruct blank; cbn [Nat.b2n Nat.add andb]; rewrite ?each_first, ?sum_cons; cbn [Nat.eqb Z.b2z];
          erewrite each_ext by (intros; apply Z.mul_1_l); cbv beta; lia.
    - rewrite !orb_false_iff, !Nat.ltb_ge in needed. destruct needed as [[none ?] ?]. rewrite none. cbn [andb Z.b2z]. lia. }
  clear limit. exists (if blank && x O then Blank else Marked marked), (each P (fun i => [Z.b2z (x i)])). split; [|split].
  - destruct (blank && x O) eqn:E; [now apply andb_prop in E|]. unfold number in range. cbn [lawful Z.b2z] in *. lia.
  - apply Forall2_each. intros i I. now apply bit_holds, bits.
  - intros f F. rewrite map_each. cbn [snd]. rewrite !concat_singletons. unfold P, at_place.
    destruct blank; cbn [Nat.b2n Nat.add andb] in *; rewrite ?each_first, ?labelled_cons;
      destruct F as [<- | (o & I & ->)%in_each].
    + rewrite labelled_each, sum_zero by easy. now destruct (x O).
    + rewrite votes_labelled by easy. destruct (x O); [|easy].
      specialize (each_mark o I). fold (marked o). destruct (marked o); [cbn [Z.b2z] in *; lia | easy].
    + now rewrite labelled_each, sum_zero.
    + now rewrite votes_labelled.
Qed.
