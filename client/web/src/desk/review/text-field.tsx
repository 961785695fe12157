/** A labelled line of text in a review: a reason, a question or a request. */
interface Field {
  id: string;
  label: string;
  maxLength?: number;
  value: string;
  change: (text: string) => void;
}

export function TextField({ label, change, ...input }: Field) {
  return (
    <p>
      <label for={input.id}>{label}</label>
      <input {...input} autocomplete="off" onInput={({ currentTarget }) => change(currentTarget.value)} />
    </p>
  );
}
