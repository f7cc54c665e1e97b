import type { Site } from '../site.ts';

/** The usual size is 1. */
export type Size = 1 | 10;

/**
 * Calls of one feature, each in a time slot of its own. A slot is long enough for a slow machine to do all that follows
 * from the call. So no two calls share a batch, and each has the same share of the background work.
 */
export interface Load {
  slotMs: number;
  /** The services that a call reaches. The others would add only their background work. Default: all. */
  services?: string[];
  /** How many of the row's things one call has, such as the items of a list. Default: 1. */
  things?: number;
  /** How many calls of a round count. Default: 16. */
  counted?: number;
  /** How many calls come before those, to prepare statements and wake the jobs. Default: a quarter as many. */
  warmUps?: number;
  /** Makes one call, and rejects unless its answer is right. @param id is new for each call */
  call(id: string): Promise<unknown>;
  /** Resolves once the work that follows from these calls is done, if their answers do not show that. */
  verify?(ids: string[]): Promise<unknown>;
  /** Ends what the load has opened for all its calls. */
  close?(): void | Promise<void>;
}

/** A system, and the features that are counted on it. */
export interface Suite {
  /** The file that becomes the project's `system.ts`. */
  system: URL;
  /** Stores the past of a size, beside that of the smaller one. */
  fill(site: Site, size: Size): Promise<void>;
  features: Record<string, (site: Site, size: Size) => Load | Promise<Load>>;
  /** The features that are counted only under `serve`. */
  onlyServed?: string[];
}

export const idsOf = (prefix: string, length: number) => Array.from({ length }, (_, at) => `${prefix}-${at}`);

/** Returns the ids that a size adds to those of the smaller one. */
export const addedIds = (prefix: string, usual: number, size: Size) =>
  idsOf(prefix, usual * size).slice(size === 1 ? 0 : usual);

/** Returns a function that gives 0, 1 and so on, and begins again at `length`. */
export function cycle(length: number): () => number {
  let calls = 0;
  return () => calls++ % length;
}
