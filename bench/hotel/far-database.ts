import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { percentile } from '@tradewind/host/percentile.ts';
import { connectTo } from '../../test/database.ts';

/** The time for which the proxy holds data in each direction. Its own work makes up the rest of 1 ms a round trip. */
const HOLD_MS = 0.31;
/** The longest time for which the proxy reads no socket. */
const NAP_MS = 0.1;
const PROBES = 200;

/** Starts a proxy on loopback, behind which a database is about 1 ms away. @param url leads to a Unix socket */
export async function startDelayingProxy(url: string): Promise<{ url: string; close(): void }> {
  const address = new URL(url);
  const path = `${address.searchParams.get('host')}/.s.PGSQL.${address.port}`;
  const later = createDelay();
  const forward = (from: Socket, to: Socket) => {
    from.on('data', (data) => later(() => to.write(data)));
    from.on('close', () => later(() => to.end()));
    from.on('error', () => undefined); // `close` follows.
  };
  const server = createServer({ noDelay: true }, (client) => {
    const database = connect(path);
    forward(client, database);
    forward(database, client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  Object.assign(address, { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, search: '' });
  return { url: address.href, close: () => void server.close() };
}

/** Runs each action `HOLD_MS` later, in order. Node's timers count whole milliseconds, so the thread naps instead. */
function createDelay(): (act: () => void) => void {
  const waiting: { due: number; act(): void }[] = [];
  const neverChanges = new Int32Array(new SharedArrayBuffer(4));
  const pass = () => {
    Atomics.wait(neverChanges, 0, 0, Math.min(NAP_MS, (waiting[0]?.due ?? 0) - performance.now()));
    while ((waiting[0]?.due ?? Infinity) <= performance.now()) waiting.shift()?.act();
    if (waiting.length > 0) setImmediate(pass);
  };
  return (act) => {
    if (waiting.push({ due: performance.now() + HOLD_MS, act }) === 1) setImmediate(pass);
  };
}

/** Measures the median time of a statement that does nothing, in ms. */
export async function measureRoundTrip(url: string): Promise<number> {
  const client = await connectTo(url);
  const times: number[] = [];
  while (times.length < PROBES) {
    const began = performance.now();
    await client.query('select 1');
    times.push(performance.now() - began);
  }
  await client.end();
  return percentile(times, 0.5);
}
