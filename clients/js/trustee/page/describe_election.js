// SPDX-License-Identifier: Apache-2.0
// Describes a verified manifest and verified counts in the page's own words (RMT-9).

import { hex, readBase64url } from "../../src/bytes.js";
import { isRanked, questionsOf, scaleOf } from "../../src/questions.js";
import { hasDisjointQuorums } from "../keys/policy.js";
import { paperCountOf } from "../verify/paper.js";
import { bullets, details, digest, element, facts, h2, h3, notice, p, paper, small, strong } from "./dom.js";
import { listed, moment, number, period, plural, say, sentences, t } from "./words.js";

/** @typedef {import("../../src/kinds.js").Manifest} Manifest */
/** @typedef {import("../../src/kinds.js").Contest} Contest */
/** @typedef {import("./words.js").Phrase} Phrase */

/** @type {Record<string, Phrase>} */
const RULES = {
  "highest-average": t("by the highest average", "à la plus forte moyenne"),
  "largest-remainder": t("by the largest remainder", "au plus fort reste"),
  "most-votes": t("the most votes", "le plus grand nombre de voix"),
  "most-candidates": t("the most candidates", "le plus grand nombre de candidats"),
  "oldest-candidate": t("the greater age", "le bénéfice de l'âge"),
  lot: t("a drawing of lots", "un tirage au sort"),
  "run-off": t("a run-off", "un second tour"),
  valid: t("of the valid votes", "des suffrages exprimés"),
  voters: t("of those who voted", "des votants"),
  registered: t("of the electorate", "des inscrits"),
};

/** The bases of a majority where votes are weighted. @type {Record<string, Phrase>} */
const WEIGHTED_BASES = {
  valid: RULES.valid,
  voters: t("of the votes of those who voted", "des voix des votants"),
  registered: t("of the electorate's votes", "des voix des inscrits"),
};

/** @param {import("../../src/kinds.js").BallotList[]} options */
const arePeople = (options) => options.some(({ candidates }) => candidates.length > 0);

/** A smaller group gives no anonymity, whatever the sealed minimum. */
const FEW_VOTERS = 5;
const WEIGHTS_UNFOLDED = 10;

/** Below this, a pairwise table often has a cell of 0, which tells something about every voter. */
const FEW_RANKINGS = 20;
const TABLE_EXPOSES = t("With fewer than {few} ballots, the pairwise table of a ranking may show how people voted.", "Avec moins de {few} bulletins, le tableau des duels d'un classement peut révéler des votes.", { few: FEW_RANKINGS });

/** @param {Contest} contest @param {number} ballots */
const exposesRankings = (contest, ballots) => ballots > 0 && ballots < FEW_RANKINGS && questionsOf(contest).some(isRanked);

/** @param {string} encoded A digest in base64url. */
export const digits = (encoded) => hex(readBase64url(encoded));

/** The election's name comes first: the title may be only that of the organisation, or of the round. @param {Manifest} manifest */
export const electionName = ({ event, title }) => (title.startsWith(event) ? title : `${event} – ${title}`);

/** Who can decrypt together. @param {{ groups: { threshold: number, members: { name: string, role: string }[] }[] }} policy */
export const describePolicy = (policy) =>
  policy.groups.map(({ threshold, members }, place) => {
    const names = listed(members.map(({ name, role }) => (role === "substitute" ? t("{name} (substitute)", "{name} (membre suppléant)", { name }) : name)));
    return p(place ? t("and {threshold} of {names}", "et {threshold} parmi {names}", { threshold, names }) : t("{threshold} of {names}", "{threshold} parmi {names}", { threshold, names }));
  });

/** @param {import("../../src/kinds.js").Software} software */
export const describeSoftware = (software) => [p(`${software.name} ${software.release}`), digest(digits(software.digest))];

/** Their absence is stated too, since a server could leave them out of the seal (RMT-23). @param {Manifest} manifest */
const describeCodes = ({ issuer }) =>
  issuer
    ? [p(t("Used: each voter needs the voting code made by this issuer.", "Utilisés : chaque électeur a besoin du code de vote créé par ce poste émetteur.")), element("p", { class: "small", translate: "no" }, issuer)]
    : t("Not used: signing in is enough to vote. If the committee decided on voting codes, do not sign.", "Non utilisés : il suffit de se connecter pour voter. Si le bureau a prévu des codes de vote, ne signez pas.");

