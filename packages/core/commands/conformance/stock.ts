import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { encode } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { aggregate, contract, get, handler, id, part, port, post, remote, saga, service, worker, z } from 'tradewind';
import type { DeclaredService } from '../../services/service.ts';

// One contract, and a service for each kind of part that can handle its step and its undo.

const order = z.object({ orderId: id, itemId: id });
type Order = z.infer<typeof order>;

export const stock = contract('stock', {
  commands: { Hold: order, Release: order },
  events: { Held: order, Refused: order, Released: order, Barred: order },
});

const sales = contract('sales');
const ordering = saga(sales, 'order', { input: order, id: 'orderId' })
  .step(stock.Hold, { done: stock.Held, rejected: stock.Refused, attempts: Infinity })
  .undo(stock.Release, { done: [stock.Released, stock.Barred] })
  .wait('1h');

export const selling = service(sales, [
  post('/orders', ordering),
  post('/orders/{id}/cancel', ordering.cancel),
  get('/orders/{id}', ordering),
]);

/** An outside system that applies each key once. It refuses a key whose undo came first. */
export class Book {
  readonly entries: { orderId: string; change: 1 | -1 }[] = [];
  readonly #keys = new Map<string, 'held' | 'released' | 'barred'>();

  async call(data: Order, key: string, undoes: string | undefined): Promise<Named> {
    const before = this.#keys.get(undoes ?? key);
    if (undoes === undefined) {
      if (before === 'barred' || isSoldOut(data)) return stock.Refused(data);
      if (!before) this.#note(key, 'held', { orderId: data.orderId, change: 1 });
      return stock.Held(data);
    }
    if (before === 'held') this.#note(undoes, 'released', { orderId: data.orderId, change: -1 });
    if (!before) this.#keys.set(undoes, 'barred');
    return this.#keys.get(undoes) === 'released' ? stock.Released(data) : stock.Barred(data);
  }

  #note(key: string, state: 'held' | 'released', entry: Book['entries'][number]): void {
    this.#keys.set(key, state);
    this.entries.push(entry);
  }
}

const isSoldOut = ({ itemId }: Order) => itemId === 'sold-out';

const book = port<Pick<Book, 'call'>>('book', {
  open: () => new Book(),
  simulate: ({ durable }) => durable(() => new Book()),
});

/** A handler that keeps an item's stream, and copes with an undo that comes first. Only its inbox stops a repeated command. */
export function byHandler({ keepsInbox = true } = {}): DeclaredService {
  const commands = handler([stock.Hold, stock.Release], {
    create:
      ({ store, runtime }) =>
      ({ type, data }, { lineage, inbox }) =>
        retryOnConflict(runtime, async () => {
          const stream = `item-${data.itemId}`;
          const [{ version = 0, events = [] } = {}] = await store.load([{ stream }]);
          const has = ({ definition }: { definition: { type: string } }) =>
            events.some(
              (each) => each.type === `${definition.type}.v1` && (each.data as Order).orderId === data.orderId,
            );
          const ofHold = has(stock.Barred) || isSoldOut(data) ? stock.Refused : stock.Held;
          const { definition } = type === 'Hold' ? ofHold : has(stock.Held) ? stock.Released : stock.Barred;
          const about = { ...lineage, id: runtime.random.id(), source: '/tradewind/stock', now: runtime.clock.now() };
          const event = encode(definition, data, { ...about, partitionkey: data.itemId });
          await store.append([{ stream, expected: version, events: [event] }], keepsInbox ? { inbox } : {});
        }),
  });
  return service(stock, [commands, part({ store: true, streams: 'item', create: () => ({}) })]);
}

/** A handler that calls the outside system, with the id of each command as its key. */
export function byCallingHandler(): DeclaredService {
  const commands = handler([stock.Hold, stock.Release], {
    uses: [book],
    create:
      ({ store, runtime, use }) =>
      async ({ data }, { lineage, inbox }, envelope) => {
        const { type } = await use(book).call(data, envelope.id, (envelope as { undoes?: string }).undoes);
        const about = { ...lineage, id: runtime.random.id(), source: '/tradewind/stock', now: runtime.clock.now() };
        const event = encode(stock.events[type as 'Held'].definition, data, { ...about, partitionkey: data.orderId });
        const write = { stream: `call-${data.orderId}`, expected: 'any' as const, events: [event] };
        await retryOnConflict(runtime, () => store.append([write], { inbox }));
      },
  });
  return service(stock, [commands]);
}

/** Two aggregates, of which one has the commands. It releases without looking, since the runtime sends only what is to be undone. */
export function byAggregate(name: 'item' | 'shelf', replaces?: 'handler'): DeclaredService {
  const rules = {
    id: 'itemId',
    initial: { barred: [] as string[] },
    evolve: { Barred: ({ barred }: { barred: string[] }, { orderId }: Order) => ({ barred: [...barred, orderId] }) },
  } as const;
  const deciding = aggregate(stock, name, {
    ...rules,
    replaces,
    decide: {
      Hold: (data, { barred }) =>
        barred.includes(data.orderId) || isSoldOut(data) ? stock.Refused(data) : stock.Held(data),
      Release: stock.Released,
    },
  });
  const idle = aggregate(stock, name === 'item' ? 'shelf' : 'item', { ...rules, decide: {} });
  return service(stock, [deciding, idle] as never);
}

export function byWorkers(replaces?: 'handler' | 'program'): DeclaredService {
  const workers = [stock.Hold, stock.Release].map((command) =>
    worker(command, { uses: [book], replaces, run: (data, { use, key, undoes }) => use(book).call(data, key, undoes) }),
  );
  return service(stock, workers);
}

export function byProgram(replaces?: 'handler' | 'worker'): DeclaredService {
  return remote(stock, { replaces });
}

/** The release after `byWorkers`, in which an aggregate gets commands of its own, and the saga retires its former step. */
export function withNewCommands(): Record<'stock' | 'selling', DeclaredService> {
  const next = contract('stock', {
    commands: { Hold: order, Release: order, Reserve: order, Return: order },
    events: { Held: order, Refused: order, Released: order, Barred: order },
  });
  const item = aggregate(next, 'item', {
    id: 'itemId',
    initial: {},
    decide: { Reserve: next.Held, Return: next.Released },
    evolve: {},
  });
  const moved = saga(sales, 'order', { input: order, id: 'orderId' })
    .step(next.Hold, { done: next.Held, rejected: next.Refused, attempts: Infinity, retired: true })
    .undo(next.Release, { done: [next.Released, next.Barred] })
    .step(next.Reserve, { done: next.Held })
    .undo(next.Return, { done: next.Released })
    .wait('1h');
  return {
    stock: service(next, [item, ...byWorkers().parts] as never),
    selling: service(sales, [post('/orders', moved), post('/orders/{id}/cancel', moved.cancel)]),
  };
}
