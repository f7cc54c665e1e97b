import { createHash, timingSafeEqual } from 'node:crypto';
import type { RequestHandler } from 'express';
import { sendProblem } from './answer.ts';
import { SECRET_HEADER } from './secret-header.ts';

/** Digests have one length, which the comparison in constant time needs. */
const digestOf = (text: string) => createHash('sha256').update(text).digest();

/** Refuses each request that does not have the console's secret. */
export function requireSecret(secret: string): RequestHandler {
  const expected = digestOf(secret);
  return (request, response, next) => {
    if (timingSafeEqual(digestOf(request.get(SECRET_HEADER) ?? ''), expected)) return next();
    sendProblem(response.set('www-authenticate', 'Console-Secret'), {
      status: 401,
      code: 'console-secret-missing',
      title: 'The console needs its secret',
      detail: `Open the link that the start printed, or send the content of the data folder's file console-secret as ${SECRET_HEADER}.`,
    });
  };
}
