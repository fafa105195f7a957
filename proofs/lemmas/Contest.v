(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** From the plans of the questions to the plan of a contest: a solution answers every question, and its sums show the answers. *)
From Coq Require Import Lia.
From Evote Require Import Definitions lemmas.Blocks lemmas.Forms lemmas.Counters.
From Evote Require lemmas.Marks lemmas.OneMark lemmas.Ranking.

Lemma every_question_sound Q : sound Q.
Proof.
  destruct Q; auto using Marks.lists_sound, OneMark.one_mark_sound, Marks.marks_sound, Ranking.ranking_sound, Marks.judgment_sound.
Qed.

Section Contest.
  Variables (b room : nat) (q : Z) (m : nat -> Z).
  Notation show i f := (all_show b q i f 1 (value m)).

  (* The counters of question j count for the figures of that question only. *)
  Lemma block_shows i j f ds : Forall (fun d => 0 <= d <= 1) ds -> forall labels, length ds = length labels ->
    shows b i f 1 (map (option_map (pair j)) labels) (pack b ds) (if (i =? j)%nat then labelled f labels ds else 0).
  Proof.
    induction 1 as [|d ds Hd _ IH]; intros [|l labels] [=]; [now destruct (i =? j)%nat|].
    exists d, (pack b ds). eexists. split; trivial. repeat split; [now apply IH|].
    unfold labelled, sum. destruct l as [g|]; cbn -[Z.mul]; [destruct (figure_beq f g)|];
      destruct (i =? j)%nat; cbn -[Z.mul]; ring.
  Qed.

  Lemma question_shows i j f bs dss : Forall2 (block_holds b q m) bs dss ->
    show i f (map (fun s => (fst s, map (option_map (pair j)) (snd s))) bs)
      (if (i =? j)%nat then labelled f (concat (map snd bs)) (concat dss) else 0).
  Proof.
    induction 1 as [|s ds bs dss (Hl & Hd & E) _ IH]; [now destruct (i =? j)%nat|].
    exists (pack b ds). do 2 eexists. repeat split; [now apply block_shows|exact E|exact IH|].
    destruct (i =? j)%nat; trivial. now apply labelled_app.
  Qed.

  (* Packing moves counters and changes none. *)
  Lemma packed_shows i f more : forall s t, show i f (s :: more) t -> show i f (packed b room s more) t.
  Proof.
    induction more as [|[g labels] more IH]; intros s t; trivial.
    intros (x & u & r & H & E & Hr & ->). cbn [packed]. destruct (room <? _)%nat.
    - exists x, u, r. repeat split; trivial. now apply IH.
    - destruct E as [k E], Hr as (x' & u' & r' & H' & [k' E'] & Hr & ->). apply IH.
      exists (x + digit b (length (snd s)) * x'), (u + u'), r'. cbn [fst snd] in *.
      repeat split; [now apply shows_app| |exact Hr|ring].
      exists (k + digit b (length (snd s)) * k'). apply Z.sub_move_r in E, E'.
      rewrite value_app, value_times, E, E'. ring.
  Qed.

  Hypotheses (Hb : (1 <= b)%nat) (Hroom : (1 <= room)%nat) (Hfits : digit b room < q) (Hq : 1024 < q) (Hm : m O = 1).

  Lemma joined_sound Qs : forallb (question_ok b room) Qs = true -> forall before j,
    satisfies q m (clauses (joined b room before j Qs)) ->
    exists As, Forall2 lawful Qs As /\ (forall i f, (i < j)%nat -> show i f (blocks (joined b room before j Qs)) 0) /\
      forall i f, has_figure Qs i f -> show (j + i) f (blocks (joined b room before j Qs)) (Z.b2z (counts_for (nth i As Blank) f)).
  Proof.
    induction Qs as [|Q Qs IH]; cbn [forallb joined clauses blocks]; intros Hok before j Hsat.
    { exists []. repeat split; trivial. now intros [|i] f. }
    apply andb_prop in Hok as [HQ Hok]. apply Forall_app in Hsat as [Hfirst Hrest].
    destruct (every_question_sound Q b room before q m) as (A & dss & HA & Hblocks & Hfigures); trivial.
    destruct (IH Hok _ _ Hrest) as (As & HAs & Hearlier & Hlater). clear IH.
    assert (Hhere := fun i f => question_shows i j f _ _ Hblocks).
    exists (A :: As). repeat split; [now constructor|intros i f Hi|intros [|i] f Hf; cbn [nth]].
    - specialize (Hhere i f). rewrite (proj2 (Nat.eqb_neq _ _)) in Hhere by lia.
      apply all_show_app with (t := 0) (t' := 0); auto.
    - specialize (Hhere j f). rewrite Nat.eqb_refl, Hfigures in Hhere by exact Hf.
      rewrite Nat.add_0_r, <- Z.add_0_r. apply all_show_app; auto.
    - specialize (Hhere (S j + i)%nat f). rewrite (proj2 (Nat.eqb_neq _ _)) in Hhere by lia.
      rewrite <- Nat.add_succ_comm, <- Z.add_0_l. apply all_show_app; auto.
  Qed.

  Lemma contest_sound Qs : forallb (question_ok b room) Qs = true -> satisfies q m (clauses (contest_plan b room Qs)) ->
    exists As, Forall2 lawful Qs As /\
      forall i f, has_figure Qs i f -> show i f (blocks (contest_plan b room Qs)) (Z.b2z (counts_for (nth i As Blank) f)).
  Proof.
    intros Hok Hsat. destruct (joined_sound Qs Hok _ _ Hsat) as (As & HAs & _ & H).
    exists As. split; trivial. intros i f Hf. specialize (H i f Hf). unfold contest_plan. cbn [blocks].
    destruct (blocks _); trivial. now apply packed_shows.
  Qed.
End Contest.
