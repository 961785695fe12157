/** The frame of a page with one signature. Nothing on it sticks to the window's edge, so nothing covers a figure. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { say } from "./words.ts";

interface Props {
  title: string;
  leave: () => void;
  /** Whether the way back promises that nothing is signed. */
  isUnsigned: boolean;
  children: ComponentChildren;
}

export const SigningPage = ({ title, leave, isUnsigned, children }: Props) => (
  <article class="publish signing-page">
    <button class="plain" type="button" onClick={leave}>
      ← {isUnsigned ? say.backUnsigned : say.back}
    </button>
    <Title>{title}</Title>
    {children}
  </article>
);

/** A page opens at its top with the focus on its title, wherever the reader was on the last one. */
export function Title({ children }: { children: ComponentChildren }) {
  const title = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    title.current?.focus({ preventScroll: true });
    for (let part = title.current?.parentElement; part; part = part.parentElement) part.scrollTop = 0;
  }, []);
  return (
    <h1 ref={title} tabIndex={-1}>
      {children}
    </h1>
  );
}
