/** Reads from nodes that give figures only to headquarters and to a precinct's own cards. */

/** What a node says when it refuses a read under embargo. */
export interface Embargo {
  /** When the figures are expected, if that is known. */
  expected: Date | null;
  /** The node's clock, in Unix seconds. */
  nodeSeconds: number;
  /** If a receipt was requested: the index of its entry. Nothing proves it. */
  leafIndex: number | null;
}

/** Null for every other answer. */
export function embargoIn({ status, headers }: Response): Embargo | null {
  const [expected, index] = [headers.get("tally-embargo"), headers.get("tally-leaf-index")];
  if (status !== 403 || expected === null) return null;
  return {
    expected: expected === "unplanned" ? null : new Date(expected),
    nodeSeconds: Number(headers.get("tally-time")),
    leafIndex: index === null ? null : Number(index),
  };
}

/** A desk's session or a precinct's card. */
export interface Reader {
  /** The value of the header `authorization`, if there is one yet. */
  authorization(): string | null;
  /** Makes that value valid at this time. */
  renew?(nodeSeconds: number): Promise<void>;
}

let pageReader: Reader | null = null;

/** Sets the reader for all later requests of this page. */
export function readAs(reader: Reader | null): void {
  pageReader = reader;
}

/**
 * Sends a read with the reader's authorization, and once more if a refusal has renewed that. Writes, and requests with
 * an authorization of their own, are sent unchanged.
 */
export async function sendAsReader(
  send: (request: RequestInit) => Promise<Response>,
  request: RequestInit,
): Promise<Response> {
  const [reader, headers] = [pageReader, new Headers(request.headers)];
  if (reader === null || (request.method ?? "GET") !== "GET" || headers.has("authorization")) return send(request);
  const sendWith = (authorization: string | null): Promise<Response> => {
    if (authorization !== null) headers.set("authorization", authorization);
    return send({ ...request, headers });
  };
  const first = reader.authorization();
  const answer = await sendWith(first);
  const embargo = embargoIn(answer);
  if (embargo === null) return answer;
  await reader.renew?.(embargo.nodeSeconds);
  const second = reader.authorization();
  return second === first ? answer : sendWith(second);
}
