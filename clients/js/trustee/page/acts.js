// SPDX-License-Identifier: Apache-2.0
// The screens on which a trustee reads and signs the seal, the opening or an amendment (RMT-9, RMT-15).

import { hex } from "../../src/bytes.js";
import { readDocument } from "../../src/documents.js";
import { sha256 } from "../../src/hashes.js";
import { CIRCLE } from "../keys/index.js";
import { Unchecked, prepareSigning, recordReplacement, verifyRollList } from "../verify/index.js";
import { checkCredentials } from "./credentials.js";
import { contestName, describeElection, describePaperHours, describeSoftware, digits, electionName } from "./describe_election.js";
import { describeDifferences } from "./differences.js";
import { button, copyButton, details, digest, element, facts, fill, h2, lead, notice, p, paper, quoted, small, strong, working } from "./dom.js";
import { explain, sending } from "./problems.js";
import { ask, busy, conclude, field, requireTicked, show, submit, tick } from "./screen.js";
import { whatToKeep } from "./status.js";
import { cache, exclusively, memory } from "./storage.js";
import { unlock } from "./unlock.js";
import { listed, moment, sentences, t } from "./words.js";

/** @typedef {import("../verify/index.js").Proposal} Proposal */
/** @typedef {import("./visit.js").Visit} Visit */
/** @typedef {import("./dom.js").Content} Content */

export const LIST_LIMIT = 256 << 20;

/** Sign an act, and post the signature. @param {Visit} visit @param {import("../verify/index.js").Duty<Proposal>} duty */
export async function sign(visit, duty) {
  const { name, bytes } = await duty.sign();
  await visit.api.putInbox(name, bytes);
  await cache.set(signatureEntry(duty.subject), hex(duty.subject.digest));
}

/** @param {Proposal} proposal */
const signatureEntry = ({ name, election }) => `signed/${hex(election.keysDigest)}/${name}`;

/** @param {NonNullable<import("../verify/index.js").Duty<any>["newerKey"]>} newerKey */
export const newerKeyNotice = ({ sentence }) =>
  notice("bad", sentence, t("Whoever kept that key can read the ballots. Tell the other trustees, and ask the organiser to abandon the vote and hold it again."));

/** Name what the trustee has signed or tested, and the record lacks (RMT-24, KEY-16). @param {import("../verify/index.js").Duty<any>} duty */
export const lackingNotices = ({ lacking, newerKey }) => [
  ...(newerKey ? [newerKeyNotice(newerKey)] : []),
  ...lacking.map(({ sentence, isProposed }) =>
    isProposed
      ? notice("plain", sentences(sentence, t("It is still proposed. If enough trustees have signed it, stop and ask them.")))
      : notice("wait", strong(t("An act that you signed is not in this record")), sentence, t("Unless you know that it was withdrawn or has lapsed, stop and ask the other trustees. The minutes will mention it.")),
  ),
];

/** Say so if this browser has signed another version of the act. @param {Proposal} proposal */
export async function otherVersionNotice(proposal) {
  const signed = await cache.get(signatureEntry(proposal));
  if (!signed || signed === hex(proposal.digest)) return undefined;
  const why =
    proposal.kind === "minutes" && proposal.election.paperActs.length < 2
      ? t("The minutes have changed since you signed. Read the remarks above, and sign again.")
      : t("The server still has that signature. Read this version before you sign it too.");
  return notice("wait", strong(t("You have signed another version")), why);
}

/** Both of these, for the place beside the button. @param {import("../verify/index.js").Duty<any>} duty */
export const earlierSignatures = async (duty) => [...lackingNotices(duty), await otherVersionNotice(duty.subject)];

/** @param {import("../verify/index.js").ElectionFacts} election */
export const testNotice = ({ manifest }) =>
  manifest.mode === "TEST" && notice("wait", t("This is a test election. Its result does not count."));

/** @param {string} id */
export const electionId = (id) =>
  element(
    "div",
    { class: "paper keep flow" },
    h2(t("Election id")),
    p(t("Compare it with the other trustees' in your own chat or e-mail. Then give it to the voters yourselves.")),
    digest(id, "election-id"),
    copyButton(id, t("Copy the id")),
  );

