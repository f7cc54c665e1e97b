import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { PublicRoute } from '@tradewind/core/http/public-route.ts';
import { DEPENDS_ON, sourcesIn } from '@tradewind/core/http/runtime/live/protocol.ts';
import { Bulkhead } from '@tradewind/resilience/bulkhead.ts';
import { Gauge } from 'prom-client';
import type { LogReadersOptions } from '../http/log-readers.ts';
import type { ReadWaits } from '../http/read-waits.ts';
import { partyOf, type Party } from '../http/shares.ts';
import type { Admitted } from '../upstreams/request.ts';
import { ChangeFeed } from './change-feed.ts';
import { EventStream, isStreamable, toEvent, toOwnEvent } from './event-stream.ts';
import { OpenStreams, type StreamLimits } from './open-streams.ts';
import { EVENT_STREAM, expiryOf, withoutAfter } from './request.ts';
import { SharedRead } from './shared-read.ts';

const HEARTBEAT_MS = 15_000;
/**
 * A stream ends after half of this time to all of it. Its client then connects again, which checks its rights anew, and
 * shows what has changed without a record in the log, such as an erased field.
 */
const MAX_AGE_MS = 600_000;
/** A client that has not read the end of its stream after this time is cut off. */
const END_WITHIN_MS = 1_000;
/** The most concurrent reads at one service: first ones, and repeated ones. Further reads queue here. */
const READS_AT_A_TIME = { first: 32, repeated: 4 };

const OPENING: Omit<HttpResponse, 'rest'> = {
  status: 200,
  // `no-transform` keeps compressing middleware from buffering the stream, and `x-accel-buffering` does so for NGINX.
  headers: { 'content-type': EVENT_STREAM, 'cache-control': 'no-store, no-transform', 'x-accel-buffering': 'no' },
  body: Buffer.from('retry: 1000\n\n'),
};

type Options = Omit<LogReadersOptions, 'clock'> & {
  runtime: ServiceRuntime;
  limits: StreamLimits;
  reads: ReadWaits;
  wakeup: Wakeup | undefined;
};

/** A request for an event stream, as the client has sent it and as the service would get it. */
interface Asked extends Admitted {
  route: Pick<PublicRoute, 'headers' | 'ownShape'> & { live: string };
}

/**
 * Serves `GET`s as event streams, in which each event is the whole current answer. A stream stays here, and its service
 * sees only short requests: there it would use up a slot, make the replica look slow, and end with that replica.
 */
export class LiveStreams {
  readonly #options: Options;
  readonly #counted: OpenStreams;
  readonly #feeds = new Map<string, ChangeFeed>();
  readonly #bulkheads = new Map<string, Bulkhead>();
  readonly #reads = new Map<string, SharedRead>();
  /** The open streams, each with the function that releases what it holds. */
  readonly #open = new Map<EventStream, () => void>();
  #cancelHeartbeat: (() => void) | undefined;
  #isStopping = false;

  constructor(options: Options) {
    this.#options = options;
    this.#counted = new OpenStreams(options.limits);
    const open = this.#open;
    new Gauge({
      name: 'gateway_event_streams',
      help: 'Open event streams of declared routes.',
      registers: [options.runtime.metrics],
      collect() {
        this.set(open.size);
      },
    });
  }

