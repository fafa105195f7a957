// SPDX-License-Identifier: GPL-3.0-or-later
// The state machine of one ballot page, and what the page says in each state. Pure: no DOM, no network, no clock.
// vote.html has the text of every name used here.

/**
 * @typedef {object} State
 * @property {keyof typeof TRANSITIONS} stage
 * @property {boolean} confirmed The voter has confirmed the ballot that this page shows or has sent.
 * @property {boolean} earlier This browser had sent a ballot, or this tab had shown a receipt, before this page was opened.
 * @property {boolean} needsCode The ballot opens only with a voting code.
 * @property {boolean} waiting A request has had no answer, and is being repeated.
 * @property {boolean} [copied] A ballot that this page sent was refused, since a copy of it had arrived first.
 * @property {"ELG-1" | "ELG-6"} [wrongCode] Why the voting code was refused.
 * @property {boolean} signedOut
 * @property {boolean} taken The voter has saved what cannot be had again, or has declined to.
 * @property {"receipt" | "log"} [evidence] What shows that a ballot is in the box.
 * @property {"only" | "last" | "older"} [which] Of the ballots that this browser has sent, the one in the box.
 * @property {"missing" | "unread"} [sought] Why none of them was found.
 * @property {{ name?: string, kind?: string, check?: string }} [error]
 */

const to = (stage) => (_, facts) => ({ stage, ...facts });
const stop = to("stopped");
const unsent = { failed: stop, signedOut: () => ({ stage: "stopped", error: { kind: "NotSignedIn" } }) };
const undecided = { back: to("choosing"), ...unsent };

/** For each stage, the events that it heeds and what they change. */
const TRANSITIONS = {
  closed: {},
  loading: { ready: to("choosing"), lock: to("locked"), ...unsent },
  locked: { unlock: () => ({ stage: "unlocking", wrongCode: undefined }), ...unsent },
  unlocking: { ready: to("choosing"), lock: to("locked"), ...unsent },
  choosing: { review: to("checking"), ...unsent },
  checking: { placed: to("encrypting"), ...undecided },
  encrypting: { progress: () => ({}), encrypted: to("reviewing"), ...undecided },
  reviewing: { confirm: () => ({ stage: "sending", confirmed: true }), audit: to("opening"), ...undecided },
  opening: { opened: to("audited"), ...undecided },
  audited: { again: to("encrypting"), ...undecided },
  sending: {
    found: to("recorded"),
    copied: ({ signedOut }) => (signedOut ? unsent.signedOut() : { stage: "encrypting", confirmed: false, copied: true }),
    alreadyVoted: to("recalling"),
    refused: to("refused"),
    failed: to("unknown"),
  },
  recalling: { found: to("recalled"), notFound: to("voted") },
  recorded: {},
  recalled: {},
  voted: {},
  stopped: {},
  refused: {},
  unknown: {},
};

/**
 * @param {{ open: boolean, voted: boolean, earlier: boolean, needsCode?: boolean }} known Whether the voter's ballot is taken now, whether the
 *   register has their mark, and whether this browser keeps a ballot of theirs.
 * @returns {State}
 */
export function initial({ open, voted, earlier, needsCode = false }) {
  const stage = voted ? (earlier ? "recalling" : "voted") : open ? "loading" : "closed";
  return { stage, earlier, needsCode, confirmed: false, waiting: false, signedOut: false, taken: false };
}

/**
 * Return the state after an event; the same object if the stage does not heed it.
 *
 * @param {State} state
 * @param {string} event
 * @param {Partial<State>} [facts]
 * @returns {State}
 */
export function next(state, event, facts) {
  const change = TRANSITIONS[state.stage][event]?.(state, facts);
  const moved = change ? { ...state, waiting: false, ...change } : state;
  if (event === "signedOut") return { ...moved, signedOut: true };
  if (event === "silence" && WAITS[state.stage]) return { ...state, waiting: true };
  if (event === "taken" && hasKeepsake(state)) return { ...state, taken: true };
  return moved;
}

/** What a stage says while a request has no answer. */
const WAITS = {
  loading: ["Unreachable", "NothingSent", "Retrying"],
  locked: ["Unreachable", "NothingSent"],
  unlocking: ["Unreachable", "NothingSent", "Retrying"],
  choosing: ["Unreachable", "NothingSent"],
  checking: ["Unreachable", "NothingSent", "Retrying"],
  encrypting: ["Unreachable", "NothingSent", "Retrying"],
  sending: ["NoAnswer", "OutcomeUnknown", "Retrying", "CountsOnce"],
  recalling: ["Unreachable", "Retrying"],
};
const PARTS = {
  loading: "choice", // it can be filled in at once; nothing is encrypted before the stage «encrypting»
  locked: "letter",
  unlocking: "letter",
  choosing: "choice",
  checking: "recap",
  encrypting: "recap",
  reviewing: "recap",
  opening: "recap",
  audited: "opened",
  sending: "sent",
};
const CAUSES = ["Unsupported", "NotSignedIn", "AnotherVoter", "NotOpen", "BOX-16", "CAN-4", "PRX-3", "BAL-3", "WGT-4", "ELG-8"];
/** Rules that mean the same to a voter as one of those. */
const SAME_CAUSE = { "ELG-6": "ELG-8", "ELG-9": "WGT-4" };
const WRONG_CODES = { "ELG-1": "CodeMistyped", "ELG-6": "CodeNotYours" };

/** Whether an error is about the voting code that was typed, and not about the site. */
export const isWrongCode = ({ check }) => check in WRONG_CODES;

/** Whether the page has its last word on the ballot. @param {State} state */
export const isSettled = ({ stage }) => Object.keys(TRANSITIONS[stage]).length === 0;

