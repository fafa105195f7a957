// SPDX-License-Identifier: Apache-2.0
// Compares the page's outcomes with those that Python derived (tests/clients/test_page_outcomes.py).
//
// Standard input has a JSON list of counted contests; standard output gets the disagreements.

import { text } from "node:stream/consumers";

import { compareContest } from "../../trustee/verify/seats/index.js";

const cases = JSON.parse(await text(process.stdin));
const compared = cases.flatMap((given) => compareContest(given, given.version, new Set(given.full)).map((found) => ({ ...found, given })));
process.stdout.write(JSON.stringify({ compared: compared.length, disagreements: compared.filter(({ check }) => check) }));
