import type { Changes, ViewStore } from '../store/port.ts';

/** Gives a test of the store's conformance suite a view of its own, with a live generation and a candidate. */
export type SetUp = () => Promise<{
  store: ViewStore;
  of: { view: string; version: number };
  live: string;
  candidate: string;
  commit(changes: Partial<Changes>, generation?: string): Promise<string>;
  keys(terms: string[], afterKey?: string, limit?: number): Promise<string[] | undefined>;
}>;
