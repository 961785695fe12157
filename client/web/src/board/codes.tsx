/** In an archive: finds a receipt's code, and says what became of its numbers. Nodes have the page `/check` for that. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { get, Refused } from "../shared/api.ts";
import { Calling } from "../shared/calling.tsx";
import { parseRules } from "../shared/caucus/rules.ts";
import { submitting, TextField } from "../shared/elements.tsx";
import { type PrecinctSheet, pathOf, type Totals } from "../shared/results/documents.ts";
import { ChangedNumbers, Reason } from "../shared/story/events.tsx";
import { fateOf } from "../shared/story/fate.ts";
import { words } from "../shared/words/index.ts";
import { storyWords as say } from "../shared/words/story.ts";

/** The code of a certification has an empty unit. */
type Codes = Record<string, [unit: string, leaf: number] | undefined>;

/** `linked` is the code that the address names, or empty. */
export function FindCode({ linked, totals }: { linked: string; totals: Totals }): JSX.Element {
  const [typed, setTyped] = useState(linked);
  const [answer, setAnswer] = useState("");
  const isCurrent = (leaf: number): boolean => totals.certified?.leaf === leaf && totals.official === "certified";
  const find = async (): Promise<void> => {
    // Codes have no I, L or O, because people take them for digits.
    const code = typed
      .toUpperCase()
      .replace(/[^0-9A-Z]/g, "")
      .replace(/[IL]/g, "1")
      .replace(/O/g, "0");
    try {
      const found = (await get<Codes>(pathOf(`codes/${code.charAt(0)}`, null)))[code];
      if (found === undefined) setAnswer(say.unknownCode);
      else if (found[0] === "") setAnswer(isCurrent(found[1]) ? say.currentCertification : say.oldCertification);
      else location.hash = `unit=${encodeURIComponent(found[0])}&leaf=${found[1]}`;
    } catch (error) {
      setAnswer(error instanceof Refused && error.status < 500 ? say.unknownCode : words.noAnswer);
    }
  };
  return (
    <form onSubmit={submitting(find)}>
      <h1>{words.checkReceipt}</h1>
      <TextField id="code" label={say.code} required value={typed} change={setTyped} />
      <p role="alert">{answer}</p>
      <button type="submit">{words.checkReceipt}</button>
    </form>
  );
}

export function FateOfCode({ own, sheet }: { own: number; sheet: PrecinctSheet | null }): JSX.Element | null {
  if (sheet === null) return <p class="again">! {say.notInArchive}</p>;
  const event = sheet.story.events.find(({ leaf_index: leaf }) => leaf === own);
  const fate = event && fateOf(sheet.story, event, true);
  if (!fate) return null;
  const rules = parseRules(sheet.rules);
  const counts = fate.kind === "counts" || fate.kind === "certified";
  return (
    <>
      <div class={counts ? "done" : "again"}>
        <b>
          {counts ? "✓" : "!"} {fate.title}
        </b>
        <Reason fate={fate} />
      </div>
      <ChangedNumbers fate={fate} rules={rules} />
      {!counts && (
        <p>
          <Calling text={say.ifWrong} telephone={rules.telephone} />
        </p>
      )}
    </>
  );
}
