// The vectors of signatures once more, with Node's own equation as the recount uses it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ED25519_TORSION_SUBGROUP, ed25519 } from "@noble/curves/ed25519.js";
import { numberToBytesLE } from "@noble/curves/utils.js";
import { nativeEd25519Verify, nativeX25519 } from "../bin/equation.mjs";
import { keyIsSound, useLadder } from "../dist/ed25519.js";
import { useEquation } from "../dist/index.js";

test("useEquation refuses code that multiplies by the cofactor, and takes that of Node", () => {
  assert.ok(!useEquation((key, message, signature) => ed25519.verify(signature, message, key)));
  assert.ok(useEquation(nativeEd25519Verify));
});

await import("./vectors.test.mjs");

test("keyIsSound has the same verdicts with Node's X25519 as without", () => {
  const { Point } = ed25519;
  const smallPoints = ED25519_TORSION_SUBGROUP.map((point) => Point.fromHex(point));
  const multiples = [0n, 1n, 2n, 77n].map((factor) => Point.BASE.multiplyUnsafe(factor));
  const sums = multiples.flatMap((point) => smallPoints.map((small) => point.add(small).toBytes()));
  // The highest twenty are not canonical. Half of the others are no points.
  const ys = Array.from({ length: 60 }, (_, at) => [BigInt(at), 2n ** 255n - 1n - BigInt(at)]).flat();
  const numbers = ys.flatMap((y) => [y, y + 2n ** 255n]).map((number) => numberToBytesLE(number, 32));
  const keys = [...sums, ...numbers];
  const expected = keys.map(keyIsSound);
  assert.equal(expected.slice(0, sums.length).filter(Boolean).length, 3);
  let calls = 0;
  useLadder((scalar, u) => {
    calls += 1;
    return nativeX25519(scalar, u);
  });
  assert.deepEqual(keys.map(keyIsSound), expected);
  assert.ok(calls > sums.length);
});
