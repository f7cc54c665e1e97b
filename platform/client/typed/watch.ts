import { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { isSame, type Session } from './session.ts';
import {
  Attempt,
  mayBeRenewed,
  mayPass,
  pauseAfter,
  RETRY_FOR_MS,
  sleep,
  type ApiRequest,
  type Connection,
} from './transport.ts';

/** A connection counts as dead after it has missed two of the gateway's heartbeats. */
const SILENCE_MS = 40_000;
/** How long an event waits for the function that gives the token. */
const CHECK_WITHIN_MS = 250;

/** A read, and the function to call once it has been answered. */
export interface Read {
  request: ApiRequest;
  markShown(): void;
}

/**
 * Yields the answers of a `GET` as they change, and connects again whenever the stream ends or breaks. It returns when
 * the signal aborts.
 * @param prepare builds the request of each connection.
 * @throws RequestFailed if the request is refused
 */
export async function* watch(
  connection: Connection,
  prepare: () => Read,
  signal: AbortSignal | undefined,
): AsyncGenerator<unknown, void> {
  try {
    yield* reconnecting(connection, prepare);
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

async function* reconnecting(connection: Connection, prepare: () => Read): AsyncGenerator<unknown, void> {
  const { options, session } = connection;
  let lastId: string | undefined;
  let hasConnected = false;
  let refusedSince: number | undefined;
  /** Whether a refusal for the token may pass. One that has lasted as long as a call is tried means that the user has left. */
  const mayGetToken = (error: unknown): error is RequestFailed => {
    const isMissing =
      hasConnected && session.mayChange && error instanceof RequestFailed && error.code === 'token-missing';
    if (!isMissing && !mayBeRenewed(error, session)) return false;
    return Date.now() - (refusedSince ??= Date.now()) < (options.retryForMs ?? RETRY_FOR_MS);
  };
  for (let failures = 0; ; failures += 1) {
    const { request, markShown } = prepare();
    const headers = { ...request.headers, ...(lastId && { 'last-event-id': lastId }) };
    const attempt = new Attempt(connection, { ...request, headers }, SILENCE_MS);
    const guard = new SessionWatch(session, attempt);
    try {
      const response = await attempt.send('text/event-stream');
      markShown();
      [failures, hasConnected, refusedSince] = [0, true, undefined];
      for await (const { id, data } of readEvents(response, attempt, guard)) {
        lastId = id;
        yield JSON.parse(data);
      }
    } catch (error) {
      if (!mayPass(error) && !mayGetToken(error)) throw error;
      if (!guard.hasChanged) options.onRetry?.(error);
    } finally {
      guard.close();
      attempt.end();
    }
    await sleep(pauseAfter(failures, attempt.retryAfterMs), request.signal);
  }
}

/** Ends a stream when the client's token turns out to be that of another user or tenant, or to be gone. */
class SessionWatch {
  hasChanged = false;
  readonly close: () => void;
  readonly #session: Session;
  #reading: Promise<unknown> | undefined;

  constructor(session: Session, attempt: Attempt) {
    this.#session = session;
    this.close = session.listen((who) => {
      if (!attempt.sentAs || isSame(attempt.sentAs, who)) return;
      this.hasChanged = true;
      attempt.end();
    });
  }

  /** Asks for the token. If its function fails or is slow, the stream goes on under the token that it has. */
  async check(): Promise<void> {
    if (!this.#session.mayChange || this.#reading) return;
    const done = () => (this.#reading = undefined);
    this.#reading = this.#session.read().then(done, done);
    const waiting = new AbortController();
    await Promise.race([this.#reading, sleep(CHECK_WITHIN_MS, waiting.signal)]).finally(() => waiting.abort());
  }
}

/** Of the events that arrive together, only the last is yielded, since each is the whole answer. */
async function* readEvents(
  { body }: Response,
  attempt: Attempt,
  guard: SessionWatch,
): AsyncGenerator<EventSourceMessage> {
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  const arrived: EventSourceMessage[] = [];
  const parser = createParser({ onEvent: (event) => arrived.push(event) });
  while (reader) {
    const { done, value } = await attempt.within(reader.read());
    if (done) return;
    await guard.check();
    if (guard.hasChanged) return;
    parser.feed(value);
    yield* arrived.splice(0).slice(-1);
  }
}
