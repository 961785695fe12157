/** JSON has the hashes of leaves in hexadecimal digits. Signed notes and receipt codes are made from their bytes. */
export const bytesOfHex = (hash: string): Uint8Array =>
  Uint8Array.from(hash.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
