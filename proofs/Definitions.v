(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** The rules of spec, as functions that run, and the notions in which Theorems.v speaks of them.
    Extracted, they are the count checker. Its caller supplies b, the questions and all ballots of one group of units, runs
    [key_ok], [ballots_ok] and [count_ok], and compares the published counts with every digit of the openings (RES-2).
    PAR-1 and MOD must be checked elsewhere: without MOD, a count that passes can be wrong.
    Not modelled: encodings and widths, the note of QST-13, BAL, SUM-2, SUM-3, DEC, SHR,
    RES-3, RES-4 and seats. Where a check asks less than its rule, a comment says so; the theorems then hold for the rule too. *)
From Coq Require Export ZArith Znumtheory Zpow_facts List Bool.
Export ListNotations.
Open Scope Z_scope.
Coercion Z.of_nat : nat >-> Z.

Definition sum := fold_right Z.add 0.
Definition each {A} (k : nat) (f : nat -> A) := map f (seq 0 k).                  (* [f 0; ...; f (k - 1)] *)
Definition ceiling (x y : nat) := ((x + y - 1) / y)%nat.

(** * 1. Questions and their lawful answers (questions.md, rankings.md). Options, names and grades count from 0. *)
(* A question with least = most = 1 is OneMark. Any question without options (QST-9) is OneMark 0 true []. *)
Inductive question :=
| Lists (lists : nat)
| OneMark (options : nat) (blank : bool) (names : list nat)    (* names: each list's length; [] without strike-outs *)
| Marks (options least most : nat) (blank : bool)
| Ranking (options : nat)
| Judgment (options grades : nat).
Inductive answer :=
| Blank | Chosen (option : nat) (struck : nat -> bool) | Marked (marked : nat -> bool)
| Ranked (rank : nat -> Z) | Graded (grade : nat -> nat).

(* QST-8, except that a list may have every name struck out: only the voter's device makes that blank.
   And RNK-2, with unranked options last and ungraded ones worst. *)
Definition lawful (Q : question) (A : answer) : Prop :=
  match Q, A with
  | (OneMark _ blank _ | Marks _ _ _ blank), Blank => blank = true
  | _, Blank => True
  | Lists L, Chosen o struck => (o < L)%nat /\ forall j, struck j = false
  | OneMark L _ names, Chosen o struck => (o < L)%nat /\ forall j, struck j = true -> (j < nth o names 0)%nat
  | Marks L least most _, Marked marked => least <= sum (each L (fun o => Z.b2z (marked o))) <= most
  | Ranking L, Ranked rank => exists i j, (i < L)%nat /\ (j < L)%nat /\ rank i < rank j
  | Judgment L G, Graded grade => forall i, (i < L)%nat -> (grade i < G)%nat
  | _, _ => False
  end.

(* The figures of a result, and whether an answer counts for one. *)
Inductive figure := Blanks | Votes (o : nat) | StrikeOuts (o name : nat) | Above (i j : nat) | Grade (o g : nat).
Scheme Equality for figure.
Definition counts_for (A : answer) (f : figure) : bool :=
  match A, f with
  | Blank, Blanks => true
  | Chosen o _, Votes i => (i =? o)%nat
  | Chosen o struck, StrikeOuts i name => (i =? o)%nat && struck name
  | Marked marked, Votes i => marked i
  | Ranked rank, Above i j => rank i <? rank j
  | Graded grade, Grade i g => (grade i =? g)%nat
  | _, _ => false
  end.
Definition figures (Q : question) : list figure := Blanks ::
  match Q with
  | Lists L | Marks L _ _ _ => each L Votes
  | OneMark L _ names => each L Votes ++ concat (each L (fun o => each (nth o names O) (StrikeOuts o)))
  | Ranking L => concat (each L (fun i => each L (Above i)))
  | Judgment L G => concat (each L (fun o => each G (Grade o)))
  end.

(** * 2. The ballot plan (questions.md). In each clause, one form must be 0. *)
Definition form := list (nat * Z).                    (* (k, x): x times what ciphertext k holds; number 0 holds 1 *)
Definition const x : form := [(O, x)].
Definition times x (f : form) : form := map (fun '(k, y) => (k, x * y)) f.
Definition minus (f g : form) : form := f ++ times (-1) g.                        (* and ++ adds forms *)
Definition total k (f : nat -> form) : form := concat (each k f).
Definition one_of (made : form) := map (minus made).
Definition choose made base factors := one_of made (map (fun x => times x base) factors).
Definition value (m : nat -> Z) (f : form) := sum (map (fun '(k, x) => x * m k) f).
Definition satisfies q (m : nat -> Z) := Forall (Exists (fun f => (q | value m f))).

(* A block is a form, and what each of its counters counts, lowest first: None for nothing (QST-13). *)
Record plan (label : Type) := Plan { size : nat; clauses : list (list form); blocks : list (form * list (option label)) }.
Arguments Plan {_}. Arguments size {_}. Arguments clauses {_}. Arguments blocks {_}.

Section Question.
  Variables b room before : nat.                      (* bits of a counter; room, in counters; ciphertexts of earlier questions *)
  Definition digit (i : nat) := (2 ^ b) ^ i.                                      (* M^i *)
  Definition made i : form := [(S (before + i), 1)].                              (* this question's ciphertexts, from 0 *)
  Definition bit i base := choose (made i) base [0; 1].
  Definition at_place (blank : bool) i := Some (if blank then match i with O => Blanks | S o => Votes o end else Votes i).

  Definition list_plan L := Plan 1 [choose (made 0) (const 1) (each (S L) digit)] [(made 0, each (S L) (at_place true))].

  Definition place N := let r := Nat.sqrt_up N in                                 (* PLACE *)
    if (N <=? 16)%nat then [choose (made 0) (const 1) (each N digit)]
    else [choose (made 0) (const 1) (each (ceiling N r) (fun j => digit (min (j * r) (N - r)))); choose (made 1) (made 0) (each r digit)].
  Definition one_mark_plan L blank names :=
    let P := (Nat.b2n blank + L)%nat in let pages := ceiling P room in let E := ceiling P pages in
    let u := length (place E) in let y := made (u - 1) in let v := (u + (pages - 1))%nat in
    let rest s := minus y (total s (fun t => made (u + t))) in
    Plan (v + list_max names)
      (place E ++ each (pages - 1) (fun s => bit (u + s) (rest s)) ++ each (list_max names) (fun j => bit (v + j) y))
      (each pages (fun s => (if (S s <? pages)%nat then made (u + s) else rest s, each E (fun i => at_place blank (min (s * E + i) (P - 1)))))
       ++ each (list_max names) (fun j => (made (v + j), None :: each L (fun o => if (j <? nth o names O)%nat then Some (StrikeOuts o j) else None)))).

  Definition marks_plan (L least most : nat) blank :=
    let P := (Nat.b2n blank + L)%nat in
    let marks := total P (fun i => times (if blank && (i =? 0)%nat then Z.of_nat most else 1) (made i)) in
    Plan P (each P (fun i => bit i (const 1))
            ++ if blank || (0 <? least)%nat || (most <? L)%nat then [one_of marks (each (S most - least) (fun v => const (least + v)))] else [])
      (each P (fun i => (made i, [at_place blank i]))).

  Definition stride := ceiling 13 b.
  Definition ranking_plan L :=                                                    (* RNK-3; made t is place t *)
    let D i := const (digit (i * stride)) in
    let later t := total L (fun u => if (t <? u)%nat then made u else []) in
    let below t := if (S t <? L)%nat then made (2 * L - 2 - t) else [] in
    let row i := made (2 * L - 1 + i) in let blank := made (3 * L - 1) in
    Plan (3 * L)
      (each L (fun t => one_of (made t) (each L D)) ++ [[minus (total L made) (total L D)]]
       ++ rev (each (L - 1) (fun t => one_of (below t) [later t; below (S t)]))
       ++ each L (fun i => one_of (row i) (each L (fun t => below t ++ times (L * (i + 1)) (minus (made t) (D i)))))
       ++ [[minus (total L row) (total L below)]; bit (3 * L - 1) (const 1);
           each (L - 1) (fun t => minus (later t) (below t) ++ blank) ++ [minus (below O ++ const 1) blank]])
      (each L (fun i => (row i, concat (each L (fun j => (if (i =? j)%nat then None else Some (Above i j)) :: repeat None (stride - 1)))))
       ++ [(blank, [Some Blanks])]).

  Definition judgment_plan L G :=                                                 (* RNK-4 *)
    Plan (S L) (bit 0 (const 1) :: each L (fun o => choose (made (S o)) (minus (const 1) (made 0)) (each G digit)))
      ((made 0, [Some Blanks]) :: each L (fun o => (made (S o), each G (fun g => Some (Grade o g))))).

  Definition question_plan Q : plan figure :=
    match Q with
    | Lists L => list_plan L | OneMark L blank names => one_mark_plan L blank names
    | Marks L least most blank => marks_plan L least most blank | Ranking L => ranking_plan L | Judgment L G => judgment_plan L G
    end.

  (* Less than QST and RNK-1 ask of a manifest: only what the count needs. *)
  Definition question_ok Q := (
    match Q with
    | Lists L => S L <=? room                                                     (* PAR-4 *)
    | OneMark L blank names => (1 <=? Nat.b2n blank + L) && ((length names =? 0) || blank && (length names =? L) && (S L <=? room))
    | Marks L least most _ => (1 <=? most) && (most <=? L) && (L <=? 255)
    | Ranking L => (2 <=? L) && (L <=? 20) && (L * stride <=? room)
    | Judgment _ G => G <=? room
    end)%nat.
End Question.

(* A contest's questions are compiled in order. A counter's label becomes (number of its question, figure). *)
Fixpoint joined b room before (i : nat) Qs : plan (nat * figure) :=
  match Qs with
  | [] => Plan 0 [] []
  | Q :: Qs => let P := question_plan b room before Q in let rest := joined b room (before + size P)%nat (S i) Qs in
      Plan (size P + size rest) (clauses P ++ clauses rest) (map (fun s => (fst s, map (option_map (pair i)) (snd s))) (blocks P) ++ blocks rest)
  end.
(* "Sums": a block goes above the counters of the last sum s, or begins the next sum. *)
Fixpoint packed b room (s : form * list (option (nat * figure))) more :=
  match more with
  | [] => [s]
  | (f, labels) :: more => if (room <? length (snd s ++ labels))%nat then s :: packed b room (f, labels) more
                           else packed b room (fst s ++ times (digit b (length (snd s))) f, snd s ++ labels) more
  end.
Definition contest_plan b room Qs := let P := joined b room 0 0 Qs in             (* its blocks are the contest's sums *)
  Plan (size P) (clauses P) match blocks P with [] => [] | s :: more => packed b room s more end.

(** * 3. Ballots, sums and openings (selection.md, tally.md) *)
(* [root] stands for h of KEY-1, but may be any unit. [inverse] is a hint, checked by [is_unit]: a wrong one can only make
   a valid record fail. A ballot's [hash] is an input: the caller must compute it from statement and commitments (SEL-3). *)
Record public_key := PublicKey { bits : Z; modulus : Z; root : Z; inverse : Z -> Z }.
Record move := Move { commitment : Z; challenge : Z; response : Z }.              (* a, e and z of one form *)
Record ballot := Ballot { weight : Z; ciphertexts : list Z; proof : list (list move); hash : Z }.  (* clause by clause *)
Definition within low x high := (low <=? x) && (x <? high).
Definition numbered {A} (l : list A) := combine (seq 0 (length l)) l.
Definition multiple (f : form) k := value (fun j => Z.b2z (j =? k)%nat) f.        (* x_k *)
Definition Lambda := fold_right Z.lcm 1 (each 512 (fun i => 2 * i + 1)).          (* PAR-2 *)

Section Verifier.
  Context {label : Type} (pk : public_key).
  Implicit Types (P : plan label) (B : ballot).
  Notation n := (modulus pk).
  Definition is_unit x := within 1 x (n * n) && ((x * inverse pk x) mod (n * n) =? 1).
  Definition power x k := if k <? 0 then Zpow_mod (inverse pk x) (- k) (n * n) else Zpow_mod x k (n * n).
  Definition product := fold_right (fun x y => (x * y) mod (n * n)) 1.
  Definition key_ok := within (2 ^ (bits pk - 1)) n (2 ^ bits pk) && is_unit (root pk).   (* of MOD-1, only the length *)
  Definition encrypt m alpha := product [1 + m * n; power (power (root pk) n) alpha].     (* KEY-1 *)
  Definition bases B := 1 + n :: ciphertexts B.                                   (* c_0 = g, c_1, ..., c_K *)
  Definition encrypted cs f := product (each (length cs) (fun k => power (nth k cs 1) (multiple f k))).   (* F *)
  Definition equations P B := combine (concat (clauses P)) (concat (proof B)).

  Definition sel123 P B := let moves := concat (proof B) in true
    && (length (ciphertexts B) =? size P)%nat                                     (* SEL-1 ciphertexts *)
    && (if list_eq_dec Nat.eq_dec (map (@length _) (proof B)) (map (@length _) (clauses P)) then true else false)  (* SEL-1 moves *)
    && forallb is_unit (bases B)                                                  (* SEL-2 ciphertexts *)
    && forallb (fun v => is_unit (commitment v)) moves                            (* SEL-2 commitments *)
    && forallb (fun v => within 0 (challenge v) (2 ^ 256)) moves                  (* SEL-2 challenges *)
    && forallb (fun v => within 0 (response v) (2 ^ (bits pk / 2 + 384))) moves   (* SEL-2 responses *)
    && forallb (fun vs => sum (map challenge vs) mod 2 ^ 256 =? hash B) (proof B) (* SEL-3 *)
  .
  Definition sel4 P B := let H := power (root pk) n in
    forallb (fun '(f, v) =>
      let l := power (power H (response v)) 2 in
      let r := power (product [commitment v; power (encrypted (bases B) f) (challenge v)]) 2 in true
      && ((l =? r) || (power l Lambda =? power r Lambda))                         (* SEL-4 *)
    ) (equations P B).
  (* [rho j i] is the exponent of equation i of ballot j. The caller must draw them independently and uniformly, with 1 for 0,
     after the batch is fixed and never from the ballots. A batch may mix plans. One that fails is no verdict: SEL-4 is the rule. *)
  Definition sel5 (batch : list (plan label * ballot)) (rho : nat -> nat -> Z) :=
    let rows := map (fun '(j, (P, B)) => (B, map (fun '(i, fv) => (rho j i, fv)) (numbered (equations P B)))) (numbered batch) in
    let z := sum (map (fun '(_, row) => sum (map (fun '(r, (_, v)) => r * response v) row)) rows) in
    let factor '(B, row) := product (encrypted (bases B) (flat_map (fun '(r, (f, v)) => times (r * challenge v) f) row)
                                     :: map (fun '(r, (_, v)) => power (commitment v) r) row) in true
    && forallb (fun '(P, B) => sel123 P B) batch                                  (* SEL-5 ballots *)
    && forallb (fun '(_, row) => forallb (fun '(r, _) => within 1 r (2 ^ 128)) row) rows   (* SEL-5 exponents *)
    && (power (power (power (root pk) n) z) 2 =? power (product (map factor rows)) 2)      (* SEL-5 equation *)
  .
  (* SUM-1: P_0, ..., P_K. Then (m, R) opens the sum with the form s; [bound] is M to the number of its counters. *)
  Definition products P Bs := each (S (size P)) (fun k => product (map (fun B => power (nth k (bases B) 1) (weight B)) Bs)).
  Definition opens P Bs (s : form) bound m R := let Ps := products P Bs in true
    && forallb (fun B => within 1 (weight B) (2 ^ 53)) Bs                         (* SEL range of weights *)
    && forallb is_unit Ps                                                         (* SUM-1 hints *)
    && ((R <? n) && is_unit R)                                                    (* OPN-1 *)
    && (product [1 + m * n; power R n] =? encrypted Ps s)                         (* OPN-2 *)
    && within 0 m bound                                                           (* OPN-3 *)
  .

  (** What the theorems speak of; none of this runs. q is the larger prime factor of n, whoever knows it.
      [key] asks less than MOD certifies (Theorem 6), but excludes toy-512. *)
  Variable q : Z.
  Definition key := key_ok = true /\ 1024 <= bits pk /\ prime q /\ exists p, 0 < p < q /\ n = p * q.
  Definition holds x m := (q * q | x ^ (q - 1) - (1 - m * n)).                    (* Paillier decryption, modulo q *)
  Definition plaintexts B (m : nat -> Z) := m O = 1 /\ forall k, holds (nth k (bases B) 1) (m k).
  (* SEL-1 to SEL-3 hold, and [a] + e [F] = 0 modulo q in every equation. This asks less than SEL-4. *)
  Definition answered P B := sel123 P B = true /\
    exists m, plaintexts B m /\ Forall (fun '(f, v) => holds (commitment v) (- challenge v * value m f)) (equations P B).
  (* What is hashed leaves one challenge in 2^256 that can be answered, and the hash is that one. *)
  Definition lucky P B := answered P B /\ forall B', ciphertexts B' = ciphertexts B ->
    map (map commitment) (proof B') = map (map commitment) (proof B) -> answered P B' -> hash B' = hash B.
  (* It can pass only by luck: one exponent, fixed by the ballots, has at most one value that passes, whatever the others are. *)
  Definition lucky_batch batch := exists j i, forall rho rho', (forall j' i', (j', i') <> (j, i) -> rho j' i' = rho' j' i') ->
    sel5 batch rho = true -> sel5 batch rho' = true -> rho j i = rho' j i.
  (* By SEL-4, or in a batch that did not pass by luck. No verifier can test for luck. *)
  Definition accepted P B := sel123 P B && sel4 P B = true \/
    exists batch rho, In (P, B) batch /\ sel5 batch rho = true /\ ~ lucky_batch batch.
End Verifier.

(** * 4. The count of one contest in one group of counting units (tally.md) *)
(* Figure f of question i is the total of the digits that have its label, in the numbers ms that open the sums. *)
Definition has_label i f l := match l with Some (j, g) => (i =? j)%nat && figure_beq f g | None => false end.
Fixpoint read (b : nat) i f labels m :=
  match labels with [] => 0 | l :: labels => Z.b2z (has_label i f l) * (m mod 2 ^ b) + read b i f labels (m / 2 ^ b) end.
Definition result b (sums : list (form * _)) ms i f := sum (map (fun '(s, m) => read b i f (snd s) m) (combine sums ms)).
Definition has_figure Qs i f := In f (nth i (map figures Qs) []).

Section Count.
  Variables (pk : public_key) (b : nat) (Qs : list question).
  Definition capacity := Z.to_nat ((bits pk / 2 - 2) / b).                        (* counters in a sum; x / 0 is 0 *)
  Definition ballot_plan := contest_plan b capacity Qs.
  Definition ballots_ok Bs exponents := let P := ballot_plan in                   (* one by one, or as one batch *)
    match exponents with None => forallb (fun B => sel123 pk P B && sel4 pk P B) Bs | Some rho => sel5 pk (map (pair P) Bs) rho end.
  (* One opening (m, R) for each sum; of RES-1, only their number. For questions, PAR-4 follows from the packing, QST-4 and QST-6.
     OPN-4 and RNK-5 also check that the figures add up, and bound the strike-outs: the theorems hold without that. *)
  Definition count_ok Bs (openings : list (Z * Z)) := let P := ballot_plan in true
    && ((1 <=? capacity) && forallb (fun s => length (snd s) <=? capacity) (blocks P))%nat   (* PAR-4 *)
    && forallb (question_ok b capacity) Qs                                        (* QST questions *)
    && (sum (map weight Bs) <? 2 ^ b)                                             (* OPN-4 weight *)
    && (length openings =? length (blocks P))%nat                                 (* RES-1 *)
    && forallb (fun '(s, (m, R)) => opens pk P Bs (fst s) (digit b (length (snd s))) m R) (combine (blocks P) openings)   (* OPN of each sum *)
  .
  (* The answers As are lawful, and are what the ballot would show if it alone were decrypted, modulo q. *)
  Definition answers q B As := let sums := blocks ballot_plan in Forall2 lawful Qs As /\ exists m, plaintexts pk q B m /\
    forall i f, has_figure Qs i f -> result b sums (map (fun s => value m (fst s) mod q) sums) i f = Z.b2z (counts_for (nth i As Blank) f).
End Count.
(* The total weight of the ballots whose vote passes the test. *)
Definition weight_for {V} (test : V -> bool) Bs votes := sum (map (fun '(B, v) => weight B * Z.b2z (test v)) (combine Bs votes)).

(** * 5. The modulus certificate (keys.md). These notions go through every residue: they are for stating, not for running. *)
Definition units n := filter (fun x => Z.gcd x n =? 1) (each (Z.to_nat n) Z.of_nat).
Definition has_root e n y := existsb (fun x => x ^ e mod n =? y mod n) (units n).             (* MOD-6; MOD-7 with e = n *)
Definition square_up_to_sign n y := has_root 2 n y || has_root 2 n (n - y).                   (* MOD-8 *)
Definition legendre y p := if has_root 2 p y then 1 else -1.                                  (* for a unit y *)
Definition jacobi y primes := fold_right Z.mul 1 (map (legendre y) primes).                   (* modulo their product *)
Definition more_than_one_in k (ys : list Z) (passes : Z -> bool) := length ys < k * length (filter passes ys).
Definition certified n p q :=                                                                 (* the relation of MOD *)
  n = p * q /\ prime p /\ prime q /\ p < q /\ p mod 4 = 3 /\ q mod 4 = 3 /\ Z.gcd n ((p - 1) * (q - 1)) = 1.
