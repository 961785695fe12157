// The walls between the pages: a page imports only its own files and `src/shared`, and no import leads in a circle.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import ts from "typescript";

const SOURCE = fileURLToPath(new URL("../src/", import.meta.url));

/** Each source file with the source files that it imports. Imports of types and later imports count too. */
function readImports() {
  const files = readdirSync(SOURCE, { recursive: true }).filter((name) => /(?<!\.d)\.tsx?$/.test(name));
  const importsOf = (file) =>
    ts
      .preProcessFile(readFileSync(join(SOURCE, file), "utf8"))
      .importedFiles.map(({ fileName }) => join(dirname(file), fileName))
      .filter((path) => files.includes(path));
  return new Map(files.map((file) => [file, importsOf(file)]));
}

const folderOf = (file) => file.split("/")[0];

const breachesIn = (imports) =>
  [...imports].flatMap(([file, paths]) =>
    paths.filter((path) => !["shared", folderOf(file)].includes(folderOf(path))).map((path) => `${file} -> ${path}`),
  );

function cyclesIn(imports) {
  const [cycles, done] = [[], new Set()];
  const visit = (file, above) => {
    if (above.includes(file)) cycles.push([...above.slice(above.indexOf(file)), file].join(" -> "));
    else if (!done.has(file)) {
      for (const path of new Set(imports.get(file))) visit(path, [...above, file]);
      done.add(file);
    }
  };
  for (const file of imports.keys()) visit(file, []);
  return cycles;
}

const imports = readImports();

test("a page imports only its own files and the shared ones", () => {
  assert.ok(imports.get("desk/main.tsx").length > 0);
  assert.deepEqual(breachesIn(imports), []);
});

// A browser may remember for good that an import has failed.
test("no page imports a source file later", () => {
  const isLate = (file) => /\bimport\(/.test(readFileSync(join(SOURCE, file), "utf8"));
  assert.deepEqual([...imports.keys()].filter(isLate), []);
});

test("no import leads in a circle", () => {
  assert.deepEqual(cyclesIn(imports), []);
});

test("the checks find a breach and a circle", () => {
  const wrong = new Map([
    ["desk/a.ts", ["shared/b.ts"]],
    ["shared/b.ts", ["desk/a.ts"]],
  ]);
  assert.deepEqual(breachesIn(wrong), ["shared/b.ts -> desk/a.ts"]);
  assert.deepEqual(cyclesIn(wrong), ["desk/a.ts -> shared/b.ts -> desk/a.ts"]);
});
