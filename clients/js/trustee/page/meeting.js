// SPDX-License-Identifier: Apache-2.0
// The screens of the key meeting: joining, comparing the number, and what ends an attempt (RMT-1 to RMT-5).

import { InputError, KeyMeeting, estimateSearch, readInvitation } from "../keys/index.js";
import { Unchecked } from "../verify/index.js";
import { keepShare } from "./custody.js";
import { describePolicy } from "./describe_election.js";
import { bullets, button, details, download, element, facts, fill, h2, lead, notice, p, paper, small, update } from "./dom.js";
import { explain, sending } from "./problems.js";
import { Mistake, VERBATIM, add, ask, busy, conclude, field, footnote, pause, requireTicked, show, submit, tick } from "./screen.js";
import { duration, listed, t } from "./words.js";

/** @typedef {import("./visit.js").Visit} Visit */
/** @typedef {import("../keys/index.js").Invitation} Invitation */

/** Milliseconds between looks for another participant's refusal, while a screen waits for its user. */
const WATCH = 1500;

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
  if (visit.joined === invitation.name || (await api.senders(invitation.name, 1)).includes(seat)) {
    return showEnded(visit, signal, seat, chair, [
      lead(t("Your place in this attempt is already taken.", "Votre place dans cette tentative est déjà prise.")),
      bullets([
        t("If you closed or reloaded this page, its secret is gone. Unless you had already typed your code, the key must be made again.", "Si vous avez fermé ou rechargé cette page, son secret est perdu. Sauf si vous aviez déjà saisi votre code, la clé est à refaire."),
        t("If you never joined, somebody else has your link. Tell the other trustees, and ask the organiser for new links.", "Si vous n'avez jamais rejoint la réunion, quelqu'un d'autre a votre lien. Prévenez les autres détenteurs et demandez de nouveaux liens à l'organisateur."),
      ]),
    ]);
  }

  const failure = new AbortController();
  const live = AbortSignal.any([signal, failure.signal]);
  const estimate = estimateSearch(invitation, { pool: visit.pool, signal });
  const onProgress = progressReporter(live, estimate);
  const meeting = new KeyMeeting(visit.api, invitation, seat, { pool: visit.pool, signal, onProgress });
  const offerRestart = () => seat === 1 && restartOffer(visit, live);
  await askToJoin(signal, invitation, seat, estimate);
  visit.joined = invitation.name;
  try {
    offerRestart();
    await meeting.join();
    watch(meeting, live).catch((error) => failure.abort(error));
    await compareNumber(meeting, live, invitation, seat, offerRestart);
    const making = meeting.makeKey();
    making.catch((error) => failure.abort(error));
    if (invitation.participants[seat - 1].trustee) {
      await keepShare(visit, live, meeting, making, offerRestart);
    } else {
      conclude(notice("good", t("The key is being made. As an observer you get no share. Keep this page open.", "La clé est en cours de création. En tant qu'observateur, vous ne recevez pas de fragment. Laissez cette page ouverte.")));
      await making;
    }
    await meeting.finish();
  } catch (error) {
    failure.abort(error);
    await visit.refresh();
    signal.throwIfAborted();
    const { text, detail } = explain(error);
    // The server can drop an opening, and whoever seems not to have opened is left out of the next attempt.
    const opening = meeting.openedFile();
    await showEnded(visit, signal, seat, chair, [
      notice("bad", text, detail && small(detail)),
      p(t("No vote is affected. Cross out any activation code from this attempt.", "Aucun vote n'est affecté. Rayez tout code d'activation issu de cette tentative.")),
      p(t("Tell the others on the call. If it happens again, stop and ask an expert.", "Prévenez les autres pendant l'appel. Si cela se reproduit, arrêtez et consultez un expert.")),
      opening && details(
        t("Evidence for an expert", "Éléments pour un expert"),
        p(t("With everybody's files, the command “evote ceremony open” shows whether somebody cheated.", "Avec les fichiers de chacun, la commande « evote ceremony open » établit si quelqu'un a triché.")),
        button(t("Download my file", "Télécharger mon fichier"), () => download("opened.json", opening)),
      ), // prettier-ignore
    ]);
  } finally {
    failure.abort();
  }
  await pause(signal); // until the server has kept the key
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
    if (!computing) return busy(awaited.length ? t("Waiting for {names}…", "En attente de {names}…", { names }) : t("Waiting for the others…", "En attente des autres…"));
    busy(t("The computers are making the key. Keep this page open and in front.", "Les ordinateurs créent la clé. Laissez cette page ouverte et au premier plan."));
    // Outside the live region: these change every few seconds.
    if (!clock.isConnected) add(clock);
    update(
      clock,
      began > 0 && t("Elapsed: {elapsed}. Usually about {usual}, by chance up to three times as long.", "Temps écoulé : {elapsed}. En général environ {usual}, parfois trois fois plus, selon le hasard.", { elapsed: duration((performance.now() - began) / 1000), usual: duration(usual) }),
      awaited.length > 0 && [" ", t("Waiting for {names}…", "En attente de {names}…", { names })],
    );
  };
}

