(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Theorem 4. Decrypted modulo q, SEL-5 says that the sum of rho * ([a] + e [F]) is 0. If one of these
    errors is not 0, then the other exponents determine its exponent, because q is a prime above 2^128. *)
From Coq Require Import Lia.
From Evote Require Import Definitions lemmas.Forms lemmas.Plaintext lemmas.BatchRows.

Lemma all_or_one {A} (good bad : A -> Prop) l : (forall x, In x l -> good x \/ bad x) ->
  Forall good l \/ exists x, In x l /\ bad x.
Proof.
  induction l as [|x l IH]; simpl; intros cases; auto.
  destruct (cases x), IH as [|(y & ? & ?)]; eauto.
Qed.

Lemma equation_move_ok {label} pk (P : plan label) B f v : sel123 pk P B = true -> In (f, v) (equations P B) -> move_ok pk v.
Proof. intros (_ & _ & _ & moves & _)%sel123_spec I%in_combine_r. rewrite Forall_forall in moves. auto. Qed.

Lemma bases_are_units {label} pk (P : plan label) B : sel123 pk P B = true -> forallb (is_unit pk) (bases pk B) = true.
Proof. now intros (_ & _ & units & _)%sel123_spec. Qed.

Section Decrypted.
  Context {label : Type} {pk : public_key} {q : Z} (K : key pk q).
  Variables (batch : list (plan label * ballot)) (D : Z -> Z).
  Hypothesis decrypts : forall x, is_unit pk x = true -> holds pk q x (D x).

  Definition decrypted B k := nth k (1 :: map D (ciphertexts B)) 0.
  Definition error B '(f, v) := D (commitment v) + challenge v * value (decrypted B) f.
  Definition row_error '((B, l) : ballot * row) := sum (map (fun '(r, fv) => r * error B fv) l).

  Lemma decrypted_plaintexts B : forallb (is_unit pk) (bases pk B) = true -> plaintexts pk q B (decrypted B).
  Proof.
    intros units. split; trivial. intros [|k].
    - destruct (plaintexts_exist K B units) as (m & one & held). specialize (held O). now rewrite one in held.
    - apply andb_prop in units as [_ units]. unfold decrypted, bases. cbn [nth]. revert k.
      induction (ciphertexts B) as [|c cs IH]; [intros []; apply (holds_one K)|].
      apply andb_prop in units as []. intros []; simpl; auto.
  Qed.

  Lemma no_error_answered (P : plan label) B : sel123 pk P B = true ->
    Forall (fun fv => (q | error B fv)) (equations P B) -> answered pk q P B.
  Proof.
    intros ok zero. split; trivial. exists (decrypted B). split; [eapply decrypted_plaintexts, bases_are_units, ok|].
    rewrite Forall_forall in *. intros [f v] I. apply (holds_congruent K _ (D (commitment v))).
    - apply decrypts, (equation_move_ok _ _ _ _ _ ok I).
    - rewrite Z.mul_opp_l, Z.sub_opp_r. apply (zero _ I).
  Qed.

  Lemma row_error_split B l :
    row_error (B, l) = value (decrypted B) (row_form l) + sum (map (fun '(r, (_, v)) => r * D (commitment v)) l).
  Proof. induction l as [|[r [f v]] l IH]; trivial. simpl in *. rewrite value_app, value_times, IH. ring. Qed.

  Lemma row_holds B l : forallb (is_unit pk) (bases pk B) = true ->
    (forall r f v, In (r, (f, v)) l -> 0 <= r /\ move_ok pk v) -> holds pk q (row_factor pk (B, l)) (row_error (B, l)).
  Proof.
    intros units ok. rewrite row_error_split. apply (holds_cons K).
    - apply (holds_encrypted K); trivial. now apply decrypted_plaintexts.
    - apply (holds_product K). intros [r [f v]] (? & ? & _)%ok. apply (holds_power K); auto.
  Qed.

  Lemma rows_ok rho B l : sel5 pk batch rho = true -> In (B, l) (rows_of batch rho) ->
    forallb (is_unit pk) (bases pk B) = true /\ forall r f v, In (r, (f, v)) l -> 0 <= r /\ move_ok pk v.
  Proof.
    intros (ballots & ranges & _)%sel5_spec I. destruct (rows_in _ _ _ _ I) as (P & ok%ballots & inside).
    split; [eapply bases_are_units, ok|]. intros r f v J. split; [specialize (ranges _ _ _ _ I J); lia|].
    eapply equation_move_ok, inside; eassumption.
  Qed.

  (* The left side of SEL-5 holds 0, and the right side twice this sum. *)
  Lemma errors_cancel rho : sel5 pk batch rho = true -> (q | sum (map row_error (rows_of batch rho))).
  Proof.
    intros pass. pose proof (fun B l => rows_ok rho B l pass) as ok. apply sel5_spec in pass as (_ & _ & E).
    apply (cancel_small K 2); [pose proof (key_large K); lia|]. rewrite <- Z.sub_0_r.
    apply (holds_unique K (power pk (product pk (map (row_factor pk) (rows_of batch rho))) 2)).
    - apply (holds_power K); [lia|]. apply (holds_product K). intros [B l] []%ok. now apply row_holds.
    - rewrite <- E. apply (holds_power K _ 0 2); [lia|]. apply (holds_mask K), sum_nonnegative.
      intros [B l] [_ moves]%ok. apply sum_nonnegative. intros [r [f v]] (? & _ & _ & ? & _)%moves.
      now apply Z.mul_nonneg_nonneg.
  Qed.

  Section Position.
    Variables (j i : nat) (P : plan label) (B : ballot) (fv : form * move).
    Hypotheses (at_j : In (j, (P, B)) (numbered batch)) (at_i : In (i, fv) (numbered (equations P B))).

    Lemma exponent_range rho : sel5 pk batch rho = true -> 1 <= rho j i < 2 ^ 128.
    Proof.
      intros (_ & ranges & _)%sel5_spec. apply (ranges B (row_of (rho j) P B) _ fv); apply in_map_iff.
      - now exists (j, (P, B)).
      - now exists (i, fv).
    Qed.

    Lemma one_exponent_changed rho rho' : (forall j' i', (j', i') <> (j, i) -> rho j' i' = rho' j' i') ->
      sum (map row_error (rows_of batch rho)) - sum (map row_error (rows_of batch rho')) = (rho j i - rho' j i) * error B fv.
    Proof.
      intros same. unfold rows_of, row_of. rewrite !map_map, (sums_differ_at _ _ _ _ _ at_j).
      - cbn [row_error]. rewrite !map_map, (sums_differ_at _ _ _ _ _ at_i); [ring|]. intros. rewrite same; congruence.
      - intros k [] other. do 2 f_equal. apply map_ext. intros []. rewrite same; congruence.
    Qed.

    Lemma error_lucky : ~ (q | error B fv) -> lucky_batch pk batch.
    Proof.
      intros wrong. exists j, i. intros rho rho' same pass pass'.
      pose proof (Z.divide_sub_r _ _ _ (errors_cancel _ pass) (errors_cancel _ pass')) as divides.
      rewrite (one_exponent_changed _ _ same) in divides. apply (prime_mult _ (key_prime K)) in divides as [divides|]; [|tauto].
      apply exponent_range in pass, pass'. pose proof (key_large K). pose proof (Zdivide_bounds _ _ divides). lia.
    Qed.
  End Position.
End Decrypted.

Theorem batch_answered label pk q (batch : list (plan label * ballot)) rho : key pk q -> sel5 pk batch rho = true ->
  lucky_batch pk batch \/ Forall (fun '(P, B) => answered pk q P B) batch.
Proof.
  intros K (ballots & _)%sel5_spec. destruct (decryption K) as [D decrypts].
  destruct (all_or_one (fun '(P, B) => answered pk q P B) (fun _ => lucky_batch pk batch) batch) as [|(_ & _ & ?)]; auto.
  intros [P B] I.
  destruct (all_or_one (fun fv => (q | error D B fv)) (fun fv => ~ (q | error D B fv)) (equations P B)) as [|(fv & J & wrong)].
  - intros fv _. destruct (Zdivide_dec q (error D B fv)); auto.
  - left. apply (no_error_answered K D); auto.
  - right. apply in_numbered in I as [j I], J as [i J]. exact (error_lucky K batch D decrypts j i P B fv I J wrong).
Qed.
