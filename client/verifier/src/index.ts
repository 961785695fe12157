/** A second verifier of receipts, written from the specifications. Pages, commands and tests import this module. */
export * from "./bytes.js";
export * from "./code.js";
export * from "./ed25519.js";
export { BadBundle, inForce, latest, openBundle } from "./election.js";
export { isOf, parseEntry } from "./leaf.js";
export * from "./merkle.js";
export { bundleFrom } from "./node.js";
export * from "./note.js";
export * from "./policy.js";
export { parseQr, parseReceipt } from "./receipt.js";
export { verify } from "./verify.js";
