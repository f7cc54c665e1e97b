import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { Envelope, ImpliedLevel, Money } from 'tradewind';
import type { EventStore, Level, LevelChange, Version } from 'tradewind/event-store/port.ts';
import type { Line } from './domain/lines.ts';
import { movementsOf } from './domain/movements.ts';
import { availableUnits, type Product, type ProductEvent } from './domain/product.ts';
import type { ReservationEvent } from './domain/reservation.ts';

/** A product as the store holds it, and the number of changes that led there. */
export interface KeptProduct {
  productId: string;
  version: Version;
  state: Product;
}

/** The data that a product's level holds besides its units. */
interface LevelData {
  name: string;
  price: Money;
  writtenOff?: number;
}

const PREFIX = streamName.product('');

/** Reads products in the order of `productIds`, including those that do not exist. */
export async function findProducts(store: EventStore, productIds: readonly string[]): Promise<KeptProduct[]> {
  const levels = productIds.length > 0 ? await store.findLevels(productIds.map(streamName.product)) : [];
  const found = new Map(levels.map((level) => [level.name, toProduct(level)]));
  return productIds.map(
    (productId) => found.get(streamName.product(productId)) ?? { productId, version: 0, state: { status: 'absent' } },
  );
}

/** Lists the products after a given id, in the order of their ids. */
export async function listProducts(store: EventStore, after: string, limit: number): Promise<KeptProduct[]> {
  return (await store.listLevels(PREFIX, streamName.product(after), limit)).map(toProduct);
}

function toProduct({ name: key, revision, free, held, spent, data }: Level): KeptProduct {
  const state: Product = { status: 'registered', ...(data as LevelData), available: free, reserved: held, sold: spent };
  return { productId: key.slice(PREFIX.length), version: revision, state };
}

/**
 * Builds the level change that gives a product a new state. The append fails if the product has changed since it was
 * read.
 */
export function productChange({ productId, version, state: before }: KeptProduct, after: Product): LevelChange {
  if (after.status === 'absent') throw new Error(`product ${productId} is absent after its change`);
  const { name, price, writtenOff, available } = after;
  const free = available - availableUnits(before);
  const data: LevelData = { name, price, ...(writtenOff !== undefined && { writtenOff }) };
  return { name: streamName.product(productId), expected: version, data, ...(free !== 0 && { free }) };
}

/** Builds the changes that a reservation's events make to their products' levels, to be committed with them. */
export function levelChanges(events: readonly (ProductEvent | ReservationEvent)[]): LevelChange[] {
  return events.flatMap(movementsOf).map(({ productId, available, reserved, sold }) => ({
    name: streamName.product(productId),
    expected: 'any',
    ...(available !== 0 && { free: available }),
    ...(reserved !== 0 && { held: reserved }),
    ...(sold !== 0 && { spent: sold }),
  }));
}

/**
 * Builds append conditions for a rejection: the append fails if one of these lines has enough stock by now, or its
 * unknown product has been registered since.
 */
export function stillShort(lines: readonly Line[], products?: ReadonlyMap<string, KeptProduct>): LevelChange[] {
  return lines.map(({ productId, quantity }) => ({
    name: streamName.product(productId),
    ...(products?.get(productId)?.version ? { expected: 'any', below: quantity } : { expected: 0 }),
  }));
}

/** Returns the changes of levels that were committed with an event, for a recovery from the log. */
export function levelsMovedBy(envelope: Envelope): ImpliedLevel[] {
  if (!decodeEventName(envelope)) return [];
  const event = decodeEvent<(ProductEvent | ReservationEvent)['type']>(envelope);
  switch (event.type) {
    case 'ProductRegistered':
    case 'ProductChanged': {
      const { productId, name, price } = event.data;
      return [{ name: streamName.product(productId), data: (before) => ({ ...(before as LevelData), name, price }) }];
    }
    case 'StockWrittenOff': {
      const { productId, quantity } = event.data;
      const data = (before: unknown) => {
        const kept = before as LevelData | undefined;
        return kept && { ...kept, writtenOff: (kept.writtenOff ?? 0) + quantity };
      };
      return [{ name: streamName.product(productId), free: -quantity, data }];
    }
    default:
      return levelChanges([event]).map(({ name, free = 0, held = 0, spent = 0 }) => ({ name, free, held, spent }));
  }
}
