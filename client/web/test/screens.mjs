// Visits every screen of an election that shows results, and lists where one differs from an outcome.
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { DESK, open } from "./browser.mjs";
import { say as atDesk, enter } from "./desks.mjs";
import { begin, publish as say } from "./publishers.mjs";
import { expectedReading, IN_FILE, readSummary, readText } from "./readings.mjs";
import { until } from "./wait.mjs";

const LEAD = ["words", "otherLeaders"];
const TABLE = [...LEAD, "ranked"];
const BROWSER = { size: DESK, ignoreHTTPSErrors: true };

const optionFor = ({ id }) => (id === undefined ? "" : `--contest ${id}`);
const queryFor = ({ id }) => (id === undefined ? "" : `contest=${id}`);

/** The screens of a `NewElection`. readings.mjs describes outcomes. */
export class Screens {
  /** One line for each aspect in which a screen differed. */
  disagreements = [];

  constructor(night, browser) {
    this.night = night;
    this.browser = browser;
  }

  /** Compares what `read` returns with each contest. A screen that cannot be read is a disagreement too. */
  async compare(screen, outcome, read) {
    for (const contest of outcome.contests) {
      const place = [screen, contest.id].filter(Boolean).join(", ");
      const expected = expectedReading(outcome, contest);
      try {
        for (const [aspect, found] of Object.entries(await read({ ...contest, words: expected.words }))) {
          if (isDeepStrictEqual(found, expected[aspect])) continue;
          const [is, should] = [found, expected[aspect]].map((value) => JSON.stringify(value));
          this.disagreements.push(`${place}: ${aspect} is ${is}, not ${should}`);
        }
      } catch (error) {
        this.disagreements.push(`${place}: cannot be read: ${error.message.replace(/\s+/g, " ").slice(0, 300)}`);
      }
    }
  }

  /** Compares one text that has all contests. `show` runs once. */
  compareText(screen, outcome, show, aspects, skipped = 0) {
    let text;
    return this.compare(screen, outcome, async (contest) => {
      text ??= Promise.resolve().then(show);
      return readText(await text, contest, aspects, skipped);
    });
  }

  json(words, exit = 0) {
    return JSON.parse(this.night.tally(`${words} --json --quiet`, exit).trim().split("\n").at(-1));
  }

  pdf(name, ...options) {
    return execFileSync("pdftotext", [...options, this.night.path(name), "-"], { encoding: "utf8" });
  }

  /** Every screen that shows the published results. */
  async published(outcome) {
    await this.pages(outcome);
    await this.commands(outcome);
    await this.comparison(outcome);
    for (const [format, read] of Object.entries(IN_FILE)) {
      const file = (contest) => `export --quiet --format ${format} ${format === "nist" ? "" : optionFor(contest)}`;
      await this.compare(`export ${format}`, outcome, (contest) => read(this.night.tally(file(contest)), contest));
    }
  }

  async pages(outcome) {
    const page = await open(this.browser, "about:blank", BROWSER);
    const { tree_size: newest } = this.json("results");
    const visit = async (query, hash, part) => {
      await until("the pages' node has the newest results", async () => {
        const answer = await page.request.get(`${this.night.pages}/v1/page/totals?${query.replace("wall&", "")}`);
        return (await answer.json()).tree_size >= newest;
      });
      await page.goto(`${this.night.pages}/?${query}${hash}`);
      await part.first().waitFor();
      return page.getByRole("main").innerText();
    };
    const aspects = [...TABLE, "progress", "included", "status"];
    for (const [screen, query, hash] of [
      ["results page", "", ""],
      ["wall", "wall&", ""],
      ["county's page", "", "#county=alder"],
    ]) {
      // A county only says who is first there, which is no headline of seats or a threshold.
      const own = hash === "" ? aspects : aspects.filter((aspect) => !LEAD.includes(aspect));
      if (hash !== "" && outcome.contests.every(({ soFar }) => !soFar)) own.push("headline", "otherLeaders");
      await this.compare(screen, outcome, async (contest) =>
        readText(await visit(query + queryFor(contest), hash, page.getByRole("table")), contest, own),
      );
    }
    if (outcome.contests.length > 1) {
      await this.compareText(
        "overview",
        outcome,
        () => visit("", "", page.getByRole("heading", { level: 3 })),
        aspects,
      );
    }
    await page.context().close();
  }

  async commands(outcome) {
    const aspects = [...TABLE, "beingChecked", "progress", "reported", "status"];
    await this.compare("tally results", outcome, (contest) =>
      readText(this.night.tally(`results ${optionFor(contest)}`), contest, aspects),
    );
    await this.compare("tally results --json", outcome, (contest) =>
      readSummary(this.json(`results ${optionFor(contest)}`)),
    );
  }

  /** A campaign has another figure for P-1, and reads who leads in the published results. */
  comparison(outcome) {
    return this.compare("tally compare", outcome, (contest) => {
      writeFileSync(this.night.path("ours.csv"), `id,${contest.lines[0][1]}\nP-1,0\n`);
      const command = `compare ours.csv ${optionFor(contest)}`;
      const { leaders, margin } = this.json(command).lead;
      const [line] = /^Published.*/m.exec(this.night.tally(command));
      return { leaders, margin: Number(margin), ...readText(line, contest, ["headline", "otherLeaders"]) };
    });
  }

