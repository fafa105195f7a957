(* SPDX-License-Identifier: GPL-3.0-or-later *)
(** What is proved, in the terms of Definitions.v. The proofs are in lemmas/, and need not be read. *)
From Evote Require Import Definitions.
