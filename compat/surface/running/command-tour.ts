import { writeFileSync } from 'node:fs';
import type { Client } from '../../../test/bed/client.ts';
import { poll } from '../../../test/harness/wait-until.ts';
import type { CommandSession } from './command-session.ts';
import { POISONED_QUEUE, publishUnknownEvent, sendUnknownCommand, whileProviderHangs } from './trouble.ts';

const STATUS_ATTEMPTS = 10;
/** Matches the stable names of queues and groups. A replica's own queue has a third part, which is random. */
const LASTING_NAME = /"(queue|group)": ?"([a-z-]+(?:\.[a-z-]+)?)"/g;
const ORDER = '--customer c-1 --line p-1:2';
const HEADER = 'placedAt,orderId,customerId,productId,quantity,unitPrice\n';
const GOOD_ROW = '2026-05-01T10:00:00Z,i-1,c-2,p-2,2,12.50\n';
const BAD_ROW = '2026-05-01T10:01:00Z,i-2,c-2,p-2,many,12.50\n';

interface ParkedList {
  records: { id: string }[];
}

/**
 * Runs every command on a new platform, in states in which no printed list is empty. It waits until nothing is in
 * flight before it records an output, so that each run sees the same JSON shapes.
 */
export async function tourCommands(session: CommandSession): Promise<void> {
  const [printed] = await Promise.all([session.run('token', '--role operator --ttl 1h'), register(session)]);
  const { token } = JSON.parse(printed) as { token: string };
  const client = await session.platform.system.connect({ token });
  await placeOrders(session);
  await lookAround(session);
  await rebuild(session);
  await cancelInFlight(session, client);
  await resumeParkedSaga(session, client);
  await handlePoison(session, client);
}

async function register(session: CommandSession): Promise<void> {
  await Promise.all([
    session.run('customers register', '--id c-1 --name Ada --credit-limit 5000'),
    session.run('products register', '--id p-1 --name Lantern --price 12.50 --stock 100'),
  ]);
}

async function placeOrders(session: CommandSession): Promise<void> {
  writeFileSync(session.tree.path('history.csv'), HEADER + GOOD_ROW + BAD_ROW);
  await Promise.all([
    session.run('orders place (watched until confirmed)', `${ORDER} --id o-1 --watch`),
    session.run('orders place (watched until declined)', `${ORDER} --id o-2 --payment-method card-declined --watch`),
    session.run('orders import (one row in error)', 'history.csv'),
    session.has('orders import --dry-run') && session.run('orders import (dry run)', 'history.csv --dry-run'),
    session.run('customers credit-limit', 'c-1 6000'),
    session.run('products receive', 'p-1 5'),
  ]);
  await session.run('ledger check (all holds)', '--wait 60s');
}

async function lookAround(session: CommandSession): Promise<void> {
  writeFileSync(session.tree.path('acknowledged.txt'), 'o-lost\n');
  await Promise.all([
    session.run('orders get', 'o-2'),
    session.run('orders get (unknown order)', 'o-nowhere'),
    session.run('orders get (unknown flag)', 'o-1 --nonsense'),
    session.run('orders list'),
    session.run('customers get', 'c-1'),
    session.run('products get', 'p-1'),
    session.run('products list'),
    session.run('events tail', '--order o-1 --type order.'),
    session.run('ledger check (an order is missing)', '--acknowledged acknowledged.txt'),
    session.run('log-level', 'error --service orders --for 5m'),
    session.run('completion', 'bash'),
    session.run('status (no platform)', '', { DATA: session.tree.path('nowhere') }),
  ]);
  noteNames(session, await readStatus(session));
}

/** Runs `status` until all is ready, since on a busy machine a process may answer too late, and show as an error. */
async function readStatus(session: CommandSession): Promise<string> {
  for (let attempt = 1; ; attempt++) {
    const printed = await session.run('status');
    const complete = session.exitCodeOf('status') === 0 && !printed.includes('"error":');
    if (complete || attempt === STATUS_ATTEMPTS) return printed;
  }
}

