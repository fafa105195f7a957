(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** Counters that lie side by side in one number add up without carrying, and can be read back. *)
From Coq Require Import Lia.
From Evote Require Import Definitions.

Section Counters.
  Variables (b : nat) (q : Z) (i : nat) (f : figure).   (* we follow one figure f of one question i *)

  Lemma counter_shift k : digit b (S k) = 2 ^ b * digit b k.
  Proof. unfold digit. rewrite Nat2Z.inj_succ. apply Z.pow_succ_r. lia. Qed.

  (* x has one digit from 0 to W for each label, and those that count the figure add up to t. *)
  Fixpoint shows W labels x t : Prop :=
    match labels with
    | [] => x = 0 /\ t = 0
    | l :: labels => exists d y u, 0 <= d <= W /\ shows W labels y u /\ x = d + 2 ^ b * y /\ t = Z.b2z (has_label i f l) * d + u
    end.

  Lemma shows_zero labels : shows 0 labels 0 0.
  Proof. induction labels; cbn; [easy|]. exists 0, 0, 0. repeat split; trivial; lia. Qed.

  Lemma shows_add w W labels : 0 <= w -> forall x t x' t',
    shows 1 labels x t -> shows W labels x' t' -> shows (w + W) labels (w * x + x') (w * t + t').
  Proof.
    intros Hw. induction labels as [|l labels IH]; cbn; intros x t x' t'; [lia|].
    intros (d & y & u & Hd & H & -> & ->) (d' & y' & u' & Hd' & H' & -> & ->).
    exists (w * d + d'), (w * y + y'), (w * u + u'). split; [nia|]. repeat split; auto; ring.
  Qed.

  Lemma shows_app W low high x' t' : shows W high x' t' -> forall x t,
    shows W low x t -> shows W (low ++ high) (x + digit b (length low) * x') (t + t').
  Proof.
    intros H'. induction low as [|l low IH]; cbn [shows app length]; intros x t.
    - intros [-> ->]. change (digit b 0) with 1. now rewrite Z.mul_1_l.
    - intros (d & y & u & Hd & H & -> & ->). exists d, (y + digit b (length low) * x'), (u + t').
      rewrite counter_shift. split; trivial. repeat split; auto; ring.
  Qed.

  (* Below M, nothing carries. *)
  Lemma shows_read W labels : W < 2 ^ b -> forall x t,
    shows W labels x t -> 0 <= x < digit b (length labels) /\ read b i f labels x = t.
  Proof.
    intros HW. induction labels as [|l labels IH]; cbn [shows read length]; intros x t.
    - change (digit b 0) with 1. lia.
    - intros (d & y & u & Hd & H & -> & ->). apply IH in H as [Hy <-]. clear IH.
      rewrite counter_shift. set (M := 2 ^ b) in *. clearbody M. split; [nia|].
      now rewrite <- (Z.mod_unique_pos (d + M * y) M y d), <- (Z.div_unique_pos (d + M * y) M y d) by lia.
  Qed.

  (* The same for several blocks or sums, whose forms have the values v modulo q. *)
  Fixpoint all_show W (v : form -> Z) sums t : Prop :=
    match sums with
    | [] => t = 0
    | s :: sums => exists x u r, shows W (snd s) x u /\ (q | v (fst s) - x) /\ all_show W v sums r /\ t = u + r
    end.

  Lemma all_show_zero sums : all_show 0 (fun _ => 0) sums 0.
  Proof. induction sums; cbn; [easy|]. exists 0, 0, 0. auto using shows_zero, Z.divide_0_r. Qed.

  Lemma all_show_add w W v v' sums : 0 <= w -> forall t t',
    all_show 1 v sums t -> all_show W v' sums t' -> all_show (w + W) (fun s => w * v s + v' s) sums (w * t + t').
  Proof.
    intros Hw. induction sums as [|s sums IH]; cbn; intros t t'; [lia|].
    intros (x & u & r & H & [k E] & Hr & ->) (x' & u' & r' & H' & [k' E'] & Hr' & ->).
    exists (w * x + x'), (w * u + u'), (w * r + r'). repeat split; auto using shows_add; [|ring].
    exists (w * k + k'). apply Z.sub_move_r in E, E'. rewrite E, E'. ring.
  Qed.

  Lemma all_show_app W v low high t' : all_show W v high t' -> forall t,
    all_show W v low t -> all_show W v (low ++ high) (t + t').
  Proof.
    intros H'. induction low as [|s low IH]; cbn; intros t; [now intros ->|].
    intros (x & u & r & H & E & Hr & ->). exists x, u, (r + t'). repeat split; auto. ring.
  Qed.

  (* Two numbers below q that agree modulo q are equal: so the values modulo q give the figure. *)
  Lemma all_show_result W v sums : W < 2 ^ b -> Forall (fun s => digit b (length (snd s)) <= q) sums -> forall t,
    all_show W v sums t -> result b sums (map (fun s => v (fst s) mod q) sums) i f = t.
  Proof.
    intros HW. induction 1 as [|s sums Hs _ IH]; intros t; [now intros ->|].
    intros (x & u & r & H & [k E] & Hr & ->). apply shows_read in H as [Hx <-]; trivial.
    rewrite <- (IH r Hr). cbn [map]. now rewrite <- (Z.mod_unique_pos (v (fst s)) q k x) by lia.
  Qed.
End Counters.
