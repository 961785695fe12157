/** Checks a receipt on this device and shows the answer first. Links to a receipt are checked automatically. */
import { render } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ARCHIVE_CHECK, isArchiveHere } from "../shared/archive.ts";
import { Frame } from "../shared/frame.tsx";
import { keepOffline } from "../shared/offline.ts";
import { useRenewal } from "../shared/renewal.ts";
import { learnNodes } from "../shared/submission/nodes.ts";
import { showTimesIn } from "../shared/words/language.ts";
import { Answer, Problem } from "./answer.tsx";
import { openElection } from "./election.ts";
import { type Judgement, blurred, judge, judgeText } from "./judge.ts";
import { textOnPhotograph } from "./photograph.ts";
import { say } from "./words.ts";

/** The time between two attempts, if no node has answered. */
const AGAIN_MS = 4_000;

const hasReceipt = (): boolean => /[#&](code|leaf|receipt)=/.test(location.hash);
const address = (hash: string): string => `${location.pathname}${location.search}${hash}`;

async function leaveForArchive(): Promise<void> {
  if (!(await isArchiveHere())) return;
  // She may have begun to type meanwhile.
  const typed = document.querySelector<HTMLTextAreaElement>("#code")?.value ?? "";
  const code = /[#&]code=([\w-]+)/.exec(location.hash)?.[1] ?? typed.replace(/[^\w-]/g, "");
  location.replace(`${ARCHIVE_CHECK}=${code}`);
}

function Checker() {
  const [place, setPlace] = useState<{ rehearsal: boolean; title: string } | null>(null);
  const [text, setText] = useState("");
  const [isBusy, setBusy] = useState(hasReceipt);
  const [judgement, setJudgement] = useState<Judgement | null>(null);
  const latest = useRef(0);

  /** Runs a check and shows its result, unless another check has started meanwhile. */
  const run = async (work: () => Promise<Judgement>, isAgain = false): Promise<void> => {
    const own = ++latest.current;
    setBusy(!isAgain);
    const result = await work();
    if (own !== latest.current) return;
    if (result.kind === "problem" && result.problem.kind === "offline") {
      setTimeout(() => own === latest.current && void run(work, true), AGAIN_MS);
      if (isAgain) return;
    }
    setBusy(false);
    setJudgement(result);
    // The address contains the receipt, so that it survives a reload or a change of language.
    const hash = result.kind === "checked" && result.link !== null ? `#${result.link}` : "";
    if (hash !== "" && hash !== location.hash) history[hasReceipt() ? "replaceState" : "pushState"](null, "", address(hash));
    scrollTo(0, 0);
  };
  const restart = (): void => {
    latest.current += 1;
    setBusy(false);
    setJudgement(null);
    setText("");
  };
  const submit = (): void => void run(() => judgeText(text));
  const take = (file: File | undefined): void => {
    if (file === undefined) return;
    void run(async () => {
      if (!file.type.startsWith("image/")) return judge(new Uint8Array(await file.arrayBuffer()));
      const found = await textOnPhotograph(file);
      return found === null ? blurred : judgeText(found);
    });
  };

  useEffect(() => {
    const readAddress = (): void => { if (hasReceipt()) void run(() => judgeText(location.hash)); else restart(); };
    readAddress();
    addEventListener("popstate", readAddress);
    void learnNodes().then((node) => showTimesIn(node?.time_zone), () => undefined);
    void openElection().then(({ place: opened }) => setPlace(opened), leaveForArchive);
    return () => removeEventListener("popstate", readAddress);
  }, []);
  useRenewal(() => text === "" && judgement === null && !isBusy);

  if (isBusy) return <Frame place={place}><h1>{say.title}</h1><p role="status">{say.checking}</p></Frame>;
  if (judgement?.kind === "checked") {
    return (
      <Frame place={place}>
        <Answer key={judgement.leaf} judgement={judgement} />
        <p class="row quiet"><button class="second" type="button" onClick={() => { history.pushState(null, "", address("")); restart(); }}>{say.another}</button></p>
      </Frame>
    );
  }
  return (
    <Frame place={place}>
      {judgement === null ? <><h1>{say.title}</h1><p>{say.lede}</p></> : <Problem judgement={judgement} check={(code) => { setText(code); void run(() => judgeText(code)); }} />}
      {place?.rehearsal === true && judgement?.kind === "problem" && judgement.problem.kind === "unknown" && <p>{say.maybeReset}</p>}
      <form onSubmit={(event) => { event.preventDefault(); submit(); }}>
        <label for="code">{say.code}</label>
        <p id="code-hint" class="soft">{say.codeHint}</p>
        <textarea id="code" aria-describedby="code-hint" rows={2} autocomplete="off" autocapitalize="characters" spellcheck={false} translate={false} value={text} onInput={({ currentTarget }) => setText(currentTarget.value)} onKeyDown={(event) => { if (event.key === "Enter" && !event.isComposing) { event.preventDefault(); submit(); } }} />
        <p class="row"><button type="submit">{say.check}</button></p>
      </form>
      <h2>{say.or}</h2>
      <p class="row">
        <Pick label={say.photograph} accept="image/*" take={take} />
        <Pick label={say.file} take={take} />
      </p>
      {place !== null && isSecureContext && <p class="soft">{say.opened}</p>}
    </Frame>
  );
}

/** A button that opens a file dialog. On a phone it can also open the camera. */
function Pick({ label, accept, take }: { label: string; accept?: string; take: (file: File | undefined) => void }) {
  return <label class="button second pick">{label}<input type="file" {...(accept === undefined ? {} : { accept })} onChange={({ currentTarget }) => take(currentTarget.files?.[0])} /></label>;
}

document.title = say.title;
keepOffline();
render(<Checker />, document.body);
