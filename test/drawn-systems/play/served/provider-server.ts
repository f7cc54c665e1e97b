import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Bed } from '../../../bed/bed.ts';
import { Provider, type ProviderRequest } from '../provider.ts';
import type { Trial } from '../trial.ts';

/** Serves a trial's provider on loopback, until the bed is closed. */
export async function serveProvider(bed: Bed, { design, seed }: Trial): Promise<{ provider: Provider; url: string }> {
  const clock = { now: Date.now, sleep: (ms: number, signal?: AbortSignal) => sleep(ms, undefined, { signal }) };
  const provider = new Provider(design.provider ?? {}, clock, seed);
  const server = createServer(async (request, response) => {
    const hungUp = new AbortController();
    response.on('close', () => hungUp.abort());
    const body = await json(request).catch(() => undefined);
    // A process that is killed may leave a request half sent.
    if (body === undefined) return;
    const { status, retryAfter } = await provider.take(body as ProviderRequest, hungUp.signal);
    response.writeHead(status, retryAfter === undefined ? {} : { 'retry-after': retryAfter }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  bed.defer(() => server.close().closeAllConnections());
  return { provider, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}
