import { randomUUID } from 'node:crypto';
import { Agent, request, type ClientRequest, type IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';

// A caller who keeps many requests waiting, in a thread of its own so that its work delays no measured request.

export interface Greed {
  port: number;
  token: string;
  /** How many requests are kept open. */
  count: number;
  method: string;
  path: string;
  headers?: Record<string, string>;
  body?: string;
  /** Whether the body's last byte is never sent. */
  isUnfinished?: boolean;
}

const { port, token, count, method, path, headers, body = '', isUnfinished } = workerData as Greed;
const agent = new Agent({ keepAlive: true });
const statuses: Record<string, number> = {};

function send(): ClientRequest {
  const own = { authorization: `Bearer ${token}`, 'content-type': 'application/json', 'idempotency-key': randomUUID() };
  const all = { ...own, 'content-length': body.length + (isUnfinished ? 1 : 0), ...headers };
  const sent = request({ host: '127.0.0.1', port, method, path, headers: all, agent });
  sent.write(body);
  return isUnfinished ? sent : sent.end();
}

/** Sends the request again whenever it has ended, after the pause that a refusal asks for. */
async function keepWaiting(): Promise<never> {
  for (;;) {
    const answer = await new Promise<IncomingMessage | undefined>((resolve) => {
      send()
        .on('response', (response) => response.resume().on('close', () => resolve(response)))
        .on('error', () => resolve(undefined));
    });
    const status = answer?.statusCode ?? 'no answer';
    statuses[status] = (statuses[status] ?? 0) + 1;
    await sleep(1_000 * Number(answer ? (answer.headers['retry-after'] ?? 0) : 1));
  }
}

parentPort?.on('message', () => parentPort?.postMessage(statuses));
for (let begun = 0; begun < count; begun += 1) {
  void keepWaiting();
  await sleep(2);
}
