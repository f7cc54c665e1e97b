import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { ServicePorts, SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { recoveredResponse } from '@tradewind/event-store/key-digest.ts';
import { responseKey } from '@tradewind/event-store/memory/append.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { VirtualClock } from './virtual-clock.ts';

export interface Replica {
  service: Service;
  handler: Handler;
  metrics: Registry;
  ports: ServicePorts;
  stop(): Promise<void>;
}

interface StartOptions {
  settings?: SettingValues;
  /** Wraps the service's ports, to inject faults. */
  ports?(real: ServicePorts): Partial<ServicePorts>;
}

interface RequestOptions {
  /** The name of the person behind the request, if `caller` is an operator. */
  actor?: string;
  caller?: string;
  key?: string;
  body?: unknown;
}

/** Declared services of any system, on memory adapters and virtual time. */
export class SystemTestBed {
  readonly clock = new VirtualClock();
  readonly random = seededRandom(7);
  readonly memory = new SystemMemory();
  /** The warnings and errors that the replicas have logged, as lines of JSON. */
  readonly logged: string[] = [];
  readonly #running = new Set<Replica>();

  /** The messages of the lines in `logged`. */
  get warnings(): string[] {
    return this.logged.map((line) => (JSON.parse(line) as { msg: string }).msg);
  }

  /** Starts another replica of a service. */
  async start(declared: DeclaredService, { settings = {}, ports: change }: StartOptions = {}): Promise<Replica> {
    const { clock, random } = this;
    const write = (line: string) => void this.logged.push(line);
    const runtime = { clock, random, logger: pino({ level: 'warn' }, { write }), metrics: new Registry() };
    const ports = this.memory.portsOf(declared, runtime, { settings });
    const service = createService(declared, { ...ports, ...change?.(ports) }, runtime, settings);
    const replica: Replica = {
      service,
      ports,
      handler: createServiceHandler(service, runtime),
      metrics: runtime.metrics,
      stop: async () => {
        this.#running.delete(replica);
        await service.stop();
        await Promise.all([ports.log?.close(), ports.tasks?.close()]);
      },
    };
    await service.start().catch(async (error: unknown) => {
      await replica.stop();
      throw error;
    });
    this.#running.add(replica);
    return replica;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running].map((replica) => replica.stop()));
  }

  /** Sends a request as the gateway would forward it; as an operator unless `caller` says otherwise. */
  async request(to: Replica, line: string, { caller = 'operator:olga', actor, key, body }: RequestOptions = {}) {
    const [method = '', path = ''] = line.split(' ');
    const headers = {
      ...(caller && { 'x-caller': caller }),
      ...(actor && { 'x-caller-actor': actor }),
      'idempotency-key': key ?? this.random.id(),
      'content-type': 'application/json',
    };
    const answer = await to.handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
    return { status: answer.status, body: JSON.parse(answer.body.toString()) as Record<string, unknown> };
  }

  /** Returns the events in the store of a service, oldest first. */
  stored(service: string): Envelope[] {
    return this.memory.of(service).store.events.map(({ event }) => event);
  }

  /**
   * Drops a service's stored idempotent responses, except those that can be rebuilt from its events, as after a restore
   * and a recovery.
   */
  loseResponses(service: string): void {
    const { responses } = this.memory.of(service).store;
    responses.clear();
    for (const each of this.stored(service).flatMap((event) => recoveredResponse(event) ?? []))
      responses.set(responseKey(each.scope, each.key), each);
  }

  /**
   * Lists a service's stored events by the last word of their wire types, such as `held`, without the engine's events.
   */
  happened(service: string): string[] {
    const own = this.stored(service).filter(({ type }) => !type.startsWith('tradewind.engine.'));
    return own.map(({ type }) => type.split('.').at(-2) ?? '');
  }
}
