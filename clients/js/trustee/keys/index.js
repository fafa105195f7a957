// SPDX-License-Identifier: Apache-2.0
// Everything in the trustee's page that touches a key: generating it, keeping a share, the drill, signing and decrypting.
//
// Long operations take a `Work`. They reject with `Refused` if data breaks a rule, with `InputError` after a slip of the user,
// and with `WorkerFailure` or `CouldNotCheck` if a machine fails. Nothing here touches the DOM.

export { readClaim, verifyClaims } from "./decryption-share.js";
export { readInvitation } from "./dkg/invitation.js";
export { CIRCLE, DECRYPTION_SHARE, DRILL, SHARE_FILE } from "./documents.js";
export { verifyDrill } from "./drill.js";
export { runDrill } from "./drill-rounds.js";
export { AttemptReplaced, ERROR_CODES, InputError } from "./errors.js";
export { readKeyRecord, verifyCircle, verifyKeyRecord } from "./key-record.js";
export { KeyMeeting } from "./meeting.js";
export { verifyPolicy } from "./policy.js";
export { openShare, randomCode, readShareHeader } from "./share-file.js";
export { estimateSearch } from "./timing.js";

/**
 * @typedef {import("./dkg/invitation.js").Invitation} Invitation
 * @typedef {import("./key-record.js").KeyRecord} KeyRecord
 * @typedef {import("./key-share.js").KeyShare} KeyShare
 * @typedef {import("./key-share.js").InboxFile} InboxFile
 * @typedef {import("./meeting.js").MeetingProgress} MeetingProgress
 * @typedef {import("./work.js").Work} Work
 */
