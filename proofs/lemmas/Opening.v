(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** An opening gives the weighted sum of what the ballots hold, modulo q. *)
From Evote Require Export lemmas.Plaintext.

Definition weighted (l : list (ballot * (nat -> Z))) k := sum (map (fun '(B, m) => weight B * m k) l).

Lemma value_weighted l s : value (weighted l) s = sum (map (fun '(B, m) => weight B * value m s) l).
Proof.
  induction s as [|[k x] s IH]; [change (value (weighted l) []) with 0 | rewrite value_cons, IH; clear IH; unfold weighted];
    (induction l as [|[B m] l IH]; cbn [map]; [cbn; lia|]); rewrite !sum_cons, <- IH, ?value_cons; [cbn|]; lia.
Qed.

Section Opening.
  Context {label : Type} {pk : public_key} {q : Z} (K : key pk q) (P : plan label).

  Lemma products_hold Bs ms k : Forall2 (plaintexts pk q) Bs ms ->
    Forall (fun B => 1 <= weight B) Bs -> Forall (fun B => length (ciphertexts B) = size P) Bs ->
    holds pk q (nth k (products pk P Bs) 1) (weighted (combine Bs ms) k).
  Proof.
    intros M W L. unfold products. destruct (le_lt_dec (S (size P)) k) as [Beyond|Inside].
    - (* No ballot has this ciphertext: all of them hold 0 there. *)
      rewrite nth_overflow by now rewrite each_length. clear W.
      induction M as [|B m Bs ms [_ M] _ IH]; [apply (holds_one K)|]. apply Forall_cons_iff in L as [L Ls].
      apply (holds_times K 1 1); [|now apply IH]. specialize (M k). rewrite nth_overflow in M by (cbn [bases length]; lia).
      destruct (holds_unique K _ _ _ M (holds_one K)) as [t ->%Z.sub_move_r].
      apply (holds_congruent K _ _ _ (holds_one K)). exists (- weight B * t). ring.
    - set (column := fun k : nat => product _ _). rewrite (nth_indep _ 1 (column O)) by now rewrite each_length.
      unfold each. rewrite map_nth, seq_nth by easy. subst column. clear L.
      induction M as [|B m Bs ms [_ M] _ IH]; [apply (holds_one K)|]. apply Forall_cons_iff in W as [W Ws].
      apply (holds_cons K); [apply (holds_power K); [lia | apply M] | now apply IH].
  Qed.

  Lemma opening Bs ms s bound m R : Forall2 (plaintexts pk q) Bs ms -> Forall (fun B => length (ciphertexts B) = size P) Bs ->
    opens pk P Bs s bound m R = true -> (q | m - sum (map (fun '(B, mB) => weight B * value mB s) (combine Bs ms))).
  Proof.
    intros M L Op. destruct (opens_ranges _ _ _ _ _ _ _ Op) as [W _]. unfold opens in Op. rewrite !andb_true_iff in Op.
    destruct Op as [[[[_ U] [_ UR]] E%Z.eqb_eq] _]. rewrite <- value_weighted, <- (Z.add_0_r m).
    apply (holds_unique K _ _ _ (holds_pair K _ _ _ _ (holds_message K m) (holds_nth_power K R UR))). rewrite E.
    apply (holds_encrypted K _ _ _ U). intros k. now apply products_hold.
  Qed.
End Opening.
