/** The code that a caller reads aloud. It is checked while it is typed, and identifies her precinct. */
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { nearCodes, plain } from "../../../verifier/src/code.ts";
import { reasonOf } from "../shared/api.ts";
import { words } from "../shared/words/index.ts";
import { Says } from "../shared/frame.tsx";
import { isCardKey } from "../shared/report/card.ts";
import { ActButton } from "./button.tsx";
import type { CurrentItem } from "./current-item.ts";
import { Problem } from "./problem.tsx";
import { type FoundCode, findCode } from "./session.ts";
import { say } from "./words.ts";

/** The fewest letters and digits that can identify a code. Crate `receipt` has the same limit. */
const FEWEST = 13;
export const CODE_SYMBOLS = 18;

/** The result for a code: its precinct, or why there is none. The secret key of a card is never sent. */
type Checked = { found: FoundCode } | "more" | "wrong" | "key" | "failed";

/** Looks up the typed code, and similar codes in case one letter was misheard. */
async function check(typed: string, unit: string | null): Promise<Checked> {
  if (isCardKey(typed)) return "key";
  const symbols = plain(typed);
  if (symbols.length < FEWEST) return "more";
  if (symbols.length > CODE_SYMBOLS) return "wrong";
  const isWhole = symbols.length === CODE_SYMBOLS;
  const meant = isWhole ? [symbols, ...nearCodes(symbols)] : [symbols];
  for (const code of meant) {
    // The caller may report for another precinct than the expected one.
    for (const place of unit === null ? [null] : [unit, null]) {
      const found = await findCode(code, place).catch((error: unknown) => { if (isWhole && reasonOf(error) !== words.noAnswer) return null; throw error; });
      if (found !== null) return { found };
    }
  }
  return isWhole ? "wrong" : "more";
}

/** `name` is the name of the precinct, if it is known. */
export function AskCode({ current, name, later, laterLabel }: { current: CurrentItem; name: string | null; later: () => void; laterLabel: string }) {
  const { item, does } = current;
  const [typed, setTyped] = useState("");
  const [checked, setChecked] = useState<Checked>("more");
  const [problem, setProblem] = useState<string | null>(null);
  const asked = useRef("");

  const look = async (text: string): Promise<Checked> => {
    asked.current = text;
    const answer = await check(text, item.unit).catch((error: unknown) => { setProblem(reasonOf(error)); return "failed" as const; });
    if (asked.current === text) setChecked(answer);
    if (answer === "key") setTyped("");
    return answer;
  };
  useEffect(() => {
    // The secret key is removed from the field. The advice remains until something else is typed.
    if (typed === "") return setChecked((before) => (before === "key" ? before : "more"));
    setChecked("more");
    setProblem(null);
    const checking = setTimeout(() => void look(typed), 100);
    return () => clearTimeout(checking);
  }, [typed]);

  /** Enter may be pressed before the nodes have answered. */
  const go = async (): Promise<void> => {
    const answer = typeof checked === "object" ? checked : await look(typed);
    if (answer === "more") return setProblem(typed.trim() === "" ? say.codeMissing : say.codeShort(CODE_SYMBOLS - plain(typed).length));
    if (typeof answer === "string" || answer.found.used) return;
    const { unit, code } = answer.found;
    await does({ identify: { item: item.id, unit, code } }, setProblem);
  };
  const found = typeof checked === "object" ? checked.found : null;
  return (
    <form onSubmit={(event) => { event.preventDefault(); void go(); }}>
      <p class="say">{say.askCode}</p>
      <p><label for="voucher">{say.voucher}</label>
        <input id="voucher" class="code" autofocus data-next="" autocomplete="off" spellcheck={false} value={typed} onInput={({ currentTarget }) => setTyped(currentTarget.value)} /></p>
      {found?.used === false && <Says what="done">{found.unit === item.unit || item.unit === null ? say.codeFits(found.name) : say.codeOfOther(found.name, name ?? item.unit)} {say.enterGoesOn}</Says>}
      {found?.used === true && <Says what="wrong">{say.codeUsed}</Says>}
      {checked === "key" && <Says what="wrong">{say.cardKey}</Says>}
      {checked === "wrong" && <Says what="wrong">{say.codeWrong}</Says>}
      <Problem text={problem} />
      <div class="row">
        <button type="submit">{say.goOn}</button>
        <button class="plain" type="button" onClick={later}>{laterLabel}</button>
      </div>
      <WithoutCode current={current} />
    </form>
  );
}

/** What an operator does about a caller who has no code. Only a call back shows that she is the chair. */
function WithoutCode({ current: { desk, item, does } }: { current: CurrentItem }): JSX.Element {
  const { noCode } = say;
  if (item.unit === null) return <p class="soft">{noCode.findFirst}</p>;
  return (
    <details>
      <summary>{noCode.open}</summary>
      <p class="say">{noCode.say}</p>
      <p>{noCode.hint}</p>
      {desk.me?.role !== "supervisor" && (
        <ActButton does={does} act={{ hand_over: { item: item.id, why: noCode.remark } }}>
          {noCode.pass}
        </ActButton>
      )}
    </details>
  );
}
