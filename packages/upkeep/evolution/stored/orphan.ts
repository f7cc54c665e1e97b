import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { ServiceRecord } from '../record.ts';

/** Stored data that a declaration would miss or misread. */
export interface Orphan {
  /** Whether the service would give wrong results. Otherwise the data may be of no use any more, and the start only warns. */
  harms: boolean;
  /** One line that names the data and the cure. */
  text: string;
}

/** A stored event. `data` is undefined if it was too large to read. */
export interface SampledEvent {
  stream: string;
  version: number;
  type: string;
  partitionkey: string;
  data: unknown;
}

/** What is known of an event store when a service starts on it. */
export interface Evidence {
  declared: DeclaredService;
  current: ServiceRecord;
  /** The declaration that started last; undefined on a store that no release after 0.3.0 has opened. */
  last: ServiceRecord | undefined;
  /** Whether the current declaration has started on this store before, as in a rollback or a rolling update. */
  hasRun: boolean;
  /** Whether it is known to have started with the same part for each command. */
  hasRunExactly?: boolean;
  /** A sample of the events, with some of every kind of stream. Those of one stream are in order. */
  events: SampledEvent[];
  /** Whether the sample has all events, and no process of an earlier release can add one. */
  isComplete: boolean;
  /** Whether the last release still runs, and so may store anything that its declaration allows. */
  isRollout?: boolean;
  /** The first events of some sagas that have not ended. */
  openSagas: SampledEvent[];
}

/** Returns the name before the id in the stream of an aggregate or a saga, whose events have that id as their key. */
export function ownerOf({ stream, partitionkey }: SampledEvent, separator = '-'): string | undefined {
  const end = `${separator}${partitionkey}`;
  return stream.endsWith(end) && stream.length > end.length ? stream.slice(0, -end.length) : undefined;
}

export function isOfEngine({ type }: SampledEvent): boolean {
  return type.startsWith('tradewind.engine.');
}

/** Returns what a saga's first event holds; undefined for any other event. */
export function startOf({ type, data }: SampledEvent) {
  if (!type.startsWith('tradewind.engine.saga-started.')) return undefined;
  return data as { input: { type: string; data: unknown }; plan: { steps: string[][] } } | undefined;
}