  /**
   * Sends the `GET`, and opens a stream if it is answered with 200 and JSON. Any other answer is returned as it is.
   * @throws Problem `rate-limited` · `overloaded`, or as `ask`
   */
  async open(asked: Asked): Promise<HttpResponse> {
    const { raw, request, caller } = asked;
    const party = partyOf(caller, request.client);
    const leave = this.#counted.enter(party);
    const first = await this.#readFirst(asked, party).catch((error: unknown) => {
      leave();
      throw error;
    });
    if (!isStreamable(first)) {
      leave();
      return first;
    }
    const stream = new EventStream(raw.headers['last-event-id']);
    stream.offer(framerOf(asked)(first));
    this.#keep(stream, asked, leave);
    if (this.#isStopping) this.#end(stream);
    return { ...OPENING, rest: stream };
  }

  /** Ends every stream now, and each further one after its first event. */
  interruptWaits(): void {
    this.#isStopping = true;
    for (const stream of this.#open.keys()) this.#end(stream);
  }

  #readFirst({ request, caller }: Asked, party: Party): Promise<HttpResponse> {
    const headers = Object.entries(request.headers).filter(([name]) => !name.startsWith('if-'));
    const whole = { ...request, headers: Object.fromEntries(headers), acceptsRest: false };
    const { ask, reads } = this.#options;
    return reads.read(party, whole, (each) => this.#bulkhead(each.service, 'first').run(() => ask(each, caller), each));
  }

  #keep(stream: EventStream, asked: Asked, leavePlace: () => void): void {
    const { clock, random } = this.#options.runtime;
    const ageMs = Math.min((MAX_AGE_MS * (1 + random.next())) / 2, expiryOf(asked.raw.headers) - clock.now());
    const cancelEnd = clock.after(Math.max(ageMs, 0), () => this.#end(stream));
    const leaveRead = this.#join(stream, asked);
    const unwatch = asked.session?.watch(() => this.#end(stream));
    this.#open.set(stream, () => [cancelEnd, unwatch, leaveRead, leavePlace].forEach((release) => release?.()));
    this.#cancelHeartbeat ??= clock.after(HEARTBEAT_MS, () => this.#beat());
    stream.once('close', () => this.#release(stream));
  }

  /** @returns a function that takes the stream out of its shared read again */
  #join(stream: EventStream, asked: Asked): () => void {
    const { request, caller, route } = asked;
    const [{ service, headers }, path] = [request, withoutAfter(request.path)];
    const { ask, http, runtime, timeoutMs, wakeup } = this.#options;
    const { clock, logger } = runtime;
    // Only streams of the same caller share a read, since the answer depends on the caller's rights.
    // It may also depend on the headers that the route names.
    const isKept = (name: string) => name.startsWith('x-caller') || route.headers?.includes(name);
    const identity = Object.fromEntries(Object.entries(headers).filter(([name]) => isKept(name)));
    const key = JSON.stringify([path, identity]);
    const repeated = { service, method: 'GET', path, headers: { ...identity, [DEPENDS_ON]: '?' }, priority: -1 };
    const feeds = sourcesIn(route.live).map((source) =>
      ensure(
        this.#feeds,
        `${service}/${source}`,
        () => new ChangeFeed({ http, clock, logger, wakeup, service, source }),
      ),
    );
    const read = ensure(this.#reads, key, () => {
      return new SharedRead({
        clock,
        read: () => ask({ ...repeated, deadline: clock.now() + timeoutMs }, caller),
        inTurn: (work) => this.#bulkhead(service, 'repeated').run(work, { deadline: clock.now() + MAX_AGE_MS }),
        toEvent: framerOf(asked),
        endStream: (each) => this.#end(each),
      });
    });
    for (const feed of feeds) feed.follow(read);
    read.join(stream);
    return () => {
      read.streams.delete(stream);
      if (read.streams.size > 0) return;
      this.#reads.delete(key);
      for (const feed of feeds) feed.unfollow(read);
    };
  }

  #end(stream: EventStream): void {
    this.#release(stream);
    stream.finish();
    stream.once(
      'close',
      this.#options.runtime.clock.after(END_WITHIN_MS, () => stream.destroy()),
    );
  }

  #release(stream: EventStream): void {
    this.#open.get(stream)?.();
    this.#open.delete(stream);
    if (this.#open.size > 0) return;
    this.#cancelHeartbeat?.();
    this.#cancelHeartbeat = undefined;
  }

  #beat(): void {
    this.#cancelHeartbeat = this.#options.runtime.clock.after(HEARTBEAT_MS, () => this.#beat());
    for (const stream of this.#open.keys()) stream.beat();
  }

  #bulkhead(service: string, kind: keyof typeof READS_AT_A_TIME): Bulkhead {
    const options = { clock: this.#options.runtime.clock, limit: READS_AT_A_TIME[kind], queue: Infinity };
    return ensure(this.#bulkheads, `${service}/${kind}`, () => new Bulkhead(options));
  }
}

function framerOf({ route }: Asked): typeof toEvent {
  return route.ownShape ? toOwnEvent : toEvent;
}

function ensure<Value>(map: Map<string, Value>, key: string, create: () => Value): Value {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}
