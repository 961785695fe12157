/** Signs people in with a USB security key, in place of a card's code and PIN. */
import { sha256, utf8 } from "../../../verifier/src/bytes.ts";
import { Refused } from "../shared/api.ts";
import { sessionText } from "./proof.ts";
import { type Desk, type Me, type Touch, act, post, signedInWith, station } from "./session.ts";
import type { components } from "../schema.d.ts";
import { say } from "./words.ts";

type Drawn = components["schemas"]["KeyChallenge"];

const bytes = (text: string): Uint8Array<ArrayBuffer> => Uint8Array.from(atob(text), (one) => one.charCodeAt(0));
const text = (buffer: ArrayBuffer): string => btoa(String.fromCharCode(...new Uint8Array(buffer)));

const drawn = async (number: number | null): Promise<Drawn> => (await post({ challenge: { number } })) as unknown as Drawn;

/** Only the browser's dialog for security keys fails like this. A request to a node fails for other reasons. */
function noKey(): never {
  throw new Refused(400, say.noKey);
}

/** The algorithms that the nodes support: ECDSA on P-256, which every security key has, and Ed25519. */
const KINDS = [-7, -8].map((alg) => ({ type: "public-key" as const, alg }));

/** Whether this browser can use security keys on this page. */
export const hasKeys = (): boolean => "credentials" in navigator && "PublicKeyCredential" in window && isSecureContext && !/^[\d.]+$/.test(location.hostname);

/** Adds a security key to the signed-in person. */
export async function addKey({ number, name, proven }: Me): Promise<Desk> {
  const { challenge } = await drawn(null);
  const made = (await navigator.credentials.create({
    publicKey: {
      challenge: bytes(challenge), rp: { name: "Tally" }, pubKeyCredParams: KINDS, attestation: "none",
      user: { id: new TextEncoder().encode(String(number)), name: String(number), displayName: name },
      // A portable key that verifies its owner.
      authenticatorSelection: { authenticatorAttachment: "cross-platform", userVerification: "required", residentKey: "discouraged" },
    },
  }).catch(noKey)) as PublicKeyCredential | null;
  const answer = made?.response as AuthenticatorAttestationResponse | undefined;
  const key = answer?.getPublicKey() ?? null;
  if (made === null || answer === undefined || key === null) noKey();
  if (proven) return act({ add_security_key: { credential: JSON.stringify({ id: text(made.rawId), key: text(key), site: location.hostname, added: Date.now(), station: station() }) } });
  return post({ add_key: { id: text(made.rawId), key: text(key), client_data: text(answer.clientDataJSON), authenticator_data: text(answer.getAuthenticatorData()) } });
}

/** Signs in the person with this number. The security key signs the text that begins the session. */
export async function touchIn(number: number): Promise<Desk> {
  const { credentials } = await drawn(number);
  return signedInWith(async ({ session, key }, place) => {
    const text = sessionText(place, { time: place.time, session, key, station: station(), with: { security_key: { person: number } } });
    return { proven_touch: { text, touch: await touched(Uint8Array.from(sha256(utf8(text))), credentials) } };
  });
}

async function touched(challenge: Uint8Array<ArrayBuffer>, credentials: readonly string[]): Promise<Touch> {
  const found = (await navigator.credentials.get({
    publicKey: { challenge, userVerification: "required", allowCredentials: credentials.map((id) => ({ type: "public-key" as const, id: bytes(id) })) },
  }).catch(noKey)) as PublicKeyCredential | null;
  if (found === null) noKey();
  const answer = found.response as AuthenticatorAssertionResponse;
  return { id: text(found.rawId), client_data: text(answer.clientDataJSON), authenticator_data: text(answer.authenticatorData), signature: text(answer.signature) };
}
