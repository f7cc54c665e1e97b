import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { describeWith, valuesFiles, renderText, valueArguments } from '../test/helm.ts';

const SCHEMAS = path.resolve(import.meta.dirname, '../test/schemas/{{.ResourceKind}}{{.KindSuffix}}.json');

function kubeconform(manifests: string): { status: number | null; out: string } {
  const { status, stdout, stderr } = spawnSync('kubeconform', ['-strict', '-summary', '-schema-location', SCHEMAS], {
    input: manifests,
    encoding: 'utf8',
  });
  return { status, out: stdout + stderr };
}

describeWith('helm', () =>
  describeWith('kubeconform', () => {
    test.each(valuesFiles)('every manifest is as the API has it (%s)', (...files) => {
      const { status, out } = kubeconform(renderText(files));
      expect(out).toMatch(/^Summary: \d{2,} resources found .* Invalid: 0, Errors: 0, Skipped: 0\n$/);
      expect(status).toBe(0);
    });

    test('and so are those of kinds that only some values make', () => {
      const tls = [{ secretName: 'shop-tls', hosts: ['shop.example.org'] }];
      const { out } = kubeconform(
        renderText(
          [],
          ...valueArguments({
            'gateway.autoscaling': { enabled: true, behavior: { scaleDown: { stabilizationWindowSeconds: 60 } } },
            'gateway.ingress': { enabled: true, hosts: ['shop.example.org'], tls },
            'gateway.service': {
              type: 'LoadBalancer',
              nodePort: 30080,
              loadBalancerIP: '192.0.2.1',
              externalTrafficPolicy: 'Local',
            },
            'gateway.tolerations': [{ key: 'pool', operator: 'Exists' }],
            'gateway.affinity.podAntiAffinity': {},
            'gateway.priorityClassName': 'shop',
            'kafka.metrics': true,
            'postgres.metrics': true,
          }),
        ),
      );
      expect(out).toMatch(/^Summary: \d{2,} resources found .* Invalid: 0, Errors: 0, Skipped: 0\n$/);
    });

    test.each([
      ['replicas: 1', 'replicas: one'],
      ['replicas: 1', 'replcas: 1'],
      ['patternType: prefix', 'patternType: prefixed'],
      ['podSelector:', 'podselector:'],
      ['kind: KafkaTopic', 'kind: KafkaTopics'],
      ['- Describe', '- Describes'],
    ])('%s as %s is an error', (right, wrong) => {
      const { status, out } = kubeconform(renderText().replaceAll(right, wrong));
      expect([status, out]).toEqual([1, expect.stringMatching(/Invalid: [1-9]|Errors: [1-9]/)]);
    });
  }),
);