/** @param {import("../../src/kinds.js").PaperVoting} voting */
export const describePaperHours = ({ channels, opens, ends }) => [
  channels.includes("station") && p(t("Polling station: from {opens} to {ends}.", "Vote à l'urne : du {opens} au {ends}.", { opens: moment(opens), ends: moment(ends) })),
  channels.includes("post") && p(t("Postal votes: until {ends}.", "Vote par correspondance : jusqu'au {ends}.", { ends: moment(ends) })),
];

/** Everything that a seal fixes. @param {Manifest} manifest */
export function describeElection(manifest) {
  const all = manifest.contests.flatMap((contest) => questionsOf(contest).map((question) => rulesOf(manifest, contest, question)));
  const isAmong = (/** @type {Phrase} */ rule, /** @type {Phrase[]} */ rules) => rules.some((other) => say(other, "en") === say(rule, "en"));
  const shared = all.length > 1 ? all[0].filter((rule) => all.every((rules) => isAmong(rule, rules))) : [];
  let previous = "";
  /** @param {Contest} contest @param {import("../../src/kinds.js").Question} question */
  const ownRules = (contest, question) => {
    const own = rulesOf(manifest, contest, question).filter((rule) => !isAmong(rule, shared));
    const text = say(sentences(...own), "en");
    const repeats = own.length > 1 && text === previous;
    previous = text;
    return own.length ? [repeats ? t("The rules are those of the question above.", "Les règles sont celles de la question précédente.") : sentences(...own)] : [];
  };
  return [
    describeSettings(manifest),
    shared.length > 0 && paper(h2(t("Rules for every question below", "Règles communes à tous les votes ci-dessous")), small(sentences(...shared))),
    ...manifest.contests.map((contest) =>
      paper(...describeContest(manifest, contest), ...questionsOf(contest).map((question) => describeQuestion(contest, question, ownRules(contest, question)))),
    ),
  ];
}

/** What holds for the whole election. The wait is stated even if there is none, since a server could leave it out. @param {Manifest} manifest */
export function describeSettings(manifest) {
  const { timetable, publication, counting } = manifest;
  const { witnesses, witness_quorum: cosigners } = /** @type {any} */ (manifest);
  return paper(
    h2(electionName(manifest)),
    facts(
      [t("Opens", "Ouverture"), moment(timetable.opens)],
      [t("Closes", "Clôture"), moment(timetable.closes)],
      timetable.grace_ends > timetable.closes && [t("Connected voters may finish until", "Les électeurs connectés peuvent terminer jusqu'au"), moment(timetable.grace_ends)],
      manifest.early_closing && [t("Closing early", "Clôture anticipée"), t("The committee may bring the closing forward.", "Le bureau peut avancer la clôture.")],
      manifest.paper && [t("Paper vote", "Vote papier"), describePaperHours(manifest.paper)],
      [t("Votes are counted", "Dépouillement"), manifest.checking_minutes ? t("After voters have had {period} to check that their ballots are in the box", "Après un délai de {period}, laissé aux électeurs pour vérifier que leur bulletin est dans l'urne", { period: period(manifest.checking_minutes) }) : manifest.paper ? t("After the paper vote", "Après le vote papier") : t("At once, after the closing", "Dès la clôture")],
      manifest.sign_in === "link" && [t("Signing in", "Connexion"), t("By the personal link alone: whoever gets a voter's link can sign in as that voter.", "Par le seul lien personnel : quiconque obtient le lien d'un électeur peut se connecter à sa place.")],
      manifest.ballot_audit === false && [t("Ballot audit", "Contrôle du bulletin"), t("Not offered: voters cannot test that their device encrypts what they chose.", "Non proposé : les électeurs ne peuvent pas tester si leur appareil chiffre bien leur choix.")],
      [t("Needed to count", "Détenteurs requis pour dépouiller"), describePolicy(manifest.policy)],
      [t("Voting codes", "Codes de vote"), describeCodes(manifest)],
      manifest.proxy_limit !== undefined && [t("Most proxies that one elector may hold", "Nombre maximal de procurations par électeur"), number(manifest.proxy_limit)],
    ),
    manifest.paper &&
      notice(
        "wait",
        t("The committee counts the paper ballots by hand. Nothing proves those figures: they rest on the trustees' signatures.", "Le bureau dépouille les bulletins papier à la main. Rien ne prouve ces chiffres : ils reposent sur la signature des détenteurs."),
        t("Electronic and paper votes are counted separately. If very few people vote one way, online or on paper, the result may show their choice.", "Les votes électroniques et les votes papier sont dépouillés séparément. Si très peu d'électeurs votent en ligne, ou sur papier, le résultat peut révéler leur choix."),
      ),
    hasDisjointQuorums(manifest.policy) &&
      notice("wait", t("Two separate groups of trustees could each decrypt without the other. If the server gave them different boxes, the two results could reveal a vote.", "Deux groupes distincts de détenteurs pourraient déchiffrer l'un sans l'autre. Si le serveur leur présentait des urnes différentes, les deux résultats pourraient révéler un vote.")),
    details(
      t("Technical settings", "Réglages techniques"),
      facts(
        [t("Fewest ballots counted separately", "Seuil de regroupement des bulletins"), number(counting.minimum)],
        [t("Encrypted ballots are published", "Publication des bulletins chiffrés"), listed([...publication.times.map(moment), t("at the closing", "à la clôture")])],
        [t("Until the closing, they are shown to", "Jusqu'à la clôture, ils sont montrés"), publication.audience === "public" ? t("everybody", "à tous") : t("the committee", "au bureau")],
        witnesses.length > 0 && [t("Witnesses of the log", "Témoins du journal"), t("{cosigners} of {names}", "{cosigners} parmi {names}", { cosigners, names: listed(witnesses.map((/** @type {{ key: string }} */ one) => one.key)) })],
        [t("Name of the log", "Nom du journal"), manifest.origin],
        [t("Key size", "Taille de la clé"), manifest.parameters],
        [t("Software", "Logiciel"), describeSoftware(manifest.software)],
      ),
    ),
  );
}

