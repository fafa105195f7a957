(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Theorem 2, for ballots that were verified singly or in batches. *)
From Evote Require Import lemmas.Selection lemmas.Opening.
From Evote Require lemmas.Batch.

Lemma accepted_answered {label pk q} (K : key pk q) (P : plan label) B : accepted pk P B -> answered pk q P B.
Proof.
  intros [S|(batch & rho & I & S & NoLuck)]; [apply (sel4_answered K), S|].
  destruct (@Batch.batch_answered label pk q batch rho K S) as [Luck|All]; [contradiction|].
  rewrite Forall_forall in All. exact (All _ I).
Qed.

Lemma some_or_all {A B} (L : A -> Prop) (R : A -> B -> Prop) xs :
  Forall (fun x => L x \/ exists y, R x y) xs -> Exists L xs \/ exists ys, Forall2 R xs ys.
Proof. induction 1 as [|x xs [?|[y ?]] _ [?|[ys ?]]]; eauto. Qed.

Lemma any_plan label pk q (P : plan label) Bs : key pk q -> Forall (accepted pk P) Bs ->
  Exists (lucky pk q P) Bs \/ exists ms, Forall2 (fun B m => plaintexts pk q B m /\ satisfies q m (clauses P)) Bs ms /\
    forall s bound m R, opens pk P Bs s bound m R = true ->
      (q | m - sum (map (fun '(B, mB) => weight B * value mB s) (combine Bs ms))).
Proof.
  intros K A. apply (Forall_impl _ (accepted_answered K P)) in A.
  destruct (some_or_all _ _ _ (Forall_impl _ (lucky_or_satisfies K P) A)) as [Luck|[ms M]]; [now left | right].
  exists ms. split; [exact M|]. intros s bound m R. apply (opening K).
  - clear A. induction M as [|B mB Bs ms [? _]]; auto.
  - revert A. apply Forall_impl. intros B [[L _]%sel123_spec _]. exact L.
Qed.
