/** The code that a chair writes on her sheet. */
import { codeOf } from "../../../verifier/src/code.ts";
import { bytesOfHex } from "./hex.ts";

/** The code of the leaf with this hash in hexadecimal digits. */
export const codeOfHex = (leaf: string): string => codeOf(bytesOfHex(leaf));
