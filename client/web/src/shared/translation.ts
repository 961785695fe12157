/**
 * Lets a browser translate the pages. A translator replaces a text with its own elements, and changes that the page
 * makes to the replaced text later are never shown. So each text is an element of its own here, and a changed text is a
 * new element.
 */
import { options } from "preact";

/** Elements that cannot contain other elements. */
const PLAIN = ["option", "title", "text"];

const before = options.vnode;
options.vnode = (vnode) => {
  const { type, props } = vnode as { type: unknown; props: { children?: unknown } | string | number };
  if (typeof props !== "object") {
    // A new key makes Preact create a new element.
    Object.assign(vnode, { type: "tally-text", key: props, props: { textContent: props, class: props === " " ? "space" : undefined } });
  } else if (PLAIN.includes(type as string)) {
    // Preact does not turn a `String` object into an element.
    props.children = new String([props.children].flat().join(""));
  }
  before?.(vnode);
};
