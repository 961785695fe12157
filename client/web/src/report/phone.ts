/** The data on this phone: the sheet that is being typed, and the reports. All tabs share it. */
import { useEffect, useState } from "preact/hooks";
import { hex } from "../../../verifier/src/bytes.ts";
import type { SheetOfUnit } from "../shared/api.ts";
import { useWarningOnLeave } from "../shared/renewal.ts";
import { isSecretary } from "../shared/report/card.ts";
import { newestFirst } from "./order.ts";
import { keepSending } from "./send.ts";
import { type Draft, type Held, type Report, keepDraft, readDraft, reports as stored } from "../shared/report/storage.ts";

/** The sheet that is being typed. If `isKept` is false, closing the page loses it. */
export function useSheet(place: string): { draft: Draft; isKept: boolean; change: (edit: (draft: Draft) => Draft) => void } {
  const [draft, setDraft] = useState(() => readDraft(place));
  const [isKept, setKept] = useState(() => keepDraft(place, draft));
  useEffect(() => {
    const read = (): void => setDraft(readDraft(place));
    addEventListener("storage", read);
    // A suspended tab gets no storage events.
    addEventListener("visibilitychange", read);
    return () => {
      removeEventListener("storage", read);
      removeEventListener("visibilitychange", read);
    };
  }, [place]);
  const change = (edit: (draft: Draft) => Draft): void => {
    // Keeps the cells that another tab has changed meanwhile.
    const changed = edit(readDraft(place));
    setDraft(changed);
    setKept(keepDraft(place, changed));
  };
  return { draft, isKept, change };
}

export interface Reports {
  /** The reports of this precinct, or for a secretary the entries of her card, the newest first. */
  reports: readonly Report[];
  /** False until the browser's database was read. */
  areRead: boolean;
  /** False if closing the page loses a report. */
  areKept: boolean;
  /** Whether chair and secretary share this phone, and the other one has no receipt yet. */
  isPartnerWaiting: boolean;
  /** Reads the reports again, including those that other tabs have signed. */
  latest: () => Promise<readonly Report[]>;
  /** Shows and sends a report, even if the database cannot store it. */
  add: (report: Report) => void;
}

export function useReports(held: Held, { unit, genesis }: SheetOfUnit): Reports {
  const keyId = isSecretary(held) ? hex(held.id) : undefined;
  const ofUnit = (): Report[] => stored.known().filter((report) => report.unit === unit && report.genesis === genesis);
  const own = (): Report[] => newestFirst(ofUnit().filter(({ entry }) => entry?.keyId === keyId));
  const [reports, setReports] = useState<readonly Report[]>(own);
  const [areKept, setKept] = useState(true);
  const [areRead, setRead] = useState(false);
  const show = (isKept: boolean): void => {
    setRead(true);
    setReports(own());
    setKept(isKept);
  };
  useEffect(() => keepSending(held, show), [held, unit, reports.length]);
  const isPartnerWaiting = ofUnit().some(({ entry, sent }) => sent.state === "waiting" && (entry === undefined) === isSecretary(held));
  useWarningOnLeave(!areKept && (reports[0]?.sent.state === "waiting" || isPartnerWaiting));
  return {
    reports, areRead, areKept, isPartnerWaiting,
    latest: async () => {
      await stored.all();
      setReports(own());
      return own();
    },
    add: (report) => {
      void stored.put(report).then(show);
      setReports(own());
    },
  };
}