  /** The commands that count every report, also a withheld one. */
  async recorded(outcome) {
    const aspects = [...LEAD, "beingChecked"];
    await this.compare("tally outlook", outcome, (contest) =>
      readText(this.night.tally(`outlook ${optionFor(contest)}`), contest, aspects),
    );
    await this.compareText("tally outlook of all", outcome, () => this.night.tally("outlook"), aspects);
    await this.compareText("tally canvass", outcome, () => this.night.tally("canvass"), aspects);
  }

  /**
   * The statement and /check show the result as it was certified. The command ends with 1 after a correction.
   * /check also says how official the results are `now`.
   */
  async certified(
    outcome,
    exit = 0,
    now = exit === 0 ? "It is the newest certification" : "Corrected since certification",
  ) {
    let said;
    const print = () => {
      rmSync(this.night.path("statement.pdf"), { force: true });
      said = this.night.tally("statement", exit);
      return this.pdf("statement.pdf", "-layout");
    };
    await this.compareText("statement", outcome, print, [...TABLE, "beingChecked", "included"]);
    await this.compareText("tally statement", outcome, () => said, LEAD);
    const page = await this.checkStatement();
    const check = async () => {
      await page.getByRole("table").first().waitFor();
      await page.getByText(now).waitFor();
      // Each table is ranked once it has its shares.
      const unranked = page.getByRole("table").filter({ hasNotText: "Share" });
      if (now.includes("newest")) await until("all tables are ranked", async () => (await unranked.count()) === 0);
      return page.getByRole("main").innerText();
    };
    await this.compareText("/check", outcome, check, [now.includes("newest") ? "ranked" : "inPaperOrder"]);
    await page.context().close();
  }

  /** Opens /check with the code of the statement that was printed last. */
  checkStatement() {
    const [, code] = /Certification ([\w-]{22})/.exec(this.pdf("statement.pdf"));
    return open(this.browser, `${this.night.pages}/check#code=${code}`, BROWSER);
  }

  /** Lets a drill send these sheets at once, instead of invented ones. Numbers are in the order of `tally sheet`. */
  runDrill(sheets) {
    const { night } = this;
    night.tally("drill plan --chairs night/chairs --minutes 10 --seed 1 --out drill");
    const saved = JSON.parse(night.text("drill/plan.json"));
    const units = Object.entries(sheets).map(([id, numbers]) => {
      const { unit, paper: invented } = saved.plan.units.find(({ unit }) => unit.startsWith(`unit ${id} `));
      // A contest's blank ballots come after its lines.
      const keyOf = (cell) => cell.replace(" rejected", "~");
      const cells = Object.keys(invented).sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
      const paper = Object.fromEntries(cells.map((cell, at) => [cell, numbers[at]]));
      return { unit, paper, at_ms: 0, channel: { page: { typed: paper, second_entry: false } } };
    });
    const changed = { ...saved, outage: false, photographs: {}, plan: { ...saved.plan, units } };
    writeFileSync(night.path("drill/plan.json"), JSON.stringify(changed));
    night.tally("drill run drill --at-once");
  }

  drillScore(outcome) {
    let score;
    return this.compare("drill's score", outcome, ({ id }) => {
      score ??= this.json("drill score");
      return { leaderNames: score.contests.find(({ contest }) => contest === id).current_leaders };
    });
  }

  async signIn() {
    const { night } = this;
    const [card] = night.printCards("name,role\nPaula,publisher\n");
    this.desk = await open(this.browser, `${night.pages}/desk#card=${card}`, BROWSER);
    await this.desk.getByLabel(atDesk.station).fill("desk 1");
    await enter(this.desk);
  }

  /** A publisher chooses an act, for everything or for one precinct, and reads the results after it. */
  deskPreview(outcome, kind, precinct = null) {
    const { desk } = this;
    const heading = { close: say.recorded, certify: say.official }[kind] ?? say.afterwards;
    const choose = async () => {
      await begin(desk, kind, precinct === null ? {} : { precinct });
      await desk.getByRole("columnheader", { name: heading }).first().waitFor();
      return desk.getByRole("main").innerText();
    };
    const skipped = heading === say.afterwards ? 1 : 0;
    return this.compareText(`desk, ${kind}`, outcome, choose, previewAspects(outcome), skipped);
  }

  /** Two publishers sign an act. Without contests, only the preview of a certification has totals. */
  act(outcome, words) {
    const [preview] = this.night.tally(`${words} ${this.night.both("publisher")}`).split("; sending");
    this.preview = preview;
    const hasTotals = outcome.contests.length > 1 || words === "certify";
    const aspects = previewAspects(outcome).filter((aspect) => hasTotals || aspect !== "ranked");
    return this.compareText(`tally ${words.split(" ")[0]}`, outcome, () => preview, aspects);
  }
}

/** If an act changes the leader, its preview may also name the earlier one. */
const previewAspects = ({ changesLeader = false }) => [
  ...TABLE.filter((aspect) => !changesLeader || aspect !== "otherLeaders"),
  "beingChecked",
];
