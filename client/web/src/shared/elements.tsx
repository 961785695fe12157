/** The markup that all pages repeat. */
import type { ComponentChildren, JSX } from "preact";

interface ButtonProps {
  text: ComponentChildren;
  onClick: () => unknown;
  class?: string;
  disabled?: boolean;
}

/** A button that submits no form. */
export const Button = ({ text, ...attributes }: ButtonProps): JSX.Element => (
  <button {...attributes} type="button">
    {text}
  </button>
);

/** The handler for a form that the browser must not send. */
export function submitting(work: () => unknown): (event: Event) => void {
  return (event) => {
    event.preventDefault();
    void work();
  };
}

export const List = ({ items, ...attributes }: { items: readonly string[]; class?: string; translate?: false }) => (
  <ul {...attributes}>
    {items.map((item) => (
      <li key={item}>{item}</li>
    ))}
  </ul>
);

/** A link whose text is the name of a place or a contest, which browsers must not translate. */
export const NameLink = ({ href, name }: { href: string; name: string }): JSX.Element => (
  <a href={href} translate={false}>
    {name}
  </a>
);

/** With `hasCorner`, the first column has no title. */
export const TableHead = ({ titles, hasCorner }: { titles: readonly string[]; hasCorner?: true }): JSX.Element => (
  <thead>
    <tr>
      {hasCorner && <td />}
      {titles.map((title) => (
        <th key={title} scope="col">
          {title}
        </th>
      ))}
    </tr>
  </thead>
);

/** A warning without the word that `Says` puts before it. */
export const Notice = ({ text }: { text: ComponentChildren }): JSX.Element => (
  <p class="again">
    <b>!</b> {text}
  </p>
);

interface Field {
  id: string;
  label: string;
  maxLength?: number;
  required?: boolean;
  inputmode?: "tel";
  autocomplete?: "name";
  value: string;
  change: (text: string) => void;
  /** Whether it takes the focus. */
  isNext?: boolean;
}

/** A labelled line of text, such as a reason or a telephone number. */
export function TextField({ label, change, isNext = false, ...input }: Field) {
  return (
    <p>
      <label for={input.id}>{label}</label>
      <input
        autocomplete="off"
        {...input}
        data-next={isNext ? "" : undefined}
        onInput={({ currentTarget }) => change(currentTarget.value)}
      />
    </p>
  );
}