/** @param {AbortSignal} signal @param {Invitation} invitation @param {number} seat @param {Promise<{ seconds: number, slow: boolean }>} estimate */
async function askToJoin(signal, invitation, seat, estimate) {
  const { participants } = invitation;
  const people = participants.map(({ name, trustee }, place) => [
    name,
    place === 0 && t(", chair", ", qui préside la réunion"),
    !trustee && t(", observer", ", en qualité d'observateur"),
    place + 1 === seat && t(" (you)", " (vous)"),
  ]);
  const coalitions = invitation.unsafeCoalitions().map((seats) => listed(seats.map((one) => participants[one - 1].name)));
  const majority = Math.floor(participants.length / 2) + 1;
  show(
    "join",
    t("Make the election's key together", "Créez ensemble la clé de l'élection"),
    lead(t("Each trustee gets a share of the key that opens the ballot box. Nobody gets the whole key. You need a computer, pen and paper, half an hour, and a call on which you recognise the others' voices.", "Chaque détenteur reçoit un fragment de la clé qui ouvre l'urne. Personne n'a la clé entière. Il vous faut un ordinateur, de quoi écrire, une demi-heure et un appel où vous reconnaissez la voix des autres.")),
    paper(
      facts(
        [t("Election", "Élection"), invitation.event],
        [t("Kind", "Nature"), invitation.mode === "REAL" ? t("Real election", "Élection réelle") : t("Test election", "Élection de test")],
        [t("Taking part", "Participants"), bullets(people, "ol")],
        [t("Needed to count", "Détenteurs requis pour dépouiller"), describePolicy(invitation.policy)],
        [t("Risk during this meeting", "Risque pendant cette réunion"), [
          p(t("If any {majority} participants cheated together, they could obtain the whole key.", "Si {majority} participants s'entendaient pour tricher, ils pourraient obtenir la clé entière.", { majority })),
          participants.length % 2 === 0 && p(t("{half} would be enough if the chair were one of them.", "Il en suffirait de {half} si la personne qui préside en faisait partie.", { half: majority - 1 })),
        ]],
      ),
    ), // prettier-ignore
    coalitions.length > 0 && notice("wait", t("These people are not enough to count, yet could obtain the whole key by cheating together during this meeting:", "Ces personnes ne suffisent pas pour dépouiller, mais pourraient obtenir la clé entière en s'entendant pour tricher pendant cette réunion :"), bullets(coalitions)),
  );
  const warning = add();
  estimate.then(({ seconds, slow }) => {
    if (slow) warning.append(notice("wait", t("This device is slow: everybody would wait about {usual}, perhaps three times as long. Use a faster computer if you can.", "Cet appareil est lent : tout le monde attendrait environ {usual}, peut-être trois fois plus. Utilisez si possible un ordinateur plus rapide.", { usual: duration(seconds) })));
  }, () => {}); // prettier-ignore
  const consent = tick(t("I accept that no outside cryptographer has yet reviewed this way of making a key.", "J'accepte que cette méthode de création de clé n'ait pas encore été examinée par un cryptographe extérieur."), "consent");
  await ask(signal, consent.node, [submit(t("Join the meeting", "Rejoindre la réunion"), "join")], async () => {
    requireTicked([consent], t("Tick the box to join. If you do not accept, tell the organiser, who can hold the ceremony on a laptop.", "Cochez la case pour rejoindre la réunion. Si vous refusez, prévenez l'organisateur, qui peut tenir la cérémonie sur un ordinateur portable."));
    busy(t("Timing this computer…", "Mesure de la vitesse de cet ordinateur…"));
    await estimate;
  });
  conclude(notice("good", t("Keep this page open until the key is made. If you close it, everybody has to start again.", "Laissez cette page ouverte jusqu'à la fin. Si vous la fermez, tout le monde doit recommencer.")));
}

