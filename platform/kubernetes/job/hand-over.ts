import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { systemClock } from '@tradewind/chassis/system/clock.ts';

/** The variable that gives the Job the name of its socket. The socket is abstract, so it needs no writable folder. */
export const SOCKET_VARIABLE = 'TRADEWIND_EXPORT_SOCKET';
const FETCHED_WITHIN_MS = 60_000;
/** A pod's end cuts `kubectl exec` off, so the Job stays until the command deletes it, or for this long. */
const LINGERS_MS = 300_000;

/** In the Job: gives some text to the first reader of the socket. */
export async function handOver(texts: AsyncIterable<string>, name: string, signal?: AbortSignal): Promise<void> {
  const server = createServer().listen(`\0${name}`);
  const [socket] = (await once(server, 'connection', { signal: AbortSignal.timeout(FETCHED_WITHIN_MS) })
    .catch(() => Promise.reject(new Error('nothing has fetched the export: check your right to `kubectl exec`')))
    .finally(() => server.close())) as [Socket];
  await pipeline(texts, socket);
  await systemClock.sleep(LINGERS_MS, signal);
}
