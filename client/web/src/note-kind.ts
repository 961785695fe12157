/** The kind of a signed note as people know it. In the log, a certification is a close whose reason names totals. */
export const kindForPeople = <Kind extends string>(kind: Kind, note: string): Kind | "certify" =>
  kind === "close" && /^reason certified totals \d+ \S+$/m.test(note) ? "certify" : kind;
