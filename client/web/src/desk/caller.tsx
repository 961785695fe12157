/** What is known about a call: the caller, the precinct, the waiting time, tonight's history and colleagues' notes. */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { SheetOfUnit } from "../api.ts";
import { Says } from "../frame.tsx";
import { time } from "../words/index.ts";
import { Ends } from "./ends.tsx";
import type { CurrentItem } from "./current-item.ts";
import { Pictures, useAlbum } from "./pictures.tsx";
import { AlreadyReported } from "./reported.tsx";
import { type ItemOfUnit, historyOf } from "./session.ts";
import { say } from "./words.ts";

/** `children` show what is known about the precinct's chair. */
export function Caller({ current, unit, change, children }: { current: CurrentItem; unit: SheetOfUnit | null; change: () => void; children?: ComponentChildren }) {
  const { item } = current;
  const { call, listen } = item.matter;
  const who = [call?.caller ?? "", call?.phone ?? ""].filter((part) => part !== "").join(" · ");
  return (
    <>
      <h1 tabIndex={-1} class="place">{unit === null ? say.newCall : <strong>{unit.name} · {unit.county} {unit.unit}</strong>}</h1>
      {call !== undefined && <p>{who === "" && (item.chair?.people ?? []).length === 0 ? say.noNumber : who}<br /><small>{say.came((Date.now() - item.came) / 1000)}</small></p>}
      {children}
      {call !== undefined && unit !== null && <p><button class="plain" type="button" onClick={change}>{say.elsewhere}</button></p>}
      {unit !== null && <AlreadyReported unit={unit} />}
      {unit !== null && <Tonight unit={unit.unit} own={item.id} />}
      {listen === undefined && <Notes current={current} />}
      <Ends current={current} />
    </>
  );
}

/** All of tonight's calls, photographs and reviews of a precinct. */
function useHistory(unit: string): readonly ItemOfUnit[] {
  const [items, setItems] = useState<readonly ItemOfUnit[]>([]);
  useEffect(() => { setItems([]); void historyOf(unit).then(setItems, () => undefined); }, [unit]);
  return items;
}

/** The photographs that a chair has sent. The second person may read them instead of calling her. */
export function SentPhotographs({ unit }: { unit: string }) {
  const images = useHistory(unit).flatMap((item) => item.images);
  const album = useAlbum(images);
  return images.length === 0 ? null : <details class="sent"><summary>{say.readPhotograph}</summary><Pictures album={album} /></details>;
}

/** Tonight's other items of the precinct. */
function Tonight({ unit, own }: { unit: string; own: number }) {
  const others = useHistory(unit).filter(({ id }) => id !== own);
  if (others.length === 0) return null;
  return (
    <section>
      <h2>{say.tonight}</h2>
      <ul class="plainly">
        {others.map((one) => <li key={one.id}>{time(new Date(one.came))} {say.cameAs[one.queue]}: {say.became(one.ended === null ? (one.by === null ? "waits" : "held") : typeof one.how === "string" ? one.how : "recorded", one.by ?? "")}</li>)}
      </ul>
    </section>
  );
}

function Notes({ current: { item, does } }: { current: CurrentItem }) {
  const [text, setText] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const add = async (): Promise<void> => {
    if (text.trim() === "") return;
    if ((await does({ add_note: { item: item.id, text } }, setProblem)) !== null) setText("");
  };
  return (
    <section>
      <h2>{say.notes}</h2>
      {item.remarks.filter(({ text, question }) => text !== "" && question === null).map(({ by, text, at }) => <p key={`${at} ${text}`}>{by}{at !== null && ` ${time(new Date(at))}`}{by !== "" && ": "}{text}</p>)}
      <form onSubmit={(event) => { event.preventDefault(); setProblem(null); void add(); }}>
        <input data-notes="" aria-label={say.addNote} placeholder={say.addNote} autocomplete="off" value={text} onInput={({ currentTarget }) => setText(currentTarget.value)} />
      </form>
      {problem !== null && <Says what="wrong">{problem}</Says>}
    </section>
  );
}
