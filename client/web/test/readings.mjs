// Reads results out of a screen's text or an exported file. It does not know where they come from.
//
// A reading is an object with some of the aspects of `expectedReading`. An outcome is written by hand:
//
//   outcome   { contests, progress, official }
//   contest   { id, lines: [[id, name, total]] best first, headline: sentences, leaders: ids, margin }
//             and `beingChecked`, the names of precincts by their ids, if an impossible sheet decides the lead
//             `soFar`, `final` and `corrected` are the sentences of each stage, where they differ from the one before
//             `won` is what files say once it is certified: the names of the elected, or whether it has passed
//   progress  the number of precincts in each of `STATES`; a state without a precinct is left out
//
// Names must differ between the contests of an election, so that a text with all of them needs no cutting.

const STATES = ["confirmed", "reported once", "under review", "not published", "not reported"];

/** The states as data files spell them. */
const STATES_IN_FILES = {
  verified: "confirmed",
  received: "reported once",
  held: "under review",
  withheld: "not published",
  silent: "not reported",
};

/** Each official status: in words, as `result_status`, and in NIST's file of a night with a missing precinct. */
const OFFICIAL = {
  corrected: ["Corrected since certification", "corrected", "correction"],
  withheld: ["Unofficial while the totals are incomplete", "unofficial", "unofficial-partial"],
  unofficial: ["Unofficial", "unofficial", "unofficial-partial"],
  certified: ["Certified", "certified", "certified"],
};

const sum = (numbers) => numbers.reduce((all, number) => all + Number(number), 0);
const flat = (text) => text.replace(/\s+/g, " ");

/** Every aspect of one contest of an outcome. */
export function expectedReading({ progress, official }, contest) {
  const { lines, headline, leaders, margin, beingChecked = {}, soFar = headline, final = soFar, corrected } = contest;
  const stages = { certified: final, corrected: corrected ?? final };
  const won = official in stages && !(official === "corrected" && corrected) ? (contest.won ?? "") : "";
  const precincts = sum(Object.values(progress));
  const reported = precincts - (progress["not reported"] ?? 0);
  const [status, resultStatus, nistStatus] = OFFICIAL[official];
  const paper = lines.toSorted(([one], [other]) => (one < other ? -1 : 1));
  return {
    ranked: lines.map(([, name, total]) => `${name} ${total}`),
    inPaperOrder: paper.map(([, name, total]) => `${name} ${total}`),
    byId: paper.map(([id, , total]) => `${id} ${total}`),
    order: lines.map(([id]) => id),
    headline,
    words: official === "withheld" ? ["The certified outcome is not shown here"] : (stages[official] ?? soFar),
    won,
    winners: official === "certified" && !["true", "false"].includes(won) ? won : "",
    // Each of these nights has a large precinct that never reports.
    isFinal: false,
    otherLeaders: [],
    leaders,
    leaderNames: lines.filter(([id]) => leaders.includes(id)).map(([, name]) => name),
    margin,
    beingChecked: Object.values(beingChecked),
    idsBeingChecked: Object.keys(beingChecked),
    progress,
    reported: `${reported} of ${precincts}`,
    included: `${reported - (progress["not published"] ?? 0)} of ${precincts}`,
    official,
    status,
    resultStatus,
    nistStatus,
    hasTestLine: false,
  };
}

/** Each name that is followed by a number, in the order of the text. `skipped` numbers come before the total. */
function rowsIn(text, { lines }, skipped = 0) {
  const rows = lines.map(([, name]) =>
    new RegExp(`\\b(${name})(?: \\(?withdrawn\\)?| not enough)?(?: \\d+){${skipped}} (\\d+)\\b(?! seats)`, "i").exec(
      flat(text),
    ),
  );
  const found = rows.filter((row) => row !== null).sort((one, other) => one.index - other.index);
  return found.map(([, name, total]) => `${name} ${total}`);
}

const saidToLead = (text, { lines }) =>
  lines.map(([, name]) => name).filter((name) => new RegExp(`${name}”?( \\(withdrawn\\))? leads`).test(flat(text)));

function countsIn(text) {
  const counts = [...text.matchAll(new RegExp(`(\\d+) (${STATES.join("|")})`, "g"))];
  return Object.fromEntries(counts.map(([, count, state]) => [state, Number(count)]).filter(([, count]) => count > 0));
}

/** How a person finds each aspect in a text. */
const IN_TEXT = {
  ranked: rowsIn,
  inPaperOrder: rowsIn,
  headline: (text, { headline }) =>
    headline.every((sentence) => flat(text).includes(sentence)) ? headline : text.match(/\S.*\b(leads?|tied)\b.*/gi),
  words: (text, { words }) =>
    words.every((sentence) => flat(text).includes(sentence)) ? words : flat(text).slice(0, 900),
  otherLeaders: (text, contest) =>
    saidToLead(text, contest).filter((name) => !saidToLead(contest.headline.join(), contest).includes(name)),
  beingChecked: (text, { beingChecked = {} }) => Object.values(beingChecked).filter((name) => text.includes(name)),
  progress: countsIn,
  reported: (text) => /(\d+ of \d+) precincts reported/.exec(text)?.[1],
  included: (text) => /(?<!No report from )\b\d+ of \d+(?= precincts(?! agree))/.exec(flat(text))?.[0],
  status(text) {
    const statuses = Object.values(OFFICIAL).map(([words]) => words);
    const [found] = new RegExp(statuses.join("|"), "i").exec(text) ?? [];
    return statuses.find((words) => words.toLowerCase() === found?.toLowerCase());
  },
};

