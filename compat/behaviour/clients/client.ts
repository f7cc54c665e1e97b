import type { Shop } from './shop.ts';

/**
 * The checks of behaviour that users rely on, each keyed by a sentence that states it. They are independent of each
 * other.
 */
export type Checks = Record<string, (shop: Shop) => Promise<void>>;

/** A program that was written against a release. */
export interface Client {
  /** Environment variables that a later version needs for this client. The changelog names each of them. */
  settings: Record<string, string>;
  checks: Checks;
}