/** @param {Visit} visit @param {AbortSignal} signal @param {string} name `seal`, `open` or `amend-<n>`. */
export async function signAct(visit, signal, name) {
  const purpose =
    name === "seal" ? t("The election is ready to be read and sealed.")
    : name === "open" ? t("The opening of the vote awaits your signature.")
    : t("An amendment awaits your signature."); // prettier-ignore
  const share = await unlock(visit, signal, purpose);
  busy(t("Checking what you are asked to sign…"));
  const duty = await prepareSigning(name, share, visit.context(share, signal), visit.answers);
  const proposal = duty.subject;
  // Verifying the act has verified its key's drill.
  await exclusively(() => recordReplacement(memory, visit.api.address.href, share.keys, "passed"));
  if (duty.needs.includes("second-opening")) await decideOnSecondOpening(signal, duty);
  while (duty.needs.includes("voting-codes")) await checkCredentials(visit, signal, share, duty);
  const earlier = await earlierSignatures(duty);
  signal.throwIfAborted();
  const send = () => sending(() => sign(visit, duty));
  if (proposal.kind === "seal") await signSeal(visit, signal, proposal, send, earlier);
  else if (proposal.kind === "open") await signOpening(visit, signal, proposal, send, earlier);
  else if (duty.kind === "cancel") await signCancellation(visit, signal, duty, send, earlier);
  else if (proposal.kind === "amend") await signAmendment(signal, proposal, send, earlier);
}

/** RMT-22. @param {AbortSignal} signal @param {import("../verify/index.js").Duty<Proposal>} duty */
function decideOnSecondOpening(signal, duty) {
  signal.throwIfAborted();
  const time = duty.earlierOpening?.time;
  show(
    "second-opening",
    t("Stop: this vote may already have opened"),
    notice(
      "bad",
      time === undefined ? t("An opening under this key was signed in this browser.") : t("An opening under this key, dated {time}, was signed in this browser.", { time: moment(time) }),
      t("Voters may have voted since, and their ballots would not be counted. Ask the organiser what has happened, and tell the other trustees."),
    ),
  );
  const decided = tick(t("The committee has decided to open a vote again with this key, and any ballots already cast are lost"), "second-opening");
  return ask(signal, decided.node, [submit(t("State this, and go on"), "open-again", true)], () => {
    requireTicked([decided], t("Only the committee can decide this. If it has, tick the box."));
    return sending(() => duty.stateSecondOpening());
  });
}

/** @param {import("../../src/kinds.js").Seal} seal */
const replacement = ({ supersedes, reason }) =>
  supersedes.length > 0 &&
  notice(
    "wait",
    strong(t("This election replaces one that was already sealed")),
    quoted(t("Reason given: {reason}", { reason })),
    t("Once the new opening is signed, tell the voters yourselves that this former id is void:"),
    digest(digits(supersedes[0])),
  );

/** @param {Visit} visit @param {AbortSignal} signal @param {Proposal & { kind: "seal" }} proposal @param {() => Promise<void>} send @param {Content} earlier */
async function signSeal(visit, signal, { act, election, former }, send, earlier) {
  const makers = await describeKeyMakers(visit.api.until(signal), election);
  signal.throwIfAborted();
  show(
    "seal",
    t("Read the election, and sign the seal"),
    lead(t("Sealing fixes everything below. This page has checked the key and its test. Only you can check that the hours, the candidates and the number of voters are those that the committee decided.")),
    testNotice(election),
    replacement(act),
    former && describeDifferences(former, election),
    describeElection(election.manifest),
    paper(h2(t("Who made the key")), makers),
    small(t("This page does not check the tie rules. Anybody can, from the published record.")),
    earlier,
  );
  await ask(signal, undefined, [submit(t("Sign the seal"), "sign-seal"), small(t("If anything is wrong, do not sign, and tell the organiser."))], send);
  visit.sealRead = act.manifest;
  conclude(notice("good", t("You have signed the seal. Keep this page open: the opening comes next.")));
}

/** DKG-9: trustees who took part, observers and absent trustees are listed apart. @param {import("../api.js").Api} api @param {import("../verify/index.js").ElectionFacts} election */
async function describeKeyMakers(api, { seal, keys }) {
  if (!seal.circle) return p(t("It was made on one computer at a ceremony, and then split into shares."));
  const bytes = await api.file("acts/proposed/circle.json", CIRCLE.limit);
  // The file with this digest was verified with the seal.
  if (!bytes || hex(await sha256(bytes)) !== digits(seal.circle)) throw new Unchecked("changed", "circle.json");
  const { participants, absent } = readDocument(bytes, CIRCLE);
  const trustees = keys.groups.flatMap((group) => group.trustees);
  /** @param {import("./words.js").Phrase} label @param {{ name: string }[]} people @returns {[import("./words.js").Phrase, import("./words.js").Phrase] | false} */
  const row = (label, people) => people.length > 0 && [label, listed(people.map(({ name }) => name))];
  return facts(
    row(t("Trustees who took part"), participants.filter(({ trustee }) => trustee)),
    row(t("Observers"), participants.filter(({ trustee }) => !trustee)),
    row(t("Absent trustees"), trustees.filter(({ id }) => absent.some(({ trustee }) => trustee === id))),
  );
}

