// A stand-in for the nodes of one precinct, for tests of single screens. It serves the pages from their sources, with
// one change: they take any receipt as verified. Its answers are built from openapi.json.
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { withPages } from "./browser.mjs";
import { load } from "./load.mjs";

const { codeOf } = await load('export { codeOf } from "../../verifier/src/code.ts";');

const here = (path) => fileURLToPath(new URL(path, import.meta.url));
const { schemas } = JSON.parse(readFileSync(here("../openapi.json"), "utf8")).components;

const UNIT = "P-1";
const GENESIS = Buffer.alloc(32, 7).toString("base64");
const RULES = `precinct-tally/rules/v1
title Straw poll
column votes Votes
result votes
group ash Ash
group elm Elm
`;

const UNVERIFIED = `
  export const isOf = () => true;
  export const quorumOf = async () => ({ quorum: 1, isRehearsal: true });
  export const prove = async (node, receipt) => ({ code: receipt, nodes: 1, ...(await quorumOf()) });
  export const proveThat = prove;`;

async function bundle(source) {
  const setup = ({ onLoad }) => onLoad({ filter: /report\/prove\.ts$/ }, () => ({ contents: UNVERIFIED }));
  const { outputFiles } = await build({
    entryPoints: [here(`../src/${source}`)],
    bundle: true,
    write: false,
    format: "esm",
    jsx: "automatic",
    jsxImportSource: "preact",
    nodePaths: [here("../node_modules")],
    plugins: [{ name: "unverified", setup }],
  });
  return outputFiles[0].text;
}

const pageOf = (name) =>
  readFileSync(here("../pages/page.html"), "utf8")
    .replace("{{secret}}", () => readFileSync(here("../pages/secret.js"), "utf8"))
    .replace("{{style}}", "/tally.css")
    .replace("{{script}}", `/${name}.js`);

const FILES = {
  "/report": ["text/html", pageOf("report")],
  "/desk": ["text/html", pageOf("desk")],
  "/report.js": ["text/javascript", await bundle("report/main.tsx")],
  "/desk.js": ["text/javascript", await bundle("desk/main.tsx")],
  "/tally.css": ["text/css", await bundle("tally.css")],
};

function smallest(schema) {
  if (schema.$ref !== undefined) return smallest(schemas[schema.$ref.split("/").at(-1)]);
  const choices = schema.oneOf ?? schema.anyOf;
  if ((choices ?? [schema]).flatMap(({ type }) => type).includes("null")) return null;
  if (choices !== undefined) return smallest(choices[0]);
  const fields = (schema.required ?? []).map((name) => [name, smallest(schema.properties[name])]);
  const values = { string: "", integer: 0, boolean: false, array: [], object: Object.fromEntries(fields) };
  return schema.enum?.[0] ?? values[schema.type];
}

/** A value of this schema, whose other fields are empty. */
export const some = (name, fields = {}) => ({ ...smallest(schemas[name]), ...fields });

const figures = (ash, elm) => `cell votes ash ${ash}\ncell votes elm ${elm}`;

export class StandIn {
  trail = [];
  /** The report that counts. */
  head = null;
  standing = "received";
  beside = [];
  disputes = [];
  events = [];
  isClosed = false;
  /** What the chair's page is told about her call. */
  call = {};
  /** While it is true, no report arrives. */
  losesReports = false;
  /** While it is true, no part of a photograph arrives. */
  losesPhotographs = false;
  /** The person at the desk, and her task. */
  me = some("Me", { name: "Rita", number: 1, role: "reviewer", has_card: true });
  item = null;

  /** Runs the body of a test with a new stand-in. */
  static async during(t, body) {
    const node = new StandIn();
    const server = createServer((request, response) => void node.serve(request, response));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const origin = `http://127.0.0.1:${server.address().port}`;
    const key = Buffer.from([1, ...Buffer.alloc(32, 9)]).toString("base64");
    node.chair = `${origin}/report#PRIVATE+KEY+poll/${UNIT}/a+00000000+${key}`;
    node.desk = `${origin}/desk#card=${codeOf(Buffer.alloc(32, 5))}`;
    await withPages(t, () => body(node)).finally(() => server.close().closeAllConnections());
  }

  append(type, lines, note = `precinct-tally/${type}/v1\nunit ${UNIT}\n${lines}\n\n— poll/${UNIT}/a AAAAAAAA\n`) {
    const hash = createHash("sha256").update("\0").update(note).digest("hex");
    const known = this.trail.find(({ leaf_hash }) => leaf_hash === hash);
    const leaf = { type, note, leaf_hash: hash, leaf_index: this.trail.length + 1, claimed_time: Date.now() / 1000 };
    if (known === undefined) this.trail.push(some("TrailEntry", leaf));
    return known ?? this.trail.at(-1);
  }

  addBeside({ leaf_hash, leaf_index }, standing) {
    this.beside.push({ leaf_hash, leaf_index, standing });
  }

