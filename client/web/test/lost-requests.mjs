// Repeats a chair's first visit, and loses each of its requests in turn.
import assert from "node:assert/strict";
import { kept } from "./fixture.mjs";
import { MockNode } from "./mock-node.mjs";

/** `report` opens a card, sends a sheet with this number of people, and waits for the receipt. */
export async function loseEachRequest(t, report) {
  const { origin } = new URL(kept.chair);
  let people = 100;
  // Each proxy has a new origin, of which the browser knows nothing.
  const visit = async (name) => {
    const node = await MockNode.before(origin);
    t.after(() => node.close());
    node.loses(name);
    await report(kept.chair.replace(origin, node.address), people++);
    return node;
  };
  const [, ...asked] = (await visit()).asked;
  let lost = 0;
  for (const name of new Set(asked)) {
    const { loss } = await visit(name).catch((error) => assert.fail(`${name}: ${error}`));
    if (loss.until !== null) lost += 1;
  }
  console.log(`figures {"requests_lost_in_turn":${lost}}`);
  assert.ok(lost >= 8, `only ${lost} requests were lost`);
}
