import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@jest/globals';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Delivery, QueueDepth, QueueSpec, Task, Tasks, DeliveryOutcome } from '../port.ts';
import type { ExchangeKind } from '../routing.ts';

/** A broker under test, and the processes that use it. */
export interface TasksUnderTest {
  /** The clock that the adapter runs on, real or virtual. Tests wait by it. */
  clock: Clock;
  /** Opens one more client of the same broker. */
  client(): Promise<Tasks>;
  /** Starts a worker in another process, or in a simulated one for the in-memory adapter. */
  startWorker(job: WorkerJob): Promise<RemoteWorker>;
  /** Closes the broker and its clients. */
  close(): Promise<void>;
}

/** The queue that a test worker consumes. The worker declares it if it is temporary. */
export interface WorkerJob {
  queue: string;
  prefetch: number;
  /** The exchanges that the temporary queue is bound to, in this order, with the empty pattern. */
  temporary?: { exchanges: string[] };
}

export interface RemoteWorker {
  /** Returns the ids of the envelopes that the worker has received. */
  received(): string[];
  /** Lets the worker settle its deliveries, and all later ones, with `done`. Until then its handlers wait. */
  finish(): Promise<void>;
  /** Returns how many of the worker's handlers have ended. */
  finished(): number;
  /** Kills the worker without closing anything. */
  kill(): Promise<void>;
  /** Freezes the worker, with its connections left open. */
  pause(): void;
  resume(): void;
}

/** What the tests of a suite share: one broker, two clients of it, and names that no other test has. */
export interface TasksTestBed {
  clock: Clock;
  tasks: Tasks;
  other: Tasks;
  under: TasksUnderTest;
  name(what: string): string;
  /** Creates a new queue, as the only one bound to a new direct exchange. */
  queue(spec?: Omit<QueueSpec, 'name'>): Promise<BoundQueue>;
  exchange(kind: ExchangeKind): Promise<string>;
  until(what: string, condition: () => boolean | Promise<boolean>, ms?: number): Promise<void>;
}

export interface BoundQueue {
  name: string;
  exchange: string;
  /** Publishes messages numbered from `first`. */
  send(count: number, first?: number): Promise<void>;
  depth(): Promise<DepthCounts | undefined>;
  /** Asserts this queue's depth, as the function `expectDepth` does. */
  expectDepth(expected: Partial<DepthCounts>): Promise<void>;
}

type DepthCounts = Omit<QueueDepth, 'queue'>;

let names = 0;

export async function openTasksTestBed(open: () => Promise<TasksUnderTest>): Promise<TasksTestBed> {
  const under = await open();
  const { clock } = under;
  const tasks = await under.client();
  const run = clock.now().toString(36);
  const name = (what: string): string => `${what}-${run}-${(names += 1)}`;
  return {
    clock,
    tasks,
    under,
    name,
    other: await under.client(),
    async queue(spec = {}) {
      const [queue, exchange] = [name('queue'), name('direct')];
      await tasks.declare({
        exchanges: [{ name: exchange, kind: 'direct' }],
        queues: [{ name: queue, ...spec }],
        bindings: [{ exchange, queue, pattern: 'key' }],
      });
      return {
        name: queue,
        exchange,
        send: (count, first = 0) =>
          tasks.publish(Array.from({ length: count }, (_, n) => task(exchange, 'key', first + n))),
        depth: () => findDepth(tasks, queue),
        expectDepth: (expected) => expectDepth(under.clock, tasks, queue, expected),
      };
    },
    async exchange(kind) {
      const exchange = name(kind);
      await tasks.declare({ exchanges: [{ name: exchange, kind }], queues: [], bindings: [] });
      return exchange;
    },
    async until(what, condition, ms = 15_000) {
      const end = clock.now() + ms;
      while (!(await condition())) {
        if (clock.now() > end) throw new Error(`not within ${ms} ms: ${what}`);
        await clock.sleep(5);
      }
    },
  };
}

/** Asserts a queue's depth: at once if the adapter's depths are exact, or else by polling for up to 15 s. */
export async function expectDepth(
  clock: Clock,
  tasks: Tasks,
  queue: string,
  expected: Partial<DepthCounts>,
): Promise<void> {
  const end = clock.now() + 15_000;
  const fits = (): boolean =>
    Object.entries(expected).every(
      ([each, count]) => (actual as Record<string, unknown> | undefined)?.[each] === count,
    );
  let actual = await findDepth(tasks, queue);
  while (!tasks.features.exactDepths && !fits() && clock.now() < end) {
    await clock.sleep(20);
    actual = await findDepth(tasks, queue);
  }
  expect(actual).toMatchObject(expected);
}

export async function findDepth(tasks: Tasks, queue: string) {
  const found = (await tasks.depths()).find((each) => each.queue === queue);
  if (!found) return undefined;
  const { ready, unsettled, retrying, dead } = found;
  return { ready, unsettled, retrying, dead };
}

export function task(exchange: string, routingKey: string, id: number | string, data: unknown = {}): Task {
  return { exchange, routingKey, envelope: envelope(String(id), data) };
}

function envelope(id: string, data: unknown): Envelope {
  return {
    specversion: '1.0',
    id,
    source: '/tradewind/test',
    type: 'tradewind.test.do.v1',
    subject: 'test-1',
    time: '2026-01-01T00:00:00.000Z',
    datacontenttype: 'application/json',
    partitionkey: 'test-1',
    correlationid: 'test-1',
    causationid: 'test',
    data,
  };
}

/** Publishes one message after another, each until it is accepted, as the relay does. */
export function publishSteadily(tasks: Tasks, exchange: string) {
  const refusals = new Set<unknown>();
  const state = { published: 0, running: true };
  const ended = (async () => {
    while (state.running) {
      try {
        await tasks.publish([task(exchange, 'key', state.published)]);
        state.published += 1;
      } catch (error) {
        refusals.add((error as { code?: unknown }).code);
        await sleep(20);
      }
    }
  })();
  return {
    state,
    refusals,
    async stop() {
      state.running = false;
      await ended;
    },
  };
}

/** Creates a gate that a handler waits for until the test opens it. */
export function gate(): { opened: Promise<void>; open(): void } {
  let open: () => void = () => undefined;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open: () => open() };
}

export const done: DeliveryOutcome = { type: 'done' };

/** Creates a handler that answers with these outcomes in turn, then with `done`. It keeps its deliveries. */
export function scripted(...outcomes: DeliveryOutcome[]): {
  seen: Delivery[];
  ids(): string[];
  handle(delivery: Delivery): Promise<DeliveryOutcome>;
} {
  const seen: Delivery[] = [];
  return {
    seen,
    ids: () => seen.map((delivery) => delivery.envelope.id),
    async handle(delivery) {
      seen.push(delivery);
      return outcomes[seen.length - 1] ?? done;
    },
  };
}

/** Creates a handler that answers only after `open()`. */
export function holding(outcome: DeliveryOutcome = done) {
  const { opened, open } = gate();
  const seen: Delivery[] = [];
  const state = { inFlight: 0, most: 0 };
  return {
    seen,
    open,
    state,
    ids: () => seen.map((delivery) => delivery.envelope.id),
    async handle(delivery: Delivery): Promise<DeliveryOutcome> {
      seen.push(delivery);
      state.inFlight += 1;
      state.most = Math.max(state.most, state.inFlight);
      await opened;
      state.inFlight -= 1;
      return outcome;
    },
  };
}

export const ids = (first: number, end: number): string[] =>
  Array.from({ length: end - first }, (_, n) => String(first + n));
