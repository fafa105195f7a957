(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Finite sums, the value of a form, and blocks that hold one vote. *)
From Coq Require Export Lia.
From Evote Require Export Definitions lemmas.Blocks.

Lemma each_length {A} k (f : nat -> A) : length (each k f) = k.
Proof. unfold each. now rewrite map_length, seq_length. Qed.

Lemma each_first {A} k (f : nat -> A) : each (S k) f = f O :: each k (fun i => f (S i)).
Proof. unfold each. cbn. now rewrite <- seq_shift, map_map. Qed.

Lemma each_last {A} k (f : nat -> A) : each (S k) f = each k f ++ [f k].
Proof. unfold each. now rewrite seq_S, map_app. Qed.

Lemma in_each {A} k (f : nat -> A) x : In x (each k f) <-> exists i, (i < k)%nat /\ x = f i.
Proof.
  unfold each. rewrite in_map_iff. split; intros (i & H & H'); exists i; rewrite in_seq in *; split; auto; lia.
Qed.

Lemma each_ext {A} k (f g : nat -> A) : (forall i, (i < k)%nat -> f i = g i) -> each k f = each k g.
Proof. intros H. apply map_ext_in. intros i I%in_seq. apply H. lia. Qed.

Lemma map_each {A B} (g : A -> B) k f : map g (each k f) = each k (fun i => g (f i)).
Proof. apply map_map. Qed.

Lemma Forall_each {A} (P : A -> Prop) k f : Forall P (each k f) <-> forall i, (i < k)%nat -> P (f i).
Proof.
  rewrite Forall_forall. split; [intros H i I; apply H, in_each; eauto | intros H x (i & I & ->)%in_each; auto].
Qed.

Lemma Forall2_each {A B} (R : A -> B -> Prop) k f g :
  (forall i, (i < k)%nat -> R (f i) (g i)) -> Forall2 R (each k f) (each k g).
Proof. induction k; intros H; [constructor|]. rewrite !each_last. apply Forall2_app; auto. Qed.

(* Finitely many choices need no axiom. *)
Lemma finite_choice {A} (default : A) k (P : nat -> A -> Prop) :
  (forall i, (i < k)%nat -> exists x, P i x) -> exists f, forall i, (i < k)%nat -> P i (f i).
Proof.
  induction k; intros H; [exists (fun _ => default); lia|].
  destruct IHk as [f F], (H k) as [x X]; auto. exists (fun i => if (i =? k)%nat then x else f i).
  intros i I. destruct (Nat.eqb_spec i k) as [->|]; [easy | apply F; lia].
Qed.

Lemma sum_cons x xs : sum (x :: xs) = x + sum xs.
Proof. reflexivity. Qed.

Lemma sum_app xs ys : sum (xs ++ ys) = sum xs + sum ys.
Proof. induction xs; [easy|]. cbn [app]. rewrite !sum_cons. lia. Qed.

Lemma sum_last k f : sum (each (S k) f) = sum (each k f) + f k.
Proof. rewrite each_last, sum_app. cbn. lia. Qed.

Lemma sum_zero k f : (forall i, (i < k)%nat -> f i = 0) -> sum (each k f) = 0.
Proof. induction k; intros H; [easy|]. rewrite sum_last, IHk, H; auto. Qed.

Lemma sum_single k f j : (j < k)%nat -> (forall i, (i < k)%nat -> i <> j -> f i = 0) -> sum (each k f) = f j.
Proof.
  induction k; intros J H; [lia|]. rewrite sum_last. destruct (Nat.eq_dec j k) as [->|].
  - rewrite sum_zero; [easy|]. intros. apply H; lia.
  - rewrite IHk, (H k); auto; lia.
Qed.

Lemma sum_congruent q k f g : (forall i, (i < k)%nat -> (q | f i - g i)) -> (q | sum (each k f) - sum (each k g)).
Proof.
  induction k; intros H; [now exists 0|]. rewrite !sum_last.
  destruct IHk as [s S], (H k) as [t T]; auto. exists (s + t). lia.
Qed.

Lemma small_multiple q x : (q | x) -> - q < x < q -> x = 0.
Proof. intros [t ->] H. assert (t = 0) by nia. lia. Qed.

Lemma value_app m f g : value m (f ++ g) = value m f + value m g.
Proof. unfold value. now rewrite map_app, sum_app. Qed.

Lemma value_times m x f : value m (times x f) = x * value m f.
Proof. unfold value, times. induction f as [|[k y] f IH]; cbn [map]; [cbn; lia|]. rewrite !sum_cons, IH. lia. Qed.

Lemma value_minus m f g : value m (minus f g) = value m f - value m g.
Proof. unfold minus. rewrite value_app, value_times. lia. Qed.

Lemma value_const m x : m O = 1 -> value m (const x) = x.
Proof. intros H. unfold value. cbn. lia. Qed.

Lemma value_total m k f : value m (total k f) = sum (each k (fun i => value m (f i))).
Proof.
  unfold total. induction k; [easy|]. rewrite sum_last, each_last, concat_app, value_app, IHk.
  cbn [concat]. now rewrite app_nil_r.
Qed.

Notation clause_true q m := (Exists (fun f => (q | value m f))).

Lemma one_of_true q m c k g :
  clause_true q m (one_of c (each k g)) -> exists i, (i < k)%nat /\ (q | value m c - value m (g i)).
Proof.
  unfold one_of. rewrite map_each, Exists_exists. intros (f & (i & I & ->)%in_each & H).
  rewrite value_minus in H. eauto.
Qed.

Lemma choose_true q m c base k x :
  clause_true q m (choose c base (each k x)) -> exists i, (i < k)%nat /\ (q | value m c - x i * value m base).
Proof. unfold choose. rewrite map_each. intros (i & I & H)%one_of_true. rewrite value_times in H. eauto. Qed.

Lemma bit_true q m before i base :
  clause_true q m (bit before i base) -> exists x, (q | value m (made before i) - Z.b2z x * value m base).
Proof. intros (j & _ & H)%(choose_true q m _ base 2 (fun j => Z.b2z (j =? 1)%nat)). eauto. Qed.

(* k counters, all 0 but that number j is x. *)
Definition one_vote k j (x : bool) := each k (fun i => Z.b2z ((i =? j)%nat && x)).

Lemma pack_app b ds es : pack b (ds ++ es) = pack b ds + digit b (length ds) * pack b es.
Proof.
  unfold digit, pack. induction ds; cbn [app length fold_right]; [rewrite Z.pow_0_r; lia|].
  rewrite IHds, Nat2Z.inj_succ, Z.pow_succ_r; lia.
Qed.

Lemma pack_each b k d : pack b (each k d) = sum (each k (fun i => d i * digit b i)).
Proof. induction k; [easy|]. rewrite sum_last, each_last, pack_app, IHk, each_length. cbn [pack fold_right]. lia. Qed.

Lemma one_vote_holds {label} b q m f (labels : nat -> option label) k j x :
  (j < k)%nat -> (q | value m f - Z.b2z x * digit b j) -> block_holds b q m (f, each k labels) (one_vote k j x).
Proof.
  intros J H. unfold one_vote. split; [|split]; cbn [fst snd].
  - now rewrite !each_length.
  - apply Forall_each. intros i _. destruct (_ && _); cbn; lia.
  - rewrite pack_each, (sum_single _ _ j J), Nat.eqb_refl; [easy|]. now intros i _ ->%Nat.eqb_neq.
Qed.

Lemma bit_holds {label} b q m f (l : option label) x :
  (q | value m f - Z.b2z x) -> block_holds b q m (f, [l]) [Z.b2z x].
Proof. intros H. apply (one_vote_holds b q m f (fun _ => l) 1 0 x); [lia|]. now rewrite Z.mul_1_r. Qed.

Definition is_label f (l : option figure) := match l with Some g => figure_beq f g | None => false end.

Lemma labelled_cons f l ls d ds : labelled f (l :: ls) (d :: ds) = (if is_label f l then d else 0) + labelled f ls ds.
Proof. now destruct l. Qed.

Lemma labelled_app f ls ls' : forall ds ds',
  length ls = length ds -> labelled f (ls ++ ls') (ds ++ ds') = labelled f ls ds + labelled f ls' ds'.
Proof. induction ls; intros [|d ds] ds' [=]; [easy|]. cbn [app]. rewrite !labelled_cons, IHls; lia. Qed.

Lemma labelled_each f k : forall l d,
  labelled f (each k l) (each k d) = sum (each k (fun i => if is_label f (l i) then d i else 0)).
Proof. induction k; intros; [easy|]. now rewrite !each_first, labelled_cons, IHk. Qed.

Lemma labelled_concat f k : forall ls ds, (forall i, length (ls i) = length (ds i)) ->
  labelled f (concat (each k ls)) (concat (each k ds)) = sum (each k (fun i => labelled f (ls i) (ds i))).
Proof. induction k; intros; [easy|]. rewrite !each_first. cbn [concat]. now rewrite labelled_app, IHk. Qed.

Lemma labelled_one_vote f k l j x : (j < k)%nat -> labelled f (each k l) (one_vote k j x) = Z.b2z (is_label f (l j) && x).
Proof.
  intros J. unfold one_vote. rewrite labelled_each, (sum_single _ _ j J), Nat.eqb_refl; [now destruct is_label|].
  intros i _ ->%Nat.eqb_neq. now destruct is_label.
Qed.