/** @param {Manifest} manifest @param {Contest} contest */
function electorateOf(manifest, contest) {
  const units = manifest.counting.units.filter((unit) => unit.contest === contest.id);
  const rolls = units.map((unit) => /** @type {Manifest["roll"][0]} */ (manifest.roll.find((roll) => roll.unit === unit.id)));
  const [voters, weight] = /** @type {const} */ (["voters", "weight"]).map((what) => rolls.reduce((sum, roll) => sum + roll[what], 0));
  return { units, rolls, voters, weight };
}

/** A contest without its questions. @param {Manifest} manifest @param {Contest} contest */
export function describeContest(manifest, contest) {
  const { units, rolls, voters, weight } = electorateOf(manifest, contest);
  const sections = (/** @type {string[]} */ ids) => listed(contest.sections.filter(({ id }) => ids.includes(id)).map(({ name }) => name));
  const paired = manifest.contests.find(({ id }) => id === contest.substitutes_of);
  return [
    h2(contest.title),
    facts(
      contest.body !== contest.title && [t("Body", "Instance"), contest.body],
      contest.college !== contest.title && [t("College", "Collège"), contest.college],
      [t("Voters on the roll", "Électeurs inscrits"), number(voters)],
      weight !== voters && [t("Their total weight", "Total de leurs voix"), number(weight)],
      units.length > 1 && [t("Counted separately", "Dépouillés séparément"), bullets(units.map((unit, place) => [sections(unit.sections), " (", number(rolls[place].voters), ")"]))],
      paired && [t("Substitutes for", "Suppléants de"), paired.title],
    ),
    /** @type {any} */ (contest).accept_small &&
      notice("wait", t("This contest is counted however few people vote. With very few, the result can show how they voted.", "Ce scrutin sera dépouillé même s'il y a très peu de votants. Le résultat peut alors révéler leur vote.")),
    describeRareWeights(rolls, manifest.counting.minimum, units.length > 1 ? units.map((unit) => sections(unit.sections)) : []),
    exposesRankings(contest, voters) && notice("wait", TABLE_EXPOSES),
  ];
}

/** A ballot shows its weight, so a weight that few voters of a unit have identifies them (WGT-1). @param {Manifest["roll"]} rolls @param {number} minimum @param {Phrase[]} names Of the units, if there are several. */
function describeRareWeights(rolls, minimum, names) {
  const lines = rolls.flatMap(({ weights = [] }, place) =>
    weights
      .filter(({ voters }) => weights.length > 1 && voters < Math.max(FEW_VOTERS, minimum))
      .map((held) => {
        const line = plural(held.voters, t("Weight {weight}: {voters} voter", "{weight} voix : {voters} électeur", held), t("Weight {weight}: {voters} voters", "{weight} voix : {voters} électeurs", held));
        return names[place] ? [line, " (", names[place], ")"] : line;
      }),
  );
  if (!lines.length) return undefined;
  const list = lines.length > WEIGHTS_UNFOLDED ? details(t("Show these {count} weights", "Afficher ces {count} nombres de voix", { count: lines.length }), bullets(lines)) : bullets(lines);
  return notice("wait", t("Few voters have these weights. Anyone can see whether they voted, and the result may reveal how.", "Peu d'électeurs ont ces nombres de voix. Chacun peut voir s'ils ont voté, et le résultat peut révéler leur vote."), list);
}

