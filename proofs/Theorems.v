(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** What is proved, in the terms of Definitions.v. The proofs are in lemmas/, and need not be read.
    Theorems 1, 2 and 5 have two exceptions: a lucky ballot and, within [accepted], a lucky batch. That luck has probability
    at most 2^-256 for each query to a random oracle, and 2^-127 for each batch, is argued on paper.
    `./scripts/test.sh --tier proofs` checks that no theorem uses an axiom, and that real ballots meet the hypotheses of 1 to 5. *)
From Evote Require Import Definitions.
From Evote Require lemmas.AnyPlan lemmas.Batch lemmas.Certificate lemmas.Count lemmas.HonestBatch lemmas.ListCount
  lemmas.Plaintext lemmas.Ranking lemmas.Selection.

(** Theorem 1, the count of L lists. Unless a ballot is lucky, each holds M^j modulo q for an option j (0 is blank), and digit j
    of the opened number is the total weight of those that hold M^j. An encryption of option i holds no other option. *)
Theorem count_of_lists : forall pk q b L, let P := ballot_plan pk b [Lists L] in key pk q ->
  forall Bs m R, Forall (accepted pk P) Bs -> count_ok pk b [Lists L] Bs [(m, R)] = true ->
  Exists (lucky pk q P) Bs \/ exists js, Forall2 (fun B j => (j <= L)%nat /\ holds pk q (nth 0 (ciphertexts B) 1) (digit b j)) Bs js /\
    forall j, (m / digit b j) mod 2 ^ b = weight_for (Nat.eqb j) Bs js.
Proof. exact ListCount.list_count. Qed.
Theorem no_other_option : forall pk q b, key pk q -> forall i j alpha, (i < capacity pk b)%nat -> (j < capacity pk b)%nat ->
  0 <= alpha -> holds pk q (encrypt pk (digit b i) alpha) (digit b j) -> i = j.
Proof. exact ListCount.one_option. Qed.

(** Theorem 2, any plan. Unless one of them is lucky, accepted ballots make a form of every clause 0, and every
    opening is the weighted sum of what they hold. Both are true modulo q, whoever made the key. *)
