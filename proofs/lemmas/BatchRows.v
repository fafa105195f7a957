(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** The parts of SEL-5 by name, and sums over numbered lists. *)
From Coq Require Import Lia.
From Evote Require Import Definitions.

Lemma numbered_in {A} (l : list A) i x : In (i, x) (numbered l) -> In x l.
Proof. apply in_combine_r. Qed.

Lemma in_numbered {A} (l : list A) x : In x l -> exists i, In (i, x) (numbered l).
Proof.
  unfold numbered. generalize O. induction l as [|y l IH]; intros s []; simpl.
  - subst. eauto.
  - destruct (IH (S s)); eauto.
Qed.

(* Two sums whose terms differ at one number only differ as those terms do. *)
Lemma sums_differ_at {A} (l : list A) i x (f g : nat * A -> Z) : In (i, x) (numbered l) ->
  (forall k y, k <> i -> f (k, y) = g (k, y)) ->
  sum (map f (numbered l)) - sum (map g (numbered l)) = f (i, x) - g (i, x).
Proof.
  intros I same. revert I. unfold numbered. generalize O. induction l as [|y l IH]; intros s; simpl; [tauto|].
  intros [[= -> ->]|I].
  - rewrite (map_ext_in f g); [lia|]. intros [k y] J%in_combine_l%in_seq. apply same. lia.
  - rewrite <- (IH _ I), (same s); [lia|]. apply in_combine_l, in_seq in I. lia.
Qed.

Lemma sum_nonnegative {A} (f : A -> Z) l : (forall x, In x l -> 0 <= f x) -> 0 <= sum (map f l).
Proof. induction l; simpl; intros; [lia|]. apply Z.add_nonneg_nonneg; auto. Qed.

(* A row is one ballot's equations, each with its exponent. *)
Notation row := (list (Z * (form * move))).
Definition row_of {label} (rho : nat -> Z) (P : plan label) B : row :=
  map (fun '(i, fv) => (rho i, fv)) (numbered (equations P B)).
Definition rows_of {label} (batch : list (plan label * ballot)) rho :=
  map (fun '(j, (P, B)) => (B, row_of (rho j) P B)) (numbered batch).
Definition row_response (l : row) := sum (map (fun '(r, (_, v)) => r * response v) l).
Definition row_form (l : row) : form := flat_map (fun '(r, (f, v)) => times (r * challenge v) f) l.
Definition row_commitments pk (l : row) := map (fun '(r, (_, v)) => power pk (commitment v) r) l.
Definition row_factor pk '(B, l) := product pk (encrypted pk (bases pk B) (row_form l) :: row_commitments pk l).
Definition batch_response (rows : list (ballot * row)) := sum (map (fun '(_, l) => row_response l) rows).

Lemma sel5_spec {label} pk (batch : list (plan label * ballot)) rho : sel5 pk batch rho = true <->
  (forall P B, In (P, B) batch -> sel123 pk P B = true) /\
  (forall B l r fv, In (B, l) (rows_of batch rho) -> In (r, fv) l -> 1 <= r < 2 ^ 128) /\
  power pk (power pk (power pk (root pk) (modulus pk)) (batch_response (rows_of batch rho))) 2
  = power pk (product pk (map (row_factor pk) (rows_of batch rho))) 2.
Proof.
  unfold sel5. rewrite !andb_true_iff, !forallb_forall, Z.eqb_eq. unfold within. split.
  - intros [[[_ ballots] ranges] E]. split; [intros P B; apply (ballots (P, B))|]. split; [|exact E].
    intros B l r fv I%ranges J. rewrite forallb_forall in I. apply I, andb_prop in J. now rewrite Z.leb_le, Z.ltb_lt in J.
  - intros (ballots & ranges & E). split; [|exact E]. repeat split; [intros []; auto|].
    intros [B l] I. apply forallb_forall. intros [r fv] J. rewrite andb_true_iff, Z.leb_le, Z.ltb_lt. eauto.
Qed.

Lemma rows_in {label} (batch : list (plan label * ballot)) rho B l : In (B, l) (rows_of batch rho) ->
  exists P, In (P, B) batch /\ forall r fv, In (r, fv) l -> In fv (equations P B) /\ exists j i, r = rho j i.
Proof.
  intros ([j [P B']] & [= -> <-] & I%numbered_in)%in_map_iff. exists P. split; trivial.
  intros r fv ([i fv'] & [= <- ->] & J%numbered_in)%in_map_iff. eauto.
Qed.
