import type { IncomingMessage } from 'node:http';
import { MAX_BODY_LIMIT } from '../body-rules.ts';
import type { UnfinishedBodies } from './unfinished-bodies.ts';

/**
 * Up to this size, the rest of a body that is too large is read and dropped: many clients read no response while they
 * are sending.
 */
const MAX_DISCARDED_BYTES = MAX_BODY_LIMIT;

export const NO_BODY = Buffer.alloc(0);

export function hasBody({ headers }: IncomingMessage): boolean {
  return Number(headers['content-length'] ?? 0) !== 0 || headers['transfer-encoding'] !== undefined;
}

/** Whether the request announces a body larger than `limit`. */
export function isTooLarge({ headers }: IncomingMessage, limit: number): boolean {
  return Number(headers['content-length'] ?? 0) > limit;
}

/**
 * Reads the body of a request; `'too-large'` if it exceeds `limit`, `'gone'` if the client
 * disconnected, `'dropped'` if it had to make room for others.
 */
export function readBody(
  request: IncomingMessage,
  limit: number,
  unfinished: UnfinishedBodies,
): 'too-large' | Promise<Buffer | 'too-large' | 'gone' | 'dropped'> {
  const announced = Number(request.headers['content-length'] ?? 0);
  // With `Expect: 100-continue` the client has not sent the body yet.
  const waits = request.headers.expect !== undefined && isTooLarge(request, limit);
  if (waits || announced > MAX_DISCARDED_BYTES) return 'too-large';
  return new Promise((resolve) => {
    let chunks: Buffer[] | undefined = [];
    let size = 0;
    const discard = (): void => {
      chunks = undefined;
      held.end();
    };
    const held = unfinished.begin(request.socket.remoteAddress ?? '', () => (discard(), resolve('dropped')));
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > limit) discard();
      chunks?.push(chunk);
      if (size !== announced) held.add(chunk.length);
      if (size > MAX_DISCARDED_BYTES) resolve('too-large');
    });
    request.on('end', () => {
      resolve(!chunks ? 'too-large' : chunks.length === 1 ? (chunks[0] ?? NO_BODY) : Buffer.concat(chunks));
      discard();
    });
    for (const event of ['error', 'close']) request.on(event, () => (discard(), resolve('gone')));
  });
}
