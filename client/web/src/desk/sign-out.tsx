/** The button that ends a session. A person who has an item is asked first, and the item is passed on with its figures. */
import { useState } from "preact/hooks";
import { Button } from "../shared/elements.tsx";
import { type CurrentItem, numbersOf } from "./current-item.ts";
import { heldCard } from "./held-card.ts";
import { NewCard } from "./new-card.tsx";
import { Problem } from "./problem.tsx";
import { Dialog } from "./sure.tsx";
import { say } from "./words.ts";

/** Whether no operator could go on with a call: it has no number, or this person has compared it and not signed. */
const needsSupervisor = ({ desk, item }: CurrentItem): boolean =>
  item.matter.call !== undefined &&
  (numbersOf(item).length === 0 || (item.read && item.last_signed_by !== desk.me?.number));

export function SignOut({ current, leave }: { current: CurrentItem | null; leave: () => void }) {
  const [asked, setAsked] = useState<number | null>(null);
  const [needsCard, setNeedsCard] = useState(false);
  const press = (): void => {
    setNeedsCard(heldCard()?.isNew === true);
    if (heldCard()?.isNew === true) return;
    if (current === null) leave();
    else setAsked(current.item.id);
  };
  return (
    <>
      <Button class="plain" text={say.signOut} onClick={press} />
      {needsCard && (
        <Dialog title={say.cardFirst} close={() => setNeedsCard(false)}>
          <NewCard written={press} />
        </Dialog>
      )}
      {current?.item.id === asked && <PassOn current={current} leave={leave} close={() => setAsked(null)} />}
    </>
  );
}

function PassOn({ current, leave, close }: { current: CurrentItem; leave: () => void; close: () => void }) {
  const { item, does } = current;
  const [problem, setProblem] = useState<string | null>(null);
  const isHandedOver = needsSupervisor(current);
  const passOn = async (): Promise<void> => {
    const act = isHandedOver
      ? { hand_over: { item: item.id, why: say.leaving.remark } }
      : { later: { item: item.id, minutes: 0 } };
    if ((await does(act, setProblem)) !== null) leave();
  };
  return (
    <Dialog title={say.leaving.question[item.queue]} close={close}>
      <p>{isHandedOver ? say.leaving.toSupervisor : say.leaving.toQueue}</p>
      <Problem text={problem} />
      <div class="row">
        <Button text={say.keepIt} onClick={close} />
        <button class="second" type="button" onClick={problem === null ? passOn : leave}>
          {problem === null ? say.leaving.passOn : say.leaving.anyway}
        </button>
      </div>
    </Dialog>
  );
}
