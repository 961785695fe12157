/** What is known about a call: colleagues' notes, the chair's progress, and tonight's history. */
import { useEffect, useState } from "preact/hooks";
import { time } from "../shared/words/index.ts";
import { Notes, type TypedNote } from "./call-notes.tsx";
import { People } from "./chairs/contacts.tsx";
import { stateOf } from "./chairs/state.ts";
import { say as chairs } from "./chairs/words.ts";
import { useAlbum } from "./album.ts";
import { Pictures } from "./pictures.tsx";
import { type Item, type ItemOfUnit, read } from "./session.ts";
import { say } from "./words.ts";

export function CallDetails({ item, note }: { item: Item; note: TypedNote }) {
  return (
    <div class="details">
      {item.matter.listen === undefined && <Notes item={item} note={note} />}
      {item.chair != null && <section><h2>{chairs.chair}</h2><p>{stateOf(item.chair)}</p><People people={item.chair.people} /></section>}
      {item.unit !== null && <Tonight unit={item.unit} own={item.id} />}
    </div>
  );
}

/** All of tonight's calls, photographs and reviews of a precinct. */
function useHistory(unit: string): readonly ItemOfUnit[] {
  const [items, setItems] = useState<readonly ItemOfUnit[]>([]);
  useEffect(() => { setItems([]); void read<ItemOfUnit[]>(`/v1/headquarters/units/${encodeURIComponent(unit)}`).then(setItems, () => undefined); }, [unit]);
  return items;
}

/** The photographs that a chair has sent. The second person may read them instead of calling her. */
export function SentPhotographs({ place }: { place: { genesis: string; unit: string } }) {
  const images = useHistory(place.unit).flatMap((item) => item.images);
  const album = useAlbum(images, place);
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
