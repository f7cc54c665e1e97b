import { crc32 } from 'node:zlib';

/** The header by which the gateway asks what an answer depends on, and in which the service lists those subjects. */
export const DEPENDS_ON = 'x-depends-on';

/** The source of changes for aggregates and sagas: the streams of the service's own topic. */
export const STREAMS = 'streams';

/** The source of changes for data that reports none. It changes every few seconds. */
export const TIME = 'time';

/** Lists the sources of changes in a route's `live`. */
export function sourcesIn(live: string): string[] {
  return live.split(',');
}

/**
 * The digest of a name of something that can change, such as a stream or a row. Two names may have the same digest,
 * which costs a needless read.
 */
export type Subject = number;

export function toSubject(name: string): Subject {
  // V8 stores an integer of 30 bits without an allocation.
  return crc32(name) >>> 2;
}

/** The subject that changes whenever anything in its source does. */
export const ANYTHING = toSubject('');

/** What has changed in a source since a cursor. */
export interface ChangesPage {
  cursor: string;
  /** `all` if the service cannot tell, as for a request without a cursor. */
  changed: Subject[] | 'all';
  /** The `Wakeup` channels on which the next change is hinted. */
  channels: string[];
}

/** Returns the path at which a service tells the gateway what has changed in a source. */
export function changesPath(source: string): string {
  return `/.well-known/tradewind/changes/${source}`;
}
