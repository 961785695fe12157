/** A menu of buttons. Escape or a click elsewhere closes it. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";

export function Menu({ name, children }: { name: ComponentChildren; children: ComponentChildren }) {
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const close = (event: Event): void => {
      const { current } = menu;
      const isLeft =
        event instanceof KeyboardEvent ? event.key === "Escape" : current?.contains(event.target as Node) === false;
      if (current !== null && isLeft && current.querySelector("dialog") === null) current.open = false;
    };
    for (const kind of ["pointerdown", "keydown"]) addEventListener(kind, close);
    return () => {
      for (const kind of ["pointerdown", "keydown"]) removeEventListener(kind, close);
    };
  }, []);
  return (
    <details class="menu" ref={menu}>
      <summary>{name}</summary>
      <div>{children}</div>
    </details>
  );
}
