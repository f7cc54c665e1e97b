import type { Log } from '@tradewind/log/port.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import { OPERATOR, type Clients } from '@tradewind/simulation/client/clients.ts';
import type { Driver } from '@tradewind/simulation/driver.ts';
import { BURSTS_AT_MS } from '@tradewind/simulation/plan/draw.ts';
import type { DriverRun } from '@tradewind/simulation/runtime/driver-run.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';

const CROWD = 25;
/** A guest who is not told waits for the gateway's slow look, and a row for the relay's poll. Both take longer than this. */
const WITHIN_MS = { told: 1_500, published: 300 };
const STEP_TIMEOUT_MS = 3_000;
const WAITING = { 'content-type': 'application/json', prefer: 'wait=5' };

/**
 * A lost hint or notice costs only time, as a fault does. So the set-up, which has no faults, checks the times. Further
 * crowds then come under faults.
 */
class Rush implements DriverRun {
  readonly #simulation: Simulation;
  readonly #clients: Clients;
  /** The outcome that each guest was told. */
  readonly #told = new Map<string, unknown>();
  #guests = 0;
  #commands = 0;
  #reading = Promise.resolve();
  #isTimed = false;

  constructor(simulation: Simulation, clients: Clients) {
    this.#simulation = simulation;
    this.#clients = clients;
    simulation.aroundLog = (log) => this.#watch(log);
    simulation.aroundStore = (store) => ({
      ...store,
      append: async (writes, effects) => {
        const versions = await store.append(writes, effects);
        this.#commands += effects?.tasks?.filter(({ routingKey }) => routingKey === 'rooms.hold').length ?? 0;
        return versions;
      },
    });
  }

  setUp(): void {
    if (this.#simulation.oneDatabase) this.#clients.start(() => this.#checkRests());
    else this.#clients.start(() => this.#checkTimes().then(() => this.#checkBacklog()));
  }

  perform(): void {
    this.#clients.start(() => this.#crowd(8));
  }

  async findBreaches(): Promise<Breach[]> {
    const breaches: Breach[] = [];
    for (const [subject, told] of this.#told) {
      const { body } = await this.#clients.gateway.send({ method: 'GET', path: `/bookings/${subject}`, as: OPERATOR });
      if (body['status'] !== told)
        breaches.push({ invariant: 'a-told-outcome-stays', subject, detail: `was told ${String(told)}` });
    }
    return breaches;
  }

  /** Sends single guests after a crowd, while the relay still counts as busy. */
  async #checkTimes(): Promise<void> {
    const { clock } = this.#simulation;
    await clock.sleep(5_000);
    this.#isTimed = true;
    for (const size of [CROWD, 1, 1, 1, 1]) await this.#crowd(size);
    await clock.sleep(1_000);
    this.#isTimed = false;
  }

  /** Leaves a crowd's answers unread for longer than a step's timeout. */
  async #checkBacklog(): Promise<void> {
    this.#commands = 0;
    this.#reading = this.#simulation.clock.sleep(2 * STEP_TIMEOUT_MS);
    await Promise.all([this.#crowd(CROWD), this.#reading]);
    const detail = `${this.#commands} commands were sent for ${CROWD} guests`;
    if (this.#commands !== CROWD)
      this.#clients.report({ invariant: 'unread-answers-are-awaited', subject: 'rooms.hold', detail });
  }

  /** Sends single guests to processes that rest. Only the process that has written a record is told of it, as if it were not urgent. */
  async #checkRests(): Promise<void> {
    const { clock, durable, wakeups } = this.#simulation;
    const listHolders = () =>
      [...durable.log.groups].flatMap(([group, { leases }]) =>
        [...leases].map(([partition, { holder }]) => `${group} ${partition} at ${holder}`),
      );
    await clock.sleep(5_000);
    const before = new Set(listHolders());
    wakeups.loses = (hint) => hint.startsWith('log:');
    for (let guests = 0; guests < 3; guests += 1) await clock.sleep(10_000).then(() => this.#crowd(1));
    await clock.sleep(3_000);
    wakeups.loses = () => false;
    for (const subject of listHolders().filter((each) => !before.has(each)))
      this.#clients.report({
        invariant: 'the-living-keep-their-partitions',
        subject,
        detail: 'was taken after a rest',
      });
  }

  #crowd(size: number): Promise<unknown> {
    return Promise.all(Array.from({ length: size }, () => this.#book((this.#guests += 1))));
  }

  async #book(guest: number): Promise<void> {
    const [bookingId, roomId] = [`guest-${guest}`, `room-${guest}`];
    const post = (path: string, key: string, body: object) => {
      const raw = { headers: WAITING, body: Buffer.from(JSON.stringify(body)) };
      return this.#clients.gateway.send({ method: 'POST', path, as: `operator:${bookingId}`, key, raw });
    };
    await post('/rooms', roomId, { roomId });
    const askedAt = this.#simulation.clock.now();
    const reply = await post('/bookings', bookingId, { bookingId, roomId, card: guest % 5 ? 'visa' : 'expired' });
    this.#clients.expectStatus(reply, [200, 202], bookingId);
    if (reply.status === 200) this.#told.set(bookingId, reply.body['outcome']);
    this.#expectSoon('told', bookingId, askedAt);
  }

  #watch(log: Log): Log {
    return {
      ...log,
      subscribe: (options, handle) => log.subscribe(options, (batch) => this.#reading.then(() => handle(batch))),
      publish: (topic, messages, spread) => {
        for (const { envelope } of messages)
          this.#expectSoon('published', envelope.correlationid, Date.parse(envelope.time));
        return log.publish(topic, messages, spread);
      },
    };
  }

  #expectSoon(what: keyof typeof WITHIN_MS, subject: string, since: number): void {
    const ms = this.#simulation.clock.now() - since;
    if (this.#isTimed && ms > WITHIN_MS[what])
      this.#clients.report({ invariant: `${what}-without-a-poll`, subject, detail: `was ${what} after ${ms} ms` });
  }
}

export default {
  kind: 'driver',
  settings: { STEP_TIMEOUT_MS: String(STEP_TIMEOUT_MS) },
  plan: () => ({ steps: BURSTS_AT_MS.map((at) => ({ at })) }),
  begin: (simulation, clients) => new Rush(simulation, clients),
} satisfies Driver;
