import type { Design, Edition } from '../design/design.ts';
import type { Exchange } from '../play/exchanges.ts';
import type { Erasure, Reading } from '../play/inspect.ts';
import type { Call } from '../play/provider.ts';
import type { Fact } from './facts.ts';

/** What the faults of a run allow a right system to do. */
export interface Conditions {
  /** Nothing has failed but the provider, so it is known how soon work must begin. */
  isCalm: boolean;
  /** A process may have lost its leases while it ran, as when its database was away for long. */
  leasesMayLapse: boolean;
  operatorsCancel: boolean;
  /** When each process has stood still, or was gone, by the name that it gives the provider. */
  standstills: ReadonlyMap<string, readonly { from: number; to: number }[]>;
  /** The services that were away for long, or whose databases were. No deadline waits for their unpublished events. */
  absent?: string[];
}

/** All that is known of a run which has come to rest. It is the same wherever the system has run. */
export interface Observed extends Conditions {
  design: Design;
  /** The edition that the run has ended with. */
  edition: Edition;
  beatMs: number;
  /** How far any clock may be from the true time. */
  skewMs: number;
  exchanges: Exchange[];
  facts: Fact[];
  calls: Call[];
  readings: Reading[];
  erasure: Erasure | undefined;
}

/** What an oracle, or an invariant of the simulation, objects to. */
export interface Finding {
  oracle: string;
  /** The part that is wrong, or else the subject of the invariant. */
  part: string;
  detail: string;
  /** The circumstances that hint at the cause. */
  traits?: string[];
}

/** Lists the names whose condition holds. */
export function traitsOf(conditions: Record<string, unknown>): string[] {
  return Object.keys(conditions).filter((name) => conditions[name]);
}

/** Returns the write that has caused a message, unless a schedule has. */
export function originOf({ exchanges }: Observed, { mark }: { mark: string }): Exchange | undefined {
  return exchanges.find(({ data, request }) => data.mark === mark && request.method === 'POST');
}

/** Returns the request that has stored an event before it was answered. */
export function directOriginOf(observed: Observed, fact: Fact): Exchange | undefined {
  return fact.data.path === `route>${fact.part}` ? originOf(observed, fact.data) : undefined;
}
