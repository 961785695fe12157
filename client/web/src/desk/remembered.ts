/**
 * What this desk stores about the people who work at it. If the browser refuses to store it, it lasts until the page is
 * closed.
 */
import { attempt } from "../../../verifier/src/bytes.ts";

export class Remembered {
  private readonly here = new Map<string, string>();

  /** `storage` is a function, because some browsers throw an error on any access to their storage. */
  constructor(private readonly storage: () => Storage) {}

  read(name: string): string | null {
    return this.here.get(name) ?? attempt(() => this.storage().getItem(name));
  }

  write(name: string, text: string): void {
    const isKept = attempt(() => { this.storage().setItem(name, text); return true; });
    if (isKept === null) this.here.set(name, text);
    else this.here.delete(name);
  }

  forget(name: string): void {
    this.here.delete(name);
    attempt(() => this.storage().removeItem(name));
  }
}

export const onDevice = new Remembered(() => localStorage);
export const inTab = new Remembered(() => sessionStorage);
