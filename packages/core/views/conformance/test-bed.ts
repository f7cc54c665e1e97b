import type { Clock } from '@tradewind/chassis/clock.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { encode } from '@tradewind/messages/codec.ts';
import { contract, type DataOf, type EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { encodeWrite } from '../../http/write-token.ts';
import type { Part } from '../../parts/part.ts';
import { createService } from '../../services/runtime/create-service.ts';
import { SystemMemory } from '../../services/runtime/memory-ports.ts';
import { service } from '../../services/service.ts';
import { viewStore } from '../store/declared-port.ts';
import type { ViewStore } from '../store/port.ts';

export type Pod = Awaited<ReturnType<ViewTestBed['start']>>;

/** An event as the log has it, with the token of its write. */
export interface Written {
  topic: string;
  envelope: Envelope;
  after: string;
}

/** Replicas of a service `desk` that has views, on memory ports. The test plays the services that write events. */
export class ViewTestBed {
  readonly memory = new SystemMemory();
  readonly log;
  /** The messages of the warnings and errors that the replicas have logged. */
  readonly warnings: string[] = [];
  readonly #clock: Clock;
  readonly #random = seededRandom(1);
  readonly #running = new Set<Service>();
  readonly #versions = new Map<string, number>();
  #written = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.log = memoryLog({ clock, wakeup: this.memory.wakeup, durable: this.memory.log });
  }

  /** Creates the next event of a stream, without publishing it. */
  write<E extends EventType>(stream: string, event: E, data: DataOf<E>, more: Partial<Envelope> = {}): Written {
    const { service: from, definition } = event;
    const version = (this.#versions.get(`${from}/${stream}`) ?? 0) + 1;
    this.#versions.set(`${from}/${stream}`, version);
    const id = `event-${(this.#written += 1)}`;
    const stamp = { id, source: `/${from}`, partitionkey: stream, correlationid: stream, causationid: id };
    const unstored = encode(definition, data, { ...stamp, now: this.#written });
    return {
      topic: topicOf(from),
      envelope: { ...unstored, subject: stream, streamversion: version, ...more },
      after: encodeWrite({ service: from, stream, version }),
    };
  }

  /** Whether replicas start as under `tradewind start`. */
  isLaptop = false;

  async publish(...events: Written[]): Promise<void> {
    for (const { topic, envelope } of events) {
      await this.log.ensureTopics([{ name: topic, partitions: PARTITIONS }]);
      await this.log.publish(topic, [{ key: envelope.partitionkey, envelope }]);
    }
  }

  /** Writes and publishes an event. @returns the token of the write */
  async emit<E extends EventType>(
    stream: string,
    event: E,
    data: DataOf<E>,
    more?: Partial<Envelope>,
  ): Promise<string> {
    const written = this.write(stream, event, data, more);
    await this.publish(written);
    return written.after;
  }

  /** Starts a replica. @param wrap replaces its store, or puts faults around it. */
  async start(parts: Part<unknown, never>[], wrap: (store: ViewStore) => ViewStore = (store) => store) {
    let alive = true;
    const clock = mortal(this.#clock, () => alive);
    const write = (line: string) => void this.warnings.push((JSON.parse(line) as { msg: string }).msg);
    const runtime = {
      clock,
      random: this.#random,
      logger: pino({ level: 'warn' }, { write }),
      metrics: new Registry(),
    };
    const declared = service(contract('desk'), parts);
    const ports = this.memory.portsOf(declared, runtime);
    const store = wrap(ports.adapters?.get(viewStore) as ViewStore);
    const { wakeup, log: durable } = this.memory;
    const listen: Wakeup['listen'] = (channel, task) => wakeup.listen(channel, () => alive && task());
    const log = memoryLog({ clock, durable, wakeup: { ...wakeup, listen } });
    const adapters = new Map([[viewStore, store]]);
    const running = createService(declared, { ...ports, log, adapters, rebuildsChanged: this.isLaptop }, runtime);
    const handler = createServiceHandler(running, runtime);
    // A start that is refused has timers too, which `stop` must end.
    this.#running.add(running);
    await running.start();
    const request = async (method: string, path: string, caller = 'operator:olga', body?: object) => {
      const headers = { ...(caller && { 'x-caller': caller }), 'content-type': 'application/json' };
      const answer = await handler({ method, path, headers, body: Buffer.from(body ? JSON.stringify(body) : '') });
      return { status: answer.status, body: JSON.parse(answer.body.toString() || '{}') as Record<string, unknown> };
    };
    return {
      request,
      get: (path: string, caller?: string) => request('GET', path, caller),
      metrics: () => runtime.metrics.metrics(),
      stop: () => (this.#running.delete(running) ? running.stop() : Promise.resolve()),
      /** Simulates a crash: the replica's timers never fire again, it gets no wakeups, and it releases nothing. */
      kill: () => {
        alive = false;
        this.#running.delete(running);
      },
    };
  }

  /** Starts a replica with a part that uses `declared`, and returns the reader that the part gets. */
  async startReader<Reader>(declared: Part<Reader, never>, wrap?: (store: ViewStore) => ViewStore) {
    const got = Promise.withResolvers<Reader>();
    const user: Part<unknown, never> = {
      kind: 'custom',
      uses: [declared],
      create: ({ use }) => ({ value: got.resolve(use(declared)) }),
    };
    const pod = await this.start([user], wrap);
    return { pod, reader: await got.promise };
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running].map((each) => each.stop()));
    this.#running.clear();
  }
}

function mortal(clock: Clock, isAlive: () => boolean): Clock {
  return {
    now: () => clock.now(),
    elapsed: () => clock.elapsed(),
    after: (ms, task) => clock.after(ms, () => isAlive() && task()),
    sleep: (ms, signal) => new Promise((resolve) => void clock.sleep(ms, signal).then(() => isAlive() && resolve())),
  };
}

/** Wraps a store so that `delay` is awaited before each commit. */
export function delayCommits(delay: (to: Parameters<ViewStore['commit']>[0]) => Promise<void> | undefined) {
  return (store: ViewStore): ViewStore => ({
    ...store,
    async commit(to, changes) {
      await delay(to);
      return store.commit(to, changes);
    },
  });
}
