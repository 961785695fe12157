/** Figures that two people have entered differently. Nothing is recorded until both entries agree. */
import { useEffect, useState } from "preact/hooks";
import { Button } from "../shared/elements.tsx";
import type { Entry } from "./entry.tsx";
import { labelIn } from "./figures.ts";
import { useNext } from "./focus.ts";
import type { Item } from "./session.ts";
import { say } from "./words.ts";

interface Props {
  differences: Item["differences"];
  entry: Entry;
  /** For a photograph: receives the figure to look at. */
  see?: (name: string) => void;
  /** Called once there is a decision on each figure. The entry then has the chosen ones. */
  settled: () => void;
  /** Called if neither figure is right. */
  retype: (name: string) => void;
}

/** The question has the focus and no button, because one Enter too many would choose a mistyped figure. */
export function Differences({ differences, entry: { rules, cells, change }, see, settled, retype }: Props) {
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const open = differences.find(({ name }) => !chosen.includes(name));
  const name = open?.name;
  useNext([name]);
  useEffect(() => {
    if (name !== undefined) see?.(name);
  }, [name, see]);
  if (open === undefined || name === undefined) return null;
  const [own, other] = [open.own ?? "0", open.other ?? "0"];
  const ownText = (see === undefined ? say.ownFigure : say.sheetSays)(own);
  const otherText = say.figureOf(other, open.by);
  const choose = (figure: string): void => {
    if (figure !== cells[name]) change({ ...cells, [name]: figure });
    setChosen([...chosen, name]);
    if (chosen.length + 1 === differences.length) settled();
  };
  return (
    <div role="group" aria-label={say.differences}>
      <p class="say" tabIndex={-1} data-next="">
        {(see === undefined ? say.askAgain : say.lookAgain)(labelIn(rules, name), own, other)}
      </p>
      <div class="row">
        <Button key={`${name} own`} class="second" text={ownText} onClick={() => choose(own)} />
        <Button key={`${name} other`} class="second" text={otherText} onClick={() => choose(other)} />
        <Button class="second" text={say.neither} onClick={() => retype(name)} />
        <small>
          {chosen.length + 1} / {differences.length}
        </small>
      </div>
    </div>
  );
}
