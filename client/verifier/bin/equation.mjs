// Node's own Ed25519 and X25519, which are many times faster than arithmetic in JavaScript.
import { createPrivateKey, createPublicKey, diffieHellman, verify } from "node:crypto";

const base64url = (bytes) => Buffer.from(bytes).toString("base64url");
const publicKey = (crv, bytes) => createPublicKey({ key: { kty: "OKP", crv, x: base64url(bytes) }, format: "jwk" });

/** @type {import("../dist/ed25519.js").Equation} */
export function nativeEd25519Verify(key, message, signature) {
  return verify(null, message, publicKey("Ed25519", key), signature);
}

/** What precedes the 32 bytes of an X25519 key (RFC 8410). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b656e04220420", "hex");

/** Making a private key takes as long as using it. */
const privateKeys = new WeakMap();

/** @type {import("../dist/ed25519.js").Ladder} */
export function nativeX25519(scalar, u) {
  const privateKey = privateKeys.getOrInsertComputed(scalar, () => {
    const key = Buffer.concat([PKCS8_PREFIX, scalar]);
    return createPrivateKey({ key, format: "der", type: "pkcs8" });
  });
  try {
    return diffieHellman({ privateKey, publicKey: publicKey("X25519", u) });
  } catch {
    return null;
  }
}
