import type { EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { isStreamId } from '../parts/stream-id.ts';
import { expiryIn } from './notice.ts';

/** The sagas or aggregates whose ids are the keys of a view or an invariant, each as `SERVICE.NAME`. */
export type ExpiresWith = `${string}.${string}` | readonly `${string}.${string}`[];

/** A kind of saga or aggregate, by the name in its streams. */
export interface Expiring {
  service: string;
  name: string;
}

/** What a view, a projection or an invariant folds, and what becomes of its keys when events expire. */
export interface Folds {
  /** Names it in an error, such as `the view status`. */
  subject: string;
  events: readonly EventType[];
  /** With `never`, its rows outlive their events. `key` is the field of the events that has the id, if a field does. */
  expiresWith: readonly (Expiring & { key?: string | undefined })[] | 'never';
  /** The option `key`, which may be a function. */
  keyOf?: unknown;
}

/** Returns those of a service's streams that have expired. */
export type FindTombstones = (service: string, streams: string[]) => Promise<string[]>;

/** @throws CodedError `declaration-invalid` */
export function readExpiresWith(subject: string, option: unknown, key?: unknown): Folds['expiresWith'] {
  if (option === 'never') return option;
  return [option ?? []].flat().map((each: unknown) => {
    const [, service, name] = (typeof each === 'string' && /^([a-z0-9-]+)\.([a-z0-9-]+)$/.exec(each)) || [];
    if (!service || !name)
      refuseDeclaration(`expiresWith of ${subject} must name a saga or an aggregate as 'SERVICE.NAME'`);
    return { service, name, key: typeof key === 'string' ? key : undefined };
  });
}

export function expiringOf(folds: Pick<Folds, 'expiresWith'> | undefined): Exclude<Folds['expiresWith'], 'never'> {
  return !folds || folds.expiresWith === 'never' ? [] : folds.expiresWith;
}

/** Returns the services whose topics a fold needs: for its events, and for the notices that end its rows. */
export function servicesReadBy(folds: Folds | undefined): string[] {
  return [...new Set([...(folds?.events ?? []), ...expiringOf(folds)].map(({ service }) => service))];
}

/** Returns the scoped ids of one kind that a notice declares expired. */
export function idsExpiredBy(envelope: Envelope, { service, name }: Expiring): string[] {
  const notice = expiryIn(envelope);
  if (!notice?.tombstones || envelope.source !== sourceOf(service)) return [];
  return notice.streams.flatMap((stream) => (stream.startsWith(`${name}-`) ? stream.slice(name.length + 1) : []));
}

/** Returns the scoped ids under which one of these kinds has expired. */
export async function findExpiredIds(
  find: FindTombstones,
  kinds: readonly Expiring[],
  ids: readonly string[],
): Promise<Set<string>> {
  const possible = [...new Set(ids)].filter((id) => isStreamId(unscopedId(id)));
  const expired = new Set<string>();
  for (const { service, name } of possible.length > 0 ? kinds : [])
    for (const stream of await find(
      service,
      possible.map((id) => `${name}-${id}`),
    ))
      expired.add(stream.slice(name.length + 1));
  return expired;
}