Theorem any_plan : forall label pk q (P : plan label) Bs, key pk q -> Forall (accepted pk P) Bs ->
  Exists (lucky pk q P) Bs \/ exists ms, Forall2 (fun B m => plaintexts pk q B m /\ satisfies q m (clauses P)) Bs ms /\
    forall s bound m R, opens pk P Bs s bound m R = true -> (q | m - sum (map (fun '(B, mB) => weight B * value mB s) (combine Bs ms))).
Proof. exact AnyPlan.any_plan. Qed.

(** An encryption (KEY-1, so with alpha >= 0) holds its plaintext, and no other modulo q. *)
Theorem encryption_holds : forall pk q, key pk q -> forall m alpha m', 0 <= alpha -> holds pk q (encrypt pk m alpha) m' <-> (q | m - m').
Proof. exact @Plaintext.encryption_holds. Qed.

(** A ballot that satisfies its plan is never lucky. That a device's ballot does satisfy it, and holds the voter's
    answer, is only tested. *)
Theorem honest_is_not_lucky : forall label pk q, key pk q -> forall (P : plan label) B m,
  plaintexts pk q B m -> satisfies q m (clauses P) -> ~ lucky pk q P B.
Proof. exact @Selection.satisfies_not_lucky. Qed.

(** Theorem 3, rankings (RNK-3). Whatever satisfies the plan modulo q has the rows R_i of a weak order, and z is 1 exactly
    if all options tie. The first bound on D holds for up to 20 options, and the second if a row fits in a sum. *)
Theorem only_rankings_pass : forall (b before L : nat) q m, let D := digit b (stride b) in
  (0 < L)%nat -> L * (L * L + 2) < D -> D ^ L <= q -> m O = 1 -> satisfies q m (clauses (ranking_plan b before L)) ->
  exists rank z, (q | value m (made before (3 * L - 1)) - Z.b2z z) /\
    (forall i, (i < L)%nat -> (q | value m (made before (2 * L - 1 + i)) - sum (each L (fun j => Z.b2z (rank i <? rank j) * D ^ j)))) /\
    if z then forall j, (j < L)%nat -> rank j = 0 else lawful (Ranking L) (Ranked rank).
Proof. exact Ranking.ranking_table. Qed.

(** Theorem 4, batches (SEL-5). A batch that passes has only answered ballots, or is lucky. *)
Theorem batch_is_sound : forall label pk q (batch : list (plan label * ballot)) rho, key pk q -> sel5 pk batch rho = true ->
  lucky_batch pk batch \/ Forall (fun '(P, B) => answered pk q P B) batch.
Proof. exact Batch.batch_answered. Qed.

(** A batch that passes SEL-1 to SEL-3, and whose squared equations all hold without Lambda, is not lucky:
    it passes with any exponents in range. *)
Theorem batch_is_complete : forall label pk (batch : list (plan label * ballot)), key_ok pk = true ->
  (forall P B, In (P, B) batch -> sel123 pk P B = true /\ forall f v, In (f, v) (equations P B) ->
     power pk (power pk (power pk (root pk) (modulus pk)) (response v)) 2
     = power pk (product pk [commitment v; power pk (encrypted pk (bases pk B) f) (challenge v)]) 2) ->
  ~ lucky_batch pk batch /\ forall rho, (forall j i, 1 <= rho j i < 2 ^ 128) -> sel5 pk batch rho = true.
Proof. exact HonestBatch.honest_batch. Qed.

(** Theorem 5, the count of any contest. Unless a ballot is lucky, each holds a lawful answer to every question, and every
    figure is the total weight of the ballots whose answer counts for it. [ballots_ok] is how the checker accepts ballots.
    Beside its answer, a ballot may set counters that count nothing (QST-13); and it may strike out its whole list. *)
Theorem count_of_any_contest : forall pk q b Qs, let P := ballot_plan pk b Qs in key pk q ->
  forall Bs openings, Forall (accepted pk P) Bs -> count_ok pk b Qs Bs openings = true ->
  Exists (lucky pk q P) Bs \/ exists votes, Forall2 (answers pk b Qs q) Bs votes /\ forall i f, has_figure Qs i f ->
    result b (blocks P) (map fst openings) i f = weight_for (fun As => counts_for (nth i As Blank) f) Bs votes.
Proof. exact Count.any_count. Qed.
Theorem checked_ballots_are_accepted : forall pk b Qs Bs exponents, let P := ballot_plan pk b Qs in
  ballots_ok pk b Qs Bs exponents = true -> exponents = None \/ ~ lucky_batch pk (map (pair P) Bs) -> Forall (accepted pk P) Bs.
Proof. exact Count.ballots_accepted. Qed.

(** Theorem 6, the certificate. Let n have at least 1024 bits, and pass MOD-1, MOD-2 and MOD-4.
    Unless it is as MOD claims, at most one gamma in 2^20 can pass MOD-7, or at most one y in 2
    can pass MOD-8. That 8 and 128 hashed values then pass with probability at most 2^-128, for each n that its maker tries,
    is argued on paper. MOD-3 is not needed here: it makes the search for nu end. *)
Theorem certificate_gives_key : forall pk primes nu, let n := modulus pk in
  Forall prime primes -> n = fold_right Z.mul 1 primes ->                         (* the factors of n, with repetitions *)
  key_ok pk = true -> 1024 <= bits pk ->                                          (* MOD-1, KEY-1 *)
  In nu (units n) -> jacobi nu primes = -1 -> nu ^ ((n - 1) / 2) mod n <> n - 1 ->   (* MOD-2 *)
  Forall (fun p => 2 ^ 20 <= p) primes ->                                         (* MOD-4 *)
  more_than_one_in (2 ^ 20) (units n) (has_root n n) ->                           (* MOD-7 *)
  more_than_one_in 2 (filter (fun y => jacobi y primes =? 1) (units n)) (square_up_to_sign n) ->   (* MOD-8 *)
  exists p q, certified n p q /\ key pk q.
Proof. exact Certificate.certified_key. Qed.
