/**
 * Fetches the election bundle from a node over HTTP: the list of manifest versions, their notes, the receipts that
 * prove the leaves of later versions and of amendments, and the files that they name. The data is trusted no more than
 * files from any other source.
 */
import { BadBundle, Extent } from "./election.js";
import { attempt, fromHash, fromUtf8, hex } from "./bytes.js";
import { MAX_AMENDMENTS } from "./edits.js";
import { parseEntry } from "./leaf.js";
import { leafHash } from "./merkle.js";

/** Fetches the bytes at an address; null if nothing is there. Rejects if there is no answer. */
export type Get = (address: string) => Promise<Uint8Array | null>;

/** The largest number of versions to fetch, whatever the list contains. */
const MOST_VERSIONS = 1_000;

/** Fetches everything that `openBundle` needs for this extent, from the node at `base` (`https://host:port`). */
export async function bundleFrom(base: string, get: Get, extent: Extent = "whole"): Promise<Uint8Array[]> {
  const read = async (path: string): Promise<Uint8Array> => {
    const bytes = await get(new URL(path, base).href);
    if (bytes === null) throw new BadBundle(`the node has no \`${path}\``);
    return bytes;
  };
  const notes: Uint8Array[] = [];
  const listed = versions(await read("/v1/manifests"));
  for (const { version } of listed) notes.push(await read(`/v1/manifests/${version}`));
  const receipts: Uint8Array[] = [];
  const named = new Set<string>();
  for (const note of notes) {
    const manifest = parseEntry(note).leaf.manifest;
    if (manifest === null) throw new BadBundle("what the node calls a manifest is none");
    const { receiptPolicy, finalPolicy, roll, roster, rules } = manifest;
    if (extent === "whole") for (const hash of [receiptPolicy, finalPolicy, roll.hash, roster.hash, rules]) named.add(hash);
    if (manifest.version > 1n) receipts.push(await read(`/v1/receipts/${hex(leafHash(note))}`));
  }
  const files = await Promise.all([...named].map((hash) => read(`/v1/files/${hex(fromHash(hash) ?? new Uint8Array())}`)));
  // An amendment that has no receipt yet must not keep anybody from verifying a report.
  const amendments = extent === "whole" ? listed.flatMap((one) => one.amendments).slice(0, MAX_AMENDMENTS) : [];
  const amended = await Promise.all(amendments.map((hash) => read(`/v1/receipts/${hash}`).then((file) => [file], () => [])));
  return [...notes, ...receipts, ...files, ...amended.flat()];
}

function versions(list: Uint8Array): { version: number; amendments: string[] }[] {
  const parsed = attempt((): unknown => JSON.parse(fromUtf8(list) ?? ""));
  if (!Array.isArray(parsed) || parsed.length > MOST_VERSIONS) throw new BadBundle("the node's list of manifests is none");
  return parsed.map((one: { version?: unknown; amendments?: unknown } | null) => {
    if (typeof one?.version !== "number") throw new BadBundle("the node's list of manifests is none");
    const hashes = Array.isArray(one.amendments) ? one.amendments.map(String) : [];
    return { version: one.version, amendments: hashes.filter((hash) => /^[0-9a-f]{64}$/.test(hash)) };
  });
}
