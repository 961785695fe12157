/** A labelled line of text, such as a reason or a telephone number. */
interface Field {
  id: string;
  label: string;
  maxLength?: number;
  required?: boolean;
  inputmode?: "tel";
  value: string;
  change: (text: string) => void;
  /** Whether it takes the focus. */
  isNext?: boolean;
}

export function TextField({ label, change, isNext = false, ...input }: Field) {
  return (
    <p>
      <label for={input.id}>{label}</label>
      <input
        {...input}
        data-next={isNext ? "" : undefined}
        autocomplete="off"
        onInput={({ currentTarget }) => change(currentTarget.value)}
      />
    </p>
  );
}
