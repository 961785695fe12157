// The vectors of signatures once more, with Node's own equation as the recount uses it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ed25519 } from "@noble/curves/ed25519.js";
import { nativeEd25519Verify } from "../bin/equation.mjs";
import { useEquation } from "../dist/index.js";

test("useEquation refuses code that multiplies by the cofactor, and takes that of Node", () => {
  assert.ok(!useEquation((key, message, signature) => ed25519.verify(signature, message, key)));
  assert.ok(useEquation(nativeEd25519Verify));
});

await import("./vectors.test.mjs");
