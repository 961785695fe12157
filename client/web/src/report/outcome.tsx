/** The page after sending: the state of the report, the next step, and the receipt to print, save or scan. */
import type { ComponentChildren, JSX } from "preact";
import { useContext, useState } from "preact/hooks";
import { encode } from "uqr";
import { Calling } from "../shared/calling.tsx";
import { Button, Notice } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { sheetIn } from "../shared/report/note.ts";
import { checkedLeaves, type Report, type Sent } from "../shared/report/storage.ts";
import { day, time, words } from "../shared/words/report/index.ts";
import { StartCorrection } from "./correction.tsx";
import { CheckLink, DoNotShare } from "./embargo.tsx";
import { SentFigures } from "./figures.tsx";
import { say as own } from "./headquarters-words.ts";
import { OtherWays } from "./other-ways.tsx";
import { BegunPhotograph, Camera, PhotographSection } from "./photograph.tsx";
import { useReview } from "./review.tsx";
import { sendAgain } from "./send.ts";
import { receiptOf, type Situation } from "./situation.ts";
import type { Room } from "./steps.tsx";
import { OwnStory } from "./story.tsx";

const say = words.report;

/** The panel's colour and symbol for each heading in `words.report.states`. */
export const LOOK = {
  sending: ["again", "…"],
  waiting: ["wrong", "✕"],
  unconfirmed: ["again", "!"],
  refused: ["wrong", "✕"],
  unknown: ["done", "✓"],
  counts: ["done", "✓"],
  verified: ["done", "✓✓"],
  same: ["done", "✓"],
  replaced: ["again", "!"],
  review: ["again", "✓"],
  rival: ["again", "✓"],
  declined: ["again", "!"],
  none: ["again", "!"],
  lost: ["wrong", "✕"],
} as const;

/** The report's state, as far as a majority of the nodes has confirmed it. */
export function stateOf({ sent, leaf }: Report): keyof typeof LOOK {
  if (sent.state === "waiting")
    return sent.isUntried === true && !navigator.onLine ? "waiting" : sent.isLate === true ? "unconfirmed" : "sending";
  if (sent.state === "refused") return "refused";
  const standing = sent.standing ?? "unknown";
  return LOOK[standing][0] === "done" && !checkedLeaves.has(leaf) ? "unknown" : standing;
}

/** The one state of a page, in large words. */
export function Panel({
  look: [colour, shape],
  title,
  code,
  children,
}: {
  look: readonly [string, string];
  title: string | undefined;
  code?: string | undefined;
  children?: ComponentChildren;
}) {
  return (
    <div class={`panel ${colour}`} role="status">
      <h1>
        {shape} {title}
      </h1>
      {code !== undefined && (
        <span class="code" translate={false}>
          {code}
        </span>
      )}
      {children}
    </div>
  );
}

interface Props {
  report: Report;
  situation: Situation;
  isKept: boolean;
  isRehearsal: boolean;
  room: Room;
  /** Replaces the next step of the state. */
  instead: string | null;
  /** Stands below the next step. */
  children: ComponentChildren;
}

export function Outcome({ report, situation, isKept, instead, isRehearsal, room, children }: Props) {
  const { sent, unit, note } = report;
  const { rules, size } = room;
  const state = stateOf(report);
  const corrects = situation.counting.kind !== "nothing";
  const [title, next = ""] = {
    ...say.states,
    ...(isRehearsal && say.rehearsed),
    ...(corrects && own.correctionStates),
  }[state];
  const receipt = receiptOf(report);
  const sheet = sheetIn(note, rules, size);
  const review = useReview(state === "review" ? unit : null, room, sheet);
  const isHers = review.isOwn || state === "refused";
  const isChosen = useContext(Camera)?.chosen[0] !== undefined;
  const isOnRecord = receipt !== null && !["none", "lost"].includes(state);
  return (
    <>
      <Panel
        look={state === "unknown" && receipt?.isUnchecked === true ? LOOK.review : LOOK[state]}
        title={title}
        code={receipt?.code}
      >
        {receipt !== null && !["none", "replaced", "declined"].includes(state) && <WriteCode {...situation} />}
      </Panel>
      {review.why}
      {!(isChosen && state === "verified") && (
        <p>
          <Calling text={isRevoked(sent) ? own.signAgain : (instead ?? next)} telephone={rules.telephone} />
        </p>
      )}
      {isChosen && <Says what="again">{own.photographNotSent}</Says>}
      <AfterReceipt report={report} telephone={rules.telephone} />
      <Unrecorded sent={sent} isKept={isKept} telephone={rules.telephone} />
      {/* A correction would name a report that the log lacks. */}
      {state !== "lost" && <StartCorrection known={sheet} room={room} isNext={isHers} />}
      {children}
      {isOnRecord ? (
        <PhotographSection
          title={isHers ? own.photographIfRight : say.photograph}
          isAsked={state !== "verified"}
          isLater={isHers}
        />
      ) : (
        <BegunPhotograph />
      )}
      <OwnFigures report={report} room={room} marks={review.marks} />
      {receipt !== null && state !== "lost" && <OwnStory leaf={report.leaf} rules={rules} />}
    </>
  );
}