/**
 * Records the names of queues and consumer groups, since users pass them to commands, and AsyncAPI does not have them
 * all.
 */
function noteNames(session: CommandSession, status: string): void {
  for (const [, kind, name] of status.matchAll(LASTING_NAME)) session.facts[`status lists the ${kind} ${name}`] = {};
}

async function rebuild(session: CommandSession): Promise<void> {
  await session.run('projections rebuild', 'order-history');
  await Promise.all([
    session.run('projections list'),
    session.run('projections switch (nothing new)', 'order-history'),
  ]);
  await session.run('projections rollback', 'order-history');
  await session.run('projections drop-old', 'order-history');
  await session.run('projections discard', 'order-history');
}

function waitForSaga(client: Client, orderId: string, ...states: string[]): Promise<string> {
  return poll(`the saga of ${orderId} to be ${states.join(' or ')}`, async () => {
    const { saga } = (await client.send<{ saga?: string }>(`/orders/${orderId}`)).body;
    return states.find((state) => state === saga);
  });
}

async function cancelInFlight(session: CommandSession, client: Client): Promise<void> {
  await whileProviderHangs(session.platform, async () => {
    await session.run('orders place', `${ORDER} --id o-3`);
    await waitForSaga(client, 'o-3', 'taking-payment');
    await Promise.all([
      session.run('orders watch (not ended in time)', 'o-3 --wait 500ms'),
      session.run('ledger check (in flight)'),
    ]);
    await session.run('orders cancel', 'o-3');
  });
}

async function resumeParkedSaga(session: CommandSession, client: Client): Promise<void> {
  let attempt = 0;
  const orderId = await poll('a saga to be parked', () => tryToParkSaga(session, client, `o-refused-${attempt++}`));
  await Promise.all([session.run('sagas list'), session.run('sagas show', orderId)]);
  await session.run('sagas resume', orderId);
}

/**
 * Cancels an order while its payment is on the way; the provider then refuses the refund.
 * @returns the id, or nothing if the refund overtook the charge, so that the saga ended
 */
async function tryToParkSaga(
  { platform }: CommandSession,
  client: Client,
  orderId: string,
): Promise<string | undefined> {
  await whileProviderHangs(platform, async () => {
    const lines = [{ productId: 'p-1', quantity: 1 }];
    await client.call('/orders', { orderId, customerId: 'c-1', paymentMethod: 'card-refund-fails', lines });
    await waitForSaga(client, orderId, 'taking-payment');
    await client.call(`/orders/${orderId}/cancel`, null);
  });
  return (await waitForSaga(client, orderId, 'compensation-failed', 'ended')) === 'ended' ? undefined : orderId;
}

async function handlePoison(session: CommandSession, client: Client): Promise<void> {
  await Promise.all([sendUnknownCommand(session.platform), publishUnknownEvent(session.platform)]);
  await Promise.all([handleDeadLetter(session), handleParkedRecord(session, client)]);
}

async function handleDeadLetter(session: CommandSession): Promise<void> {
  const { id } = await poll('a dead letter', async () => {
    const printed = await session.run('dead-letters list', `--queue ${POISONED_QUEUE}`);
    return (JSON.parse(printed) as { id: string }[])[0];
  });
  await session.run('dead-letters show', `${POISONED_QUEUE} ${id}`);
  await session.run('dead-letters redrive (one of two is there)', `${POISONED_QUEUE} ${id} 999999`);
}

async function handleParkedRecord(session: CommandSession, client: Client): Promise<void> {
  const findParked = (group: string) =>
    poll(`${group} to park a record`, async () => (await client.call<ParkedList>(`/parked/${group}`)).records[0]);
  const [{ id }] = await Promise.all([findParked('orders.saga'), findParked('order-history')]);
  await Promise.all([session.run('parked list'), session.run('parked show', `orders.saga ${id}`)]);
  await Promise.all([
    session.run('parked redrive (fails again)', 'order-history --all'),
    session.run('parked drop', `orders.saga ${id} --reason unknown`),
  ]);
}
