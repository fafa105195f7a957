// SPDX-License-Identifier: Apache-2.0
// The screens of the key meeting: joining, comparing the number, and what ends an attempt (RMT-1 to RMT-5).

import { InputError, KeyMeeting, estimateSearch, readInvitation } from "../keys/index.js";
import { Unchecked } from "../verify/index.js";
import { keepShare } from "./custody.js";
import { describePolicy } from "./describe_election.js";
import { bullets, button, details, download, element, facts, fill, h2, lead, notice, p, paper, small, update } from "./dom.js";
import { explain, sending } from "./problems.js";
import { Mistake, VERBATIM, add, ask, busy, conclude, field, footnote, pause, pin, requireTicked, show, submit, tick } from "./screen.js";
import { isOwnCopy } from "./server_words.js";
import { duration, listed, t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */
/** @typedef {import("../keys/index.js").Invitation} Invitation */

/** Milliseconds between looks for another participant's refusal, while a screen waits for its user. */
const WATCH = 1500;

/** The server chooses the names, which can imitate another name or a role. So every seat's role follows. @param {string} trustee */
const role = (trustee) => (trustee ? t(", trustee") : t(", observer"));

/** Take part in the current attempt. It is never repeated: only the chair's press starts another. @param {Visit} visit @param {AbortSignal} signal */
export async function meet(visit, signal) {
  const api = visit.api.until(signal);
  const bytes = await api.invitation();
  if (!bytes) throw new Unchecked("unreadable", "invitation");
  const invitation = await readInvitation(bytes);
  const seat = invitation.seatOf(visit.state.you);
  const chair = invitation.participants[0].name;
  visit.invitedMode = invitation.mode;
  signal.addEventListener("abort", () => (visit.invitedMode = undefined));
  await visit.refresh();
  const isRestarted = !["", invitation.name].includes(visit.joined);
  if (visit.joined === invitation.name || (await api.senders(invitation.name, 1)).includes(seat)) {
    return showPlaceTaken(visit, signal, seat, chair);
  }

  const failure = new AbortController();
  const live = AbortSignal.any([signal, failure.signal]);
  const estimate = estimateSearch(invitation, { pool: visit.pool, signal });
  const onProgress = progressReporter(live, estimate);
  const meeting = new KeyMeeting(visit.api, invitation, seat, { pool: visit.pool, signal, onProgress });
  const offerRestart = () => seat === 1 && restartOffer(visit, live);
  await askToJoin(signal, invitation, seat, estimate, { isOwn: isOwnCopy(api), isRestarted });
  visit.joined = invitation.name;
  try {
    offerRestart();
    await meeting.join();
    watch(meeting, live).catch((error) => failure.abort(error));
    await compareNumber(meeting, live, invitation, seat, offerRestart);
    const making = meeting.makeKey();
    making.then(adviseRestart, (error) => failure.abort(error));
    if (invitation.participants[seat - 1].trustee) {
      await keepShare(visit, live, meeting, making, offerRestart);
    } else {
      conclude(notice("good", t("The key is being made. As an observer you get no share. Keep this page open.")));
      await making;
    }
    await meeting.finish();
  } catch (error) {
    failure.abort(error);
    await visit.refresh();
    signal.throwIfAborted();
    const { text, detail } = explain(error);
    // The server can drop an opening, or invent a whole attempt, so its evidence counts only with this file (RMT-5).
    const opening = meeting.openedFile();
    await showEnded(visit, signal, seat, chair, [
      notice("bad", text, detail && small(detail)),
      p(t("No vote is affected. Cross out any activation code from this attempt.")),
      p(t("Tell the others on the call. If it happens again, stop and ask an expert.")),
      opening && details(
        t("Evidence for an expert"),
        p(t("With everybody's files, the command “evote ceremony open” shows whether somebody cheated.")),
        button(t("Download my file"), () => download("opened.json", opening)),
      ), // prettier-ignore
    ]);
  } finally {
    failure.abort();
  }
  await pause(signal); // until the server has kept the key
}

/** A BigInt cannot be overwritten, so only closing the tab frees this participant's part of the primes. */
function adviseRestart() {
  pin(notice("plain", t("When you leave, close this tab and restart your computer. Until then, its memory may hold a part of the key.")));
}

/** Reject once another participant has refused. @param {KeyMeeting} meeting @param {AbortSignal} signal */
async function watch(meeting, signal) {
  for (;;) {
    await pause(signal, WATCH);
    await meeting.poll();
  }
}

/**
 * Show who is awaited. The search has no memory, so it gets the elapsed and the usual time, and no progress bar (RMT-2).
 *
 * @param {AbortSignal} signal
 * @param {Promise<{ seconds: number }>} estimate
 */
function progressReporter(signal, estimate) {
  const clock = element("span", { role: "timer", "aria-live": "off", class: "small" });
  let [usual, began] = [0, 0];
  estimate.then(({ seconds }) => (usual = seconds), () => {});
  /** @param {{ step: string, awaited: string[], offline?: boolean }} progress */
  return ({ step, awaited }) => {
    if (signal.aborted) return;
    const computing = step === "prepare" || step === "search" || step === "finish";
    if (!computing) clock.remove();
    if (step === "search") began ||= performance.now();
    const names = listed(awaited);
    if (!computing) return busy(awaited.length ? t("Waiting for {names}…", { names }) : t("Waiting for the others…"));
    busy(t("The computers are making the key. Keep this page open and in front."));
    // Outside the live region: these change every few seconds.
    if (!clock.isConnected) add(clock);
    update(
      clock,
      began > 0 && t("Elapsed: {elapsed}. Usually about {usual}, by chance up to three times as long.", { elapsed: duration((performance.now() - began) / 1000), usual: duration(usual) }),
      awaited.length > 0 && [" ", t("Waiting for {names}…", { names })],
    );
  };
}

/**
 * @param {AbortSignal} signal
 * @param {Invitation} invitation
 * @param {number} seat
 * @param {Promise<{ seconds: number, slow: boolean }>} estimate
 * @param {{ isOwn: boolean, isRestarted: boolean }} page Whether it is an own copy, and whether it was in an earlier attempt.
 */
async function askToJoin(signal, invitation, seat, estimate, { isOwn, isRestarted }) {
  const { participants } = invitation;
  const people = participants.map(({ name, trustee }, place) => [
    name,
    place === 0 && t(", chair"),
    role(trustee),
    place + 1 === seat && t(" (you)"),
  ]);
  const coalitions = invitation.unsafeCoalitions().map((seats) => listed(seats.map((one) => participants[one - 1].name)));
  const majority = Math.floor(participants.length / 2) + 1;
  show(
    "join",
    t("Make the election's key together"),
    isRestarted && notice("wait", t("The meeting has started again. Any activation code from the earlier attempt is void: cross it out. You will get a new one.")),
    lead(t("Each trustee gets a share of the key that opens the ballot box. You need a computer, pen and paper, half an hour, and a call on which you recognise the others' voices.")),
    paper(
      isOwn && small(t("The server wrote this invitation, and this page cannot check its names. Go on only if they are those of the people on your call. Never type or send your activation code because they ask for it.")),
      facts(
        [t("Election"), invitation.event],
        [t("Kind"), invitation.mode === "REAL" ? t("Real election") : t("Test election")],
        [t("Taking part"), bullets(people, "ol")],
        [t("Needed to count"), describePolicy(invitation.policy)],
        [t("Risk during this meeting"), [
          p(t("If any {majority} participants cheated together, they could obtain the whole key.", { majority })),
          participants.length % 2 === 0 && p(t("{half} would be enough if the chair were one of them.", { half: majority - 1 })),
        ]],
      ),
    ), // prettier-ignore
    coalitions.length > 0 && notice("wait", t("These people are not enough to count, yet could obtain the whole key by cheating together during this meeting:"), bullets(coalitions)),
  );
  const warning = add();
  estimate.then(({ seconds, slow }) => {
    if (slow) warning.append(notice("wait", t("This device is slow: everybody would wait about {usual}, perhaps three times as long. Use a faster computer if you can.", { usual: duration(seconds) })));
  }, () => {}); // prettier-ignore
  // Only the server says whose link this is, and it could play a trustee whom it seats elsewhere.
  const { name, trustee } = participants[seat - 1];
  add(
    trustee
      ? notice("plain", t("You take part as the trustee {name}, and get a share. If that is not you, stop.", { name }))
      : notice("wait", t("You take part as the observer {name}, and get no share. If you are a trustee, stop and tell the others: somebody else would get your share.", { name })),
  );
  const consent = tick(t("I accept that no outside cryptographer has yet reviewed this way of making a key."), "consent");
  await ask(signal, consent.node, [submit(t("Join the meeting"), "join")], async () => {
    requireTicked([consent], t("Tick the box to join. If you do not accept, tell the organiser, who can hold the ceremony on a laptop."));
    busy(t("Timing this computer…"));
    await estimate;
  });
  conclude(notice("good", t("Keep this page open until the key is made. If you close it, everybody has to start again.")));
}

/** RMT-3, steps 4 to 7. @param {KeyMeeting} meeting @param {AbortSignal} signal @param {Invitation} invitation @param {number} seat @param {() => unknown} offerRestart */
async function compareNumber(meeting, signal, { participants }, seat, offerRestart) {
  const chair = participants[0].name;
  show(
    "number",
    t("Compare the number on the call"),
    lead(
      seat === 1
        ? t("Read this number aloud, to everybody at once. The others type it, and then each reads it back.")
        : t("{chair} reads a number aloud. Type it, and then read it back. This checks that you are all in the same meeting.", { chair }),
    ),
  );
  offerRestart();
  if (seat !== 1) {
    const { input, node } = field(t("The number that you hear"), t("9 digits. Take it only from the voice, never from a message."), { ...VERBATIM, name: "number", class: "short", inputmode: "numeric" });
    await ask(signal, node, [submit(t("Check the number"), "number")], async () => {
      try {
        await meeting.enterNumber(input.value);
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        throw new Mistake(error.code === "number-length" ? t("The number has 9 digits.") : t("A digit is wrong. Ask to hear the same number again."), input);
      }
    });
  }
  const number = element("div", { class: "paper keep flow" }, seat !== 1 && h2(t("It matches. Now read it aloud yourself.")), element("p", { class: "large", id: "number" }, meeting.number));
  if (seat === 1) add(number);
  else conclude(number);
  const others = participants.flatMap(({ name, trustee }, place) => (place + 1 === seat ? [] : [{ seat: place + 1, ...tick([name, role(trustee)], "heard") }]));
  const heard = element("fieldset", {}, element("legend", {}, t("Tick each person when you hear them read this same number")), others.map(({ node }) => node));
  const actions = [submit(t("Make the key"), "make-key"), submit(t("I heard another number"), "other-number", true)];
  await ask(signal, heard, actions, async (pressed) => {
    if (pressed === "other-number") {
      await meeting.abandon();
      throw meeting.error;
    }
    requireTicked(others, t("Wait until you have heard each of them read the number."));
    for (const other of others) meeting.tick(other.seat);
  });
}

/** @param {Visit} visit */
const restart = (visit) => sending(() => visit.api.restart()).then(() => visit.refresh());

/** Let the chair start again at any time: a participant's closed tab looks like a slow one. @param {Visit} visit @param {AbortSignal} signal */
function restartOffer(visit, signal) {
  const outcome = element("div", { class: "error", role: "alert" });
  const press = () => restart(visit).catch((error) => fill(outcome, error.phrase ?? explain(error).text, error.quotation));
  const offer = footnote(details(
    t("Has somebody closed their page?"),
    p(t("Then this attempt cannot finish. Everybody joins again, compares a new number, and gets a new activation code.")),
    outcome,
    button(t("Start again"), press),
  )); // prettier-ignore
  signal.addEventListener("abort", () => offer.remove());
}

/**
 * Somebody has joined with this link. This page cannot tell whether they are still there, or had finished.
 *
 * @param {Visit} visit @param {AbortSignal} signal @param {number} seat @param {string} chair
 */
async function showPlaceTaken(visit, signal, seat, chair) {
  visit.joined = visit.state.attempt;
  show(
    "place-taken",
    t("Your place in this meeting is already taken"),
    bullets([
      t("If the meeting is still open in another browser or on another computer, go on there."),
      t("If your activation code was typed and accepted, your part is done. Keep your paper, and wait here for the others."),
      seat === 1
        ? t("If you closed or reloaded the page before that, its secret is gone, and you must start again.")
        : t("If you closed or reloaded the page before that, its secret is gone. Ask {chair} to press “Start again”.", { chair }),
      t("If you never joined, somebody else has your link. Tell the other trustees, and ask the organiser for new links."),
    ]),
  );
  if (seat === 1) restartOffer(visit, signal);
  busy(t("Waiting for the others…"));
  await pause(signal);
}

/** @param {Visit} visit @param {AbortSignal} signal @param {number} seat @param {string} chair @param {import("./dom.js").Content} why */
async function showEnded(visit, signal, seat, chair, why) {
  visit.share = undefined;
  show("attempt-ended", t("This attempt has stopped"), why);
  if (seat === 1) await ask(signal, undefined, [submit(t("Start again"), "restart")], () => restart(visit));
  else busy(t("Ask {chair} to press “Start again”. This page will follow.", { chair }));
  await pause(signal);
}
