// The authority changes its mind after the cards are printed: one election, from the amendment to a recovery.
import assert from "node:assert/strict";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { DESK, hold, launch, open, picture } from "./browser.mjs";
import { load } from "./load.mjs";
import { NewElection } from "./new-election.mjs";
import { check, en } from "./sheet.mjs";

const verifier = await load('export * from "../../verifier/src/index.ts";');
const say = en.report;

const RULES = `precinct-tally/rules/v1
title Straw pol
telephone 515-555-0100
column votes Votes
result votes
group best Bo Best
group pena Ana Pena
`;
const ROSTER = `precinct-tally/roster/v1
county adair - - - Adiar
county canary - 0 - Test line
unit P-1 precinct adair - Nort
unit P-2 precinct adair - South
unit P-3 precinct adair - West
unit canary precinct canary - Test line
`;

const night = new NewElection();
const tally = night.tally.bind(night);
const key = (role, number) => `--key night/keys/${role}/${readdirSync(night.path(`night/keys/${role}`))[number]}`;
const both = (role) => `${key(role, 0)} ${key(role, 1)} --yes`;
const amend = (words, exit) => tally(`election amend ${words} --reason proofread ${both("authority")}`, exit);
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

/** The nodes' certificates are those that this test has made. */
const visit = (path, options) => open(browser, night.pages + path, { ignoreHTTPSErrors: true, ...options });

/** A chair who has typed her sheet and not sent it. */
async function chairOf(unit, votes) {
  const page = await visit(`/report#${/PRIVATE\S+/.exec(night.text(`night/chairs/${unit}.key`))}`);
  await page.getByRole("link", { name: say.yes }).click();
  for (const [at, number] of votes.entries()) await page.locator("input.count").nth(at).fill(number);
  return page;
}

/** Returns the code of her receipt. */
async function send(page) {
  await page.getByRole("button", { name: say.next }).click();
  await page.getByRole("button", { name: say.send }).click();
  return (await page.locator(".panel .code").textContent()).replaceAll(/\W/g, "");
}

async function amendBeforeReports() {
  cpSync(night.path("night/bundle"), night.path("old"), { recursive: true });
  tally("canary --key night/chairs/canary.key --reports 1");
  const add = `election amend --add-candidate 'Zoë Ames' --reason 'filed late' ${key("authority", 0)} --yes`;
  assert.match(tally(add, 2), /1 of 2 signatures/);
  tally(`${add} --sign-only add.note`);
  assert.match(tally(`sign add.note ${key("authority", 1)} --yes`), /new candidate ames: `Zoë Ames`/);
  assert.match(amend("--rename-candidate 'best=zoe ames'", 2), /name of candidate `ames`/);
  assert.match(tally("sheet P-1 --bundle old"), /ames/);
  const board = await visit("/", { language: "es-US" });
  await board.getByText("Candidato añadido: Zoë Ames").waitFor();
  await picture(board, "amend-waiting");
}

async function reportWithoutRow(page) {
  await send(page);
  assert.match(tally("trace P-1 --json"), /E_missing_group/);
  await page.unrouteAll();
  await page.reload();
  await page.getByText("Zoë Ames. Your report lacks").waitFor();
  await page.getByText(say.states.review[0]).waitFor();
  await picture(page, "amend-missed");
}

async function voidReportWithoutRow(page) {
  await send(page);
  await page.unrouteAll();
  tally(`void P-3 --reason trial ${both("registrar")}`);
  await page.reload();
  await page.getByText(say.states.none[0]).waitFor();
  assert.equal(await page.getByText(say.writeCode).count(), 0);
  await page.getByRole("table").getByText("Zoë Ames").waitFor();
  assert.equal(await page.getByText("Your report lacks").count(), 0);
  assert.equal(await page.getByRole("heading", { name: say.photograph }).count(), 0);
  await picture(page, "amend-voided");
  await page.getByRole("button", { name: say.corrected }).click();
  await page.getByRole("link", { name: say.change }).first().waitFor();
  assert.equal(await page.getByText(say.correction).count(), 0);
}