/** A question's rules, apart from its number of seats. @param {Manifest} manifest @param {Contest} contest @param {import("../../src/kinds.js").Question} question @returns {Phrase[]} */
export function rulesOf(manifest, contest, question) {
  const { voters, weight } = electorateOf(manifest, contest);
  const { least, most, options } = question;
  const grades = scaleOf(question).map((grade) => t("“{grade}”", "« {grade} »", { grade }));
  const marks =
    isRanked(question) && arePeople(options) ? t("Voters rank the candidates. Equal ranks are allowed, and unranked candidates come last.", "Les électeurs classent les candidats. Les ex æquo sont admis, et les candidats non classés viennent en dernier.")
    : grades.length && arePeople(options) ? t("Voters give each candidate a grade. From best to worst: {grades}. A candidate without a grade gets the lowest.", "Les électeurs attribuent une mention à chaque candidat. De la meilleure à la moins bonne : {grades}. Un candidat sans mention reçoit la plus basse.", { grades: listed(grades) })
    : isRanked(question) ? t("Voters rank the options. Equal ranks are allowed, and unranked options come last.", "Les électeurs classent les options. Les ex æquo sont admis, et les options non classées viennent en dernier.")
    : grades.length ? t("Voters give each option a grade. From best to worst: {grades}. An option without a grade gets the lowest.", "Les électeurs attribuent une mention à chaque option. De la meilleure à la moins bonne : {grades}. Une option sans mention reçoit la plus basse.", { grades: listed(grades) })
    : most === 1 ? (least ? t("Voters make one choice.", "Les électeurs font un seul choix.") : t("Voters make at most one choice.", "Les électeurs font au plus un choix."))
    : least === most ? t("Voters make exactly {most} choices.", "Les électeurs font exactement {most} choix.", { most })
    : t("Voters make {least} to {most} choices.", "Les électeurs font de {least} à {most} choix.", { least, most }); // prettier-ignore
  const voting = sentences(
    marks,
    question.blank && t("They may vote blank.", "Le vote blanc est possible."),
    question.strike && t("They may strike out names.", "Les ratures sont possibles."),
  );
  return [voting, ...describeRule(question.result ?? { ...contest, rule: "seats" }, options, weight !== voters)].filter(Boolean);
}

/** @param {Contest} contest @param {import("../../src/kinds.js").Question} question @param {Phrase[]} rules A paragraph each. */
export function describeQuestion(contest, question, rules) {
  const [{ options }, { seats }] = [question, /** @type {{ seats?: number }} */ (question.result ?? contest)];
  return [
    question.title !== contest.title && h3(question.title),
    ...(question.details ?? []).map((paragraph) => p(paragraph)),
    question.attachment && attached(question.attachment),
    seats && p(plural(seats, t("One seat is to be filled.", "Un siège est à pourvoir."), t("{seats} seats are to be filled.", "{seats} sièges sont à pourvoir.", { seats }))),
    ...rules.map((rule) => small(rule)),
    options.length ? bullets(options.map(describeOption), "ol") : p(t("There are no candidates.", "Aucune candidature.")),
    .../** @type {any} */ (contest.questions ? question : contest).drawing.map(describeDrawing),
  ];
}

/** How the order of the lists was drawn (LOT-8). @param {any} drawing */
function describeDrawing({ method, attempts, witnesses, remark }) {
  const names = (/** @type {{ name: string }[]} */ people) => listed(people.map(({ name }) => name));
  if (method === "by-hand") return small(sentences(t("This order was drawn by hand, before {names}.", "Cet ordre a été tiré au sort à la main, devant {names}.", { names: listed(witnesses) }), remark));
  const told = attempts.map((/** @type {{ participants: { name: string, revealed: unknown[] }[] }} */ { participants }) => {
    const silent = participants.filter(({ revealed }) => !revealed.length);
    return silent.length
      ? t("A drawing failed, because {names} revealed no secret.", "Un tirage a échoué, faute de secret révélé par {names}.", { names: names(silent) })
      : t("This order was drawn from the secrets of {names}.", "Cet ordre a été tiré au sort à partir des secrets de {names}.", { names: names(participants) });
  });
  return small(sentences(...told, remark));
}

