/** The heading of a list, with the field that searches it. */
import type { JSX } from "preact";

interface Props {
  title: string;
  label: string;
  typed: string;
  setTyped: (typed: string) => void;
}

export function SearchHeading({ title, label, typed, setTyped }: Props): JSX.Element {
  return (
    <div class="heading">
      <h2>{title}</h2>
      <input
        id="find"
        class="quiet"
        type="search"
        autocomplete="off"
        aria-label={label}
        placeholder={label}
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      />
    </div>
  );
}
