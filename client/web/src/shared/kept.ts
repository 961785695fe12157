/** Small values that a page keeps in the browser. */

import { useState } from "preact/hooks";

/** A copy of everything stored since the page was opened, because a browser may refuse its storage or empty it. */
const memory = new Map<string, unknown>();

/** The names whose last value is not in the browser's storage. */
const unwritten = new Set<string>();

/** Stores a small value that the page needs without a network. False if only the page's memory has it. */
export function keep(name: string, value: unknown): boolean {
  memory.set(name, value);
  try {
    localStorage.setItem(name, JSON.stringify(value));
    unwritten.delete(name);
    return true;
  } catch {
    unwritten.add(name);
    return false;
  }
}

export function kept<T>(name: string): T | null {
  try {
    const text = unwritten.has(name) ? null : localStorage.getItem(name);
    if (text !== null) return JSON.parse(text) as T;
  } catch {
    // Use the copy in the page's memory.
  }
  return (memory.get(name) ?? null) as T | null;
}

/** A value that outlasts its screen and a reload. */
export function useKept<T>(name: string, initial: T): [T, (value: T) => void] {
  const [, redraw] = useState({});
  const change = (value: T): void => {
    keep(name, value);
    redraw({});
  };
  return [kept<T>(name) ?? initial, change];
}