/** Reads these aspects of a contest. A preview's table has `skipped` columns before the new totals. */
export const readText = (text, contest, aspects, skipped = 0) =>
  Object.fromEntries(aspects.map((aspect) => [aspect, IN_TEXT[aspect](text, contest, skipped)]));

/** The rows of a CSV file, as objects. No cell of these tests has a quote or a line break. */
function rowsOfCsv(text) {
  const cellsOf = (line) => line.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/).map((cell) => cell.replaceAll('"', ""));
  const [heading, ...rows] = text.trim().split(/\r?\n/).map(cellsOf);
  return rows.map((cells) => Object.fromEntries(heading.map((name, at) => [name, cells[at]])));
}

function countEach(states) {
  const counts = {};
  for (const state of states) counts[state] = (counts[state] ?? 0) + 1;
  return counts;
}

const isPrecinct = ({ level }) => level === "precinct";

const progressOf = (precincts) =>
  countEach(precincts.map(({ published, standing }) => STATES_IN_FILES[published] ?? STATES_IN_FILES[standing]));

const distinct = (rows, column) => [...new Set(rows.map((row) => row[column]))].join();

/** What a table's cells say about the outcome. */
const outcomeIn = (text, elected, passed, isFinal, contest) => ({
  ...readText(text, contest, ["words"]),
  won: elected + ({ Yes: "true", No: "false" }[passed] ?? passed),
  isFinal: ["true", "Yes"].includes(isFinal),
});

const outcomeInRow = (row, contest) =>
  outcomeIn(row.outcome_text, row.outcome_elected, row.outcome_passed, row.outcome_final, contest);

/** How a program reads each exported file. */
export const IN_FILE = {
  csv(text, contest) {
    const rows = rowsOfCsv(text);
    const totals = rows.filter(({ level, basis, group }) => level === "state" && basis === "reported" && group !== "");
    return {
      ...outcomeInRow(totals[0], contest),
      byId: totals.map(({ group, figure }) => `${group} ${figure}`),
      progress: progressOf([...new Map(rows.filter(isPrecinct).map((row) => [row.place, row])).values()]),
      resultStatus: distinct(rows, "result_status"),
    };
  },
  "csv-wide"(text, contest) {
    const rows = rowsOfCsv(text).filter(isPrecinct);
    const columns = Object.keys(rows[0]).filter((name) => name.endsWith(" votes"));
    return {
      ...outcomeInRow(rows[0], contest),
      byId: columns.map((name) => `${name.split(" ")[0]} ${sum(rows.map((row) => row[name]))}`),
      progress: progressOf(rows),
      resultStatus: distinct(rows, "result_status"),
    };
  },
  json(text, contest) {
    const { groups, areas, units, outcome, result_status: resultStatus } = JSON.parse(text);
    const totals = areas.find(({ level }) => level === "state").results.reported;
    return {
      ...outcomeIn(
        outcome.text,
        outcome.elected_names.join("; "),
        String(outcome.passed ?? ""),
        String(outcome.is_final),
        contest,
      ),
      inPaperOrder: groups.map(({ group, name }) => `${name} ${totals.find((row) => row.group === group).votes}`),
      progress: progressOf(units.filter(isPrecinct)),
      resultStatus,
    };
  },
  press(text, contest) {
    const rows = rowsOfCsv(text);
    const total = rows.find(({ Level }) => Level === "Total");
    const columns = Object.keys(total).filter((name) => name.endsWith(", Votes"));
    const status = distinct(rows, "Results");
    return {
      ...outcomeIn(total.Outcome, total.Elected, total.Passed, total.Final, contest),
      inPaperOrder: columns.map((name) => `${name.replace(/( \(withdrawn\))?, Votes$/, "")} ${total[name]}`),
      progress: countEach(rows.filter(({ Level }) => Level === "Precinct").map(({ Status }) => Status.toLowerCase())),
      included: `${total["Precincts included"]} of ${total.Precincts}`,
      hasTestLine: text.includes("Test line"),
      ...(!status.startsWith("Rehearsal") && { status }),
    };
  },
  nist(text, expected) {
    const { id } = expected;
    const { Election, Notes, Status: nistStatus } = JSON.parse(text);
    const contests = Election[0].Contest;
    const contest = id === undefined ? contests[0] : contests.find((contest) => contest["@id"] === `contest-${id}`);
    const rowOf = (selection) => {
      const { Count } = selection.VoteCounts.find(({ GpUnitId, Type }) => GpUnitId === "gp-state" && Type === "total");
      return `${selection["@id"].replace(/^sel-(.+\.)?/, "")} ${Count}`;
    };
    const own = contest.ContestSelection.flatMap(({ CandidateIds = [] }) => CandidateIds);
    const winners = Election[0].Candidate.filter(
      (one) => own.includes(one["@id"]) && one.PostElectionStatus === "winner",
    );
    return {
      ...readText(Notes, expected, ["words"]),
      winners: winners.map(({ BallotName }) => BallotName.Text[0].Content).join("; "),
      byId: contest.ContestSelection.map(rowOf),
      included: `${contest.SubUnitsReported} of ${contest.TotalSubUnits}`,
      hasTestLine: text.includes("Test line"),
      nistStatus,
    };
  },
};

/** Reads `tally results --json`. */
export function readSummary({ summary: { ranking, official, progress } }) {
  const counts = STATES.map((state) => [state, progress[state.replace(" ", "_")]]);
  return {
    order: ranking.order,
    leaders: ranking.leaders,
    margin: Number(ranking.margin),
    idsBeingChecked: ranking.being_checked,
    progress: Object.fromEntries(counts.filter(([, count]) => count > 0)),
    official,
  };
}
