// Loads the pages' sources for tests that need no browser.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";

/** The exports of a module with this text. Its imports are relative to `src`. */
export async function load(contents) {
  const folder = mkdtempSync(join(tmpdir(), "tally-web-"));
  const outfile = join(folder, "module.mjs");
  try {
    const resolveDir = fileURLToPath(new URL("../src", import.meta.url));
    await build({
      stdin: { contents, resolveDir, loader: "ts" }, bundle: true, format: "esm", outfile,
      nodePaths: [fileURLToPath(new URL("../node_modules", import.meta.url))],
    });
    return await import(pathToFileURL(outfile).href);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
