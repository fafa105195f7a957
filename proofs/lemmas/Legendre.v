(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Modulo a prime, x^d = 1 has at most d solutions. Euler's criterion follows. *)
From Evote Require Export lemmas.Units.

(* f is a monic polynomial of degree d, in Horner's form. *)
Fixpoint monic d (f : Z -> Z) : Prop :=
  match d with O => forall x, f x = 1 | S d => exists g c, monic d g /\ forall x, f x = x * g x + c end.

Lemma monic_power d : monic d (fun x => x ^ d).
Proof.
  induction d as [|d IH]; [easy|]. exists (fun x => x ^ d), 0. split; [easy|].
  intros x. rewrite Nat2Z.inj_succ, Z.pow_succ_r; lia.
Qed.

Lemma monic_division a d : forall f, monic (S d) f -> exists h, monic d h /\ forall x, f x - f a = (x - a) * h x.
Proof.
  induction d as [|d IH]; intros f (g & c & G & F).
  - exists g. split; [easy|]. intros x. rewrite !F, !G. ring.
  - destruct (IH g G) as (h & H & E). exists (fun x => x * h x + g a). split; [now exists h, (g a)|].
    intros x. specialize (E x). rewrite !F. replace (g x) with (g a + (x - a) * h x); lia.
Qed.

Section Prime.
  Variable p : Z.
  Hypothesis P : prime p.
  Let two_le_p := prime_ge_2 p P.

  Lemma monic_roots l : NoDup l -> forall d f, monic d f -> (forall x, In x l -> 0 <= x < p /\ (p | f x)) -> (length l <= d)%nat.
  Proof.
    induction 1 as [|a l New D IH]; intros d f F Roots; cbn; [lia|].
    destruct (Roots a) as [A Fa]; [now left|]. destruct d as [|d].
    - rewrite F in Fa. apply Z.divide_pos_le in Fa; lia.
    - destruct (monic_division a d f F) as (h & H & E). apply le_n_S, (IH d h H). intros x I.
      destruct (Roots x) as [X Fx]; [now right|]. split; [easy|].
      destruct (prime_mult p P (x - a) (h x)) as [Same|]; [rewrite <- E; now apply Z.divide_sub_r| |easy].
      now rewrite (residue_unique p x a Same X A) in I.
  Qed.

  (* Among f 0, ..., f d, if they all solve x^d = 1, two are congruent. *)
  Lemma too_many_roots d f : 0 < d -> (forall i, 0 <= i <= d -> cong p (f i ^ d) 1) ->
    ~ (forall i j, 0 <= i <= d -> 0 <= j <= d -> cong p (f i) (f j) -> i = j).
  Proof.
    intros D Roots Inj. set (roots := filter (fun x => x ^ d mod p =? 1 mod p) (residues p)).
    enough (length (residues (d + 1)) <= length roots <= S (Z.to_nat (d - 1)))%nat as L by (rewrite residues_length in L; lia).
    split.
    - apply (injection_length (fun i => f i mod p)); [apply residues_distinct| |].
      + intros i I%in_residues. apply filter_In. split; [apply in_residues, Z.mod_pos_bound; lia|].
        apply Z.eqb_eq, cong_mod; [lia|]. rewrite residue_cong by lia. apply Roots. lia.
      + intros i j I%in_residues J%in_residues E. apply Inj, cong_mod, E; lia.
    - apply monic_roots with (fun x => x ^ d - 1); [apply NoDup_filter, residues_distinct| |].
      + eexists _, (-1). split; [apply monic_power|]. intros x. cbv beta. rewrite <- Z.pow_succ_r by lia.
        now replace (Z.succ _) with d by lia.
      + intros x [X%in_residues E%Z.eqb_eq]%filter_In. split; [easy|]. apply cong_mod, E. lia.
  Qed.

  Lemma not_all_roots d : 0 < d < p - 1 -> exists x, rel_prime x p /\ ~ cong p (x ^ d) 1.
  Proof.
    intros D. destruct (Forall_Exists_dec (fun x => cong p (x ^ d) 1) (fun x => Zdivide_dec _ _) (units p)) as [All|Some].
    - rewrite Forall_forall in All. destruct (too_many_roots d Z.succ); [lia| |].
      + intros i I. apply All, in_units. split; [|apply rel_prime_le_prime; [easy|]]; lia.
      + intros i j I J E. apply residue_unique in E; lia.
    - apply Exists_exists in Some as (x & U%in_units & X). now exists x.
  Qed.

  Lemma fermat_split x a b : rel_prime x p -> 0 <= a -> 0 <= b -> a * b = p - 1 -> cong p ((x ^ a) ^ b) 1.
  Proof.
    intros [_ _ U] A B E. rewrite <- Z.pow_mul_r, E by easy. apply Fermat.fermat; [easy|].
    intros D. apply U, Z.divide_pos_le in D; [lia..|easy].
  Qed.

  Lemma equal_squares a b : cong p (a ^ 2) (b ^ 2) -> cong p a b \/ cong p a (- b).
  Proof. intros [k E]. apply (prime_mult p P). exists k. lia. Qed.

  Lemma legendre_sign y : legendre y p = 1 \/ legendre y p = -1.
  Proof. unfold legendre. destruct has_root; auto. Qed.

  Lemma legendre_cong a b : cong p a b -> legendre a p = legendre b p.
  Proof. intros E. apply cong_mod in E; [|lia]. unfold legendre, has_root. now rewrite E. Qed.

  Lemma legendre_square x y : rel_prime x p -> cong p (x ^ 2) y -> legendre y p = 1.
  Proof. intros U E. unfold legendre. rewrite (proj2 (has_root_spec 2 p y ltac:(lia))); eauto. Qed.

  Hypothesis Odd : 2 < p.
  Let h := (p - 1) / 2.

  Lemma odd_prime : p = 2 * h + 1.
  Proof.
    assert (p mod 2 <> 0) by (intros D; apply Z.mod_divide, (prime_divisors p P) in D; lia).
    unfold h. Z.div_mod_to_equations. lia.
  Qed.
  Let p_odd := odd_prime.

  Lemma euler y : rel_prime y p -> cong p (y ^ h) (legendre y p).
  Proof.
    intros U. unfold legendre. destruct has_root eqn:R.
    - apply has_root_spec in R as (x & X & E); [|lia]. rewrite <- E. apply fermat_split; [easy|lia..].
    - destruct (equal_squares (y ^ h) 1) as [One|]; [apply fermat_split; [easy|lia..]| |easy].
      (* Otherwise y and the squares of 1, ..., h would be h + 1 solutions of x^h = 1. *)
      assert (Unit : forall i, 0 < i <= h -> rel_prime i p) by (intros; apply rel_prime_le_prime; [easy|lia]).
      assert (New : forall i, 0 < i <= h -> ~ cong p (i ^ 2) y).
      { intros i I E. apply not_true_iff_false in R. apply R, has_root_spec; [lia|eauto]. }
      destruct (too_many_roots h (fun i => if i =? 0 then y else i ^ 2)); [lia| |].
      + intros i I. destruct (Z.eqb_spec i 0); [easy|]. apply fermat_split; [apply Unit|..]; lia.
      + intros i j I J E. destruct (Z.eqb_spec i 0), (Z.eqb_spec j 0); [lia|destruct (New j); [lia|easy]|destruct (New i); [lia|easy]|].
        apply equal_squares in E as [E|E]; [apply residue_unique in E|apply Z.divide_pos_le in E]; lia.
  Qed.

  Lemma legendre_by_euler y s : rel_prime y p -> s = 1 \/ s = -1 -> cong p (y ^ h) s -> legendre y p = s.
  Proof.
    intros U S E. rewrite (euler y U) in E. pose proof (legendre_sign y).
    destruct (Z.eq_dec (legendre y p) s); [easy|]. apply Zdivide_bounds in E; lia.
  Qed.

  Lemma legendre_mul a b : rel_prime a p -> rel_prime b p -> legendre (a * b) p = legendre a p * legendre b p.
  Proof.
    intros A B. apply legendre_by_euler; [now apply coprime_mul| |].
    - destruct (legendre_sign a) as [-> | ->], (legendre_sign b); lia.
    - now rewrite Z.pow_mul_l, (euler a A), (euler b B).
  Qed.

  Lemma non_square : exists a, rel_prime a p /\ legendre a p = -1.
  Proof.
    destruct (not_all_roots h) as (a & U & A); [lia|]. exists a. split; [easy|].
    destruct (legendre_sign a) as [E|]; [|easy]. destruct A. now rewrite (euler a U), E.
  Qed.

  Lemma minus_one_non_square : legendre (-1) p = -1 -> p mod 4 = 3.
  Proof.
    destruct (Z.Even_or_Odd h) as [[k E]|[k E]]; [|intros _; symmetry; apply Z.mod_unique with k; lia].
    rewrite (legendre_by_euler (-1) 1); [easy|apply coprime_minus_one|now left|].
    rewrite E, Z.pow_mul_r by lia. change ((-1) ^ 2) with 1. now rewrite Z.pow_1_l by lia.
  Qed.
End Prime.
