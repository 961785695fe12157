// Records the processor time of a file of tests and of its ended children, in the form of ops/dev/timed.sh.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { basename } from "node:path";

const STATUS = "/proc/self/stat";
const TICKS_PER_SECOND = 100;

function record() {
  const fields = readFileSync(STATUS, "utf8").split(") ").at(-1).split(" ");
  const [user, kernel, childrenUser, childrenKernel] = fields.slice(11, 15).map(Number);
  const seconds = [user + childrenUser, kernel + childrenKernel].map((ticks) => ticks / TICKS_PER_SECOND);
  appendFileSync(process.env.TALLY_TIMES, `${seconds.join(" ")} test browser ${basename(process.argv[1])}\n`);
}

if (process.env.TALLY_TIMES && existsSync(STATUS)) process.on("exit", record);
