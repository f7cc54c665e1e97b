/**
 * The port to the keys of a system's people, which its services share. An erasure is final: no key of that person is
 * kept or accepted after it. Every method may throw CodedError `keys-unavailable` (canRetry).
 */
export interface KeyStore extends KeyIds {
  /** Returns the secrets of each person, or `erased`. People who have neither are left out. */
  find(subjects: string[]): Promise<Map<string, string[] | 'erased'>>;

  /** Stores keys durably. It skips those that it has, and those of erased people. */
  add(keys: PersonalKey[]): Promise<void>;

  /** Destroys the keys of people, and remembers that. The first erasure of a person stays on record. */
  erase(erasures: Erasure[]): Promise<void>;

  /** Destroys the keys of a deleted tenant's people, and keeps no record of who they were. An adapter may lack the method. */
  discard?(subjects: string[]): Promise<void>;

  /** @param since lets an adapter leave out the erasures from before this time. */
  erasures(since?: string): Promise<Erasure[]>;

  countErasures(): Promise<number>;

  /** Reads all keys, a page at a time, for a backup. @param onCount is told first about how many there are */
  all(onCount?: (keys: number) => void): AsyncIterable<PersonalKey[]>;

  close(): Promise<void>;
}

/** The part of a key store that shows no secret, which is all that the ledger may read. */
export interface KeyIds {
  /** Works like `find`, with the id of each key in the place of its secret. */
  findIds(subjects: string[]): Promise<Map<string, string[] | 'erased'>>;
}

export interface PersonalKey {
  subject: string;
  /** 256 bits in base64url. */
  secret: string;
}

export interface Erasure {
  subject: string;
  /** The caller who asked for the erasure. */
  by: string;
  /** The time of the erasure, in RFC 3339 format. */
  at: string;
}

/** The name of the key store among a system's databases. */
export const PERSONAL_KEYS = 'personal_keys';
/** The environment variable with the key store's URL. */
export const KEYS_VARIABLE = 'PERSONAL_KEYS_URL';