/** Offer to check the list of voters against the seal (ATT-8) and against the committee's own file (ATT-10). @param {import("../../src/kinds.js").Manifest} manifest */
function rollCheck(manifest) {
  const list = field(t("The list exported by the organiser"), undefined, { type: "file", name: "list", accept: ".csv" });
  const roll = field(t("The committee's own roll (optional)"), t("A CSV file."), { type: "file", name: "roll", accept: ".csv" });
  const outcome = element("div", { role: "status", id: "roll-outcome" });
  const check = async () => {
    const files = [list, roll].map(({ input }) => input.files?.[0]);
    if (!files[0]) return fill(outcome, notice("wait", t("First choose the exported list.")));
    if (files.some((file) => file && file.size > LIST_LIMIT)) return fill(outcome, notice("wait", t("This file is too large to be checked here.")));
    fill(outcome, working(t("Checking the list…")));
    try {
      const [exported, own] = await Promise.all(files.map(async (file) => file && new Uint8Array(await file.arrayBuffer())));
      const lines = (await verifyRollList(manifest, /** @type {Uint8Array} */ (exported), own)).length;
      fill(outcome, notice(
        "good",
        t("The list is the sealed one. Lines: {lines}.", { lines }),
        own ? t("It matches the committee's roll.") : t("The seal does not cover the names: only your own roll can check them."),
      )); // prettier-ignore
    } catch (error) {
      const { tone, text, detail } = explain(error);
      fill(outcome, notice(tone, text, detail && small(detail)));
    }
  };
  return details(
    t("Check who is on the roll (optional)"),
    paper(p(t("The files are read on this computer, and sent nowhere.")), list.node, roll.node, button(t("Check the list"), check), outcome),
  );
}

/** @param {Visit} visit @param {AbortSignal} signal @param {Proposal & { kind: "open" }} proposal @param {() => Promise<void>} send @param {Content} earlier */
async function signOpening(visit, signal, { act, election }, send, earlier) {
  const { manifest, seal } = election;
  // Whoever did not sign this seal approves the election here, and so must see all of it.
  const read = visit.sealRead === seal.manifest;
  show(
    "open",
    t("Compare the election id, and sign the opening"),
    lead(
      act.early
        ? t("The election is sealed. With enough signatures, the vote opens before its sealed hour.")
        : t("The election is sealed. With enough signatures, the vote opens by itself on {opens}. A signed opening cannot be withdrawn.", { opens: moment(manifest.timetable.opens) }),
    ),
    testNotice(election),
    replacement(seal),
    read ? [h2(electionName(manifest)), details(t("Read the election again"), describeElection(manifest))] : describeElection(manifest),
    !manifest.issuer && rollCheck(manifest), // here and not with the seal, since the list can be exported only once it is sealed (ATT-7)
    electionId(election.id),
    earlier,
  );
  const same = tick(t("The other trustees see the same id"), "same-id");
  await ask(signal, same.node, [submit(t("Sign the opening"), "sign-open")], () => {
    requireTicked([same], t("Compare the id first, then tick the box. If it differs, do not sign."));
    return send();
  });
  const { graceEnds, paper: onPaper } = election.inForce;
  const next = onPaper
    ? t("One of you prints the sheets for the paper vote on {closed}. You count after {ends}.", { closed: moment(graceEnds), ends: moment(onPaper.ends) })
    : t("The count can begin on {ends} at the latest.", { ends: moment(graceEnds) });
  conclude(notice("good", strong(t("You have signed the opening")), element("p", { id: "until-the-count" }, sentences(whatToKeep(visit.state), next))));
}

/** @param {AbortSignal} signal @param {Proposal & { kind: "amend" }} proposal @param {() => Promise<void>} send @param {Content} earlier */
async function signAmendment(signal, { act, election }, send, earlier) {
  if (act.change.what === "cancel") throw new TypeError("A cancellation has its own screen.");
  const { title, effect, rows } = describeChange(act.change, election);
  show(
    "amend",
    title,
    lead(effect),
    testNotice(election),
    paper(facts([t("Election"), electionName(election.manifest)], ...rows, [t("Reason given"), quoted(act.reason)])),
    p(t("This is amendment {number}. It changes no ballot, and appears in the minutes.", { number: act.number })),
    earlier,
  );
  await ask(signal, undefined, [submit(t("Sign the amendment"), "sign-amend")], send);
  conclude(notice("good", t("You have signed the amendment. It takes effect once enough trustees have signed.")));
}