const isRefused = (error) => error?.name === "Refused";
/** A receipt is shown only while its voter is signed in. @param {State} state */
const showsReceipt = ({ evidence, signedOut }) => evidence === "receipt" && !signedOut;
/** Whether the page shows a receipt, or offers the ballot whose answer failed a check. @param {State} state */
const hasKeepsake = (state) => showsReceipt(state) || (state.stage === "unknown" && isRefused(state.error));

function causeOf({ name, kind, check }) {
  const known = [SAME_CAUSE[check] ?? check, kind].find((one) => CAUSES.includes(one));
  return known ?? (name === "Refused" ? "Altered" : name === "ServiceError" ? "Other" : "Device");
}

/** Return the notice of a state: its tone, then its sentences. @param {State} state @returns {string[]} */
function noticeOf({ stage, confirmed, copied, earlier, waiting, evidence, which, sought, error }) {
  switch (stage) {
    case "recorded":
      return evidence === "log" ? ["good", "InLog", "NoReceiptAfterClosing"] : [];
    case "recalled": {
      const shown = evidence === "log" ? ["EarlierInLog", "NoReceiptAfterClosing"] : [];
      if (confirmed) return ["bad", earlier ? "EarlierArrived" : "OtherWindow", "NotRecorded", ...(shown.length ? shown : ["FirstReceipt"])];
      if (which === "older") return ["bad", "LastNotRecorded", ...shown];
      return ["good", ...shown, ...(which === "last" ? ["OnlyLastRecorded"] : [])];
    }
    case "recalling":
      return ["wait", "ByRegister", ...(confirmed ? ["NotRecorded"] : []), "Recalling", ...(waiting ? WAITS[stage] : [])];
    case "voted":
      if (confirmed) return ["bad", "AlreadyVoted", "NotRecorded", "NotYou"];
      if (sought === "missing") return ["bad", "AlreadyVoted", "EarlierDiscarded", "NotYou"];
      return ["good", "ByRegister", sought === "unread" ? "ReceiptUnread" : "NoSecondReceipt"];
    case "stopped":
      return ["bad", confirmed || copied ? "NotRecorded" : "NothingSent", causeOf(error)];
    case "refused":
      return ["bad", "NotRecorded", causeOf(error)];
    case "unknown":
      if (!isRefused(error)) return ["bad", "OutcomeUnknown", "Device"];
      if (CAUSES.includes(error.check)) return ["bad", "OutcomeUnknown", error.check, "SaveFile"];
      return ["bad", "OutcomeUnknown", error.check.startsWith("REF-") ? "WrongReceipt" : "Unverified", "SaveFile"];
    default:
      if (copied && !confirmed) return ["wait", "NotRecordedYet", ...(waiting ? ["Unreachable", "Retrying"] : ["Copied"])];
      if (waiting) return ["wait", ...WAITS[stage]];
      if (earlier && stage === "closed") return ["bad", "EarlierMissing"];
      return earlier && ["loading", "locked", "unlocking", "choosing"].includes(stage) ? ["bad", "EarlierMissing", "VoteAgain"] : [];
  }
}

/** Return the notice that stands for a receipt whose voter is signed out: it only tells the outcome. @param {State} state */
function noticeWithoutReceipt(state) {
  const [tone = "good", ...notice] = noticeOf(state);
  const [, evidence] = headlineOf(state);
  return [tone, ...notice.filter((name) => name !== "FirstReceipt"), evidence, "SessionEnded"];
}

/** Return the id of the section that is shown. @param {State} state */
function partOf(state) {
  const { stage, needsCode } = state;
  if (showsReceipt(state)) return "receipt";
  if (stage === "loading" && needsCode) return "starting";
  return PARTS[stage] ?? "state";
}

/** Return the heading and first line of a receipt. Only a voter whose later choice was refused has voted «already». */
function headlineOf({ stage, confirmed, which }) {
  if (stage === "recorded") return ["Voted", "ByReceipt"];
  return confirmed || which === "older" ? ["VotedBefore", "ByEarlierReceipt"] : ["VoteRecorded", "ByKeptReceipt"];
}

/**
 * Return all that the page shows of a state.
 *
 * @param {State} state
 */
export function view(state) {
  const { stage, evidence, error } = state;
  const receipt = showsReceipt(state);
  const [tone = "", ...notice] = evidence === "receipt" && !receipt ? noticeWithoutReceipt(state) : noticeOf(state);
  const inDoubt = ["sending", "unknown"].includes(stage);
  const voted = ["recalling", "recorded", "recalled", "voted"].includes(stage);
  return {
    /** The id of the section that is shown. */
    part: partOf(state),
    tone,
    notice,
    /** The rule that an answer has broken. */
    check: isRefused(error) ? error.check : "",
    headline: receipt ? headlineOf(state) : [],
    /** What stands above the progress bar. While the page waits, its notice speaks instead. */
    activity: stage === "encrypting" && !state.waiting ? ["Encrypting"] : [],
    /** What stands above the field for the voting code. */
    codeFault: stage === "locked" && state.wrongCode ? [WRONG_CODES[state.wrongCode]] : [],
    /** The ballot's state in the side panel; empty where the server's word stands. */
    panel: voted ? "StateVoted" : inDoubt ? "StateUnknown" : stage === "closed" ? "" : "StateStarted",
    offersFile: hasKeepsake(state) && !receipt,
    saysSignedOut: state.signedOut && hasKeepsake(state),
    /** The page must not be left unasked. Unless it shows a receipt, it also stays after a sign-out. */
    held: (state.confirmed && !isSettled(state)) || (hasKeepsake(state) && !state.taken),
  };
}
