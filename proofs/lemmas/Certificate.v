(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Theorem 6. MOD-7 makes n square-free; MOD-2 and MOD-8 leave it two factors, both 3 modulo 4. *)
From Evote Require Import lemmas.Roots.

Local Notation product_of := (fold_right Z.mul 1).

Lemma factor_divides p l : In p l -> (p | product_of l).
Proof. induction l; [easy|]. intros [->|I]; cbn; auto using Z.divide_factor_l, Z.divide_mul_r. Qed.

Lemma product_middle l p r : product_of (l ++ p :: r) = p * product_of (l ++ r).
Proof. induction l as [|a l IH]; cbn; [|rewrite IH]; ring. Qed.

Lemma product_positive l : Forall prime l -> 0 < product_of l.
Proof. induction 1 as [|p l [P _]]; cbn; lia. Qed.

Lemma jacobi_squares y l : (forall p, In p l -> legendre y p = 1) -> jacobi y l = 1.
Proof. unfold jacobi. induction l as [|p l IH]; cbn; intros H; [|rewrite H, IH]; auto. Qed.

Lemma jacobi_product y a b l : (forall p, In p l -> legendre y p = legendre a p * legendre b p) -> jacobi y l = jacobi a l * jacobi b l.
Proof. unfold jacobi. induction l as [|p l IH]; intros H; [easy|]. cbn in *. rewrite H, IH by auto. ring. Qed.

