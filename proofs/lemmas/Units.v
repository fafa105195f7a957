(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Units modulo n, and counting by injections. *)
From Coq Require Export Lia Morphisms Setoid.
From Evote Require Export Definitions.
From Evote Require lemmas.Fermat.

Definition cong n a b := (n | a - b).
#[export] Instance cong_equiv n : Equivalence (cong n).
Proof. split; [intros a; exists 0|intros a b [k E]; exists (-k)|intros a b c [k E] [l F]; exists (k + l)]; lia. Qed.
#[export] Instance cong_mul n : Proper (cong n ==> cong n ==> cong n) Z.mul.
Proof. intros a b [k E] c d [l F]. exists (k * c + l * b). nia. Qed.
#[export] Instance cong_pow n : Proper (cong n ==> eq ==> cong n) Z.pow.
Proof.
  intros a b E e _ <-. destruct (Z_lt_le_dec e 0) as [|L]; [now rewrite !Z.pow_neg_r|].
  revert e L. apply natlike_ind; [reflexivity|]. intros e L IH. rewrite !Z.pow_succ_r by easy. now apply cong_mul.
Qed.

Lemma cong_mod n a b : 0 < n -> cong n a b <-> a mod n = b mod n.
Proof.
  intros N. split; [|apply Fermat.same_residue; lia]. intros [k E]. replace a with (b + k * n) by lia. apply Z_mod_plus_full.
Qed.

Lemma residue_cong n a : 0 < n -> cong n (a mod n) a.
Proof. intros N. apply cong_mod, Z.mod_mod; lia. Qed.

Lemma residue_unique n a b : cong n a b -> 0 <= a < n -> 0 <= b < n -> a = b.
Proof. intros E A B. apply cong_mod in E; [|lia]. now rewrite !Z.mod_small in E. Qed.

Lemma cong_factor p n a b : (p | n) -> cong n a b -> cong p a b.
Proof. apply Z.divide_trans. Qed.

Lemma coprime_cong n a b : cong n a b -> rel_prime b n -> rel_prime a n.
Proof.
  intros [k E] [u v B]%rel_prime_bezout. apply bezout_rel_prime. exists u (v - u * k).
  replace a with (b + k * n); lia.
Qed.

Lemma coprime_mul n a b : rel_prime a n -> rel_prime b n -> rel_prime (a * b) n.
Proof. intros. apply rel_prime_sym, rel_prime_mult; now apply rel_prime_sym. Qed.

Lemma coprime_pow n a e : 0 <= e -> rel_prime a n -> rel_prime (a ^ e) n.
Proof. intros. now apply rel_prime_sym, rel_prime_Zpower_r, rel_prime_sym. Qed.

Lemma coprime_factor p n a : (p | n) -> rel_prime a n -> rel_prime a p.
Proof. intros D U%rel_prime_sym. now apply rel_prime_sym, rel_prime_div with n. Qed.

Lemma coprime_minus_one n : rel_prime (-1) n.
Proof. apply bezout_rel_prime. exists (-1) 0. lia. Qed.

Lemma coprime_cancel n u a b : rel_prime u n -> cong n (u * a) (u * b) -> cong n a b.
Proof. intros U [k E]. apply Gauss with u; [exists k; lia|now apply rel_prime_sym]. Qed.

(* The Chinese remainder theorem. *)
Lemma chinese p m a : rel_prime p m -> exists t, cong p t a /\ cong m t 1.
Proof.
  intros [u v B]%rel_prime_bezout. exists (1 + (a - 1) * (v * m)). split.
  - replace (v * m) with (1 - u * p) by lia. exists ((1 - a) * u). ring.
  - exists ((a - 1) * v). ring.
Qed.

Lemma chinese_unique p m a b : rel_prime p m -> cong p a b -> cong m a b -> cong (p * m) a b.
Proof.
  unfold cong. intros R D [k E]. rewrite E in *. apply Z.mul_divide_mono_r, Gauss with m; [now rewrite Z.mul_comm|easy].
Qed.

Definition residues n := each (Z.to_nat n) Z.of_nat.

Lemma in_residues n x : In x (residues n) <-> 0 <= x < n.
Proof.
  unfold residues, each. rewrite in_map_iff. split.
  - intros (i & E & I%in_seq). lia.
  - exists (Z.to_nat x). rewrite in_seq. lia.
Qed.

Lemma residues_length n : length (residues n) = Z.to_nat n.
Proof. unfold residues, each. now rewrite map_length, seq_length. Qed.

Lemma residues_distinct n : NoDup (residues n).
Proof. apply Fermat.NoDup_image; [apply seq_NoDup|lia]. Qed.

Lemma in_units n x : In x (units n) <-> 0 <= x < n /\ rel_prime x n.
Proof. unfold units. now rewrite filter_In, (in_residues n), Z.eqb_eq, Zgcd_1_rel_prime. Qed.

Lemma units_distinct n : NoDup (units n).
Proof. apply NoDup_filter, residues_distinct. Qed.

Lemma residue_in_units n x : 0 < n -> rel_prime x n -> In (x mod n) (units n).
Proof. intros N U. apply in_units. split; [now apply Z.mod_pos_bound|now apply rel_prime_mod]. Qed.

Lemma has_root_spec e n y : 0 < n -> has_root e n y = true <-> exists x, rel_prime x n /\ cong n (x ^ e) y.
Proof.
  intros N. unfold has_root. rewrite existsb_exists. split; intros (x & U & E).
  - exists x. split; [now apply in_units|now apply cong_mod, Z.eqb_eq].
  - exists (x mod n). split; [now apply residue_in_units|]. apply Z.eqb_eq, cong_mod; [easy|]. now rewrite residue_cong.
Qed.

Lemma filter_lengths (f : Z -> bool) l : (length l = length (filter f l) + length (filter (fun x => negb (f x)) l))%nat.
Proof. induction l as [|x l IH]; cbn; [|destruct (f x); cbn]; lia. Qed.

Lemma injection_length (f : Z -> Z) l l' : NoDup l -> (forall x, In x l -> In (f x) l') ->
  (forall x y, In x l -> In y l -> f x = f y -> x = y) -> (length l <= length l')%nat.
Proof.
  intros D Into Inj. rewrite <- (map_length f). apply NoDup_incl_length.
  - now apply Fermat.NoDup_image.
  - intros y (x & <- & I)%in_map_iff. auto.
Qed.

(* If f takes each of the values ys at least k times on l, then l is at least k times as long. *)
Lemma fibres_length (f : Z -> Z) k ys : NoDup ys -> forall l,
  (forall y, In y ys -> k <= length (filter (fun x => (f x =? y)%Z) l))%nat -> (k * length ys <= length l)%nat.
Proof.
  induction 1 as [|y ys New D IH]; intros l Fibre; cbn; [lia|].
  rewrite (filter_lengths (fun x => f x =? y) l), Nat.mul_succ_r, Nat.add_comm.
  apply Nat.add_le_mono; [apply Fibre; now left|]. apply IH. intros z I. rewrite (Fibre z) by now right.
  assert (y <> z) by congruence. clear Fibre IH. induction l as [|x l IH]; cbn; [easy|].
  destruct (Z.eqb_spec (f x) y); cbn; destruct (Z.eqb_spec (f x) z); cbn; lia.
Qed.
