import type { Readable } from 'node:stream';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { familyOf, HINTS_PATH } from '@tradewind/chassis/hints/channels.ts';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';

/** Matches a keyed channel, such as `outcome:bookings#k3`, and finds the service that hints at it. */
const KEYED = /^\w+:([a-z0-9-]+)[^#]*#/;
/** A replica that gives no hints is asked again after this time, and its waiters poll meanwhile. */
const ASK_AGAIN_MS = 2_000;
const UNUSED_AFTER_MS = 30_000;
const MAX_REMEMBERED = 10_000;

interface Options {
  /** The client for single replicas: the `service` of its requests is an origin. */
  http: HttpClient;
  /** Lists the origins of a service. It returns none if an address may stand for several replicas. */
  replicasOf(service: string): string[];
  clock: Clock;
}

/** The streams of one family by origin. One that is being opened, or has ended lately, is undefined. */
type Family = { streams: Map<string, Readable | undefined>; usedAt: number };

/** The `Wakeup` of a gateway in a process of its own. While requests wait, each replica of their service streams its hints here. */
export class ReplicaHints implements Wakeup {
  /** A replica may commit before it is listed, so its hints are missed more often than on one database. */
  readonly slowPollMs = 2_000;
  readonly #options: Options;
  readonly #local: Wakeup;
  readonly #families = new Map<string, Family>();
  readonly #origins = new Map<string, string>();
  readonly #closing = new AbortController();

  constructor(options: Options) {
    this.#options = options;
    this.#local = new SharedWakeup(localWakeup(), options.clock);
  }

  wake(channel: string): void {
    this.#local.wake(channel);
  }

  listen(channel: string, task: () => void): () => void {
    return this.#local.listen(channel, task);
  }

  expect(channel: string): boolean {
    const [, service] = KEYED.exec(channel) ?? [];
    if (!service || this.#closing.signal.aborted) return false;
    const name = familyOf(channel);
    const family = this.#families.get(name) ?? this.#add(name);
    family.usedAt = this.#options.clock.elapsed();
    const replicas = this.#options.replicasOf(service);
    for (const origin of replicas) if (!family.streams.has(origin)) void this.#follow(name, family, origin);
    return replicas.length > 0 && ![...family.streams.values()].includes(undefined);
  }

  /** Returns the replica that has lately hinted at a channel, and so has its data in memory. */
  originOf(channel: string): string | undefined {
    return this.#origins.get(channel);
  }

  /** Whether a request to this service may reach another replica than the one whose commit it waits for. */
  isSpread(service: string): boolean {
    return this.#options.replicasOf(service).length > 1;
  }

  close(): void {
    this.#closing.abort();
  }

  #add(name: string): Family {
    const family: Family = { streams: new Map(), usedAt: 0 };
    this.#families.set(name, family);
    void this.#removeWhenUnused(name, family);
    return family;
  }

  async #removeWhenUnused(name: string, family: Family): Promise<void> {
    const [{ clock }, { signal }] = [this.#options, this.#closing];
    do await clock.sleep(UNUSED_AFTER_MS, signal);
    while (!signal.aborted && clock.elapsed() - family.usedAt < UNUSED_AFTER_MS);
    this.#families.delete(name);
    for (const stream of family.streams.values()) stream?.destroy();
  }

  async #follow(name: string, family: Family, origin: string): Promise<void> {
    const { streams } = family;
    streams.set(origin, undefined);
    const stream = await this.#open(name, origin);
    if (stream && this.#families.get(name) === family) {
      streams.set(origin, stream);
      await this.#read(stream, origin).catch(() => undefined);
      streams.set(origin, undefined);
      this.wake(name);
    } else stream?.destroy();
    await this.#options.clock.sleep(ASK_AGAIN_MS, this.#closing.signal);
    streams.delete(origin);
  }

  async #open(family: string, origin: string): Promise<Readable | undefined> {
    const { http, clock } = this.#options;
    const request = { service: origin, method: 'GET', path: `${HINTS_PATH}?${new URLSearchParams({ family })}` };
    const manner = { headers: { 'x-caller': 'service:gateway' }, acceptsRest: true, streamsAtOnce: true };
    const answer = await http
      .send({ ...request, ...manner, deadline: clock.now() + ASK_AGAIN_MS })
      .catch(() => undefined);
    // The replica has not hinted at what it committed before this answer.
    if (answer?.rest) this.wake(family);
    return answer?.rest;
  }

  async #read(stream: Readable, origin: string): Promise<void> {
    let unfinished = '';
    for await (const chunk of stream) {
      const lines = (unfinished + String(chunk)).split('\n');
      unfinished = lines.pop() ?? '';
      if (this.#origins.size > MAX_REMEMBERED) this.#origins.clear();
      for (const channel of lines.filter(Boolean)) {
        this.#origins.set(channel, origin);
        this.wake(channel);
      }
    }
  }
}
