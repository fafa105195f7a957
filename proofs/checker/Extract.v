(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** The count checker is Definitions.v in OCaml. Coq's standard library maps integers to zarith's; we replace nothing else. *)
From Coq Require Import Extraction ExtrOcamlBasic ExtrOcamlZBigInt.
From Evote Require Import Definitions.

Extraction Inline Lambda.                             (* slow to compute, and honest ballots do not need it *)
Extraction "extracted.ml" key_ok ballots_ok count_ok result figures.
