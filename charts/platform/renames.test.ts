import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { chartFolder, KUBERNETES } from '../test/helm.ts';

const SHOP = ['orders', 'customers', 'inventory', 'payments', 'notifications', 'order-history'];
const KINDS = ['Deployment', 'StatefulSet', 'Secret', 'Service', 'ConfigMap', 'PersistentVolumeClaim'];

/** Renders the shop against an API server that has these Deployments, each with a database. @returns helm's complaint */
async function upgradeFrom(services: string[], release = 'tradewind'): Promise<string> {
  const items = services.map((name) => ({
    metadata: { name, annotations: { 'meta.helm.sh/release-name': release } },
    spec: { template: { spec: { containers: [{ env: [{ name: 'DATABASE_URL' }] }] } } },
  }));
  const resources = KINDS.map((kind) => ({ kind, name: `${kind.toLowerCase()}s`, namespaced: true }));
  const server = createServer(({ url = '' }, response) => {
    const { pathname } = new URL(url, 'http://api');
    const list = pathname.endsWith('/deployments') && { apiVersion: 'apps/v1', kind: 'DeploymentList', items };
    const body = list || (pathname.endsWith('/v1') && { kind: 'APIResourceList', resources });
    response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body || {}));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const api = ['--kubeconfig=/dev/null', `--kube-apiserver=http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const args = ['template', 'tradewind', chartFolder('platform'), '--dry-run=server', ...api, ...KUBERNETES];
  return promisify(execFile)('helm', args, { maxBuffer: 64_000_000 })
    .then(
      () => '',
      (error) => error.stderr,
    )
    .finally(() => server.close());
}

describeWith('helm', () => {
  const renamed = SHOP.map((name) => name.replace('inventory', 'stock'));

  test('an upgrade that renames a service is refused', async () => {
    expect(await upgradeFrom(renamed)).toMatch(/inventory would start with an empty database.*keep contract\('stock'/);
  });

  test.each([
    ['adds a service', SHOP.slice(1), 'tradewind'],
    ['removes a service', [...SHOP, 'stock'], 'tradewind'],
    ['adds a service beside another release', renamed, 'other'],
  ])('an upgrade that %s is not', async (_, services, release) => {
    expect(await upgradeFrom(services, release)).toBe('');
  });
});
