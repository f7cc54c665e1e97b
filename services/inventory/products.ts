import type { EventStore, Level, LevelChange, Version } from '@tradewind/event-store/port.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { Money } from '@tradewind/messages/money.ts';
import type { Line } from './domain/lines.ts';
import { movementsOf } from './domain/movements.ts';
import type { Product, ProductEvent } from './domain/product.ts';
import type { ReservationEvent } from './domain/reservation.ts';

/** A product as the store holds it, and the number of changes that led there. */
export interface KeptProduct {
  productId: string;
  version: Version;
  state: Product;
}

const PREFIX = streamName.product('');

/** Products by id, in the order of `productIds`, also those that there are not. */
export async function findProducts(store: EventStore, productIds: readonly string[]): Promise<KeptProduct[]> {
  const levels = productIds.length > 0 ? await store.findLevels(productIds.map(streamName.product)) : [];
  const found = new Map(levels.map((level) => [level.name, toProduct(level)]));
  return productIds.map(
    (productId) => found.get(streamName.product(productId)) ?? { productId, version: 0, state: { status: 'absent' } },
  );
}

/** The products after one, in the order of their ids. */
export async function listProducts(store: EventStore, after: string, limit: number): Promise<KeptProduct[]> {
  return (await store.listLevels(PREFIX, streamName.product(after), limit)).map(toProduct);
}

function toProduct({ name: key, revision, free, held, spent, data }: Level): KeptProduct {
  const { name, price } = data as { name: string; price: Money };
  const state: Product = { status: 'registered', name, price, available: free, reserved: held, sold: spent };
  return { productId: key.slice(PREFIX.length), version: revision, state };
}

/** What events change in the levels of their products, which are committed with them. */
export function levelChanges(events: readonly (ProductEvent | ReservationEvent)[]): LevelChange[] {
  return events.flatMap((event): LevelChange[] => {
    if (event.type === 'ProductRegistered') {
      const { productId, ...data } = event.data;
      return [{ name: streamName.product(productId), expected: 0, data }];
    }
    return movementsOf(event).map(({ productId, available, reserved, sold }) => ({
      name: streamName.product(productId),
      expected: 'any',
      ...(available !== 0 && { free: available }),
      ...(reserved !== 0 && { held: reserved }),
      ...(sold !== 0 && { spent: sold }),
    }));
  });
}

/** Makes an append fail if one of these lines could be reserved by now, or its product is no longer unknown. */
export function stillShort(lines: readonly Line[], products?: ReadonlyMap<string, KeptProduct>): LevelChange[] {
  return lines.map(({ productId, quantity }) => ({
    name: streamName.product(productId),
    ...(products?.get(productId)?.version ? { expected: 'any', below: quantity } : { expected: 0 }),
  }));
}
