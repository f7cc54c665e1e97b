import type { Readable } from 'node:stream';
import { refuseBody } from '@tradewind/chassis/http/node/exchange.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { UnfinishedBodies } from '@tradewind/chassis/http/node/unfinished-bodies.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RawResponse } from '@tradewind/chassis/http/raw.ts';
import { answerRequest, readPrefix, withoutPrefix, type HandlerContext } from './answer-request.ts';
import type { FetchHandlerOptions } from './types.ts';

/**
 * Creates the handler that passes Web requests to the gateway. It answers every request, and never rejects.
 * @throws CodedError `config-invalid`
 */
export function createFetchHandler(
  context: HandlerContext,
  options: FetchHandlerOptions,
): (request: Request) => Promise<Response> {
  const { bodies, logger } = context;
  const prefix = readPrefix(context, options);
  const unfinished = new UnfinishedBodies(bodies.unfinishedBytes);
  const answer = async (request: Request): Promise<RawResponse> => {
    if (typeof request.url !== 'string')
      throw new Error('the handler takes a Web Request, such as context.req.raw of Hono');
    const { pathname, search } = new URL(request.url);
    const line = { method: request.method, path: withoutPrefix(pathname, prefix) + search };
    const remote = options.address?.(request) ?? undefined;
    if (request.bodyUsed)
      throw new Error(
        'the application has read the body: clone the request before you read it, and give the handler the clone',
      );
    const body = await readBody(request, bodies.limitOf(line), (drop) => unfinished.begin(remote ?? '', drop));
    if (body === 'gone') return mapErrorToProblem(new Problem('client-gone', 'The client has left.')).response;
    if (typeof body === 'string') return refuseBody(bodies, line, body);
    const headers = Object.fromEntries(request.headers);
    const raw = { ...line, headers, body, signal: request.signal, ...(remote !== undefined && { remote }) };
    return answerRequest(context, raw, { findCaller: () => options.caller(request), mountedAt: prefix });
  };
  const fail = (error: unknown) => {
    logger.error({ err: error }, 'a request of the application could not be read');
    return mapErrorToProblem(error).response;
  };
  return async (request) => toResponse(await answer(request).catch(fail), request);
}

/** Reads a body as its bytes, which a webhook's signature needs. It stops at the limit. */
async function readBody(
  { body }: Request,
  limit: number,
  begin: (drop: () => void) => ReturnType<UnfinishedBodies['begin']>,
): Promise<Buffer | 'too-large' | 'dropped' | 'gone'> {
  if (!body) return Buffer.alloc(0);
  const reader = (body as ReadableStream<Uint8Array>).getReader();
  const dropped = Promise.withResolvers<'dropped'>();
  const held = begin(() => dropped.resolve('dropped'));
  const read = async () => {
    const chunks: Uint8Array[] = [];
    for (let size = 0, next = await reader.read(); !next.done; next = await reader.read()) {
      if ((size += next.value.length) > limit) return 'too-large' as const;
      chunks.push(next.value);
      held.add(next.value.length);
    }
    return Buffer.concat(chunks);
  };
  const result = await Promise.race([read().catch(() => 'gone' as const), dropped.promise]);
  held.end();
  // Cancelling would make some servers cut the connection before the refusal is sent.
  reader.releaseLock();
  return result;
}

function toResponse({ status, headers: fields, cookies = [], body, rest }: RawResponse, request: Request): Response {
  const headers = new Headers([...Object.entries(fields), ...cookies.map((each) => ['set-cookie', each])] as [
    string,
    string,
  ][]);
  if (request.method === 'HEAD' || [204, 205, 304].includes(status)) {
    rest?.destroy();
    return new Response(null, { status, headers });
  }
  if (!rest) return new Response(Buffer.from(body), { status, headers });
  if (request.signal.aborted) rest.destroy();
  else request.signal.addEventListener('abort', () => rest.destroy(), { once: true });
  return new Response(toWebStream(Buffer.from(body), rest, request.signal), { status, headers });
}

/** If `rest` breaks off, so does the stream: the client must not take a part for the whole. */
function toWebStream(first: Buffer, rest: Readable, left: AbortSignal): ReadableStream<Uint8Array> {
  const pieces = rest[Symbol.asyncIterator]() as AsyncIterator<Buffer | string, undefined>;
  let isCancelled = false;
  return new ReadableStream({
    start: (stream) => void (first.length > 0 && stream.enqueue(first)),
    async pull(stream) {
      try {
        const { done, value } = await pieces.next();
        if (done) stream.close();
        else stream.enqueue(Buffer.from(value));
      } catch (error) {
        if (isCancelled) return;
        // A client that has left is no error for the application's log.
        if (left.aborted) stream.close();
        else stream.error(error);
      }
    },
    cancel() {
      isCancelled = true;
      rest.destroy();
    },
  });
}
