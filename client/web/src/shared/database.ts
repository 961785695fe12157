/**
 * Rows in this browser's own databases, with a copy in the page's memory. A browser may refuse a database, empty it or
 * close it at any time (iOS does so in the background). The page then continues with its copy.
 */

export interface Database {
  /** Opens the database on first use, and again if it was closed or if `isStale` is set. */
  open(isStale?: boolean): Promise<IDBDatabase>;
  stores: Record<string, string>;
}

/** A browser that has lost its databases may never answer. */
const PATIENCE_MS = 3_000;

/** `stores` maps each store's name to its key field. Released stores and key fields never change. */
export function database(name: string, stores: Record<string, string>): Database {
  let opened: Promise<IDBDatabase> | null = null;
  const forget = (): void => { opened = null; };
  const open = (): Promise<IDBDatabase> => new Promise((resolve, reject) => {
    const opening = indexedDB.open(name, 1);
    opening.onupgradeneeded = () => { for (const [store, keyPath] of Object.entries(stores)) opening.result.createObjectStore(store, { keyPath }); };
    opening.onerror = () => reject(opening.error);
    opening.onsuccess = () => {
      opening.result.onclose = forget;
      resolve(opening.result);
    };
  });
  return { stores, open: (isStale = false) => (isStale || opened === null ? (opened = open()) : opened) };
}

export interface Rows<T> {
  /** False if only the page's memory has the row. Closing the page then loses it. */
  put(row: T): Promise<boolean>;
  /** Reads the database, to which other tabs write as well. */
  all(): Promise<T[]>;
  /** The rows in the page's memory. */
  known(): T[];
  /** Writes rows again that the database has lost or never stored. False if that failed. */
  restore(): Promise<boolean>;
  remove(name: string): Promise<void>;
  clear(): Promise<void>;
}

export function rows<T>({ open, stores }: Database, store: string): Rows<T> {
  const field = stores[store] as keyof T;
  const memory = new Map<unknown, T>();
  /** The keys of rows whose last change is not in the database. */
  const unwritten = new Set<unknown>();

  const attempt = async <R>(mode: IDBTransactionMode, work: (rows: IDBObjectStore) => IDBRequest<R>, isStale: boolean): Promise<R> => {
    const change = (await open(isStale)).transaction(store, mode, { durability: "strict" });
    const asked = work(change.objectStore(store));
    await new Promise<void>((resolve, reject) => {
      change.oncomplete = () => resolve();
      change.onabort = () => reject(change.error);
    });
    return asked.result;
  };
  const run = <R>(mode: IDBTransactionMode, work: (rows: IDBObjectStore) => IDBRequest<R>): Promise<R> =>
    within(attempt(mode, work, false)).catch(() => within(attempt(mode, work, true)));

  const write = async (row: T): Promise<boolean> => {
    unwritten.add(row[field]);
    try {
      await run("readwrite", (all) => all.put(row));
      if (memory.get(row[field]) === row) unwritten.delete(row[field]);
      return true;
    } catch {
      return false;
    }
  };
  return {
    put: (row) => {
      memory.set(row[field], row);
      return write(row);
    },
    known: () => [...memory.values()],
    all: async () => {
      const stored = await run("readonly", (all) => all.getAll() as IDBRequest<T[]>).catch(() => []);
      for (const row of stored) if (!unwritten.has(row[field])) memory.set(row[field], row);
      return [...memory.values()];
    },
    restore: async () => {
      const stored = await run("readonly", (all) => all.getAllKeys()).catch((): IDBValidKey[] => []);
      const missing = [...memory].filter(([name]) => unwritten.has(name) || !stored.includes(name as IDBValidKey));
      return (await Promise.all(missing.map(([, row]) => write(row)))).every((isWritten) => isWritten);
    },
    remove: async (name) => {
      memory.delete(name);
      await run("readwrite", (all) => all.delete(name)).catch(() => undefined);
    },
    clear: async () => {
      memory.clear();
      await run("readwrite", (all) => all.clear()).catch(() => undefined);
    },
  };
}

const within = <T>(work: Promise<T>): Promise<T> =>
  Promise.race([work, new Promise<never>((_, reject) => { setTimeout(() => reject(new Error("the database did not answer in time")), PATIENCE_MS); })]);
