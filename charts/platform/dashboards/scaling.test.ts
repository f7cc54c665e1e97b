import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { SmallApiServer } from '../../../test/fixtures/small-api-server.js';
import { describeWith } from '../../../test/harness/describe-with.ts';
import { OperatorProcess } from '../../../test/harness/operator-process.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { readQueries } from '../../test/dashboard.ts';
import { startPrometheus, type Prometheus } from '../../test/prometheus.ts';

const deployment = { kind: 'Deployment', spec: { replicas: 1, selector: { matchLabels: { app: 'web' } } } };
const resource = {
  kind: 'ResilientService',
  metadata: { uid: '1', generation: 1, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: {
    deployment: 'web',
    minReplicas: 1,
    maxReplicas: 5,
    scaleDownAfterSeconds: 60,
    signals: [{ prometheus: { query: 'vector(30)', perReplica: 10 } }],
  },
};

describeWith('prometheus', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-scaling-'));
  const api = new SmallApiServer();
  let prometheus: Prometheus;
  let operator: OperatorProcess;

  beforeAll(async () => {
    const [port = 0] = await findFreePorts(1);
    const target = {
      job_name: 'operator',
      scrape_interval: '1s',
      static_configs: [{ targets: [`127.0.0.1:${port}`] }],
    };
    writeFileSync(path.join(folder, 'prometheus.yml'), JSON.stringify({ scrape_configs: [target] }));
    prometheus = await startPrometheus(folder);
    api.put('web', deployment);
    api.put('size-of-web', resource);
    api.put('cache', deployment);
    api.put('health-of-cache', { ...resource, spec: { deployment: 'cache', health: { silentForMs: 600 } } });
    const owned = { ownerReferences: [{ uid: 'shop' }] };
    api.put('shop', {
      ...deployment,
      metadata: { uid: 'shop' },
      spec: { ...deployment.spec, template: { spec: { containers: [] } } },
    });
    api.put('shop-1', { kind: 'ReplicaSet', metadata: owned, spec: { replicas: 1 }, status: { availableReplicas: 1 } });
    const canary = { analysisSeconds: 60, minSamples: 100, port: 9090 };
    api.put('canary-of-shop', { ...resource, spec: { deployment: 'shop', canary } });
    operator = new OperatorProcess('operator', {
      ADMIN_PORT: String(port),
      KUBERNETES_URL: await api.start(),
      NAMESPACE: 'shop',
      PROMETHEUS_URL: prometheus.url,
    });
  }, 30_000);
  afterAll(async () => {
    await operator.stop();
    await prometheus.stop();
    api.stop();
    rmSync(folder, { recursive: true });
  });

  test('every panel shows something, and the size that the signal asks for', async () => {
    const [pods, ...others] = readQueries('scaling');
    for (const { panel, expression } of others)
      await waitUntil(panel, async () => (await prometheus.query(expression)).length > 0, { withinMs: 20_000 });
    expect(await prometheus.query(pods?.expression ?? '')).toEqual([
      { labels: { deployment: 'web' }, points: [[expect.any(Number), 3]] },
    ]);
  }, 60_000);

  test.each(['Pods taken out', 'Pods suspended'])(
    '%s has a line at 0 for a Deployment without signals',
    async (title) => {
      const { expression = '' } = readQueries('scaling').find(({ panel }) => panel === title) ?? {};
      expect(await prometheus.query(expression)).toContainEqual({
        labels: { deployment: 'cache' },
        points: [[expect.any(Number), 0]],
      });
    },
  );
});
