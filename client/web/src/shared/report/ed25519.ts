/**
 * Signs for browsers that cannot sign with Ed25519 themselves. If this package is named in an `import()`, the bundler
 * takes the wrong half of it. So this file imports it.
 */
export { ed25519 } from "@noble/curves/ed25519.js";
