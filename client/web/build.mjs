// Builds the pages into `dist`, from which the node embeds them. The names of scripts and styles contain a hash of
// their content. Each file is also written compressed. The service worker gets a list of the files that it keeps for
// offline use.
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { build } from "esbuild";
import { licenses } from "../verifier/page/licenses.mjs";
import { counties } from "./counties.mjs";

const here = (path) => fileURLToPath(new URL(path, import.meta.url));
/** Each page and its title. The page's script replaces the title with one in the reader's language. */
const TITLES = {
  board: "Results of the caucuses", report: "Report a caucus", check: "Check a receipt", feeds: "Results for programs",
  desk: "Headquarters",
};
const PAGES = Object.keys(TITLES);
/** The oldest browsers that the pages support. `src/shared/older.ts` adds what they lack. */
const FLOOR = ["chrome90", "firefox90", "safari15"];
/** The results page names its first figures, so that a slow network fetches them with the script. */
const FIRST = "/v1/page/totals";
/** Pages that work without a network after the first visit. */
const OFFLINE = { "/report": "report", "/check": "check" };

rmSync(here("dist"), { recursive: true, force: true });
mkdirSync(here("dist/assets"), { recursive: true });

const common = {
  bundle: true, minify: true, target: FLOOR, legalComments: "none", jsx: "automatic", jsxImportSource: "preact",
  // The second verifier's source lies outside this folder, but uses the packages installed here.
  nodePaths: [here("node_modules")],
  loader: { ".py": "text", ".sh": "text" },
};
/**
 * Each page is one script. A browser may remember for good that it could not load a part, and one file is quicker on a
 * slow network. Only the maps of the results page are loaded later.
 */
const bundle = ([name, source]) => build({
  ...common, entryPoints: { [name]: here(source) }, outdir: here("dist/assets"), entryNames: "[name]-[hash]", chunkNames: "[name]-[hash]",
  format: "esm", splitting: name === "board", metafile: true, plugins: [counties],
});
const bundles = await Promise.all([["tally", "src/tally.css"], ...PAGES.map((page) => [page, `src/${page}/main.tsx`])].map(bundle));
const merged = (part) => Object.assign({}, ...bundles.map((one) => one.metafile[part]));
const metafile = { inputs: merged("inputs"), outputs: merged("outputs") };

const outputs = Object.entries(metafile.outputs).map(([path, output]) => ({ name: path.replace(/^.*?dist\//, "/"), ...output }));
const built = (source) => outputs.find(({ entryPoint }) => entryPoint?.endsWith(source)).name;
const style = built("src/tally.css");

// The maps are derived from `us-atlas`, and the bundle contains no file of that package unchanged. So the
// package is named here.
const texts = licenses(metafile, here("node_modules"), "us-atlas");
const license = `/assets/licenses-${createHash("sha256").update(texts).digest("hex").slice(0, 8)}.txt`;
writeFileSync(here(`dist${license}`), texts);

// The node's content security policy contains the hash of this script, so it must be inserted unchanged.
const secret = readFileSync(here("pages/secret.js"), "utf8");
const html = readFileSync(here("pages/page.html"), "utf8").replace("{{secret}}", () => secret);
for (const [page, title] of Object.entries(TITLES)) {
  const own = html.replace("{{title}}", title).replace("{{style}}", style).replace("{{license}}", license).replace("{{script}}", built(`src/${page}/main.tsx`));
  const first = page === "board" ? `<link rel="preload" href="${FIRST}" as="fetch" crossorigin>\n` : "";
  // Only the chair's page is installed as an app, and a cache for readers does not serve its manifest.
  const linked = page === "report" ? own : own.replace(/<link rel="manifest".*\n/, "");
  writeFileSync(here(`dist/${page}.html`), linked.replace("</head>", `${first}</head>`));
}
cpSync(here("public"), here("dist"), { recursive: true });

const isMap = ({ inputs }) => Object.keys(inputs).some((input) => /^counties:\d/.test(input));
const parts = outputs.filter((output) => !isMap(output)).map(({ name }) => name);
const kept = [...Object.keys(OFFLINE), "/tally.webmanifest", "/assets/icon.svg", ...parts];
const version = createHash("sha256");
for (const name of readdirSync(here("dist"))) if (name.endsWith(".html")) version.update(readFileSync(here(`dist/${name}`)));
await build({
  ...common, entryPoints: [here("src/worker.ts")], outfile: here("dist/worker.js"), format: "iife",
  define: { KEPT: JSON.stringify(kept), VERSION: JSON.stringify(version.digest("hex").slice(0, 12)) },
});

for (const folder of ["dist", "dist/assets"]) {
  for (const { name } of readdirSync(here(folder), { withFileTypes: true }).filter((entry) => entry.isFile())) {
    const bytes = readFileSync(here(`${folder}/${name}`));
    writeFileSync(here(`${folder}/${name}.gz`), gzipSync(bytes, { level: 9 }));
    writeFileSync(here(`${folder}/${name}.br`), brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length } }));
  }
}
