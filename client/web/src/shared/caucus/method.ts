/** How a count is won, and the ballots that its votes stand for, as in crate `caucus`. */

export interface Method {
  seats: number;
  marks: number;
  /** `of` is `votes`, `ballots`, `ballots with a vote`, or other numbers of the room. */
  threshold: { inclusive: boolean; share: string; of: string } | null;
}

export const PLAIN: Method = { seats: 1, marks: 1, threshold: null };

/** The method after one more line of the rule file. Other lines leave it as it is. */
export function withLine(method: Method, line: string): Method {
  const [word, first = "", share = "", , ...base] = line.split(" ");
  if (word === "seats") return { ...method, seats: Number(first), marks: Number(first) };
  if (word === "marks") return { ...method, marks: Number(first) };
  if (word !== "needs") return method;
  const of = base.join(" ").replace("ballots - rejected", "ballots with a vote");
  return { ...method, threshold: { inclusive: first === "at-least", share, of } };
}

/** The fewest ballots that can carry these votes. No ballot marks a candidate twice, but write-ins are many. */
export function leastBallots({ marks }: Method, votes: readonly (readonly [group: string, votes: number])[]): number {
  const all = votes.reduce((sum, [, number]) => sum + number, 0);
  const named = votes.filter(([group]) => !/^(\d*-)?write-ins$/.test(group));
  return Math.max(Math.ceil(all / marks), ...named.map(([, number]) => number));
}