async function reportWithRow(page) {
  await page.reload();
  await page.getByText("Zoë Ames. Enter their numbers").waitFor();
  await picture(page, "amend-added");
  await page.getByRole("textbox", { name: "Zoë Ames" }).fill("17");
  return send(page);
}

async function correctNames(code) {
  assert.match(amend("--add-candidate 'Cy Cole'", 4), /`P-1` has reported/);
  amend("--rename-candidate 'Ana Pena=Ana Peña' --rename-precinct 'South=Cañon' --rename-county Adiar=Adair");
  amend("--title 'Straw poll' --telephone 515-555-0199");
  assert.match(tally("election guide chairs --pages https://report.example --out guide.pdf --json"), /555-0199/);
  tally(`publish --all --reason first ${both("publisher")}`);
  for (const format of ["press", "json", "nist"]) assert.match(tally(`export --format ${format}`), /Ana Peña/);
  assert.match(tally("export --format csv"), /ames/);
  assert.match(tally("results"), /Zoë Ames +17/);
  const board = await visit("/", { size: DESK });
  await board.getByText("Ana Peña (before: Ana Pena)").waitFor();
  await hold(board, "amend-board");
  const page = await visit(`/check#code=${code}`);
  await page.getByRole("heading", { name: check.genuine }).waitFor();
  for (const text of [/Straw poll/, /Cañon/, /Ana Peña/, /Zoë Ames\s*17/]) {
    assert.match(await page.locator("body").innerText(), text);
  }
  await picture(page, "amend-check");
}

/** Both verifiers accept the amendments and a report with the added row, whether the bundle has the changes or not. */
function verifyOffline() {
  tally("sheet P-1 > sheet.toml");
  tally("correct sheet.toml --key night/chairs/P-1.key --yes");
  const files = (folder, end = "") => {
    const names = readdirSync(night.path(folder)).filter((name) => name.endsWith(end));
    return names.map((name) => new Uint8Array(readFileSync(night.path(`${folder}/${name}`))));
  };
  for (const [bundle, edits] of Object.entries({ old: 0, "night/bundle": 6 })) {
    tally(`receipt verify outbox/*.receipt --bundle ${bundle}`);
    const election = verifier.openBundle(files(bundle), null);
    assert.equal(election.edits.length, edits);
    const verdictOf = (file) => verifier.verify(verifier.parseReceipt(file), election).verdict.kind;
    assert.deepEqual(files("outbox", ".receipt").map(verdictOf), new Array(6).fill("recorded"));
  }
}

async function archiveAndRecover() {
  tally("log archive archive --bundle old");
  assert.match(tally("log verify --from archive --bundle old"), /`Ana Pena` becomes `Ana Peña`/);
  assert.equal(JSON.parse(night.text("archive/results/corrections.json")).edits.length, 6);
  tally("backup save --out night.tar");
  tally("backup restore night.tar --out copy");
  const recover = "recover manifest --from copy --origin tally.example/r2 --out recovery --development night";
  await night.startNodes(`${recover} --bundle old`, "recovery");
  tally(`recover start --from copy ${key("admin", 0)}`);
  amend("--rename-precinct P-1=North");
  tally("election bundle fetched");
  assert.match(tally("election show --bundle fetched"), /Zoë Ames \(ames\).*`Nort` becomes `North`/s);
}

test("an amendment reaches chairs, results, verifiers and a recovered log", async () => {
  const [stale, current] = await Promise.all([chairOf("P-1", ["5", "7"]), chairOf("P-2", ["3", "4"])]);
  const voided = await chairOf("P-3", ["1", "2"]);
  for (const page of [stale, voided]) await page.route("**/sheet", (route) => route.abort());
  await amendBeforeReports();
  await voidReportWithoutRow(voided);
  await reportWithoutRow(stale);
  await correctNames(await reportWithRow(current));
  verifyOffline();
  await archiveAndRecover();
});
