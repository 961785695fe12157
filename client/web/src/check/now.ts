/** Whether a receipt's figures count now, according to a node. No receipt can prove it. */
import { useEffect, useState } from "preact/hooks";
import { latest } from "../../../verifier/src/election.ts";
import { receiptQuorum } from "../../../verifier/src/manifest.ts";
import type { components } from "../schema.d.ts";
import { askAnyNode } from "../shared/anywhere.ts";
import { get, ifRefused, type Unit } from "../shared/api.ts";
import { embargoIn } from "../shared/embargo.ts";
import { learnNodes, members, neededOf } from "../shared/submission/nodes.ts";
import { byMajority, placeAt } from "../shared/submission/place.ts";
import { currentAt } from "../shared/submission/standing.ts";
import type { Checked } from "./judge.ts";

/** What anybody may know of a precinct under embargo. `current` is null if no report counts. */
export interface UnderEmbargo {
  current: components["schemas"]["Standing"] | null;
  /** The number of the receipt's leaf in today's log. After a recovery it is not the one in the receipt. */
  index: number | null;
}

export type UnitNow = Unit | UnderEmbargo | "asking" | "offline";

/** The time between two attempts, if no node has answered. */
const AGAIN_MS = 4_000;

export function useNow(unit: string | null, leaf: string): UnitNow {
  const [now, setNow] = useState<UnitNow>("asking");
  useEffect(() => {
    setNow("asking");
    let again: ReturnType<typeof setTimeout> | undefined;
    const ask = (id: string): void =>
      void readUnit(id, leaf).then(setNow, () => {
        setNow("offline");
        again = setTimeout(ask, AGAIN_MS, id);
      });
    if (unit !== null) ask(unit);
    return () => clearTimeout(again);
  }, [unit, leaf]);
  return now;
}

/** Whether today's log has a receipt's leaf. */
export type Presence = "asking" | "kept" | "lost" | "unchecked";

/** Only a majority can say `lost`. One node that lists the leaf for its precinct is enough for `kept`. */
export function usePresence(judgement: Checked, now: UnitNow): Presence {
  const { leaf, found } = judgement;
  const [answer, setAnswer] = useState<{ leaf: string; presence: Presence } | null>(null);
  const isValid = found.verdict.kind === "recorded" || found.verdict.kind === "recorded_unread";
  useEffect(() => {
    if (isValid) void askMajority(judgement).then((presence) => setAnswer({ leaf, presence }));
  }, [judgement]);
  const presence = answer?.leaf === leaf ? answer.presence : "asking";
  const isListed =
    typeof now !== "string" &&
    ("current" in now ? now.index !== null : now.trail.some(({ leaf_hash: other }) => other === leaf));
  return isListed && presence !== "lost" ? "kept" : presence;
}

async function neededFor({ opened }: Checked): Promise<number> {
  if (members().length === 0) await learnNodes().catch(() => null);
  const quorum = receiptQuorum(latest(opened.election).manifest);
  return neededOf({ quorum, isRehearsal: opened.place.rehearsal });
}

async function askMajority(judgement: Checked): Promise<Presence> {
  const place = await byMajority((node) => placeAt(node, judgement.leaf), String, await neededFor(judgement));
  return place === null ? "unchecked" : place === "lost" ? "lost" : "kept";
}

/** Whether a majority names the same current report as the node that has sent `now`. Null until that is known. */
export function useIsConfirmed(judgement: Checked, now: UnitNow): boolean | null {
  const [isConfirmed, setConfirmed] = useState<boolean | null>(null);
  useEffect(() => {
    if (typeof now === "string" || "current" in now) return;
    const reportAt = async (node: string): Promise<string> => (await currentAt(node, now.result.unit))?.leaf_hash ?? "";
    void neededFor(judgement)
      .then((needed) => byMajority(reportAt, String, needed))
      .then((report) => setConfirmed(report === (now.head?.leaf_hash ?? "")));
  }, [now]);
  return isConfirmed;
}

/** Whether the figures of this leaf count, those of another, or none. */
export function whichCounts(now: Unit | UnderEmbargo, { leaf }: { leaf: string }): "this" | "other" | "none" {
  if (("current" in now ? now.current : now.head) === null) return "none";
  return ("current" in now ? now.current?.figures_leaf === now.index : countingIn(now) === leaf) ? "this" : "other";
}

/** Whether a second entry has the figures that count. Null if no report counts, or if the entry is not compared with it. */
export function entryAgrees(now: Unit | UnderEmbargo, { leaf }: { leaf: string }): boolean | null {
  if ("current" in now) {
    const own = now.current?.secretary_entries?.find(({ leaf_index: index }) => index === now.index);
    return own === undefined ? null : !own.differs;
  }
  const own = now.beside.find(({ leaf_hash: other }) => other === leaf);
  return now.head === null || own === undefined ? null : own.standing === "attestation, agrees";
}

/** The hash of the leaf whose figures count. */
export const countingIn = ({ head, trail, figures_leaf: leaf }: Unit): string | undefined =>
  head === null ? undefined : (trail.find(({ leaf_index: index }) => index === leaf)?.leaf_hash ?? head.leaf_hash);

async function readUnit(unit: string, leaf: string): Promise<Unit | UnderEmbargo> {
  const path = `/v1/units/${encodeURIComponent(unit)}`;
  const whole = await get<Unit>(path).catch(ifRefused(403, null));
  if (whole !== null) return whole;
  const [current, receipt] = await Promise.all([
    get<UnderEmbargo["current"]>(`${path}/head`).catch(ifRefused(404, null)),
    askAnyNode(`/v1/receipts/${leaf}`, {}),
  ]);
  const embargo = embargoIn(receipt);
  // Any other answer means that the embargo has just ended, or that the node has failed.
  return embargo !== null || receipt.status === 404 ? { current, index: embargo?.leafIndex ?? null } : get<Unit>(path);
}
