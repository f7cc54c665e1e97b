import type { IncomingMessage } from 'node:http';
import { createRequire } from 'node:module';
import { duplexPair } from 'node:stream';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type Express from 'express';
import type { Request, RequestHandler, Response } from 'express';
import type { Clock } from '../../clock.ts';
import { endToEndHeaders } from '../end-to-end.ts';
import { Problem } from '../problem.ts';
import type { RawRequest, RawResponse } from '../raw.ts';
import { COOKIE_BREAK, type Caller, type RouteRequest } from '../route.ts';

const require = createRequire(import.meta.url);

/** The largest response of a router, since it is held in memory until it ends. */
const MAX_RESPONSE_BYTES = 16 * 1024 * 1024;

/** The context of the single request on an in-memory connection. */
interface Call {
  caller: Caller;
  /** Responds when the router does not: with the problem of an error, or with 404. */
  fallBack(error: unknown): void;
}

const CALL = Symbol('call');
type Connected = { [CALL]?: Call };

/**
 * Returns the caller of a request that a service's Express router handles. Token and role have been checked by then.
 */
export function callerOf(request: IncomingMessage): Caller {
  const call = (request.socket as Connected)[CALL];
  if (!call) throw new Error('callerOf needs a request of a router that a service declares');
  return call.caller;
}

/**
 * Runs an Express router on requests that have no socket. Each gets a connection in memory to a server that listens
 * nowhere, so that middleware finds the real request and response of Node.js.
 * @returns a function that throws Problem `route-unknown` · `deadline-exceeded`, or what the router throws
 */
export function serveInMemory(
  path: string,
  router: RequestHandler,
  clock: Clock,
): (raw: RawRequest, admitted: Pick<RouteRequest, 'caller' | 'deadline'>) => Promise<RawResponse> {
  // Every system imports this module, and few have a router.
  const express = require('express') as typeof Express;
  const { createServer, request: sendRequest } = process.getBuiltinModule('node:http');
  const app = express().disable('x-powered-by').use(path, router);
  const server = createServer((request, response) => {
    // The real server adds the Date header. This one would read the real clock for it, even in the simulation.
    response.sendDate = false;
    app(request as Request, response as Response, (error?: unknown) => {
      // A router may pass a request on after it has answered.
      if (!response.writableEnded) (request.socket as Connected)[CALL]?.fallBack(error);
    });
  });
  return ({ method, path: target, headers, body }, { caller, deadline }) => {
    const { promise, resolve, reject } = Promise.withResolvers<RawResponse>();
    const fallBack = (error: unknown): void => {
      if (isBlameOfRequest(error)) resolve({ status: error.status, headers: {}, body: error.message });
      else reject(error ?? new Problem('route-unknown', 'No such resource.'));
    };
    const [near, far] = duplexPair();
    const cancel = clock.after(deadline - clock.now(), () =>
      reject(new Problem('deadline-exceeded', 'The response did not end in time.')),
    );
    const answer = promise.finally(() => {
      cancel();
      near.destroy();
      far.destroy();
    });
    far.on('close', () => near.push(null));
    server.emit('connection', Object.assign(far, { [CALL]: { caller, fallBack } }));
    const exchange = async () => {
      const sent = { ...endToEndHeaders(headers), 'content-length': body.length };
      const request = sendRequest({ method, path: target, headers: sent, createConnection: () => near });
      request.on('error', reject).on('response', (response) => readResponse(response).then(resolve, reject));
      request.end(body);
    };
    exchange().catch(reject);
    return answer;
  };
}

/** Whether an error is the client's fault. Express and its body parsers mark such errors with a status. */
function isBlameOfRequest(error: unknown): error is { status: number; message: string } {
  const { status, expose } = asRecord(error) as { status?: unknown; expose?: unknown };
  return typeof status === 'number' && status >= 400 && status < 500 && expose === true;
}

async function readResponse(response: IncomingMessage): Promise<RawResponse> {
  const pieces: Buffer[] = [];
  let size = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    size += piece.length;
    if (size > MAX_RESPONSE_BYTES) throw new Error(`a router's response is larger than ${MAX_RESPONSE_BYTES} bytes`);
    pieces.push(piece);
  }
  // Node.js gives only `set-cookie` as a list.
  const headers = Object.entries(endToEndHeaders(response.headers)).map(([name, value]): [string, string] => [
    name,
    [value].flat().join(COOKIE_BREAK),
  ]);
  return { status: response.statusCode ?? 500, headers: Object.fromEntries(headers), body: Buffer.concat(pieces) };
}
