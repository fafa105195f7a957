// SPDX-License-Identifier: Apache-2.0
// The screens of the count: trustees check receipts and compare the box's fingerprint, then sign the closing and decrypt
// (RMT-10 to RMT-12). The same press signs a paper count (PAP-3).

import { hex } from "../../src/bytes.js";
import { signedDigest } from "../verify/acts.js";
import { NotDue, Wrong, finalUseOf, prepareDecryption, prepareSigning, previewCount } from "../verify/index.js";
import { nameOf } from "../verify/unrecorded-acts.js";
import { lackingNotices, newerKeyNotice, otherVersionNotice, sign, testNotice } from "./acts.js";
import { holdCheckingPeriod } from "./checking.js";
import { checkCredentials } from "./credentials.js";
import { addRemarks, postStatement, statementOnUncompared } from "./decisions.js";
import { describeTurnout, electionName } from "./describe_election.js";
import { describeCorrections, describePaperAct } from "./describe_paper.js";
import { copyButton, details, digest, element, facts, fill, h2, lead, notice, p, paper, quoted, strong } from "./dom.js";
import { prepareFigures, sheetsDuringCount, sheetsStatement } from "./paper.js";
import { sending } from "./problems.js";
import { ReceiptCheck, stopForMissingBallots } from "./receipts.js";
import { Mistake, VERBATIM, ask, busy, conclude, field, report, requireTicked, retitle, show, submit, tick } from "./screen.js";
import { reportWaiting } from "./status.js";
import { unlock } from "./unlock.js";
import { duration, listed, moment, sentences, t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */
/** @typedef {import("../verify/index.js").Duty<any>} Duty */

/** Above either, RMT-12 suggests a computer. */
const SLOW = { seconds: 600, bytes: 100e6 };
const ABOUT_FINGERPRINTS = ["difference", "fingerprints", "uncompared"];

/** @param {Visit} visit @param {AbortSignal} signal */
export async function count(visit, signal) {
  const awaitsFigures = visit.state.paper === "awaited";
  const purpose = awaitsFigures ? t("The online vote has ended.") : t("The vote has ended, and the ballots can be counted.");
  const share = await unlock(visit, signal, purpose);
  const context = visit.context(share, signal);
  busy(t("Reading the closing…"));
  let preview = await previewCount(share, context, visit.answers);
  const { election } = preview.subject;
  if (election.inForce.cancelled) throw new NotDue("CAN-2", "cancelled");
  const hasCancelled = (await finalUseOf(context.memory, election)) === "cancelled";
  if (hasCancelled && !visit.owes("sign", "close") && !visit.owes("sign", "paper-1")) throw new NotDue("CAN-3", "signed-cancellation");
  const onlySigns = hasCancelled || election.manifest.checking_minutes !== undefined;
  const receipts = new ReceiptCheck(preview);
  const sheets = sheetsDuringCount(visit, signal, context);
  const others = share.keys.trustees.filter(({ id }) => id !== share.trustee.id);
  /** Receipts may have been checked since the duty was prepared. @param {Duty} duty */
  const turnTo = async (duty) => {
    await receipts.idle();
    return (receipts.duty = await duty.review());
  };

  /** @type {Promise<Duty> | undefined} */
  let verifying;
  const verify = () => (verifying ??= prepareCount(share, context, visit.answers));
  while (preview.needs.some((need) => ABOUT_FINGERPRINTS.includes(need))) {
    if (preview.needs.includes("uncompared") && (await stopForUncompared(visit, signal, share, preview))) continue;
    if (preview.needs.includes("difference")) await showDifference(signal, preview);
    const refused = new AbortController();
    const comparing = compareFingerprints(visit, AbortSignal.any([signal, refused.signal]), receipts, others, sheets);
    verify().then(
      () => signal.aborted || report(notice("good", t("This page has checked every ballot."))),
      // Other failures wait until the fingerprints are compared, so that nothing pasted is lost.
      (error) => error instanceof Wrong && refused.abort(error),
    );
    await comparing;
    // The closing may have come into force since the preview was made.
    if (visit.answers.uncompared.length && preview.kind === "close") receipts.duty = preview = await previewCount(share, context, visit.answers);
  }
  const verified = await turnTo(await verify());
  const figures = await prepareFigures(visit, share, verified);

  const signs = verified.kind === "close" && visit.owes("sign", "close");
  const pressed = `${verified.subject.closing.fingerprint} ${signs ? hex(verified.subject.digest) : ""}`;
  const figuresShown = figures ? hex(await signedDigest(figures.act)) : "";
  // A closing or a paper count that is proposed again is another act, and needs another press.
  const hasPressed = visit.consented.startsWith(pressed) && visit.figuresRead === figuresShown && !figures?.duty?.needs.length;
  if (!hasPressed && (signs || figures?.duty || !onlySigns)) await askToDecrypt(signal, receipts, { signs, onlySigns, figures }, sheets);
  visit.figuresRead = figuresShown;
  visit.consented = signs ? pressed : visit.consented || pressed;
  const owed = [signs && verified, figures?.duty].flatMap((one) => (one && visit.owes("sign", one.subject.name) ? [one] : []));
  if (owed.length) {
    for (const one of owed) await sign(visit, one);
    const next = element("div", {});
    const describe = () => fill(next, notice("good", sentences(describeSigned(owed), !hasCancelled && afterSigning(verified))));
    describe();
    receipts.onChange = describe;
    conclude(next);
  }
  for (await visit.refresh(); !visit.owes("decrypt"); ) {
    const { revision } = visit.state;
    // A checking period need not wait for the paper count.
    if (awaitsFigures && election.manifest.checking_minutes && "record/checkpoints/close" in (await context.source.list())) break;
    reportWaiting(visit.state);
    await visit.changed(signal, revision);
  }

  const duty = await turnTo(await prepareDecryption(share, context, visit.answers));
  if (duty.needs.includes("dispute")) throw new NotDue("CAN-2", "cancelled");
  if (duty.needs.includes("paper-act")) {
    if (awaitsFigures && election.manifest.checking_minutes) return holdCheckingPeriod(signal, receipts, sheets);
    throw new NotDue("PAP-3", "no-paper-count");
  }
  // The quorum may have signed other figures than those that this trustee read.
  const act = duty.subject.election.paperActs.at(-1);
  const counted = act ? hex(await signedDigest(act)) : "";
  if (counted !== visit.figuresRead && !onlySigns) await askToDecrypt(signal, receipts, { signs: false, onlySigns, figures: act && { act } });
  visit.figuresRead = counted;
  /** Check what was pasted while the page waited. If that fails, only a new press decrypts. */
  const checkPasted = () =>
    receipts.finish().catch((error) => {
      visit.consented = "";
      throw error;
    });
  for (await checkPasted(); duty.needs.length; await checkPasted()) {
    const [need] = duty.needs;
    if (need === "newer-key") await stopForNewerKey(signal, duty);
    else if (need === "missing-ballots") await stopForMissingBallots(visit, signal, share, receipts);
    else if (ABOUT_FINGERPRINTS.includes(need)) break; // another tab has seen a difference: decrypting is refused, and the count starts again
    else if (duty.needs.includes("checking-list") || duty.needs.includes("no-complaints")) await holdCheckingPeriod(signal, receipts);
    else await checkCredentials(visit, signal, share, duty, receipts);
  }
  receipts.close();
  const decrypting = t("Decrypting your part of the totals…");
  busy(decrypting);
  const files = await duty.decrypt({ pool: visit.pool, signal, onProgress: (done, total) => busy(decrypting, done / total) }, (lines) => addRemarks(visit, lines));
  for (const { name, bytes } of files) await visit.api.putInbox(name, bytes);
  conclude(notice("good", t("Your part of the decryption is sent. The results come next.")));
}

/** Verify every ballot against the closing, whether that is proposed or already signed. @param {Parameters<typeof prepareDecryption>} given @returns {Promise<Duty>} */
async function prepareCount(...given) {
  try {
    return await prepareSigning("close", ...given);
  } catch (error) {
    if (error instanceof NotDue && (error.code === "in-force" || error.code === "no-proposal")) return prepareDecryption(...given);
    throw error;
  }
}

/** @param {Duty[]} duties */
const describeSigned = (duties) =>
  t("You have signed {acts}.", { acts: listed(duties.map(({ kind }) => (kind === "paper" ? t("the paper count") : t("the closing")))) });

/** @param {Duty} duty */
function afterSigning({ kind, lacksBallots, subject }) {
  if (lacksBallots) return t("This page does not decrypt, since a ballot is missing.");
  if (subject.election.manifest.checking_minutes && kind === "decrypt") return t("Keep this page open: once enough trustees have signed, it asks for the list that voters received.");
  if (subject.election.manifest.checking_minutes) return t("Keep this page open: once enough trustees have signed, it gives you the list to send to the voters.");
  return subject.election.manifest.issuer
    ? t("Keep this page open: once enough trustees have signed, you check the voters' signatures.")
    : t("Keep this page open: it decrypts by itself once enough trustees have signed.");
}

/**
 * RMT-11, steps 2 and 3. Resolve once the fingerprints are the same, or one differs.
 *
 * @param {Visit} visit
 * @param {AbortSignal} signal
 * @param {ReceiptCheck} receipts Its duty is the preview.
 * @param {{ id: string, name: string }[]} others
 * @param {HTMLElement} [sheets] The offer to print those of a paper vote.
 */
async function compareFingerprints(visit, signal, receipts, others, sheets) {
  signal.throwIfAborted();
  const { duty } = receipts;
  const { closing: { fingerprint }, bytes, seconds } = duty.subject; // prettier-ignore
  show(
    "fingerprints",
    t("Check that you all count the same box"),
    lead(t("You will never be asked to count a different box. If you are, refuse: two counts could reveal a person's vote.")),
    (seconds > SLOW.seconds || bytes > SLOW.bytes) &&
      notice("wait", t("Checking the ballots will download {size} MB and take about {time} on this device. Use a computer with a good connection if you can. If you are interrupted, the check resumes where it stopped.", { size: Math.ceil(bytes / 1e6), time: duration(seconds) })),
    sheets,
    receipts.place(),
    element(
      "div",
      { class: "paper keep flow" },
      h2(t("1. Send this fingerprint to all the other trustees")),
      p(t("Use your own group chat or e-mail, and include those who are absent. This site never sends it.")),
      digest(fingerprint, "fingerprint"),
      copyButton(fingerprint, t("Copy the fingerprint")),
    ),
  );
  const sent = tick(t("I have sent mine to all of them"), "sent");
  const rows = others.map(({ id, name }) => ({
    id,
    name,
    pasted: field(t("From {name}", { name }), undefined, { ...VERBATIM, name: "fingerprint" }),
    none: tick(t("Nothing has come from {name}", { name }), "none"),
  }));
  const own = field(t("From you, earlier (optional)"), t("This browser remembers no earlier comparison. If you had already sent a fingerprint, from anywhere, paste the first that you sent. Otherwise leave this empty."), { ...VERBATIM, name: "own-fingerprint" });
  const content = [
    h2(t("2. Paste the first fingerprint that each of them sent you")),
    ...rows.map(({ pasted, none }) => element("div", {}, pasted.node, none.node)),
    duty.asksOwnFingerprint && own.node,
    sent.node,
  ];
  return ask(signal, content, [submit(t("Compare the fingerprints"), "compare")], async () => {
    const received = [...rows, { id: duty.trustee, name: nameOf(duty.subject.election, duty.trustee), pasted: own }].map(({ id, name, pasted: { input } }) => ({ id, name, input, text: input.value })).filter(({ text }) => text.trim());
    const unanswered = rows.find(({ pasted, none }) => !pasted.input.value.trim() && !none.input.checked);
    const broken = received[await sending(() => duty.compareFingerprints(received, !unanswered && sent.input.checked, visit.decrypted))];
    if (duty.needs.includes("difference")) return;
    if (broken) throw new Mistake(t("The fingerprint from {name} is not whole. Paste all its 64 characters, and nothing else.", { name: broken.name }), broken.input);
    if (unanswered) throw new Mistake(t("Paste the fingerprint from {name}, or tick that nothing has come.", { name: unanswered.name }), unanswered.pasted.input);
    requireTicked([sent], t("Send your fingerprint to all the others, then tick the box."));
    await receipts.requireRead();
  });
}

/**
 * Whoever decrypts sends a fingerprint first, so its absence may hide another box (RMT-11).
 *
 * @param {Visit} visit
 * @param {AbortSignal} signal
 * @param {import("../keys/index.js").KeyShare} share
 * @param {Duty} duty
 * @returns {Promise<boolean>} Whether the bureau has decided to go on. Otherwise the trustee pastes again.
 */
function stopForUncompared(visit, signal, share, duty) {
  signal.throwIfAborted();
  const names = listed(duty.answers.uncompared.map((trustee) => nameOf(duty.subject.election, trustee)));
  const statement = statementOnUncompared(duty);
  show(
    "uncompared",
    t("Stop: a fingerprint is missing"),
    notice("wait", t("The server says that these trustees have already decrypted, yet no fingerprint has come from them: {names}. Ask them for it.", { names })),
  );
  const decided = tick(t("The committee has decided so"), "risk-accepted");
  const regardless = details(
    t("The committee accepts the risk"),
    p(t("This sentence goes into the minutes, under your name:")),
    quoted(statement),
    decided.node,
    submit(t("State this, and go on"), "accept-risk", true),
  );
  return ask(signal, undefined, [submit(t("Paste again"), "paste-again"), regardless], async (pressed) => {
    if (pressed !== "accept-risk") return false;
    requireTicked([decided], t("Only the committee can decide this. If it has, tick the box."));
    await sending(() => duty.decide("uncompared", () => postStatement(visit, share, statement)));
    return true;
  });
}

/** Resolve only if the bureau counts all the same (KEY-16). @param {AbortSignal} signal @param {Duty} duty */
function stopForNewerKey(signal, duty) {
  signal.throwIfAborted();
  const { newerKey } = duty;
  show("newer-key", t("Stop: this key may have been replaced"), newerKey && newerKeyNotice(newerKey));
  const decided = tick(t("The committee has decided so"), "risk-accepted");
  const regardless = details(
    t("The committee accepts the risk"),
    p(t("This sentence goes into the minutes, under your name:")),
    newerKey && quoted(newerKey.statement),
    decided.node,
    submit(t("State this, and go on"), "accept-risk", true),
  );
  return ask(signal, undefined, [regardless], () => {
    requireTicked([decided], t("Only the committee can decide this. If it has, tick the box."));
    return sending(() => duty.stateReplacedKey());
  });
}

/** Resolve only if the trustee says that they pasted something that was no fingerprint. @param {AbortSignal} signal @param {Duty} duty */
function showDifference(signal, duty) {
  show(
    "different-box",
    t("Stop: the fingerprints differ"),
    notice("bad", strong(t("This page does not decrypt")), t("The fingerprint from {names} is not yours, so you may have been shown different boxes.", { names: listed(duty.differing) })),
    p(t("Tell all the trustees now, so that nobody decrypts. Keep the messages, and call in an independent expert. Do not accept a second, corrected fingerprint.")),
  );
  const slip = details(
    t("I pasted something else by mistake"),
    p(t("Go back only if what you pasted was not the first fingerprint that this person sent, for instance the election id.")),
    submit(t("Paste again"), "paste-again", true),
  );
  return ask(signal, undefined, [slip], () => sending(() => duty.retractDifference()));
}

/** @typedef {{ signs: boolean, onlySigns: boolean, figures?: import("./paper.js").Figures }} Press `signs` concerns the closing. */

/** Return a title and a button's label. With voting codes or a missing ballot, this press does not yet decrypt. @param {Press} press @param {Duty} duty */
function wordsToGoOn({ signs, onlySigns, figures }, { lacksBallots, subject }) {
  const hasCodes = subject.election.manifest.issuer !== undefined;
  if (figures?.duty) {
    const title = t("Compare with the sheets, and sign");
    if (!onlySigns && !hasCodes && !lacksBallots) return [title, t("Sign and decrypt")];
    return [title, signs ? t("Sign the closing and the paper count") : t("Sign the paper count")];
  }
  if (signs && (onlySigns || hasCodes || lacksBallots)) return [t("heading|Sign the closing"), t("Sign the closing")];
  if (lacksBallots) return [t("Read the closing"), t("Go on without decrypting")];
  if (hasCodes) return [t("Read the closing"), t("Go on to the voters' signatures")];
  if (signs) return [t("Sign the closing, and decrypt"), t("Sign and decrypt")];
  return [t("Decrypt the totals"), t("Decrypt")];
}

/** @param {AbortSignal} signal @param {ReceiptCheck} receipts Its duty has verified the box. @param {Press} press @param {HTMLElement} [sheets] */
async function askToDecrypt(signal, receipts, press, sheets) {
  const [{ duty }, { signs, figures }] = [receipts, press];
  const { election, box, closing } = duty.subject;
  const otherVersion = (signs && (await otherVersionNotice(duty.subject))) || (figures?.duty && (await otherVersionNotice(figures.duty.subject)));
  signal.throwIfAborted();
  const [title, action] = wordsToGoOn(press, duty);
  const goOn = submit(action, "decrypt");
  const reword = () => {
    const [newTitle, newAction] = wordsToGoOn(press, duty);
    retitle(newTitle);
    fill(goOn, newAction);
  };
  show(
    "decrypt",
    title,
    election.manifest.paper
      ? lead(t("This page has checked every electronic ballot, and that there are as many as online voters. Only totals are decrypted, once enough trustees have signed the closing and the paper count."))
      : lead(t("This page has checked every ballot, and that there are as many as voters marked on the list. Only totals are decrypted.")),
    testNotice(election),
    closing.early && notice("wait", t("The vote was stopped before its closing time.")),
    paper(
      h2(electionName(election.manifest)),
      facts([t("Closing time"), moment(election.inForce.closes)], [t("Election id"), digest(election.id)]),
      describeTurnout(election.manifest, box, duty.smallCounts),
    ),
    describeCorrections(election),
    figures && describePaperAct(election.manifest, figures.act, figures.duty?.subject.warnings),
    signs && election.manifest.paper && !figures &&
      notice("wait", t("Signing now lets the checking period begin. It also publishes the online turnout before the paper vote has been counted: sign only if the election's rules allow that.")),
    sheets,
    receipts.place(reword),
    !signs && p(t("The closing needs no further signature from you.")),
    lackingNotices(figures?.duty ?? duty),
    otherVersion,
  );
  const statement = figures?.duty && sheetsStatement(figures.duty);
  await ask(signal, statement?.content, [goOn], async () => {
    await receipts.requireRead();
    await statement?.confirm();
  });
}
