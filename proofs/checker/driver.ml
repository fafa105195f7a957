(* SPDX-License-Identifier: GPL-3.0-or-later *)
(* Reads one request of tests/proofs/count_checker.py, calls the extracted functions, and prints JSON. Not proved. *)
module E = Extracted

let rec to_nat k = if k <= 0 then E.O else E.S (to_nat (k - 1))
let rec of_nat = function E.O -> 0 | E.S k -> 1 + of_nat k

(* A request is a series of words. A list is its length, then its items. *)
let word () = Scanf.scanf " %s" (function "" -> raise End_of_file | text -> text)
let number () = Z.of_string (word ())
let int () = Z.to_int (number ())
let nat () = to_nat (int ())
let bool () = int () <> 0
let pair first second () = let x = first () in (x, second ())
let list item () =
  let rec more k read = if k = 0 then List.rev read else more (k - 1) (item () :: read) in
  more (int ()) []

let question () =
  match pair word nat () with
  | "Lists", size -> E.Lists size
  | "OneMark", size -> let blank = bool () in E.OneMark (size, blank, list nat ())
  | "Marks", size -> let least, most = pair nat nat () in E.Marks (size, least, most, bool ())
  | "Ranking", size -> E.Ranking size
  | "Judgment", size -> E.Judgment (size, nat ())
  | kind, _ -> failwith kind
let contest = pair nat (list question)

let key () =
  let bits, modulus = pair number number () in
  let inverse x = try Z.invert x (Z.mul modulus modulus) with Division_by_zero -> Z.zero in
  { E.bits; modulus; root = number (); inverse }

let exponents () =
  if not (bool ()) then None else
  let rows = list (list number) () in
  Some (fun j i -> try List.nth (List.nth rows (of_nat j)) (of_nat i) with Failure _ -> Z.zero)

(* No move is dropped or added, so that SEL-1 sees a wrong number of them. *)
let rec by_clause clauses moves =
  match clauses, moves with
  | _, [] -> []
  | [], _ | [_], _ -> [moves]
  | clause :: rest, _ ->
    let size = List.length clause in
    List.filteri (fun i _ -> i < size) moves :: by_clause rest (List.filteri (fun i _ -> i >= size) moves)

let ballot plan () =
  let numbers = list number in
  let weight, ciphertexts = pair number numbers () in
  let a, (e, z) = pair numbers (pair numbers numbers) () in
  let move commitment (challenge, response) = { E.commitment; challenge; response } in
  let moves = try List.map2 move a (List.combine e z) with Invalid_argument _ -> [] (* unequal lengths: no proof *) in
  { E.weight; ciphertexts; proof = by_clause plan.E.clauses moves; hash = number () }

let planned_ballot () =
  let room, (b, questions) = pair nat contest () in
  let plan = E.contest_plan b room questions in
  (plan, ballot plan ())

(* Answers *)
let array items = "[" ^ String.concat "," items ^ "]"
let each show items = array (List.map show items)
let show_nat k = string_of_int (of_nat k)
let show_number x = "\"" ^ Z.format "%x" x ^ "\""
let show_form = each (fun (k, x) -> array [show_nat k; show_number x])
let show_label label = each show_nat (match label with
  | None -> []
  | Some (i, E.Blanks) -> [i; E.O]
  | Some (i, E.Votes o) -> [i; E.S o]
  | Some (i, (E.StrikeOuts (o, j) | E.Above (o, j) | E.Grade (o, j))) -> [i; E.S o; j])

let plan () =
  let room, (b, questions) = pair nat contest () in
  let { E.size; clauses; blocks } = E.contest_plan b room questions in
  array [string_of_bool (List.for_all (E.question_ok b room) questions); show_nat size; each (each show_form) clauses;
         each (fun (form, labels) -> array [show_form form; each show_label labels]) blocks]

let ballots () =
  let pk, rho = pair key exponents () in
  let batch = list planned_ballot () in
  string_of_bool (E.key_ok pk && match rho with
    | None -> List.for_all (fun (plan, one) -> E.sel123 pk plan one && E.sel4 pk plan one) batch
    | Some rho -> E.sel5 pk batch rho)

let count () =
  let pk, rho = pair key exponents () in
  let b, questions = contest () in
  let plan = E.ballot_plan pk b questions in
  let cast, openings = pair (list (ballot plan)) (list (pair number number)) () in
  let figure i f = array [show_label (Some (i, f)); show_number (E.result b plan.blocks (List.map fst openings) i f)] in
  if E.key_ok pk && E.ballots_ok pk b questions cast rho && E.count_ok pk b questions cast openings
  then array (List.concat (List.mapi (fun i asked -> List.map (figure (to_nat i)) (E.figures asked)) questions))
  else "false"

let () = print_endline (List.assoc (word ()) ["plan", plan; "ballots", ballots; "count", count] ())