/** @param {import("../../src/kinds.js").Threshold} threshold */
const atLeast = ({ numerator, denominator }) =>
  2 * numerator === denominator ? t("at least half", "au moins la moitié") : t("at least {part}", "au moins {part}", { part: `${numerator}/${denominator}` });

/** A majority of one half must be exceeded (SEA-16). @param {import("../../src/kinds.js").Threshold} threshold */
const majorityOf = (threshold) => (2 * threshold.numerator === threshold.denominator ? t("more than half", "plus de la moitié") : atLeast(threshold));

/** @param {any} result A question's `result`, or a contest of lists. @param {import("../../src/kinds.js").BallotList[]} options @param {boolean} weighted */
function describeRule({ rule, seats, method, tie_rule: ties, majority, of, quorum, struck, incomplete, abstentions, reserved = [], reserved_to: reservedTo, quorum_of: quorumOf, none_of_the_above: noneId }, options, weighted) {
  const [bases, people] = [weighted ? WEIGHTED_BASES : RULES, arePeople(options)];
  const none = options.find(({ id }) => id === noneId);
  return [
    rule === "seats" && t("Seats are shared in proportion to the votes, {method}.", "Les sièges sont répartis à la proportionnelle, {method}.", { method: RULES[method] }),
    ...reserved.map((/** @type {{ category: string, seats: number }} */ entry) => t("Seats reserved for the category “{category}”: {seats}.", "Sièges réservés à la catégorie « {category} » : {seats}.", entry)),
    reservedTo && t("If several lists could fill a reserved seat, their candidates are separated by {rule}.", "Si plusieurs listes peuvent pourvoir un siège réservé, leurs candidats sont départagés par {rule}.", { rule: RULES[reservedTo] }),
    rule === "most-votes" && t("Those with the most votes are elected.", "Sont élus ceux qui ont le plus de voix."),
    method === "schulze" && people && t("Schulze method: the candidates are compared in pairs, and one who beats all others comes first.", "Méthode de Schulze : les candidats sont comparés deux à deux, et celui qui l'emporte sur tous les autres arrive en tête."),
    method === "schulze" && !people && t("Schulze method: the options are compared in pairs, and one that beats all others comes first.", "Méthode de Schulze : les options sont comparées deux à deux, et celle qui l'emporte sur toutes les autres arrive en tête."),
    method === "borda" && people && t("Borda count: on each ballot, a candidate gets one point for every candidate ranked below them.", "Méthode de Borda : sur chaque bulletin, un candidat reçoit un point par candidat moins bien classé."),
    method === "borda" && !people && t("Borda count: on each ballot, an option gets one point for every option ranked below it.", "Méthode de Borda : sur chaque bulletin, une option reçoit un point par option moins bien classée."),
    rule === "judgment" && people && t("Majority judgment: the candidates are ordered by the best grade that more than half of the valid votes reach.", "Jugement majoritaire : les candidats sont classés selon la meilleure mention qu'atteint plus de la moitié des suffrages exprimés."),
    rule === "judgment" && !people && t("Majority judgment: the options are ordered by the best grade that more than half of the valid votes reach.", "Jugement majoritaire : les options sont classées selon la meilleure mention qu'atteint plus de la moitié des suffrages exprimés."),
    ["ranking", "judgment"].includes(rule) && seats > 1 && t("This method is not proportional.", "Cette méthode n'est pas proportionnelle."),
    none && t("Only those who come ahead of “{name}” can win.", "Pour l'emporter, il faut devancer « {name} ».", { name: none.name }),
    rule === "counts" && t("The votes are only counted.", "Les voix sont seulement décomptées."),
    majority?.numerator > 0 && t("Winning takes {part} {base}.", "Pour l'emporter, il faut {part} {base}.", { part: majorityOf(majority), base: bases[of] }),
    abstentions && t("Abstentions are counted apart.", "Les abstentions sont comptées à part."),
    quorum?.numerator > 0 &&
      (rule === "seats" // SEA-15
        ? t("The quorum is reached if the valid votes come to {part} {base}.", "Le quorum est atteint si les suffrages exprimés représentent {part} {base}.", { part: atLeast(quorum), base: bases.registered })
        : t("The quorum is reached if those who vote make up {part} {base}.", "Le quorum est atteint si les votants représentent {part} {base}.", { part: atLeast(quorum), base: (quorumOf ? RULES : bases).registered })),
    quorum?.numerator > 0 && quorumOf && t("The quorum counts people, whatever their number of votes.", "Le quorum se compte en personnes, quel que soit leur nombre de voix."),
    struck === "behind" && t("Names struck out by 10% or more go behind the others.", "Les noms raturés à 10 % ou plus passent après les autres."),
    struck === "by-votes" && t("If a name is struck out by 10% or more, its list is ranked by votes.", "Si un nom est raturé à 10 % ou plus, sa liste est classée par nombre de voix."),
    incomplete === "vacant" && t("Seats that a list cannot fill stay vacant.", "Les sièges qu'une liste ne peut pourvoir restent vacants."),
    incomplete === "second" && t("Seats that a list cannot fill go to the other lists.", "Les sièges qu'une liste ne peut pourvoir vont aux autres listes."),
    ties && t("A tie is settled by {ties}.", "Une égalité est départagée par {ties}.", { ties: ties.map((/** @type {string} */ tie) => RULES[tie]).reduce((/** @type {Phrase} */ first, /** @type {Phrase} */ next) => t("{first}, then {next}", "{first}, puis {next}", { first, next })) }),
  ];
}

