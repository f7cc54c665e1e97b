/** The states of a tenant that is closed, in the order in which it passes them. Only `suspended` can be undone. */
export const CLOSED_STATES = ['suspended', 'deleting', 'deleted'] as const;

/** The record that a tenant is suspended or deleted. A tenant without one is served. */
export interface Closure {
  tenant: string;
  state: (typeof CLOSED_STATES)[number];
  /** Who has asked for it, and when, in RFC 3339 format. */
  by: string;
  at: string;
}

/** The port to the closures in one service's database. Each method may throw CodedError `store-unavailable`. */
export interface Closures {
  list(): Promise<Closure[]>;
  /** Stores a closure, unless its tenant has that state or a later one. */
  advance(closure: Closure): Promise<void>;
  /** Ends a suspension. */
  resume(tenant: string): Promise<void>;
  close(): Promise<void>;
}

export function isDeletion({ state }: Pick<Closure, 'state'>): boolean {
  return state !== 'suspended';
}
