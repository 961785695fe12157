// Node's own Ed25519, which is many times faster than arithmetic in JavaScript.
import { createPublicKey, verify } from "node:crypto";

/** @type {import("../dist/ed25519.js").Equation} */
export function nativeEd25519Verify(key, message, signature) {
  const jwk = { kty: "OKP", crv: "Ed25519", x: Buffer.from(key).toString("base64url") };
  return verify(null, message, createPublicKey({ key: jwk, format: "jwk" }), signature);
}
