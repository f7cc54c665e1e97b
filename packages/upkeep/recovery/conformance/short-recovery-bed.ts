import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { on } from '@tradewind/core/reactions/on.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system, type System } from '@tradewind/core/systems/system.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { memoryContinuity, MemoryIdentity } from '@tradewind/event-store/memory/continuity.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { takeSnapshot } from '@tradewind/simulation/faults/snapshot.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { ShopTestBed } from '../../../../test/harness/shop-test-bed.ts';
import type { Replica } from '../../../../test/harness/system-test-bed.ts';
import { recoverSystem, type SystemRecoveryOptions } from '../system/recover.ts';

const trip = z.object({ tripId: z.string() });
const seats = contract('seats', {
  commands: { Hold: trip, Release: trip, Print: trip },
  events: { Held: trip, Released: trip, Printed: trip },
});
export const bank = contract('bank', {
  commands: { Charge: trip, Refund: trip },
  events: { Charged: trip, Refunded: trip },
});
const trips = contract('trips', { events: { Confirmed: trip, Cancelled: trip } });

/** A trip holds a seat, is charged, and is confirmed 20 s later. A reaction then has its ticket printed. */
function declare(charges: Set<string>, refunds: string[]): System {
  const seat = aggregate(seats, 'seat', {
    id: 'tripId',
    initial: {},
    decide: {
      Hold: (given) => seats.Held(given),
      Release: (given) => seats.Released(given),
      Print: (given) => seats.Printed(given),
    },
    evolve: {},
  });
  const charge = worker(bank.Charge, { run: (given, { key }) => (charges.add(key), bank.Charged(given)) });
  const refund = worker(bank.Refund, {
    run: (given, { undoes = '' }) => (refunds.push(charges.delete(undoes) ? 'known' : 'unknown'), bank.Refunded(given)),
  });
  const booking = saga(trips, 'trip', {
    input: trip,
    id: 'tripId',
    confirmed: trips.Confirmed,
    cancelled: trips.Cancelled,
  })
    .step(seats.Hold, { done: seats.Held, timeout: '1h' })
    .undo(seats.Release, { done: seats.Released })
    .step(bank.Charge, { done: bank.Charged, timeout: '50s' })
    .undo(bank.Refund, { done: bank.Refunded })
    .wait('20s');
  const printing = on(trips.Confirmed).send(seats.Print, (given) => given);
  const services = [
    service(seats, [seat]),
    service(bank, [charge, refund]),
    service(trips, [booking, printing, post('/trips', booking), post('/trips/{tripId}/cancel', booking.cancel)]),
  ];
  return assembleSystem(system('travel', { services }), services);
}

interface Request extends Partial<SystemRecoveryOptions> {
  /** The services of the release that is recovered. No port of another one is opened. Default: all. */
  release?: string[];
  /** The recovery dies in place of its nth write. */
  diesAt?: number;
}

/** Three services whose databases are restored and recovered while they run. */
export class TravelBed extends ShopTestBed {
  /** The keys of the charges that the bank has not refunded, and whether it knew the charge of each refund. */
  readonly charges: Set<string>;
  readonly refunds: string[];
  /** The services whose events do not reach the log. */
  readonly cutOff = new Set<string>();
  /** How often a recovery has stopped the services, and how many events, levels and records the recoveries have read. */
  readonly costs = { stops: 0, read: 0 };
  /** The services whose consumers of the log make no progress. */
  readonly stalled = new Set<string>();
  readonly replicas = new Map<string, Replica>();
  readonly #system: System;
  readonly #identities = new Map(['seats', 'bank', 'trips'].map((name) => [name, new MemoryIdentity()]));

