/** The photograph of a chair's sheet. From the camera on it stays on this phone, until it is sent or she discards it. */
import { createContext, type JSX } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { reasonOf, type Unit } from "../shared/api.ts";
import { Says } from "../shared/frame.tsx";
import { useKept } from "../shared/kept.ts";
import { kindOf, pagesOf, send, type Unreadable } from "../shared/report/photograph.ts";
import { type Held, type Photograph, photographed, photographs } from "../shared/report/storage.ts";
import { words } from "../shared/words/report/index.ts";
import { type Place, request, requestNote } from "./call.ts";
import { say as own } from "./headquarters-words.ts";
import { checkPages, Preview } from "./preview.tsx";

const say = words.report;

/** What has happened last. */
type Step =
  | { kind: "none" | "reading" | "of others" }
  | { kind: "sending"; percent: number | null; isKept: boolean }
  | { kind: "lacks"; page: number }
  | { kind: "unreadable"; file: Unreadable }
  | { kind: "refused"; why: string };

interface Photographing {
  step: Step;
  /** The pages that she has not sent yet. */
  chosen: readonly Photograph[];
  /** Whether headquarters has a photograph of the sheet that was reported. */
  isDone: boolean;
  /** Whether there is anything that she must see. */
  isBegun: boolean;
  take: (file: File) => Promise<void>;
  sendChosen: (missing: number | undefined) => Promise<void>;
  discard: () => void;
}

export const Camera = createContext<Photographing | null>(null);

/** Call it above all screens, so that no news can end a preview or the sending. */
export function usePhotograph(held: Held, place: Place, trace: Unit | null): Photographing {
  const [step, setStep] = useState<Step>({ kind: "none" });
  const [chosen, setChosen] = useState<readonly Photograph[]>([]);
  // A photograph from before a void shows the voided sheet.
  const voids = trace?.story?.events.filter(({ kind }) => kind === "voided") ?? [];
  const since = voids.at(-1)?.leaf_index ?? 1;
  const [sentSince, setSentSince] = useKept(photographed(place), 0);
  const choose = (pages: readonly Photograph[]): void => {
    setChosen(pages);
    for (const { hash } of chosen) if (pages.every((page) => page.hash !== hash)) void photographs.remove(hash);
    for (const page of pages) void photographs.put(page);
  };
  const sendPages = async (pages: readonly Photograph[], missing?: number): Promise<void> => {
    setStep({ kind: "sending", percent: 0, isKept: true });
    setChosen([]);
    const images = pages.map(({ hash, bytes }) => ({ hash, media_type: "image/jpeg", bytes: bytes.length }));
    const announce = (): Promise<void> => request({ photo: { images } }, held, place);
    try {
      const isWhole = missing === undefined && pages.some(({ isOfOthers }) => isOfOthers !== true);
      const note = await requestNote({ photo: { images } }, held, place);
      const announcement = { note, since: isWhole ? since : sentSince };
      const announced = pages.map((page) => ({ ...page, announcement }));
      await send(announced, announce, (percent, isKept) => setStep({ kind: "sending", percent, isKept }));
    } catch (error) {
      choose(pages.map((page) => ({ check: { codes: [], flaws: [] }, ...page })));
      return setStep({ kind: "refused", why: reasonOf(error) });
    }
    if (pages.every(({ isOfOthers }) => isOfOthers === true)) return setStep({ kind: "of others" });
    if (missing !== undefined) return setStep({ kind: "lacks", page: missing });
    setSentSince(since);
    setStep({ kind: "none" });
  };
  const take = async (file: File): Promise<void> => {
    setStep({ kind: "reading" });
    const pages = await pagesOf(file, place.unit).catch(() => []);
    if (pages.length === 0)
      return setStep({ kind: "unreadable", file: kindOf(new Uint8Array(await file.arrayBuffer())) });
    choose(await checkPages(pages, chosen, place));
    setStep({ kind: "none" });
  };
  useEffect(() => {
    void photographs.all().then((all) => {
      const pages = all.filter(({ unit }) => unit === place.unit);
      const onTheirWay = pages.filter(({ check }) => check === undefined);
      if (onTheirWay.length > 0) void sendPages(onTheirWay);
      else setChosen(pages);
    });
  }, [place.unit]);
  return {
    step,
    chosen,
    isDone: Number(sentSince) >= since,
    isBegun: step.kind !== "none" || chosen.length > 0,
    take,
    sendChosen: (missing) => sendPages(chosen, missing),
    discard: () => choose([]),
  };
}

export function PhotographForm(): JSX.Element | null {
  const camera = useContext(Camera);
  if (camera === null) return null;
  const { step, chosen, isDone, isBegun, take, sendChosen, discard } = camera;
  const pick = ({ currentTarget }: { currentTarget: HTMLInputElement }): void => {
    const [file] = currentTarget.files ?? [];
    if (file !== undefined) void take(file);
    // Some cameras give every photograph the same name, and choosing the same file again is no change.
    currentTarget.value = "";
  };
  const hasOne = isDone || chosen.length > 0;
  return (
    <>
      {isDone && !isBegun ? <Says what="done">{say.photographDone}</Says> : <p>{say.photographHint}</p>}
      {step.kind === "of others" && <Says what="again">{own.sentOtherSheet}</Says>}
      {step.kind === "lacks" && <Says what="again">{own.sentWithout(step.page)}</Says>}
      {step.kind === "reading" && <p role="status">{own.checkingPhotograph}</p>}
      {step.kind === "unreadable" && <Says what="wrong">{say.photographUnreadable[step.file]}</Says>}
      {step.kind === "refused" && <Says what="wrong">{step.why}</Says>}
      {chosen.length > 0 && step.kind !== "reading" && <Preview pages={chosen} send={sendChosen} discard={discard} />}
      {step.kind === "sending" ? (
        <p role="status">
          {step.percent === null ? own.photographWaits : say.photographSending(step.percent)}{" "}
          {step.isKept ? say.photographGoesOn : say.noStorage}
        </p>
      ) : (
        <div class="row">
          {/* Some phones offer only the camera with `capture`, and others only the gallery without it. */}
          <label class={`button pick ${hasOne ? "second" : ""}`}>
            {hasOne ? say.cameraAgain : say.camera}
            <input type="file" accept="image/*" capture="environment" onChange={pick} />
          </label>
          <label class="button pick second">
            {say.gallery}
            <input type="file" accept="image/*,application/pdf" onChange={pick} />
          </label>
        </div>
      )}
    </>
  );
}

/** The form as the next step, or folded away if nothing `isAsked` for. A photograph that is begun is always open. */
export function PhotographSection({ title, isAsked, isLater = false }: SectionProps): JSX.Element {
  const isBegun = useContext(Camera)?.isBegun === true;
  const [isOpen, setOpen] = useState(false);
  if (isBegun && !isOpen) setOpen(true);
  return isAsked || isOpen ? (
    <section class={`next quiet ${isLater ? "later" : ""}`}>
      <h2>{isAsked ? title : own.morePhotographs}</h2>
      <PhotographForm />
    </section>
  ) : (
    <details class="quiet photograph">
      <summary>{own.morePhotographs}</summary>
      <PhotographForm />
    </details>
  );
}

interface SectionProps {
  title: string;
  isAsked: boolean;
  /** Whether something else comes first. */
  isLater?: boolean;
}

/** For screens that do not ask for a photograph. */
export const BegunPhotograph = (): JSX.Element | null =>
  useContext(Camera)?.isBegun === true ? <PhotographSection title="" isAsked={false} /> : null;