const WriteCode = ({ oldCode }: Situation) =>
  oldCode === null ? (
    <p>{say.writeCode}</p>
  ) : (
    <p>
      <b>{own.newCode}</b> {say.writeCode} {own.crossOut} <s translate={false}>{oldCode}</s>.
    </p>
  );

/** How current the state is, or what to do about a loss. */
export function AfterReceipt({ report, telephone }: { report: Report; telephone: string | null }) {
  const receipt = receiptOf(report);
  if (receipt?.standing === "lost") return <SendAgain report={report} telephone={telephone} />;
  return receipt && <Checked isUnchecked={receipt.isUnchecked === true} />;
}

/** The offer to send reports again that the log has lost. */
function SendAgain({ report, telephone }: { report: Report; telephone: string | null }): JSX.Element {
  const [step, setStep] = useState<"offered" | "sending" | "sent" | "failed">("offered");
  const send = async (): Promise<void> => {
    setStep("sending");
    setStep((await sendAgain(report).catch(() => false)) ? "sent" : "failed");
  };
  return (
    <>
      <p>
        <Button text={own.sendAgain} disabled={step === "sending"} onClick={() => void send()} />
      </p>
      {step === "sent" && <p role="status">{own.sentAgain}</p>}
      {step === "failed" && (
        <Says what="again">
          <Calling text={own.notSentAgain} telephone={telephone} />
        </Says>
      )}
    </>
  );
}

export const Checked = ({ isUnchecked }: { isUnchecked: boolean }) =>
  isUnchecked ? <Notice text={own.unchecked} /> : <p class="soft">{own.mayLag}</p>;

export const isRevoked = (sent: Sent): boolean => sent.state === "refused" && sent.code === "revoked_key";

/** Why there is no receipt, and what closing the page would do. */
export function Unrecorded({ sent, isKept, telephone }: { sent: Sent; isKept: boolean; telephone: string | null }) {
  // Each page has its own advice for a revoked card. That of the nodes fits only the chair.
  if (isRevoked(sent)) return null;
  const refusal = sent.state === "refused" ? sent.reason : sent.state === "waiting" ? (sent.refusal ?? null) : null;
  return (
    <>
      {sent.state === "waiting" && (
        <OtherWays>
          <Calling text={say.otherWays} telephone={telephone} />
        </OtherWays>
      )}
      {sent.state === "waiting" && <p>{isKept ? say.closing : say.losing}</p>}
      {sent.state === "waiting" && refusal !== null && (
        <Says what="again">
          <Calling text={say.refusedByFew} telephone={telephone} />
        </Says>
      )}
      {refusal !== null && <p>{refusal}</p>}
    </>
  );
}

/** The signed figures and their receipt. `children` stand between them. */
export function OwnFigures({
  report,
  room: { rules, size },
  marks = [],
  children,
}: {
  report: Report;
  room: Pick<Room, "rules" | "size">;
  marks?: readonly string[];
  children?: ComponentChildren;
}) {
  const receipt = receiptOf(report);
  return (
    <>
      <h2>{receipt === null ? own.numbersWithoutReceipt : say.yourNumbers}</h2>
      <p class="soft">{say.signedAt(`${time(new Date(report.at))}, ${day(new Date(report.at))}`)}</p>
      <SentFigures rules={rules} sheet={sheetIn(report.note, rules, size)} marks={marks} />
      {children}
      {receipt !== null && (
        <>
          <CheckLink code={receipt.code} text={own.checkLater(`${location.host}/check`)} />
          <DoNotShare />
          <details class="receipt" open={receipt.standing === "lost"}>
            <summary>{own.keepReceipt}</summary>
            {receipt.standing !== "lost" && <p class="soft">{say.proof(receipt.nodes)}</p>}
            <Keep
              receipt={receipt.receipt}
              name={`${report.unit}${report.entry === undefined ? "" : "-secretary"}.tlog-proof`}
              code={receipt.code}
            />
          </details>
        </>
      )}
    </>
  );
}

function Keep({ receipt, name, code }: { receipt: string; name: string; code: string }) {
  const [drawn, setDrawn] = useState<string | null>(null);
  const save = (): void => {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([receipt], { type: "text/plain" }));
    link.download = name;
    link.click();
    URL.revokeObjectURL(link.href);
  };
  const draw = (): void => {
    const { data, size } = encode(`${location.origin}/check#code=${code}`, { border: 2 });
    const dark = data.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : [])));
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${size} ${size}"><path fill="#fff" d="M0 0h${size}v${size}H0z"/><path d="${dark.join("")}"/></svg>`;
    setDrawn(URL.createObjectURL(new Blob([svg], { type: "image/svg+xml" })));
  };
  return (
    <>
      <div class="row">
        <Button class="plain" text={say.print} onClick={() => print()} />
        <Button class="plain" text={say.save} onClick={save} />
        <Button class="plain" text={say.showCode} onClick={draw} />
      </div>
      {drawn !== null && <img src={drawn} alt={code} width="264" height="264" />}
    </>
  );
}