Section Certificate.
  Variables (bound n : Z) (primes : list Z).
  Hypotheses (Bound : 2 < bound) (Primes : Forall prime primes) (Product : n = product_of primes).
  Hypothesis MOD4 : Forall (Z.le bound) primes.
  Hypothesis MOD7 : more_than_one_in bound (units n) (has_root n n).
  Hypothesis MOD8 : more_than_one_in 2 (filter (fun y => jacobi y primes =? 1) (units n)) (square_up_to_sign n).

  Let N : 0 < n.
  Proof. rewrite Product. now apply product_positive. Qed.

  Lemma factor p : In p primes -> prime p /\ 2 < p /\ (p | n).
  Proof.
    intros I. rewrite Forall_forall in Primes, MOD4. specialize (MOD4 p I). rewrite Product.
    split; [auto|]. split; [lia|now apply factor_divides].
  Qed.

  Lemma no_order p u : In p primes -> ~ has_order n p u.
  Proof. intros I U. destruct (factor p I) as (P & _ & D). rewrite Forall_forall in MOD4. apply (few_powers n p u P U bound); auto. Qed.

  Lemma square_free l p r : primes = l ++ p :: r -> ~ (p | product_of (l ++ r)).
  Proof.
    intros E D. assert (I : In p primes) by (rewrite E; apply in_elt). destruct (factor p I) as (_ & P & _).
    assert (F : n = p * product_of (l ++ r)) by now rewrite Product, E, product_middle.
    eapply (no_order p _ I). rewrite F. apply repeated_factor; [lia|nia|easy].
  Qed.

  Lemma symbol_mul p a b : In p primes -> rel_prime a n -> rel_prime b n -> legendre ((a * b) mod n) p = legendre a p * legendre b p.
  Proof.
    intros (P & Odd & D)%factor A B. rewrite <- legendre_mul by eauto using coprime_factor.
    now apply legendre_cong, (cong_factor p n), residue_cong.
  Qed.

  (* A unit that is a square modulo every factor but p. *)
  Lemma non_square_at p : In p primes ->
    exists t, rel_prime t n /\ jacobi t primes = -1 /\ forall r, In r primes -> legendre t r = if r =? p then -1 else 1.
  Proof.
    intros I. destruct (factor p I) as (P & Odd & _), (in_split _ _ I) as (l & l' & E), (non_square p P Odd) as (a & U & A).
    destruct (chinese p _ a (prime_rel_prime p P _ (square_free l p l' E))) as (t & Tp & Tm).
    rewrite <- (legendre_cong p P t a Tp) in A.
    assert (Others : forall r, In r (l ++ l') -> legendre t r = 1).
    { intros r R. apply legendre_square with 1; [|apply rel_prime_1|symmetry; exact (cong_factor _ _ _ _ (factor_divides _ _ R) Tm)].
      apply factor. rewrite E. rewrite in_app_iff in *. cbn. tauto. }
    exists t. rewrite Product, E. split; [|split].
    - rewrite product_middle. apply rel_prime_mult; eauto using coprime_cong, rel_prime_1.
    - apply jacobi_squares in Others. unfold jacobi in *. now rewrite map_app, map_cons, product_middle, <- map_app, Others, A.
    - intros r R%in_elt_inv. destruct (Z.eqb_spec r p) as [->|]; [easy|]. apply Others. tauto.
  Qed.

  (* A y that passes MOD-8 has the symbols of 1, or those of -1. *)
  Lemma passing_symbols y : square_up_to_sign n y = true ->
    exists minus : bool, forall p, In p primes -> legendre y p = if minus then legendre (-1) p else 1.
  Proof.
    intros [R|R]%orb_prop; apply (has_root_spec _ _ _ N) in R as (x & X & E); [exists false|exists true];
      intros p (P & Odd & D)%factor; apply (coprime_factor p n x D) in X.
    - now apply (legendre_square p P x y X), (cong_factor p n).
    - rewrite (legendre_cong p P y (-1 * x ^ 2)) by (apply (cong_factor p n _ _ D); rewrite E; exists 1; ring).
      rewrite (legendre_mul p P Odd), (legendre_square p P x (x ^ 2) X); [ring|reflexivity|apply coprime_minus_one|now apply coprime_pow].
  Qed.

  (* More than half pass, so multiplying by t cannot take all that pass to some that fail. *)
  Lemma both_pass t : rel_prime t n -> jacobi t primes = 1 ->
    exists y, rel_prime y n /\ square_up_to_sign n y = true /\ square_up_to_sign n ((t * y) mod n) = true.
  Proof.
    intros T J. unfold more_than_one_in in MOD8. set (ys := filter _ (units n)) in MOD8. set (pass := square_up_to_sign n) in *.
    assert (Passing : forall y, In y (filter pass ys) -> 0 <= y < n /\ rel_prime y n /\ jacobi y primes = 1 /\ pass y = true).
    { now intros y [[U%in_units E%Z.eqb_eq]%filter_In Y]%filter_In. }
    destruct (find (fun y => pass ((t * y) mod n)) (filter pass ys)) as [y|] eqn:F.
    { apply find_some in F as [Y%Passing F]. now exists y. }
    pose proof (filter_lengths pass ys). enough (length (filter pass ys) <= length (filter (fun y => negb (pass y)) ys))%nat by lia.
    apply (injection_length (fun y => (t * y) mod n)); [apply NoDup_filter, NoDup_filter, units_distinct| |].
    - intros y Y. apply filter_In. rewrite (find_none _ _ F y Y). split; [|easy]. apply Passing in Y as (_ & U & Jy & _).
      apply filter_In. split; [now apply residue_in_units, coprime_mul|].
      rewrite (jacobi_product _ t y), J, Jy; auto using symbol_mul.
    - intros x y [X _]%Passing [Y _]%Passing E. now apply (residue_unique n); [apply (coprime_cancel n t), cong_mod|..].
  Qed.

  (* So the unit that is a non-square modulo p and q alone has the symbols of -1. *)
  Lemma symbols_of_minus_one p q r : In p primes -> In q primes -> In r primes -> p <> q ->
    legendre (-1) r = (if r =? p then -1 else 1) * (if r =? q then -1 else 1).
  Proof.
    intros P Q R Differ. destruct (non_square_at p P) as (a & A & Ja & La), (non_square_at q Q) as (b & B & Jb & Lb).
    assert (T : rel_prime ((a * b) mod n) n) by now apply rel_prime_mod, coprime_mul.
    destruct (both_pass _ T) as (y & Y & [s S]%passing_symbols & [s' S']%passing_symbols).
    { rewrite (jacobi_product _ a b), Ja, Jb; auto using symbol_mul. }
    generalize (S' p P) (S' r R). rewrite !symbol_mul, !La, !Lb, !S, Z.eqb_refl, (proj2 (Z.eqb_neq p q)) by assumption.
    clear. unfold legendre. now destruct s, s', (r =? p), (r =? q), (has_root 2 p (-1)), (has_root 2 r (-1)).
  Qed.

  Lemma minus_one_at p q : In p primes -> In q primes -> p <> q -> legendre (-1) p = -1.
  Proof. intros P Q Differ. now rewrite (symbols_of_minus_one p q p), Z.eqb_refl, (proj2 (Z.eqb_neq p q)). Qed.

  Lemma two_factors p q rest : primes = p :: q :: rest -> p <> q /\ rest = [].
  Proof.
    intros E. assert (P : ~ In p (q :: rest)) by (intros I; apply (square_free [] _ _ E), factor_divides, I).
    assert (Q : ~ In q (p :: rest)) by (intros I; apply (square_free [p] _ _ E), factor_divides, I).
    cbn in P, Q. split; [tauto|]. destruct rest as [|r rest]; [easy|]. cbn in P, Q.
    assert (R : legendre (-1) r = -1) by (apply (minus_one_at r p); rewrite ?E; cbn; tauto).
    now rewrite (symbols_of_minus_one p q r), !(proj2 (Z.eqb_neq r _)) in R by (rewrite ?E; cbn; tauto).
  Qed.

  Lemma ordered_factors p q : In p primes -> In q primes -> p < q -> n = p * q ->
    certified n p q.
  Proof.
    intros Ip Iq L E. destruct (factor p Ip) as (P & Op & _), (factor q Iq) as (Q & Oq & _).
    do 4 (split; [assumption|]).
    split; [apply minus_one_non_square, (minus_one_at p q); auto; lia|].
    split; [apply minus_one_non_square, (minus_one_at q p); auto; lia|].
    rewrite E. apply Zgcd_1_rel_prime, coprime_mul; apply rel_prime_mult; apply prime_rel_prime; trivial;
      intros D; try (apply Z.divide_pos_le in D; lia).
    destruct (factor_of_totient p q Q ltac:(lia) D) as [u U]. apply (no_order p u Ip). now rewrite E, Z.mul_comm.
  Qed.

  Lemma certificate_sound nu : In nu (units n) -> jacobi nu primes = -1 -> nu ^ ((n - 1) / 2) mod n <> n - 1 ->
    exists p q, certified n p q.
  Proof.
    intros [_ U]%in_units J MOD2. generalize factor two_factors ordered_factors.
    destruct primes as [|p [|q rest]]; [easy|..]; intros Factor Two Ordered.
    - destruct (Factor p) as (P & Odd & _); [now left|]. cbn in Product, J. rewrite Z.mul_1_r in Product, J. subst p.
      destruct MOD2. apply (residue_unique n); [|now apply Z.mod_pos_bound|lia].
      rewrite (residue_cong n _ N), (euler n P Odd nu U), J. exists (-1). ring.
    - destruct (Two p q rest eq_refl) as [Differ ->]. cbn in Product. clear MOD2.
      destruct (Z_lt_le_dec p q); [exists p, q|exists q, p]; apply Ordered; cbn; lia.
  Qed.
End Certificate.

Lemma certified_key pk primes nu : let n := modulus pk in
  Forall prime primes -> n = product_of primes -> key_ok pk = true -> 1024 <= bits pk ->
  In nu (units n) -> jacobi nu primes = -1 -> nu ^ ((n - 1) / 2) mod n <> n - 1 ->
  Forall (fun p => 2 ^ 20 <= p) primes -> more_than_one_in (2 ^ 20) (units n) (has_root n n) ->
  more_than_one_in 2 (filter (fun y => jacobi y primes =? 1) (units n)) (square_up_to_sign n) ->
  exists p q, certified n p q /\ key pk q.
Proof.
  intros. destruct (certificate_sound (2 ^ 20) n primes eq_refl) with nu as (p & q & C); try assumption.
  exists p, q. split; [exact C|]. destruct C as (E & [P _] & Q & L & _). do 3 (split; [assumption|]).
  exists p. split; [clear - P L; lia|exact E].
Qed.

(* With 3 in place of 2^20: the modulus 33 passes, 21 fails MOD-7 but not MOD-8, and 15 fails MOD-8 but not MOD-7. *)
Example small_moduli :
  let mod7 n := more_than_one_in 3 (units n) (has_root n n) in
  let mod8 p q := more_than_one_in 2 (filter (fun y => jacobi y [p; q] =? 1) (units (p * q))) (square_up_to_sign (p * q)) in
  (mod7 33 /\ mod8 3 11 /\ jacobi 5 [3; 11] = -1 /\ 5 ^ 16 mod 33 <> 32) /\ (~ mod7 21 /\ mod8 3 7) /\ (mod7 15 /\ ~ mod8 3 5).
Proof. now vm_compute. Qed.
