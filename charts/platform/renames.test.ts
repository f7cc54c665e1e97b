import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { complaintAgainst } from '../test/api-server.ts';

const SHOP = ['orders', 'customers', 'inventory', 'payments', 'notifications', 'order-history'];

/** Renders the shop against an API server that has these Deployments, each with a database. @returns helm's complaint */
function upgradeFrom(services: string[], release = 'tradewind'): Promise<string> {
  const items = services.map((name) => ({
    metadata: { name, annotations: { 'meta.helm.sh/release-name': release } },
    spec: { template: { spec: { containers: [{ env: [{ name: 'DATABASE_URL' }] }] } } },
  }));
  return complaintAgainst({ deployments: { apiVersion: 'apps/v1', kind: 'DeploymentList', items } });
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
