import { createServer, type ServerResponse } from 'node:http';
import type { Behaviour, UpstreamCommand, UpstreamMessage } from './replica.ts';

/**
 * A replica with a known capacity: `workers` requests at a time take `serviceMs` each, and others queue. As in most
 * servers, work that has begun is finished even if its caller has gone. On SIGTERM it turns unready first, then closes.
 */
const DRAIN_MS = 1_000;
const [, , name = '', port = '0', given = '{}'] = process.argv;
let behaviour = JSON.parse(given) as Behaviour;
let draining = false;
let busy = 0;
const queue: (() => void)[] = [];
const seen: number[] = [];
const body = JSON.stringify({ items: Array.from({ length: 5 }, (_, at) => ({ productId: `p-${at}`, available: at })) });

const server = createServer({ keepAliveTimeout: 65_000 }, (request, response) => {
  request.resume();
  if (request.url === '/health/ready')
    return void answer(response, draining || behaviour.mode === 'unready' ? 503 : 200);
  seen.push(performance.timeOrigin + performance.now());
  if (behaviour.mode === 'silent') return;
  if (behaviour.mode === 'failing') return void answer(response, 503);
  if (behaviour.mode === 'broken') return void answer(response, 500);
  if (busy < behaviour.workers) work(response);
  else queue.push(() => work(response));
});

function work(response: ServerResponse): void {
  busy += 1;
  const finish = () => {
    busy -= 1;
    answer(response, 200);
    queue.shift()?.();
  };
  if (behaviour.serviceMs === 0) finish();
  else setTimeout(finish, behaviour.serviceMs);
}

function answer(response: ServerResponse, status: number): void {
  const headers = { 'content-type': 'application/json', 'content-length': body.length, 'x-replica': name };
  const { 'x-forwarded-for': client, 'x-caller': caller } = response.req.headers;
  const saw = [client, caller].filter((each) => each !== undefined && /^operator|^\d/.test(String(each))).join(', ');
  if (saw) response.setHeader('x-saw', saw);
  response.writeHead(status, draining ? { ...headers, connection: 'close' } : headers).end(body);
}

const tell = (message: UpstreamMessage) => process.send?.(message);
process.on('message', (command: UpstreamCommand) => {
  if (command === 'seen') tell({ seen: seen.splice(0) });
  else behaviour = { ...behaviour, ...command };
});
process.on('disconnect', () => process.exit());
process.on('SIGTERM', () => {
  draining = true;
  setTimeout(() => {
    server.close(() => process.exit());
    server.closeIdleConnections();
  }, DRAIN_MS);
});
server.listen(Number(port), '127.0.0.1', () => {
  const address = server.address();
  tell({ port: typeof address === 'object' ? (address?.port ?? 0) : 0 });
});
