/** Ctrl Z in the grid, which takes back one figure at a time. */
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { Cells } from "./figures.ts";
import { focusFigure } from "./grid.tsx";

/**
 * Returns the function that must be told of every change. `restore` receives the cells before the last one. The history
 * ends when `task` changes.
 */
export function useUndo(restore: (cells: Cells) => void, task: unknown = null): (before: Cells, after: Cells) => void {
  const history = useRef<{ name: string; cells: Cells }[]>([]);
  useLayoutEffect(() => void history.current.splice(0), [task]);
  useEffect(() => {
    const undo = (event: KeyboardEvent): void => {
      const isOfSheet = !(event.target instanceof HTMLInputElement) || event.target.classList.contains("count");
      if (event.key !== "z" || !(event.ctrlKey || event.metaKey) || event.shiftKey || !isOfSheet) return;
      const last = document.querySelector(".grid input:not([readonly])") === null ? undefined : history.current.pop();
      if (last === undefined) return;
      event.preventDefault();
      restore(last.cells);
      focusFigure(last.name);
    };
    addEventListener("keydown", undo);
    return () => removeEventListener("keydown", undo);
  }, [restore]);
  return (before, after) => {
    const name = Object.keys(after).find((one) => after[one] !== before[one]) ?? "";
    if (history.current.at(-1)?.name !== name) history.current.push({ name, cells: before });
  };
}
