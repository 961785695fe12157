// Runs ops/nginx/nginx.conf in front of a test's nodes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { until } from "./wait.mjs";

/**
 * Starts nginx with an empty cache in `folder`. `election` is the folder with tally.env. `passedOn` lists the requests
 * that it has sent to the nodes.
 */
export async function startCache(t, election, folder) {
  // The script replaces `/run/` in the configuration, and must leave it alone in this path.
  const place = join(mkdtempSync(join(folder, "cache-")), "run", "cache");
  const free = createServer().listen(0, "127.0.0.1");
  await once(free, "listening");
  const { port } = free.address();
  await once(free.close(), "close");
  const nginx = spawn(
    fileURLToPath(new URL("../../../ops/dev/cache.sh", import.meta.url)),
    [election, String(port), place],
    { stdio: "inherit" },
  );
  const ended = once(nginx, "exit");
  t.after(() => {
    nginx.kill("SIGTERM");
    return ended;
  });
  const address = `https://127.0.0.1:${port}`;
  const ca = readFileSync(/TALLY_CA='?([^'\n]+)/.exec(readFileSync(join(election, "tally.env"), "utf8"))[1]);
  const ask = async (path, options = {}) => {
    const [answer] = await once(request(`${address}${path}`, { ca, agent: false, ...options }).end(), "response");
    return {
      status: answer.statusCode,
      headers: answer.headers,
      text: Buffer.concat(await answer.toArray()).toString(),
    };
  };
  await until("nginx answers", () => ask("/report").catch(() => null));
  const log = () => readFileSync(join(place, "tally-nodes.log"), "utf8");
  const passedOn = () => [...log().matchAll(/"\w+ (\S+) HTTP/g)].map(([, path]) => path);
  return { address, ask, log, passedOn };
}
