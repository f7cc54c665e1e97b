import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { Attempt, mayPass, pauseAfter, sleep, type ApiRequest, type ClientOptions } from './transport.ts';

/** A connection counts as dead after it has missed two of the gateway's heartbeats. */
const SILENCE_MS = 40_000;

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
  options: ClientOptions,
  prepare: () => Read,
  signal: AbortSignal | undefined,
): AsyncGenerator<unknown, void> {
  try {
    yield* reconnecting(options, prepare);
  } catch (error) {
    if (!signal?.aborted) throw error;
  }
}

async function* reconnecting(options: ClientOptions, prepare: () => Read): AsyncGenerator<unknown, void> {
  let lastId: string | undefined;
  for (let failures = 0; ; failures += 1) {
    const { request, markShown } = prepare();
    const headers = { ...request.headers, ...(lastId && { 'last-event-id': lastId }) };
    const attempt = new Attempt(options, { ...request, headers }, SILENCE_MS);
    try {
      const response = await attempt.send('text/event-stream');
      markShown();
      failures = 0;
      for await (const { id, data } of readEvents(response, attempt)) {
        lastId = id;
        yield JSON.parse(data);
      }
    } catch (error) {
      if (!mayPass(error)) throw error;
      options.onRetry?.(error);
    } finally {
      attempt.end();
    }
    await sleep(pauseAfter(failures, attempt.retryAfterMs), request.signal);
  }
}

/** Of the events that arrive together, only the last is yielded, since each is the whole answer. */
async function* readEvents({ body }: Response, attempt: Attempt): AsyncGenerator<EventSourceMessage> {
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  const arrived: EventSourceMessage[] = [];
  const parser = createParser({ onEvent: (event) => arrived.push(event) });
  while (reader) {
    const { done, value } = await attempt.within(reader.read());
    if (done) return;
    parser.feed(value);
    yield* arrived.splice(0).slice(-1);
  }
}
