import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { CommandOf, DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { decodeEvent, encodeCommand } from '@tradewind/contracts/codec.ts';
import { exchanges, commandQueues } from '@tradewind/contracts/topology.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import { memoryKeyStore } from '@tradewind/core/privacy/keys/memory/store.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { simulateOwnPorts } from '@tradewind/core/services/runtime/own-ports.ts';
import { defaultsOf, type SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import { storeErrors, type EventStore } from '@tradewind/event-store/port.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { VirtualClock } from './virtual-clock.ts';

export interface TestPorts {
  store: EventStore & Outbox;
  log: Log;
  lot: ParkingLot;
  tasks: Tasks;
  wakeup: Wakeup;
}
export type Directed = CommandOf<keyof typeof commandQueues>;

/** The overrides for one replica. */
export interface ReplicaOptions {
  settings?: SettingValues;
  /** Wraps the store that all replicas share. */
  store?(shared: TestPorts['store']): TestPorts['store'];
  http?: HttpClient;
  /** Adapters to use instead of the simulated ones for the service's own ports. */
  adapters?: [Port, unknown][];
}

interface ServiceRequest {
  caller?: string;
  key?: string;
  body?: unknown;
  /** Further headers, besides those that the other options produce. */
  headers?: Record<string, string>;
  /** Which of the replicas is asked, in the order of their starts. */
  replica?: number;
}

/** Wraps a store so that every `nth` append is committed, but its caller gets an outage error. */
export function loseAppendResponses<Store extends EventStore>(store: Store, nth: number): Store {
  let appends = 0;
  return {
    ...store,
    async append(...args: Parameters<EventStore['append']>) {
      const versions = await store.append(...args);
      appends += 1;
      if (appends % nth === 0) throw storeErrors.error('store-unavailable', 'the answer got lost');
      return versions;
    },
  };
}

/** One declared service with an event store, or several replicas of it, on memory adapters and virtual time. */
export class ServiceTestBed {
  readonly clock = new VirtualClock();
  readonly random = seededRandom(7);
  readonly ports: TestPorts;
  /** The metrics of the replica that started last. */
  metrics = new Registry();
  readonly #declared: DeclaredService;
  readonly #durable = new Map<Port, unknown>();
  readonly #keys = memoryKeyStore();
  readonly #topic: string;
  readonly #services: Service[] = [];
  readonly #handlers: Handler[] = [];

  constructor(declared: DeclaredService) {
    const { name } = declared;
    const topic = topicOf(name);
    this.#declared = declared;
    this.#topic = topic;
    const { clock, random } = this;
    const wakeup = localWakeup();
    const store = memoryEventStore({ topic, name, clock, wakeup });
    this.ports = {
      store,
      log: memoryLog({ clock, wakeup }),
      lot: memoryParkingLot({ clock }),
      tasks: memoryTasks({ clock, random, wakeup }),
      wakeup,
    };
  }

  /** Starts another replica. */
  async start({
    settings = {},
    store = (shared) => shared,
    http,
    adapters = [],
  }: ReplicaOptions = {}): Promise<Service> {
    const declared = this.#declared;
    this.metrics = new Registry();
    const runtime = {
      clock: this.clock,
      random: this.random,
      logger: pino({ level: 'silent' }),
      metrics: this.metrics,
    };
    const values = { ...defaultsOf(declared), ...settings };
    const simulated = simulateOwnPorts(declared, { runtime, settings: values, durable: this.#durable });
    const ports = {
      ...this.ports,
      store: store(this.ports.store),
      http,
      keys: declared.personal && this.#keys,
      adapters: new Map([...simulated, ...adapters]),
    };
    const service = createService(declared, ports, runtime, values);
    this.#handlers.push(createServiceHandler(service, runtime));
    await service.start();
    this.#services.push(service);
    return service;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#services.splice(0).map((service) => service.stop()));
    await Promise.all([this.ports.store.close(), this.ports.log.close(), this.ports.tasks.close()]);
  }

  /** Sends commands as the order saga does: a command that is sent again has the same message id. */
  async send(...commands: Directed[]): Promise<void> {
    await this.ports.tasks.publish(
      commands.map((command) => ({
        exchange: exchanges.commands,
        routingKey: commandQueues[command.type],
        envelope: this.envelope(command),
      })),
    );
  }

  envelope(command: Directed, id = `${command.data.orderId}:${command.type}`): Envelope {
    const { orderId } = command.data;
    const stamp = {
      id,
      source: '/tradewind/orders',
      partitionkey: orderId,
      correlationid: orderId,
      causationid: 'saga',
      now: this.clock.now(),
    };
    return encodeCommand(
      command,
      { ...stamp, traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01' },
      orderId,
    );
  }

  /** Waits until every queue and backlog is empty and every event is in the log. */
  waitUntilSettled(): Promise<void> {
    return this.clock.until(async () => {
      const depths = await this.ports.tasks.depths();
      const backlogs = await Promise.all([this.ports.store.backlog('log'), this.ports.store.backlog('tasks')]);
      const waiting = await this.ports.store.summarizeBacklogs(depths.map(({ queue }) => queue));
      return (
        waiting.every(({ held, since }) => held === 0 && since === null) &&
        depths.every(({ ready, unsettled, retrying }) => [ready, unsettled, retrying].every((count) => count === 0)) &&
        backlogs.every(({ rows }) => rows === 0)
      );
    });
  }

  /** Returns everything in the service's topic, in the order of each partition. */
  async envelopes(): Promise<Envelope[]> {
    const ends = await this.ports.log.ends(this.#topic);
    const partitions = await Promise.all(
      ends.map(({ partition, next }) => this.ports.log.read(this.#topic, partition, 0, next + 1)),
    );
    return partitions.flat().map((record) => record.envelope);
  }

  /** Returns the events of one stream as the log has them. */
  async events(stream: string): Promise<DomainEvent[]> {
    return (await this.envelopes())
      .filter(({ subject }) => subject === stream)
      .map((envelope) => decodeEvent(envelope));
  }

  /** Sends a request as the gateway would forward it; as an operator unless `caller` says otherwise. */
  async request<Body = Record<string, unknown>>(
    method: string,
    path: string,
    { caller = 'operator:olga', key, body, headers: more, replica = 0 }: ServiceRequest = {},
  ) {
    const handler = this.#handlers[replica];
    if (!handler) throw new Error(`${this.#declared.name} has not been started`);
    const headers = {
      ...(caller && { 'x-caller': caller }),
      ...(key !== undefined && { 'idempotency-key': key }),
      ...(body !== undefined && { 'content-type': 'application/json' }),
      ...more,
    };
    const answer = await handler({
      method,
      path,
      headers,
      body: Buffer.from(body === undefined ? '' : JSON.stringify(body)),
    });
    const text = answer.body.toString();
    return {
      status: answer.status,
      headers: answer.headers,
      body: (text === '' ? undefined : JSON.parse(text)) as Body,
    };
  }
}
