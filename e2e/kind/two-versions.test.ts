import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Platform } from '@tradewind/running-system/platform.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import { expectStatus } from '@tradewind/shop/demo/register.ts';
import { connectWithKubectl } from '@tradewind/kubernetes/connect-with-kubectl.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { findRelease } from '../../compat/releases.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { revision, rollback, upgrade } from './harness/helm.ts';
import { buildRelease, loadImages } from './harness/images.ts';
import { isReady, podsOf } from './harness/pods.ts';

const [UNITS, BUYERS] = [5, 12];
/** A Helm value that keeps an old pod beside each new one for 12 s. */
const OVERLAP = 'inventory.minReadySeconds=12';
const first = findRelease('0.1.0');
const cluster = resolveCluster('kind', process.env);
const customerId = randomUUID();
const acknowledged: string[] = [];
let platform: Platform;
let client: RetryingClient;

/**
 * Deploys a released version of inventory. If the platform was first installed with that version, the later upgrade
 * also migrates the database while old pods run.
 */
beforeAll(async () => {
  await loadImages(cluster, [await buildRelease(first, 'inventory')]);
  await upgrade(cluster, [`inventory.image.tag=${first.commit}`, OVERLAP]);
  platform = await connectWithKubectl(cluster);
  const token = () => platform.token({ operator: 'two-versions' });
  client = new RetryingClient({ origin: () => platform.origin, token, retryWindowMs: 60_000 });
  await post('/customers', { customerId, name: 'Ada', creditLimit: { amount: 1_000_000, currency: 'EUR' } });
});
afterAll(async () => {
  await client.close();
  await platform.stop();
  await upgrade(cluster, ['inventory.image.tag=', 'inventory.minReadySeconds=3']);
});

async function post(path: string, body: object): Promise<void> {
  expectStatus(await client.send({ method: 'POST', path, body, key: randomUUID() }), [200, 201, 202]);
}

/**
 * Orders one unit of a product.
 * @returns whether the order was confirmed
 */
async function buyOne(productId: string): Promise<boolean> {
  const orderId = randomUUID();
  await post('/orders', { orderId, customerId, paymentMethod: 'card-ok', lines: [{ productId, quantity: 1 }] });
  acknowledged.push(orderId);
  let status: unknown;
  const isSettled = async () => {
    ({ status } = (await client.send({ method: 'GET', path: `/orders/${orderId}` })).body as { status: unknown });
    return status === 'confirmed' || status === 'cancelled';
  };
  await waitUntil(`the end of order ${orderId}`, isSettled, { everyMs: 500 });
  return status === 'confirmed';
}

/**
 * Lets more buyers than there are units order a new product at once.
 * @returns how many got one
 */
async function sellOut(): Promise<number> {
  const productId = randomUUID();
  await post('/products', { productId, name: 'Lantern', price: { amount: 1, currency: 'EUR' } });
  await post(`/products/${productId}/stock`, { quantity: UNITS });
  return (await Promise.all(Array.from({ length: BUYERS }, () => buyOne(productId)))).filter(Boolean).length;
}

async function areBothReady(): Promise<boolean> {
  const ready = (await podsOf(cluster, 'inventory')).filter(isReady);
  return new Set(ready.map(({ metadata: { labels } }) => labels['pod-template-hash'])).size === 2;
}

/** Sells one product after another, until the change has reached every pod. */
async function sellDuring(what: string, change: () => Promise<unknown>): Promise<void> {
  const sold = [await sellOut()];
  let [isRolling, besideEachOther] = [true, 0];
  const rolled = change()
    .then(() => kubectl(cluster, ['rollout', 'status', 'deployment/inventory']))
    .finally(() => (isRolling = false));
  const sell = async () => {
    while (isRolling) {
      const wereBothReady = await areBothReady();
      sold.push(await sellOut());
      if (wereBothReady && (await areBothReady())) besideEachOther += 1;
    }
  };
  await Promise.all([rolled, sell()]);
  sold.push(await sellOut());
  process.stdout.write(
    `${what}: ${sold.length} products sold out, ${besideEachOther} of them with both versions ready\n`,
  );
  expect(sold).toEqual(sold.map(() => UNITS));
  expect(besideEachOther).toBeGreaterThan(0);
}

test("the first release's inventory and today's sell each unit once, during an upgrade and on the way back", async () => {
  const { number } = await revision(cluster);
  await sellDuring('upgraded', () => upgrade(cluster, ['inventory.image.tag=']));
  await sellDuring('rolled back', () => rollback(cluster, number));
  expect(await platform.checkLedger(() => acknowledged)).toMatchObject({ holds: true });
});
