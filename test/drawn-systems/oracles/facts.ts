import type { Design, Verb } from '../design/design.ts';
import { TENANTS, type Data } from '../design/visits.ts';

/** What the oracles read of a stored CloudEvent. */
export interface StoredEvent {
  type: string;
  subject: string;
  streamversion?: number;
  time: string;
  tenant?: string;
  data: unknown;
}

/** An event of a drawn contract. */
export interface Fact {
  verb: Verb;
  part: string;
  tenant: string | undefined;
  stream: string;
  version: number;
  /** The time that the clock of its process showed. */
  at: number;
  data: Data & {
    /** The number of events that the aggregate had when it decided. */
    seen?: number;
    /** The idempotency key of a worker's call. */
    key?: string;
    /** The answer that a worker has got to its question. */
    asked?: number;
  };
}

const VERBS: Record<string, Verb> = {
  did: 'Did',
  denied: 'Denied',
  undid: 'Undid',
  started: 'Started',
  asked: 'Asked',
  replied: 'Replied',
};

/** Picks the events of the drawn contracts, and puts those of each stream in their order. */
export function toFacts({ tenants }: Design, events: StoredEvent[]): Fact[] {
  const first = tenants?.hasFirst && TENANTS[0];
  const facts = events.flatMap(({ type, subject, streamversion = 0, time, tenant = first, data }) => {
    const [, verb = '', part = ''] = /\.(did|denied|undid|started|asked|replied)-([a-z]+\d+)\.v\d+$/.exec(type) ?? [];
    const fact = { verb: VERBS[verb]!, part, tenant, stream: subject, version: streamversion, at: Date.parse(time) };
    return part ? { ...fact, data: data as Fact['data'] } : [];
  });
  return facts.sort((a, b) => a.version - b.version);
}

export function describeFact({ verb, part, data }: Fact): string {
  return `${verb} ${part} of ${data.mark} by ${data.path}${data.slot ? ` for ${data.slot}` : ''}`;
}
