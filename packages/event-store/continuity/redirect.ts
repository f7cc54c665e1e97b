import type { Outbox } from '../outbox.ts';
import type { EventStore } from '../port.ts';

type Store = EventStore & Outbox;
type Method = (...args: unknown[]) => Promise<unknown>;

/** A call of a store's method with its arguments, which can be made on any store. */
export type StoreCall = (store: Store) => Promise<unknown>;

/** Wraps a store so that each call goes via `through`, except those that touch no business data. */
export function redirect(
  store: Store,
  through: (call: StoreCall, method: keyof Store, args: unknown[]) => Promise<unknown>,
): Store {
  const methods = (Object.keys(store) as (keyof Store)[])
    .filter((method) => typeof store[method] === 'function' && !['close', 'backlog', 'readClock'].includes(method))
    .map((method) => [method, (...args: unknown[]) => through((to) => (to[method] as Method)(...args), method, args)]);
  return { ...store, ...(Object.fromEntries(methods) as Partial<Store>) };
}