/** CAN-3. @param {Visit} visit @param {AbortSignal} signal @param {import("../verify/index.js").Duty<any>} duty @param {() => Promise<void>} send @param {Content} earlier */
async function signCancellation(visit, signal, duty, send, earlier) {
  const { name, act, election } = duty.subject;
  show(
    "cancel",
    t("Cancel the vote"),
    lead(t("With enough signatures, the vote ends without a result or minutes, and the reason is published. A new vote needs a new key.")),
    testNotice(election),
    paper(facts([t("Election"), electionName(election.manifest)], [t("Reason given"), quoted(act.reason)])),
    election.goesBack && notice("bad", t("This log does not continue the one that this browser has seen. A restore that lost part of the log would explain that. Sign only if the committee knows the cause.")),
    notice(
      "wait",
      strong(t("Signing is final")),
      t("This browser will never decrypt this vote, even if the cancellation is withdrawn. Do not decrypt it anywhere else: somebody could then see the result, and choose whether to cancel."),
      t("Sign only if the committee has decided so, and you have not decrypted."),
      t("Then tell every trustee that you have signed, so that none of them decrypts."),
    ),
    earlier,
  );
  const nobody = tick(t("Every trustee who sent me a fingerprint tells me that they have not decrypted"), "nobody-decrypted");
  const isAsked = () => duty.needs.includes("nobody-decrypted");
  nobody.node.hidden = !isAsked();
  const actions = [submit(t("Sign the cancellation"), "sign-cancel"), submit(t("Do not sign"), "decline", true)];
  const signed = await ask(signal, nobody.node, actions, async (pressed) => {
    if (pressed === "decline") return false;
    await sending(() => duty.review()); // the closing time may have come since the screen was shown
    if (isAsked()) {
      nobody.node.hidden = false;
      requireTicked([nobody], t("Ask each of them, then tick the box. If anybody has decrypted, do not sign."));
      await sending(() => duty.stateNobodyDecrypted());
    }
    await send();
    return true;
  });
  if (signed) conclude(notice("good", t("You have signed the cancellation. It takes effect once enough trustees have signed.")));
  else decline(visit, name);
}

/** @param {Visit} visit @param {string} name Of the proposal. */
export function decline(visit, name) {
  conclude(notice("plain", t("You have not signed. Tell the organiser and the other trustees. To sign after all, reload this page.")));
  visit.decline(name);
}

/**
 * @param {Exclude<import("../../src/kinds.js").Change, { what: "cancel" }>} change
 * @param {import("../verify/index.js").ElectionFacts} election
 * @returns {{ title: import("./words.js").Phrase, effect: import("./words.js").Phrase, rows: Parameters<typeof facts> }}
 */
function describeChange(change, { manifest, inForce }) {
  if (change.what === "hours") {
    const isEarlier = change.closes < inForce.closes;
    return {
      title: isEarlier ? t("Close the vote early") : t("Extend the vote"),
      effect: isEarlier
        ? t("Whoever has not voted by the new closing time could no longer vote. This page cannot tell whether everybody has. Enough trustees must sign before that time; otherwise the vote goes on.")
        : t("The vote would close later. This cannot be undone."),
      rows: [
        [t("Present closing"), moment(inForce.closes)],
        [t("New closing"), moment(change.closes)],
        [t("Connected voters may finish until"), moment(change.grace_ends)],
        inForce.paper && [change.paper ? t("Present paper vote") : t("Paper vote, unchanged"), describePaperHours(inForce.paper)],
        change.paper && [t("Postponed paper vote"), describePaperHours(change.paper)],
      ],
    };
  }
  if (change.what === "software") {
    return {
      title: t("Change the server's software"),
      effect: t("Compare the new fingerprint with the one published for that release."),
      rows: [
        [t("Present software"), describeSoftware(inForce.software)],
        [t("New software"), describeSoftware(change.software)],
      ],
    };
  }
  if (change.what === "reference-key") {
    return {
      title: t("Replace the key that signs receipts"),
      effect:
        change.cause === "stolen"
          ? t("You would declare the present key stolen. Receipts that it signed would no longer prove that a ballot was dropped.")
          : t("You would declare the present key lost. Receipts that it signed stay valid. If a restore has halted the vote, it continues without the ballots that were lost."),
      rows: [[t("New key"), change.key]],
    };
  }
  const resuming = change.what === "resume";
  const ids = change.contests.length ? change.contests : manifest.contests.map(({ id }) => id).filter((id) => inForce.suspended.includes(id) === resuming);
  return {
    title: resuming ? t("Resume the vote") : t("Suspend the vote"),
    effect: resuming
      ? t("Ballots would be accepted again.")
      : t("No ballot would be accepted until the committee resumes the vote. Ballots already cast are kept."),
    rows: [[t("Contests"), listed(ids.map((id) => contestName(manifest, id)))]],
  };
}
