import type { Outcomes } from '@tradewind/shop/demo/outcomes.ts';

/** The intensity of a load. */
export interface Pressure {
  /** Number of unsettled sagas at any time. */
  window: number;
  /** An optional cap on the sagas started per second. */
  perSecond?: number;
  /** Guests of the hotel come at twice the best rate so far, whatever the window. A guest who is refused leaves. */
  isOverload?: boolean;
  /** The one room that all guests of the hotel ask for. Only one of them gets it. */
  hot?: 'suite' | undefined;
}

/** Starts sagas in a measured program, and counts those that have settled. */
export interface Load {
  readonly settled: number;
  readonly unsettled: number;
  /** Stores what the sagas of the next `ms` will use up. This is not measured. */
  prepareFor?(ms: number, pressure: Pressure): Promise<void>;
  /** Keeps the window full for `ms`. */
  runFor(ms: number, pressure: Pressure): Promise<void>;
  /** Brings `settled` up to date. */
  refresh(): Promise<void>;
  /** Starts no more sagas, and resolves when all have settled. */
  drain(withinMs: number): Promise<void>;
  /** Returns how the sagas that began at this time or later have ended. */
  outcomesSince(time: string): Promise<Pick<Outcomes, 'latency' | 'byKind'>>;
  close(): Promise<void>;
}