/** @param {import("../../src/kinds.js").BallotList} option */
function describeOption({ name, affiliation, unions, candidates, professions }) {
  const names = candidates.map((candidate) => (candidate.category ? `${candidate.name} (${candidate.category})` : candidate.name));
  return [
    strong(name),
    affiliation !== name && ` (${affiliation})`,
    names.length > 0 && names.join() !== name && p(names.join(", ")),
    unions.length > 0 && small(t("Common list: {split}", "Liste commune : {split}", { split: unions.map((union) => `${union.name} ${union.parts}`).join(", ") })),
    ...professions.map(attached),
  ];
}

/** @param {{ file: string }} attachment */
const attached = ({ file }) => small(t("Attached: {file}", "Pièce jointe : {file}", { file }));

/** @param {Phrase[]} headings @param {HTMLElement[]} rows */
export const table = (headings, rows) =>
  element("table", {}, element("thead", {}, element("tr", {}, headings.map((one) => element("th", { scope: "col" }, one)))), element("tbody", {}, rows));

/** @param {Phrase} label @param {(number | string)[]} figures @param {boolean} [within] */
export const row = (label, figures, within) =>
  element("tr", within ? { class: "within" } : {}, element("th", { scope: "row" }, label), figures.map((one) => element("td", {}, typeof one === "number" ? number(one) : one)));

/** @param {Manifest} manifest @param {string} id */
export const contestOf = (manifest, id) => /** @type {Contest} */ (manifest.contests.find((contest) => contest.id === id));

/** Return a contest's title, with its college if another contest has the same title. @param {Manifest} manifest @param {string} id */
export function contestName(manifest, id) {
  const { title, college } = contestOf(manifest, id);
  return manifest.contests.some((other) => other.id !== id && other.title === title) ? `${title}, ${college}` : title;
}

const WITHHELD = t("Too few ballots: this contest is not counted, to keep the votes secret.", "Trop peu de bulletins : ce scrutin n'est pas dépouillé, pour préserver le secret du vote.");

/** @param {Manifest} manifest @param {import("../verify/index.js").Box} box @param {import("../verify/index.js").Box["contests"]} smallCounts Those to warn of. */
export const describeTurnout = (manifest, box, smallCounts) => [
  table(
    [t("Contest", "Scrutin"), t("On the roll", "Inscrits"), manifest.paper ? t("Online votes", "Votes en ligne") : t("Ballots", "Bulletins")],
    box.contests.map(({ contest, registered, ballots }) => row(contestName(manifest, contest), [registered, ballots])),
  ),
  ...box.contests.filter((one) => one.withheld).map((one) => notice("wait", strong(contestName(manifest, one.contest)), WITHHELD)),
  ...box.contests.map((counted) => {
    const [contest, { fewest }] = [contestOf(manifest, counted.contest), counted];
    const isFew = smallCounts.includes(counted);
    return (isFew || exposesRankings(contest, fewest)) && notice("wait", strong(contestName(manifest, contest.id)), isFew ? describeExposure(counted) : TABLE_EXPOSES);
  }),
];

