import { asRecord } from '@tradewind/messages/as-record.ts';
import type { EventType, DataOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { z } from 'zod';
import type { Port } from '../parts/part.ts';

/** An HTTP response from the gateway. */
export interface Answer {
  status: number;
  headers: Record<string, string>;
  /** The parsed JSON body; an empty object if the response has none. */
  body: ReturnType<typeof JSON.parse>;
  /** The `Cookie` header with which a browser would send back the cookies of this answer. */
  cookie: string;
  /** The raw response body. */
  text: string;
}

export interface RequestOptions {
  /** Sends the request as the customer with this id, or with `null` without a token. Default: as an operator. */
  customer?: string | null;
  /** The roles of that user. Default: `customer`. */
  roles?: readonly string[];
  /** The `Idempotency-Key`. Default: a new one for each request, which its retries keep. */
  key?: string;
  /** Further headers, such as `If-Match`. */
  headers?: Record<string, string>;
}

/** Random choices that are determined by the simulation's seed. */
export interface Choices {
  /** A whole number from `least` to `most`, both included. */
  int(least: number, most: number): number;
  pick<const Item>(items: readonly Item[]): Item;
  /** True with this probability, from 0 to 1. */
  chance(probability: number): boolean;
  uuid(): string;
}

/** A simulated client of the gateway. It retries a request as long as the status is 429, 503 or 504. */
export interface Visitor {
  /** An id that is unique in a run, such as `guest-3`. Ids derived from it make a failure report easy to read. */
  readonly id: string;
  /** In a system with tenants: the one that all requests of this visitor are for. */
  readonly tenant: string | undefined;
  readonly random: Choices;
  get(path: string, options?: RequestOptions): Promise<Answer>;
  post(path: string, body?: object, options?: RequestOptions): Promise<Answer>;
  send(
    method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE',
    path: string,
    body?: object,
    options?: RequestOptions,
  ): Promise<Answer>;
  /** Posts to a webhook as its provider does: these bytes and headers, without a token or an idempotency key. */
  deliver(path: string, body: string | Uint8Array, headers?: Record<string, string>): Promise<Answer>;
  /** Writes a record to the topic of a source, sometimes twice. An object is written as JSON. */
  feed(
    source: string,
    record: object | string,
    options?: { key?: string; headers?: Record<string, string> },
  ): Promise<void>;
  /** Publishes an event as the program of its remote service does by itself. */
  publish<Event extends EventType>(event: Event, data: DataOf<Event>): Promise<Answer>;
  /** Returns the virtual time in epoch milliseconds, as a signature may need it. */
  now(): number;
  /** Waits in virtual time. A number is milliseconds. */
  sleep(duration: Duration | number): Promise<void>;
}

/** The read access that a check gets once the system has settled. */
export interface Inspector extends Pick<Visitor, 'get' | 'tenant' | 'now'> {
  /** Returns the simulated adapter of a port, without injected faults. */
  use<Adapter>(port: Port<Adapter>): Adapter;
}

export interface WorkloadDefinition {
  /**
   * Prepares data before the visits and the faults begin. A response with a status of 400 or more ends the simulation.
   * In a system with tenants it runs for each of them, as the checks do.
   */
  setUp?(visitor: Visitor): Promise<unknown>;
  /**
   * The users' sessions, by name. Each seed plays its own mix of them, concurrently, while faults happen. A visit
   * that throws fails the run.
   */
  visits: Record<string, (visitor: Visitor) => Promise<unknown>>;
  /** How many visits a seed plays, from 1 to 1,000. Default: 10 to 14. */
  count?: number;
  /**
   * Final checks, keyed by a sentence that says what must be true. Each returns true, or else false or what is wrong.
   */
  checks?: Record<string, (inspector: Inspector) => boolean | string | Promise<boolean | string>>;
  /** What must be true of the ports at every moment. Each is asked after each call of a port, and again with the checks. */
  always?: Record<string, (inspector: Omit<Inspector, 'get'>) => boolean | string | Promise<boolean | string>>;
  /**
   * What must happen in at least one seed, so that the visits are known to get there, keyed by a sentence. Each is asked
   * after the checks, and returns whether it has happened in this seed.
   */
  sometimes?: Record<string, (inspector: Inspector) => boolean | Promise<boolean>>;
  /** When each seed begins: a date such as `2026-03-28`, which is midnight in UTC, or a time with its offset. Default: `2026-01-01`. */
  begins?: string;
  /** In some seeds, a service or port stays away for up to this long, such as `3d`. Default: no outage lasts over seconds. */
  away?: Duration;
  /** Values of settings, as the environment would give them. All others have their defaults. */
  settings?: Record<string, string>;
  /** Names of invariants whose breaches are not reported. */
  ignore?: readonly string[];
}

export interface Workload extends WorkloadDefinition {
  readonly kind: 'workload';
  /** What is probably a mistake in the workload's options. */
  readonly warnings?: readonly string[];
}

const MAX_VISITS = 1_000;

const OPTIONS: KnownOptions<WorkloadDefinition> = {
  setUp: 'plain',
  visits: 'plain',
  count: 'plain',
  checks: 'guard',
  always: 'guard',
  sometimes: 'guard',
  begins: 'plain',
  away: 'plain',
  settings: 'plain',
  ignore: 'plain',
};

/** Declares what users do in the simulation. @throws CodedError `declaration-invalid` */
export function workload(definition: WorkloadDefinition): Workload {
  const { visits, checks, always, sometimes, begins, away, count = 1 } = definition ?? {};
  if (Object.keys(asRecord(visits)).length === 0 || !isFunctions(visits))
    refuseDeclaration('a workload needs "visits", each a function under its name');
  checkSentences({ checks, always, sometimes });
  if (away !== undefined) toMilliseconds(away, 'the "away" of a workload');
  if (begins !== undefined) checkBeginning(begins);
  if (!Number.isInteger(count) || count < 1 || count > MAX_VISITS)
    refuseDeclaration(`the "count" of a workload must be a whole number from 1 to ${MAX_VISITS}`);
  return { ...definition, kind: 'workload', warnings: reviewOptions('the workload', definition, OPTIONS) };
}

function isFunctions(all: unknown): boolean {
  return Object.values(asRecord(all)).every((each) => typeof each === 'function');
}

function checkSentences(fields: Record<string, unknown>): void {
  for (const [name, all] of Object.entries(fields))
    if (!isFunctions(all)) refuseDeclaration(`the "${name}" of a workload must be functions, each under its sentence`);
}

function checkBeginning(begins: string): void {
  const dateOrTime = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);
  if (!dateOrTime.safeParse(begins).success || Date.parse(begins) < 0)
    refuseDeclaration(
      '"begins" of a workload must be a date from 1970 on, such as 2026-03-28, or a time such as 2026-03-28T23:59:00+01:00',
    );
}
