import { isDeepStrictEqual } from 'node:util';
import { TypedLevels, type Stored } from '@tradewind/event-store/levels/typed.ts';
import type { LevelChange, EventStore } from '@tradewind/event-store/port.ts';
import { fieldOf, keyAcrossTenants } from '../keys.ts';
import type { ByField } from '../rule.ts';
import { withoutFields } from './stored-values.ts';

/** The digests of the values that an aggregate has at a version, by each rule that has seen that version. */
export interface Holding {
  version: number;
  rules: { rule: string; digests: ByField }[];
}

/** The streams whose holdings have a digest. Only a write without the rule can give two of them the value. */
export interface Reservation {
  streams: string[];
}

export const holdingLevels = new TypedLevels<Holding>('uniqueHolding', { version: 0, rules: [] });
export const reservationLevels = new TypedLevels<Reservation>('uniqueReservation', { streams: [] });

/** The values of an aggregate by one rule, with the holding that they replace. */
export interface Reading {
  stream: string;
  version: number;
  rule: string;
  digests: ByField;
  /** The fields that an erasure has emptied. */
  erased: string[];
  stored: Stored<Holding>;
}

/** Returns the digests by a rule, if the holding has them for this version or a later one. */
export function digestsIn(holding: Holding, rule: string, version: number): ByField | undefined {
  return holding.version < version ? undefined : holding.rules.find((each) => each.rule === rule)?.digests;
}

/** A new version drops the digests of other rules. Their followers meet its event, and add them again. */
function toHolding({ version, rule, digests, erased, stored: { data: before } }: Reading): Holding {
  if (isDeepStrictEqual(digestsIn(before, rule, version), digests)) return before;
  const others = before.version === version ? before.rules.filter((each) => each.rule !== rule) : [];
  const kept = others.map((each) => ({ ...each, digests: withoutFields(each.digests, erased) }));
  return { version, rules: [...kept, { rule, digests }] };
}

/** Returns the digests that a reading reserves for the first time by its rule, and those that it frees. */
export function differenceOf(reading: Reading): { reserved: string[]; freed: string[] } {
  const allOf = ({ rules }: Holding) => rules.flatMap(({ digests }) => Object.values(digests));
  const { data: before } = reading.stored;
  const [had, has] = [Object.values(digestsIn(before, reading.rule, 0) ?? {}), allOf(toHolding(reading))];
  return {
    reserved: Object.values(reading.digests).filter((digest) => !had.includes(digest)),
    freed: allOf(before).filter((digest) => !has.includes(digest)),
  };
}

/**
 * Returns the changes that store these readings. Each expects the revision that was read, so only one of two commits
 * gets a value.
 * @param reservations has each digest that the readings reserve or free.
 */
export function toChanges(readings: Reading[], reservations: ReadonlyMap<string, Stored<Reservation>>): LevelChange[] {
  const changed = new Map<string, LevelChange & { data: Reservation }>();
  const change = (digest: string, stream: string, added: string[]) => {
    const { revision, data } = reservations.get(digest) ?? reservationLevels.absent;
    const others = (changed.get(digest)?.data ?? data).streams.filter((each) => each !== stream);
    changed.set(digest, reservationLevels.toChange(revision, { streams: [...others, ...added] }, digest));
  };
  const holdings: LevelChange[] = [];
  for (const reading of readings) {
    const [{ stream, stored }, { reserved, freed }, data] = [reading, differenceOf(reading), toHolding(reading)];
    for (const digest of reserved) change(digest, stream, [stream]);
    for (const digest of freed) change(digest, stream, []);
    if (data !== stored.data) holdings.push(holdingLevels.toChange(stored.revision, data, stream));
  }
  return [...holdings, ...changed.values()];
}

export interface Duplicate {
  field: string;
  streams: string[];
}

export function duplicatesIn(readings: Reading[]): Duplicate[] {
  const byDigest = new Map<string, Duplicate>();
  for (const { stream, digests } of readings)
    for (const [key, digest] of Object.entries(digests)) {
      // The duplicate across tenants includes the one in a tenant.
      if (keyAcrossTenants(key) in digests) continue;
      byDigest.set(digest, { field: fieldOf(key), streams: [...(byDigest.get(digest)?.streams ?? []), stream].sort() });
    }
  return [...byDigest.values()].filter(({ streams }) => streams.length > 1);
}

/** Returns the names of the levels that reserve the values of a stream, and of no other. */
export async function listUniqueLevels(store: Pick<EventStore, 'findLevels'>, stream: string): Promise<string[]> {
  const { data: holding } = await holdingLevels.read(store, stream);
  const digests = holding.rules.flatMap((each) => Object.values(each.digests));
  const reservations = await reservationLevels.readAll(store, digests);
  const own = digests.filter((_, at) => reservations[at]?.data.streams.every((each) => each === stream));
  return [holdingLevels.nameOf(stream), ...own.map((digest) => reservationLevels.nameOf(digest))];
}