/** @param {{ ballots: number, fewest: number }} counted */
function describeExposure({ ballots, fewest }) {
  if (ballots === 1) return t("There is only one ballot: the result will show how that person voted.", "Il n'y a qu'un bulletin : le résultat révélera le vote de cette personne.");
  if (ballots === fewest) return t("There are only {ballots} ballots: the result may show how these people voted.", "Il n'y a que {ballots} bulletins : le résultat peut révéler le vote de ces personnes.", { ballots });
  return t("Very few of those who voted have the same weight, or are counted together: the result may show how they voted.", "Certains votants sont très peu nombreux à avoir le même nombre de voix, ou à être dépouillés ensemble : le résultat peut révéler leur vote.");
}

/**
 * The verified counts, each followed by the outcome that the minutes state.
 *
 * @param {Pick<import("../verify/index.js").Proposal & { kind: "minutes" }, "election" | "box" | "results" | "stated">} minutes
 */
export const describeResults = ({ election: { manifest, paperActs }, box, results, stated }) =>
  results.map((result, order) => {
    const contest = contestOf(manifest, result.contest);
    const { registered, ballots } = box.contests.filter((one) => one.contest === contest.id)[0];
    const questions = questionsOf(contest);
    const units = manifest.counting.units.filter((unit) => unit.contest === contest.id).map(({ id }) => id);
    const weight = manifest.roll.reduce((sum, roll) => sum + (units.includes(roll.unit) ? roll.weight : 0), 0);
    const onPaper = paperCountOf(paperActs.at(-1), contest.id);
    return paper(
      h2(contestName(manifest, contest.id)),
      small(t("On the roll: {registered}. Voted: {ballots}.", "Inscrits : {registered}. Votants : {ballots}.", { registered, ballots: ballots + (onPaper?.envelopes ?? 0) })),
      result.withheld && p(WITHHELD),
      !result.withheld && weight !== registered &&
        small(t("The totals for each choice count votes, not people. Turnout in votes: {cast} of {weight}.", "Le total de chaque choix compte des voix, et non des personnes. Participation en voix : {cast} sur {weight}.", { cast: result.weight, weight })),
      ...result.questions.map((counts, place) => {
        const question = questions[place];
        return [
          question.title !== contest.title && h3(question.title),
          counts.table ? describeTable(question, counts.table, counts.blank) : onPaper ? describeChannels(question, counts, onPaper.questions[place]) : describeVotes(question, counts),
          describeOutcome(contest, question, stated[order].questions?.[place] ?? stated[order]),
        ];
      }),
    );
  });

/** @param {import("../../src/kinds.js").Question} question @param {import("../verify/index.js").ContestResult["questions"][0]} counts */
function describeVotes(question, { blank, votes, struck }) {
  const inVotes = (/** @type {number} */ count) => (question.strike ? [count, ""] : [count]);
  const rows = question.options.flatMap((option, index) => [
    row(option.name, inVotes(votes[index])),
    ...(struck[index] ?? []).map((times, rank) => row(option.candidates[rank].name, [votes[index] - times, times], true)),
  ]);
  if (question.blank) rows.push(row(t("Blank", "Votes blancs"), inVotes(blank)));
  return table([t("Choice", "Choix"), t("Votes", "Voix"), ...(question.strike ? [t("Strike-outs", "Ratures")] : [])], rows);
}

/**
 * @param {import("../../src/kinds.js").Question} question
 * @param {import("../verify/index.js").ContestResult["questions"][0]} online
 * @param {import("../verify/kinds.js").PaperContest["questions"][0]} onPaper
 */
function describeChannels(question, online, onPaper) {
  const withTotal = (/** @type {number} */ one, /** @type {number} */ other) => [one, other, one + other];
  const rows = question.options.flatMap(({ name, candidates }, i) => [
    row(name, withTotal(online.votes[i], onPaper.votes[i])),
    ...(online.struck[i] ?? []).map((times, j) => row(struckOut(candidates[j].name), withTotal(times, onPaper.struck[i][j]), true)),
  ]);
  if (question.blank || onPaper.blank) rows.push(row(t("Blank", "Votes blancs"), withTotal(online.blank, onPaper.blank)));
  rows.push(row(t("Void", "Votes nuls"), ["–", onPaper.void, onPaper.void]));
  return table([t("Choice", "Choix"), t("Online", "En ligne"), t("Paper", "Papier"), "Total"], rows);
}

