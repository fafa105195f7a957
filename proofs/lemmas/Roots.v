(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** MOD-7: if a prime p divides n and is the order of a unit, at most one unit in p has an n-th root. *)
From Evote Require Export lemmas.Legendre.

Definition has_order n p u := cong n (u ^ p) 1 /\ ~ cong n u 1.

Lemma power_one n u d e : cong n (u ^ d) 1 -> 0 < d -> 0 <= e -> (d | e) -> cong n (u ^ e) 1.
Proof.
  intros U D E [k ->]. assert (0 <= k) by nia. rewrite Z.mul_comm, Z.pow_mul_r by lia. now rewrite U, Z.pow_1_l.
Qed.

Section Order.
  Variables n p u : Z.
  Hypotheses (P : prime p) (U : has_order n p u).
  Let two_le_p := prime_ge_2 p P.

  Lemma order_coprime i : 0 <= i -> rel_prime (u ^ i) n.
  Proof.
    intros I. apply coprime_pow, rel_prime_div with (u ^ p); [easy| |apply Zpower_divide; lia].
    apply (coprime_cong _ _ _ (proj1 U)), rel_prime_1.
  Qed.

  Lemma order_least d : 0 < d < p -> ~ cong n (u ^ d) 1.
  Proof.
    induction d as [d IH] using (well_founded_ind (Z.lt_wf 0)). intros D E.
    pose proof (Z.mod_pos_bound p d ltac:(lia)) as B. destruct (Z.eq_dec (p mod d) 0) as [Div|].
    - apply Z.mod_divide, (prime_divisors p P) in Div; [|lia]. apply U. replace d with 1 in E by lia. now rewrite Z.pow_1_r in E.
    - apply (IH (p mod d)); [lia..|]. destruct U as [One _]. assert (0 <= p / d) by (apply Z.div_pos; lia).
      rewrite (Z.div_mod p d), Z.pow_add_r, Z.pow_mul_r in One by lia. now rewrite E, Z.pow_1_l, Z.mul_1_l in One.
  Qed.

  Lemma order_distinct i j : 0 <= i -> j < p -> cong n (u ^ j) (u ^ i) -> j <= i.
  Proof.
    intros I J E. apply Z.nlt_ge. intros L. apply (order_least (j - i)); [lia|].
    apply (coprime_cancel _ _ _ _ (order_coprime i I)). now rewrite <- Z.pow_add_r, Zplus_minus, Z.mul_1_r by lia.
  Qed.

  (* With a root x come p roots: x, x u, ..., x u^(p - 1). *)
  Lemma few_powers k : 0 < n -> (p | n) -> k <= p -> ~ more_than_one_in k (units n) (has_root n n).
  Proof.
    intros N D K. unfold more_than_one_in.
    enough (length (residues p) * length (filter (has_root n n) (units n)) <= length (units n))%nat as L by (rewrite residues_length in L; nia).
    apply (fibres_length (fun x => x ^ n mod n)); [apply NoDup_filter, units_distinct|].
    intros y [[Y _]%in_units R]%filter_In. apply has_root_spec in R as (x & X & E); [|easy].
    apply (injection_length (fun i => (x * u ^ i) mod n)); [apply residues_distinct| |].
    - intros i I%in_residues. apply filter_In. split; [now apply residue_in_units, coprime_mul, order_coprime|].
      rewrite <- (Z.mod_small y n Y). apply Z.eqb_eq, cong_mod; [easy|].
      rewrite (residue_cong n _ N), Z.pow_mul_l, <- Z.pow_mul_r by lia.
      rewrite (power_one n u p (i * n) (proj1 U)); [now rewrite Z.mul_1_r|lia..|now apply Z.divide_mul_r].
    - intros i j I%in_residues J%in_residues Same. apply cong_mod, coprime_cancel in Same; [|easy..].
      apply Z.le_antisymm; now apply order_distinct.
  Qed.
End Order.

(* If p^2 divides n, then 1 + n / p has order p. *)
Lemma repeated_factor p m : 1 < p -> 0 < m -> (p | m) -> has_order (p * m) p (1 + m).
Proof.
  intros P M [k K]. split; [|intros E; apply Z.divide_pos_le in E; nia].
  assert (Binomial : forall i, 0 <= i -> cong (p * m) ((1 + m) ^ i) (1 + i * m)).
  { apply natlike_ind; [reflexivity|]. intros i I IH. rewrite Z.pow_succ_r, IH by easy. exists (i * k). subst m. ring. }
  rewrite Binomial by lia. exists 1. ring.
Qed.

(* If p divides q - 1, some x^((q - 1) / p) has order p modulo q. *)
Lemma factor_of_totient p q : prime q -> 1 < p < q -> (p | q - 1) -> exists u, has_order (q * p) p u.
Proof.
  intros Q P [d D]. assert (B : 0 < d < q - 1) by nia. destruct (not_all_roots q Q d B) as (x & X & Other).
  assert (R : rel_prime q p) by (apply rel_prime_sym, rel_prime_le_prime; [easy|lia]).
  destruct (chinese q p (x ^ d) R) as (u & Uq & Up). exists u. split.
  - apply (chinese_unique _ _ _ _ R); [rewrite Uq; apply fermat_split; auto; lia|now rewrite Up, Z.pow_1_l by lia].
  - intros E. apply Other. rewrite <- Uq. revert E. apply cong_factor, Z.divide_factor_l.
Qed.
