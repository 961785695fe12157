// Skips tests whose tools this machine lacks. A strict run skips none, so these tests fail there.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const INSTALL = fileURLToPath(new URL("../../../ops/dev/install.sh", import.meta.url));

/** The options of a test that uses a tool. `ops/dev/install.sh` has the names. */
export function needs(tool) {
  const isMissing = !process.env.TALLY_STRICT && spawnSync(INSTALL, ["--has", tool]).status !== 0;
  return { skip: isMissing && `needs ${tool}` };
}
