/**
 * The election against which receipts are checked. Its files come from any node and are stored in this browser, so that
 * the page works without a network after the first visit. Files are named by their hashes, which the verifier checks.
 */
import { base64, fromUtf8, sha256 } from "../../../verifier/src/bytes.ts";
import { type Election, latest, openBundle } from "../../../verifier/src/election.ts";
import { bundleFrom } from "../../../verifier/src/node.ts";
import { askAnyNode } from "../shared/anywhere.ts";
import { edited } from "../shared/caucus/edits.ts";
import { type Rules, parseRules } from "../shared/caucus/rules.ts";
import { type Embargo, embargoIn } from "../shared/embargo.ts";
import { label } from "../shared/words/labels.ts";

/** `rules` contain the names of groups and columns, `names` those of precincts. `signed` are the rules without amendments. */
export interface Opened { election: Election; rules: Rules; signed: Rules; names: ReadonlyMap<string, string>; place: { rehearsal: boolean; title: string } }

/** The rules with the names that were in force at a leaf. */
export const rulesAt = ({ election, signed }: Opened, leaf: bigint): Rules =>
  election.amendments.flatMap(([index, edits]) => (index < leaf ? edits : [])).reduce(edited, signed);

const KEPT = "tally-election";

/** If no node answers within this time, the stored file is used. */
const PATIENCE_MS = 4_000;

/** The node has the report, but too few other nodes have confirmed it. */
export class Pending extends Error {}

/** The node gives this file to the public only after the release. */
export class Embargoed extends Error {
  constructor(readonly embargo: Embargo) {
    super();
  }
}

/**
 * Fetches a file and stores it. Null if a node answers that there is none. Rejects if no node answers and no copy is
 * stored.
 */
export async function fetched(address: string): Promise<Uint8Array | null> {
  // A browser that stores nothing for this page has no `caches`, or refuses access to them.
  const cache = await Promise.resolve().then(() => caches.open(KEPT)).catch(() => null);
  const kept = await cache?.match(address).catch(() => undefined);
  const { pathname, search } = new URL(address);
  if (kept !== undefined && pathname.startsWith("/v1/files/")) return bytesOf(kept);
  const asked = askAnyNode(pathname + search, {}).then(async (answer) => {
    if ([400, 404].includes(answer.status)) return null;
    if (answer.status === 202) throw new Pending();
    const embargo = embargoIn(answer);
    if (embargo !== null) throw new Embargoed(embargo);
    if (!answer.ok) throw new TypeError(answer.statusText);
    const bytes = await bytesOf(answer);
    await cache?.put(address, new Response(bytes)).catch(() => undefined);
    return bytes;
  });
  if (kept === undefined) return asked;
  const old = bytesOf(kept);
  return Promise.race([asked, new Promise((done) => { setTimeout(done, PATIENCE_MS); }).then(() => old)]).catch(() => old);
}

const bytesOf = async (answer: Response): Promise<Uint8Array<ArrayBuffer>> => new Uint8Array(await answer.arrayBuffer());

let opening: Promise<Opened> | null = null;

/** The election that was opened last. If `anew` is set, its files are fetched again with everything signed since. */
export function openElection(anew = false): Promise<Opened> {
  if (anew || opening === null) {
    opening = open();
    opening.catch(() => { opening = null; });
  }
  return opening;
}

async function open(): Promise<Opened> {
  const files = await bundleFrom(location.origin, fetched);
  const election = openBundle(files, null);
  const { manifest, roster } = latest(election);
  const text = files.find((file) => base64(sha256(file)) === manifest.rules) ?? new Uint8Array();
  const signed = parseRules(fromUtf8(text) ?? "");
  const rules = election.edits.reduce(edited, signed);
  return {
    election,
    rules,
    signed,
    names: new Map([...roster.values()].map(({ id, name }) => [id, name])),
    place: { rehearsal: manifest.kind === "rehearsal", title: label(rules.title) },
  };
}
