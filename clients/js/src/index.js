// SPDX-License-Identifier: Apache-2.0

export { openBallot, readCommitment } from "./audit.js";
export { BackgroundClient } from "./background.js";
export { Client } from "./client.js";
export { Election } from "./election.js";
export { CouldNotCheck, DeviceError, Refused, ServiceError } from "./errors.js";
export { findBallot } from "./log.js";
export { explainError, explainVerdict } from "./messages.js";
export { optionsToShow } from "./order.js";
export { questionsOf } from "./questions.js";
export { qrText, readReference } from "./reference.js";

/** @typedef {import("./audit.js").Audited} Audited */
/** @typedef {import("./credential.js").Credential} Credential */
/** @typedef {import("./ballot.js").Prepared} Prepared */
/** @typedef {import("./ballot.js").Slot} Slot */
/** @typedef {import("./client.js").Receipt} Receipt */
/** @typedef {import("./client.js").Verdict} Verdict */
/** @typedef {import("./client.js").Found} Found */
/** @typedef {import("./client.js").FoundBallot} FoundBallot */
/** @typedef {import("./kinds.js").Manifest} Manifest */
/** @typedef {import("./kinds.js").Contest} Contest */
/** @typedef {import("./kinds.js").Question} Question */
/** @typedef {import("./questions.js").Choice} Choice */
/** @typedef {import("./questions.js").Answer} Answer */
/** @typedef {import("./client.js").Opened} Opened */
/** @typedef {import("./client.js").Place} Place */
/** @typedef {import("./client.js").VoterContest} VoterContest */
/** @typedef {import("./client.js").VoteOptions} VoteOptions */
/** @typedef {import("./cancel.js").CallOptions} CallOptions */
/** @typedef {import("./settings.js").ClientOptions} ClientOptions */
