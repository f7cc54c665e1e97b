import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { template } from './harness/helm.ts';

const NAMESPACE = path.join(import.meta.dirname, '../../k8s/namespace.yaml');
const EXAMPLES = path.join(import.meta.dirname, '../../k8s/examples');
const cluster = resolveCluster('kind', process.env);

/**
 * The dry run uses a separate namespace, since in the installed one the manifests would be compared with existing
 * objects.
 */
test.each([
  'values.yaml',
  'values-failures.yaml',
  'values-production.yaml',
  'values-traces.yaml',
  'values-scaling.yaml',
])('all that %s makes is admitted by the API server, without a warning', async (file) => {
  const elsewhere = { ...cluster, namespace: `admitted-${Date.now().toString(36)}` };
  await kubectl(
    cluster,
    ['create', '--filename', '-'],
    readFileSync(NAMESPACE, 'utf8').replace('name: tradewind', `name: ${elsewhere.namespace}`),
  );
  try {
    const made = await kubectl(
      elsewhere,
      ['create', '--dry-run=server', '--warnings-as-errors', '--filename', '-'],
      await template(elsewhere, file),
    );
    expect(made.split('\n').length).toBeGreaterThan(60);
  } finally {
    await kubectl(cluster, ['delete', 'namespace', elsewhere.namespace, '--wait=false']);
  }
});

test('the examples of ResilientService are admitted', async () => {
  const made = await kubectl(cluster, ['create', '--dry-run=server', '--warnings-as-errors', '--filename', EXAMPLES]);
  expect(made.match(/^resilientservice/gm)).toHaveLength(readdirSync(EXAMPLES).length);
});

test('what runs with a privilege is not', async () => {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'privileged' },
    spec: { containers: [{ name: 'any', image: 'any', securityContext: { privileged: true } }] },
  };
  await expect(
    kubectl(cluster, ['create', '--dry-run=server', '--filename', '-'], JSON.stringify(pod)),
  ).rejects.toThrow(/PodSecurity|privileged/);
});
