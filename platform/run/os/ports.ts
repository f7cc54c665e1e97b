import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** The ports that `findFreePorts` searches. Node ports of Kubernetes begin at 30000, and ephemeral ones at 32768. */
const SEARCHED = { first: 11_000, count: 19_000 };

/**
 * Checks, before anything starts, that a port is free.
 * @throws Error in one line for a user.
 */
export async function assertPortAvailable(port: number, host?: string): Promise<void> {
  if (!(await isFree(port, host)))
    throw new Error(`port ${port} is in use by another program, or is reserved; choose another with PORT= or --port`);
}

/**
 * Finds this many distinct ports that were free a moment ago. They lie below the ephemeral range, so the operating
 * system gives none of them to an outgoing connection or to a server on port 0 before their own server listens.
 * @throws Error in one line for a user.
 */
export async function findFreePorts(count: number): Promise<number[]> {
  const found: number[] = [];
  const start = randomInt(SEARCHED.count);
  for (let step = 0; step < SEARCHED.count && found.length < count; step++) {
    const port = SEARCHED.first + ((start + step) % SEARCHED.count);
    if (await isFree(port)) found.push(port);
  }
  if (found.length < count) throw new Error(`fewer than ${count} ports from ${SEARCHED.first} on can be listened on`);
  return found;
}

async function isFree(port: number, host = '127.0.0.1'): Promise<boolean> {
  const probe = createServer();
  try {
    await once(probe.listen(port, host), 'listening');
  } catch {
    return false;
  }
  await once(probe.close(), 'close');
  return true;
}
