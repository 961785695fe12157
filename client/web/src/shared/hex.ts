/** JSON has the hashes of leaves in hexadecimal digits. Signed notes and receipt codes are made from their bytes. */
import { base64, hex, utf8 } from "../../../verifier/src/bytes.ts";
import { codeOf } from "../../../verifier/src/code.ts";
import { leafHash } from "../../../verifier/src/merkle.ts";

const bytesOfHex = (hash: string): Uint8Array =>
  Uint8Array.from(hash.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));

export const base64OfHex = (hash: string): string => base64(bytesOfHex(hash));

/** The code that a chair writes on her sheet. */
export const codeOfHex = (leaf: string): string => codeOf(bytesOfHex(leaf));

export const leafOf = (note: string): string => hex(leafHash(utf8(note)));
