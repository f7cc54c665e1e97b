import type { IncomingMessage } from 'node:http';
import { MAX_BODY_LIMIT } from '../body-rules.ts';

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
 * disconnected.
 */
export function readBody(
  request: IncomingMessage,
  limit: number,
): 'too-large' | Promise<Buffer | 'too-large' | 'gone'> {
  const announced = Number(request.headers['content-length'] ?? 0);
  // With `Expect: 100-continue` the client has not sent the body yet.
  const waits = request.headers.expect !== undefined && isTooLarge(request, limit);
  if (waits || announced > MAX_DISCARDED_BYTES) return 'too-large';
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let size = 0;
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= limit) chunks.push(chunk);
      else chunks.length = 0;
      if (size > MAX_DISCARDED_BYTES) resolve('too-large');
    });
    request.on('end', () =>
      resolve(size > limit ? 'too-large' : chunks.length === 1 ? (chunks[0] ?? NO_BODY) : Buffer.concat(chunks)),
    );
    request.on('error', () => resolve('gone'));
    request.on('close', () => resolve('gone'));
  });
}
