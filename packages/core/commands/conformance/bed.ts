import type { Backlogs } from '@tradewind/event-store/backlog.ts';
import type { Task, Tasks } from '@tradewind/tasks/port.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { SystemTestBed, type Replica } from '../../../../test/harness/system-test-bed.ts';
import type { CommandCall } from '../../programs/protocol.ts';
import type { ServicePorts } from '../../services/runtime/service-ports.ts';
import type { DeclaredService } from '../../services/service.ts';
import { assembleSystem, system } from '../../systems/system.ts';
import { Book, selling } from './stock.ts';

/** A release of the service stock, with the name of the outside system that it calls. */
export interface Release {
  declared: DeclaredService;
  calls?: string;
}

type Step = 'hold' | 'release';
const idOf = (step: Step, orderId: string) => `sales.order:${step}:0:${orderId}`;

/** Runs orders against changing releases of stock. A test decides when each command arrives, and how often. */
export class MovesBed extends SystemTestBed {
  readonly #books = new Map<string, Book>();
  readonly #running = new Map<Release, Replica>();
  readonly #sent = new Map<string, Task>();
  readonly #withheld = new Set<string>();
  readonly #losingAnswer = new Set<string>();
  #sales: Replica | undefined;
  #selling: DeclaredService = selling;

  /** Leaves exactly these releases of stock running. */
  async run(...releases: Release[]): Promise<void> {
    for (const release of releases)
      if (!this.#running.has(release))
        this.#running.set(
          release,
          await this.start(release.declared, { ports: (real) => this.#portsOf(release, real) }),
        );
    for (const [release, replica] of this.#running)
      if (!releases.includes(release) && this.#running.delete(release)) await replica.stop();
    this.#sales ??= await this.start(selling);
  }

  async replaceSales(declared: DeclaredService): Promise<void> {
    await this.#sales?.stop();
    [this.#selling, this.#sales] = [declared, await this.start(declared)];
  }

  /** The ports of a running process of stock. */
  get ports(): ServicePorts {
    return [...this.#running.values()][0]!.ports;
  }

  async place(orderId: string, itemId = 'i1'): Promise<void> {
    await this.#post('/orders', { orderId, itemId });
  }

  async cancel(orderId: string): Promise<void> {
    await this.#post(`/orders/${orderId}/cancel`, {});
  }

  async resume(orderId: string): Promise<void> {
    await this.#post(`/sagas/order/${orderId}/resume`, {});
  }

  async skipUndo(orderId: string): Promise<void> {
    await this.#post(`/sagas/order/${orderId}/skip`, { step: 'release', reason: 'released by hand' });
  }

  /** Keeps a command from every process, until `send`. */
  withhold(step: Step, orderId: string): void {
    this.#withheld.add(idOf(step, orderId));
  }

  /** Lets the first call for an order have its effect and fail. Its retries are withheld. */
  loseAnswer(orderId: string): void {
    this.#losingAnswer.add(idOf('hold', orderId));
  }

  /** Sends a command again, as its saga would, with a copy for each process. */
  async send(step: Step, orderId: string): Promise<void> {
    const task = this.#sent.get(idOf(step, orderId));
    this.#withheld.delete(idOf(step, orderId));
    this.#losingAnswer.delete(idOf(step, orderId));
    if (!task) return;
    const copy = { ...task, envelope: { ...task.envelope, time: new Date(this.clock.now()).toISOString() } };
    await this.#sales?.ports.tasks?.publish([...this.#running].map(() => copy));
  }

  settle(): Promise<void> {
    return this.clock.sleep(1_000);
  }

  async sagaOf(orderId: string): Promise<Record<string, unknown>> {
    return (await this.request(this.#sales!, `GET /orders/${orderId}`)).body;
  }

  /** Lists an order's effects in the aggregates' streams and in the outside systems, such as `item +1`. */
  effectsOf(orderId: string): string[] {
    const changes: Record<string, string> = { 'tradewind.stock.held.v1': '+1', 'tradewind.stock.released.v1': '-1' };
    const stored = this.stored('stock').flatMap(({ subject, type, correlationid }) => {
      const place = /^(item|shelf)-/.exec(subject)?.[1];
      return place && changes[type] && correlationid === orderId ? `${place} ${changes[type]}` : [];
    });
    const outside = [...this.#books].flatMap(([place, { entries }]) =>
      entries.filter((each) => each.orderId === orderId).map(({ change }) => `${place} ${change > 0 ? '+1' : '-1'}`),
    );
    return [...stored, ...outside];
  }

  /** Asks the ledger, and counts the sagas that have ended as cancelled. */
  async audit() {
    await this.settle();
    const services = [[...this.#running.keys()].at(-1)!.declared, this.#selling];
    const whole = assembleSystem(system('store', { services }), services);
    const { invariants, inFlight } = await check(whole, memorySources(whole, this.memory, this.clock), {
      now: Infinity,
    });
    const ended = this.stored('sales').filter(({ type }) => type.startsWith('tradewind.engine.saga-ended.'));
    return {
      broken: invariants.filter(({ holds }) => !holds),
      inFlight,
      cancelled: ended.filter(({ data }) => (data as { outcome: string }).outcome === 'cancelled').length,
    };
  }

  #post(path: string, body: object) {
    return this.request(this.#sales!, `POST ${path}`, { body });
  }

  #portsOf({ declared, calls = 'provider' }: Release, { tasks, store }: ServicePorts): Partial<ServicePorts> {
    const book = this.#books.get(calls) ?? new Book();
    this.#books.set(calls, book);
    const call: Book['call'] = async (data, key, undoes) => {
      const event = await book.call(data, key, undoes);
      if (!this.#losingAnswer.delete(key)) return event;
      this.#withheld.add(key);
      throw new Error('the answer was lost');
    };
    const perform = async ({ data, key, undoes }: CommandCall) => [await call(data as never, key, undoes)];
    const consume: Tasks['consume'] = (queue, options, handle) =>
      tasks!.consume(queue, options, async (delivery) => {
        const { exchange, routingKey, envelope } = delivery;
        this.#sent.set(envelope.id, { exchange, routingKey, envelope });
        return this.#withheld.has(envelope.id) ? { type: 'done' } : handle(delivery);
      });
    // A command that is withheld is not retried from a row either.
    const stepBacklog: Backlogs['stepBacklog'] = (queue, step) =>
      store!.stepBacklog(queue, { ...step, add: step.add?.filter(({ id }) => !this.#withheld.has(id)) ?? [] });
    return {
      ...(store && { store: { ...store, stepBacklog } }),
      tasks: { ...tasks!, consume },
      adapters: new Map(declared.ports.map((each) => [each, { call, perform }])),
    };
  }
}
