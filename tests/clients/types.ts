// SPDX-License-Identifier: Apache-2.0
// What the client's types must allow and refuse under strict TypeScript.

import type { ClientOptions, Contest, Prepared, ServiceError, Slot } from "@evote/client";

declare const ballot: Prepared, contest: Contest, error: ServiceError, slot: Slot;

await fetch("/cast", { method: "POST", body: ballot.bytes });
new Blob([ballot.bytes, slot.contest]);
if (contest.ballot === "list") console.log(contest.lists.length);
else console.log(contest.questions.length);
// @ts-expect-error: a contest of questions has no lists
console.log(contest.lists.length);
if (error.kind === "AlreadyVoted") console.log(error.receipt?.reference);
export const signedIn: ClientOptions = { headers: async () => ({ Authorization: "Bearer token" }) };
// @ts-expect-error: a token is no header
export const bare: ClientOptions = { headers: () => "token" };
// @ts-expect-error: there is no such kind
console.log(error.kind === "AlredyVoted");