  /** Lets a report count. Without a note it is one from another phone. */
  report(note) {
    const leaf = this.append("submission", `seq 1\n${figures(30, 20)}`, note);
    if (this.head !== null && this.head !== leaf) this.addBeside(this.head, "superseded");
    this.head = leaf;
    return leaf;
  }

  /** Two operators record other figures from a call. */
  correctByTelephone() {
    const { leaf_hash } = this.report(
      `precinct-tally/submission/v1\nunit ${UNIT}\nseq 2\n${figures(31, 19)}\n\n— poll/person/1 AAAAAAAA\n`,
    );
    this.call = { entered: { leaf_hash, counts: true } };
  }

  dispute() {
    const { leaf_hash, leaf_index } = this.append("dispute", "cell votes ash 31");
    this.disputes.push({ leaf_hash, leaf_index, claims: ["ash votes 31"], reason: "our count", state: "open" });
  }

  /** What can happen to a precinct that has reported, while a page is open. */
  static EVENTS = {
    confirmed(node) {
      node.addBeside(node.append("attest", `channel room\n${figures(30, 20)}`), "attestation, agrees");
      node.standing = "verified";
    },
    "differing entry"(node) {
      node.addBeside(node.append("attest", `channel room\n${figures(30, 21)}`), "attestation, differs");
      node.standing = "held";
    },
    review(node) {
      node.append("review", "decision hold");
      node.standing = "held";
    },
    void(node) {
      const { leaf_hash, leaf_index } = node.append("void", "reason wrong precinct");
      node.events.push(some("StoryEvent", { kind: "voided", leaf_hash, leaf_index }));
      node.addBeside(node.head, "voided");
      node.head = null;
    },
    close(node) {
      node.isClosed = true;
    },
  };

  /** Gives the person at the desk a task about the precinct. */
  assign(queue) {
    const matter = queue === "calls" ? { call: some("WantedCall") } : { review: some("Reviewing") };
    this.item = some("WorkItem", { id: 1, unit: UNIT, came: Date.now(), queue, matter, voucher: "AAAA" });
    this.me.role = queue === "calls" ? "operator" : "reviewer";
  }

  act({ keep, offer_key: offered }) {
    if (keep !== undefined) this.item.typed = { by: 1, cells: keep.cells };
    if (offered !== undefined) this.me.keys.push({ vkey: offered.vkey, in_force: true, vouched: true });
  }

  answers(isSignedIn) {
    const { trail, standing, beside, disputes, events, isClosed: closed } = this;
    const size = trail.length + 1 + Number(closed);
    const election = { election: "poll", genesis: GENESIS, rehearsal: true, tree_size: size };
    const head = this.head && { leaf_hash: this.head.leaf_hash, index: this.head.leaf_index, seq: 1 };
    const current = { head, beside, figures_leaf: head?.index ?? 0 };
    const result = some("UnitResult", { unit: UNIT, name: "North", standing: head === null ? "missing" : standing });
    const sheet = {
      unit: UNIT,
      name: "North",
      rules: RULES,
      closed,
      settled: head !== null && standing === "verified",
    };
    const story = { certification: "", events };
    const desk = { time: 1, version: `${size}`, ...(isSignedIn && { me: this.me, item: this.item }) };
    return {
      "/v1/status": some("Node", { ...election, title: "Straw poll" }),
      [`/v1/units/${UNIT}`]: some("Unit", { ...election, ...current, result, trail, disputes, story }),
      [`/v1/units/${UNIT}/sheet`]: some("Sheet", { ...election, ...sheet, head }),
      [`/v1/units/${UNIT}/head`]: head && some("Standing", { ...head, ...current, unit: UNIT, standing, size }),
      [`/v1/units/${UNIT}/call`]: some("Call", this.call),
      "/v1/headquarters": some("Desk", { ...election, ...desk }),
      "/v1/headquarters/effect": some("ActEffect", { signers: 2 }),
      [`/v1/headquarters/sheets/${UNIT}`]: some("SheetNotes"),
    };
  }

  async serve(request, response) {
    const [path] = request.url.split("?");
    const body = await text(request);
    const send = (type, content) =>
      response.writeHead(content == null ? 404 : 200, { "content-type": type, "tally-confirmed": "" }).end(content);
    const json = (value) => send("application/json", value && JSON.stringify(value));
    if (path in FILES) return send(...FILES[path]);
    if (path === "/v1/submissions") {
      return this.losesReports ? response.destroy() : send("text/plain", `CODE-${this.report(body).leaf_index}`);
    }
    if (path.startsWith("/v1/images/")) {
      return this.losesPhotographs ? response.destroy() : json({ bytes: 0, stored: true });
    }
    const leaf = this.trail.find(({ leaf_hash: hash }) => path === `/v1/receipts/${hash}`);
    if (leaf !== undefined) return send("text/plain", `index ${leaf.leaf_index}\n`);
    if (path !== "/v1/headquarters/acts") return json(this.answers("authorization" in request.headers)[path]);
    const { card, act } = JSON.parse(body);
    if (typeof act === "object") this.act(act);
    return json(card === undefined ? this.answers(true)["/v1/headquarters"] : { ...this.me, has_pin: true });
  }
}