/** @param {string} name */
export const struckOut = (name) => t("Struck out: {name}", "Ratures : {name}", { name });

/** A pairwise table, or merit profiles. @param {import("../../src/kinds.js").Question} question @param {number[][]} cells @param {number} blank */
function describeTable(question, cells, blank) {
  const [{ options }, ranked] = [question, isRanked(question)];
  const columns = ranked ? options.map((_, i) => number(i + 1)) : scaleOf(question);
  const rows = options.map(({ name }, i) => (ranked ? row(`${i + 1}. ${name}`, cells[i].map((count, j) => (i === j ? "–" : count))) : row(name, cells[i])));
  return [
    ranked
      ? arePeople(options)
        ? p(t("Pairwise table: how many ballots rank the row's candidate above the column's.", "Tableau des duels : nombre de bulletins qui classent le candidat de la ligne devant celui de la colonne."))
        : p(t("Pairwise table: how many ballots rank the row's option above the column's.", "Tableau des duels : nombre de bulletins qui classent l'option de la ligne devant celle de la colonne."))
      : arePeople(options)
        ? p(t("Merit profiles: how many votes give each candidate each grade.", "Profils de mérite : nombre de voix par candidat et par mention."))
        : p(t("Merit profiles: how many votes give each option each grade.", "Profils de mérite : nombre de voix par option et par mention.")),
    element("div", { class: "wide", tabindex: "0" }, table([arePeople(options) ? t("Candidate", "Candidat") : "Option", ...columns], rows)),
    p(t("Blank votes: {blank}", "Votes blancs : {blank}", { blank })),
  ];
}

/** @param {Contest} contest @param {import("../../src/kinds.js").Question} question @param {any} outcome A seats record, or one of its questions. */
function describeOutcome(contest, { options, result }, { lists, winners = [], tied = [], median = [], order, votes_cast: valid, vacant, quorum }) {
  const nameOf = (/** @type {string} */ id) => options.find((option) => option.id === id)?.name ?? id;
  const filled = /** @type {{ list: string, elected: string[] }[]} */ (lists).filter(({ elected }) => elected.length > 0);
  const names = listed(winners.map(nameOf));
  const whoIsElected = t("Elected: {names}", "Élus : {names}", { names });
  const describeTier = (/** @type {string[]} */ ids) => sentences(listed(ids.map(nameOf)), ids.length > 1 && t("(equal)", "(ex æquo)"));
  const isRunOff = tied.length > 0 && /** @type {any} */ (result)?.tie_rule?.includes("run-off");
  const lines = [
    quorum === false && t("The quorum is not reached.", "Le quorum n'est pas atteint."),
    ...filled.map(({ list, elected }) => t("Elected from {list}: {names}", "Élus de la liste {list} : {names}", { list: nameOf(list), names: listed(elected) })),
    result?.rule === "most-votes" && winners.length > 0 && whoIsElected,
    order && winners.length > 0 &&
      (options.every(({ id, candidates }) => candidates.length || !winners.includes(id)) ? whoIsElected : t("Chosen: {names}", "Choix retenu : {names}", { names })),
    result?.rule === "answer" &&
      (winners.length ? t("The answer is: {answer}", "Réponse retenue : {answer}", { answer: nameOf(winners[0]) }) : t("No answer is adopted.", "Aucune réponse n'est retenue.")),
    median.length > 0 && t("Median grade: {grade}", "Mention médiane : {grade}", { grade: nameOf(median[0]) }),
    isRunOff && t("Tied: {names}. A run-off must decide between them.", "À égalité : {names}. Un second tour doit les départager.", { names: listed(tied.map(nameOf)) }),
    vacant > 0 && !isRunOff && t("Vacant seats: {vacant}", "Sièges vacants : {vacant}", { vacant }),
  ].filter(Boolean);
  const why =
    vacant > 0 && quorum !== false && Boolean(contest.substitutes_of) &&
    small(t("Whoever is elected as a full member cannot also be a substitute, so a list may have too few candidates left for its seats.", "Une personne élue titulaire ne peut pas être aussi suppléante : une liste peut donc manquer de candidats pour pourvoir ses sièges.")); // prettier-ignore
  return lines.length > 0 && notice("plain", small(t("According to the minutes", "Selon le procès-verbal")), ...lines.map((line) => p(strong(line))), order && valid > 0 && bullets(order.map(describeTier), "ol"), why);
}
