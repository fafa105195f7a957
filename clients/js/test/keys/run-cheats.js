// SPDX-License-Identifier: Apache-2.0
// Prints the outcome of every cheat, for tests/clients/test_trustee_keys.py, which also lets Python assign the blame.

import { CHEATS, runCheat } from "./cheats.js";

const outcomes = [];
for (const cheat of CHEATS) outcomes.push({ what: cheat.what, check: cheat.check, blamed: cheat.blamed ?? "", ...(await runCheat(cheat)) });
console.log(JSON.stringify(outcomes));