  constructor(charges = new Set<string>(), refunds: string[] = [], declared = declare(charges, refunds)) {
    super(declared);
    [this.charges, this.refunds, this.#system] = [charges, refunds, declared];
  }

  override async start(...[declared, options]: Parameters<ShopTestBed['start']>) {
    const { name } = declared;
    const ports = (real: ServicePorts) => {
      const publish: Log['publish'] = (...all) =>
        this.cutOff.has(name) ? Promise.reject(logErrors.error('log-unavailable')) : real.log!.publish(...all);
      const subscribe: Log['subscribe'] = (wanted, handle) =>
        real.log!.subscribe(wanted, (batch) =>
          this.stalled.has(name) ? Promise.reject(logErrors.error('log-unavailable')) : handle(batch),
        );
      return { ...options?.ports?.(real), ...this.#checked(name, real), log: { ...real.log!, publish, subscribe } };
    };
    const replica = await super.start(declared, { ...options, ports });
    this.replicas.set(name, replica);
    return replica;
  }

  /** Stops a service. @returns a function that starts it again */
  async pause(name: string): Promise<() => Promise<unknown>> {
    await this.replicas.get(name)!.stop();
    return () => this.start(this.#system.services.find((each) => each.name === name)!);
  }

  async book(...ids: string[]): Promise<void> {
    for (const tripId of ids) await this.call('POST /trips', { tripId }, { key: tripId });
    await this.clock.sleep(1_000);
  }

  /** @returns a function that restores the backup. The snapshot of a disk looks like a `restart`. */
  backUp(...names: string[]): (how?: 'replace' | 'restart') => void {
    const putBack = takeSnapshot(...names.map((name) => this.memory.of(name).store));
    return (how = 'replace') => {
      putBack();
      for (const name of names) {
        this.#identities.get(name)![how]();
        // A relay that still tries to publish a lost event ends with its process's next check.
        this.clock.after(11_000, () => this.cutOff.delete(name));
      }
    };
  }

  async recover({ release, diesAt = Infinity, ...more }: Request = {}) {
    const runtime = { clock: this.clock, random: this.random, logger: pino({ level: 'silent' }) };
    const { stops } = this.costs;
    const opened: ServicePorts[] = [];
    let writes = 0;
    const mortal = <Call extends (...args: never[]) => Promise<unknown>>(call: Call) =>
      ((...args) =>
        (writes += 1) >= diesAt ? Promise.reject(logErrors.error('log-unavailable')) : call(...args)) as Call;
    const counted = <Call extends (...args: never[]) => Promise<unknown[]>>(call: Call) =>
      ((...args) => call(...args).then((found) => ((this.costs.read += found.length), found))) as Call;
    try {
      return await recoverSystem({
        system: { services: this.#system.services.filter(({ name }) => release?.includes(name) ?? true) },
        runtime,
        stopServices: () => ((this.costs.stops += 1), this.stop()),
        portsOf: (declared) => {
          const real = this.memory.portsOf(declared, { ...runtime, metrics: new Registry() }, { settings: {} });
          const { append, takeBack, readAll, load, findLevels, findEventIds } = real.store!;
          const reads = {
            readAll: counted(readAll),
            load: counted(load),
            findLevels: counted(findLevels),
            findEventIds: counted(findEventIds),
          };
          opened.push(real);
          return {
            ...real,
            ...this.#checked(declared.name, real),
            store: { ...real.store!, ...reads, append: mortal(append), takeBack: mortal(takeBack) },
            log: { ...real.log!, read: counted(real.log!.read), seek: mortal(real.log!.seek) },
          };
        },
        ...more,
      });
    } finally {
      for (const { tasks } of opened) await tasks?.close();
      if (this.costs.stops > stops) await this.open();
    }
  }

  /** Lets all sagas end, and asks the ledger. @returns what the services have stored of each of these trips */
  async outcomes(...ids: string[]): Promise<string[]> {
    await this.clock.sleep(70_000);
    const breaches = await this.settle();
    if (Object.keys(breaches).length > 0) throw new Error(`the ledger does not hold: ${JSON.stringify(breaches)}`);
    const events = ['seats', 'bank', 'trips']
      .flatMap((name) => this.stored(name))
      .filter(({ type }) => !type.includes('.engine.'));
    return ids.map((id) =>
      events.flatMap(({ correlationid, type }) => (correlationid === id ? type.split('.').at(-2) : [])).join(' '),
    );
  }

  #checked(name: string, { store }: ServicePorts) {
    return { continuity: memoryContinuity(store!, this.#identities.get(name)!) };
  }
}