/** RMT-3, steps 4 to 7. @param {KeyMeeting} meeting @param {AbortSignal} signal @param {Invitation} invitation @param {number} seat @param {() => unknown} offerRestart */
async function compareNumber(meeting, signal, { participants }, seat, offerRestart) {
  const chair = participants[0].name;
  show(
    "number",
    t("Compare the number on the call", "Comparez le numéro pendant l'appel"),
    lead(
      seat === 1
        ? t("Read this number aloud, to everybody at once. The others type it, and then each reads it back.", "Lisez ce numéro à voix haute, à tout le monde en même temps. Les autres le saisissent, puis chacun le relit.")
        : t("{chair} reads a number aloud. Type it, and then read it back. This shows that nobody has come between you.", "{chair} lit un numéro à voix haute. Saisissez-le, puis relisez-le. Cela prouve que personne ne s'est interposé entre vous.", { chair }),
    ),
  );
  offerRestart();
  if (seat !== 1) {
    const { input, node } = field(t("The number that you hear", "Le numéro entendu"), t("9 digits. Take it only from the voice, never from a message.", "9 chiffres. Ne vous fiez qu'à la voix, jamais à un message."), { ...VERBATIM, name: "number", class: "short", inputmode: "numeric" });
    await ask(signal, node, [submit(t("Check the number", "Vérifier le numéro"), "number")], async () => {
      try {
        await meeting.enterNumber(input.value);
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        throw new Mistake(error.code === "number-length" ? t("The number has 9 digits.", "Le numéro comporte 9 chiffres.") : t("A digit is wrong. Ask to hear the same number again.", "Un chiffre est erroné. Demandez à réentendre le même numéro."), input);
      }
    });
  }
  const number = element("div", { class: "paper keep flow" }, seat !== 1 && h2(t("It matches. Now read it aloud yourself.", "Il concorde. Lisez-le à votre tour à voix haute.")), element("p", { class: "large", id: "number" }, meeting.number));
  if (seat === 1) add(number);
  else conclude(number);
  const others = participants.flatMap(({ name }, place) => (place + 1 === seat ? [] : [{ seat: place + 1, ...tick(name, "heard") }]));
  const heard = element("fieldset", {}, element("legend", {}, t("Tick each person when you hear them read this same number", "Cochez chaque personne quand vous l'entendez lire ce même numéro")), others.map(({ node }) => node));
  const actions = [submit(t("Make the key", "Créer la clé"), "make-key"), submit(t("I heard another number", "J'ai entendu un autre numéro"), "other-number", true)];
  await ask(signal, heard, actions, async (pressed) => {
    if (pressed === "other-number") {
      await meeting.abandon();
      throw meeting.error;
    }
    requireTicked(others, t("Wait until you have heard each of them read the number.", "Attendez d'avoir entendu chacun lire le numéro."));
    for (const other of others) meeting.tick(other.seat);
  });
}

/** @param {Visit} visit */
const restart = (visit) => sending(() => visit.api.restart()).then(() => visit.refresh());

/** Let the chair start again at any time: a participant's closed tab looks like a slow one. @param {Visit} visit @param {AbortSignal} signal */
function restartOffer(visit, signal) {
  const outcome = element("div", { class: "error", role: "alert" });
  const press = () => restart(visit).catch((error) => fill(outcome, error.phrase ?? explain(error).text));
  const offer = footnote(details(
    t("Has somebody closed their page?", "Quelqu'un a fermé sa page ?"),
    p(t("Then this attempt cannot finish. Everybody joins again, and compares a new number.", "Cette tentative ne peut alors pas aboutir. Tout le monde rejoint de nouveau la réunion et compare un nouveau numéro.")),
    outcome,
    button(t("Start again", "Recommencer"), press),
  )); // prettier-ignore
  signal.addEventListener("abort", () => offer.remove());
}

/** @param {Visit} visit @param {AbortSignal} signal @param {number} seat @param {string} chair @param {import("./dom.js").Content} why */
async function showEnded(visit, signal, seat, chair, why) {
  visit.share = undefined;
  show("attempt-ended", t("This attempt has stopped", "Cette tentative est interrompue"), why);
  if (seat === 1) await ask(signal, undefined, [submit(t("Start again", "Recommencer"), "restart")], () => restart(visit));
  else busy(t("Ask {chair} to press “Start again”. This page will follow.", "Demandez à {chair} d'appuyer sur « Recommencer ». Cette page suivra.", { chair }));
  await pause(signal);
}
