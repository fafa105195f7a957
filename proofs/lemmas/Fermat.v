(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Fermat's little theorem: multiplying by x permutes 1, ..., q - 1 modulo q, so it leaves their product unchanged. *)
From Coq Require Import ZArith Znumtheory List Permutation Lia.
Open Scope Z_scope.
Local Notation prod := (fold_right Z.mul 1).

Lemma prod_permuted l l' : Permutation l l' -> prod l = prod l'.
Proof. induction 1; cbn; try congruence. ring. Qed.

Lemma prod_scaled q x l : prod (map (fun y => (x * y) mod q) l) mod q = (x ^ Z.of_nat (length l) * prod l) mod q.
Proof.
  induction l as [|y l IH]; [easy|]. cbn [map fold_right length].
  rewrite <- Zmult_mod_idemp_r, IH, <- Zmult_mod, Nat2Z.inj_succ, Z.pow_succ_r by lia. f_equal. ring.
Qed.

Lemma prod_coprime q l : prime q -> Forall (fun y => 0 < y < q) l -> ~ (q | prod l).
Proof.
  intros P. pose proof (prime_ge_2 q P). induction 1; cbn; [intros D%Z.divide_pos_le; lia|].
  intros [D%Z.divide_pos_le|D]%(prime_mult q P); auto; lia.
Qed.

Lemma NoDup_image {A B} (f : A -> B) l :
  NoDup l -> (forall x y, In x l -> In y l -> f x = f y -> x = y) -> NoDup (map f l).
Proof.
  induction 1; cbn; intros I; constructor; auto. intros (y & E & Y)%in_map_iff. apply I in E as ->; auto.
Qed.

Lemma same_residue q x y : q <> 0 -> x mod q = y mod q -> (q | x - y).
Proof. intros Q E. apply Z.mod_divide; [easy|]. now rewrite Zminus_mod, E, Z.sub_diag. Qed.

Lemma fermat q x : prime q -> ~ (q | x) -> (q | x ^ (q - 1) - 1).
Proof.
  intros P X. pose proof (prime_ge_2 q P). set (l := map Z.of_nat (seq 1 (Z.to_nat (q - 1)))).
  assert (L : forall y, In y l <-> 0 < y < q).
  { intros y. unfold l. rewrite in_map_iff. split; [intros (i & <- & I%in_seq) | exists (Z.to_nat y); rewrite in_seq]; lia. }
  assert (Cancel : forall y, (q | x * y) -> - q < y < q -> y = 0).
  { intros y [D|[t ->]]%(prime_mult q P) Y; [easy|]. assert (t = 0) by nia. lia. }
  assert (Same : Permutation (map (fun y => (x * y) mod q) l) l).
  { apply NoDup_Permutation_bis; [|now rewrite map_length|].
    - apply NoDup_image; [apply NoDup_image; [apply seq_NoDup | lia]|].
      intros y z Y%L Z%L E%same_residue; [|lia]. rewrite <- Z.mul_sub_distr_l in E. apply Cancel in E; lia.
    - intros r (y & <- & Y%L)%in_map_iff. apply L. pose proof (Z.mod_pos_bound (x * y) q).
      enough ((x * y) mod q <> 0) by lia. intros D%Z.mod_divide%Cancel; lia. }
  pose proof (prod_scaled q x l) as E. rewrite (prod_permuted _ _ Same) in E.
  replace (Z.of_nat (length l)) with (q - 1) in E by (unfold l; rewrite map_length, seq_length; lia).
  destruct (prime_mult q P (x ^ (q - 1) - 1) (prod l)) as [D|D]; [|exact D|].
  - rewrite Z.mul_sub_distr_r, Z.mul_1_l. apply same_residue; [lia | easy].
  - exfalso. revert D. apply (prod_coprime q l P), Forall_forall, L.
Qed.
