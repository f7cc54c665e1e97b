import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { valuesFiles, renderText, valueArguments } from '../test/helm.ts';

const SCHEMAS = path.resolve(import.meta.dirname, '../test/schemas/{{.ResourceKind}}{{.KindSuffix}}.json');

interface Verdict {
  filename: string;
  status: 'statusValid' | 'statusInvalid' | 'statusError' | 'statusSkipped';
}

/** Checks all texts in one call, since kubeconform needs seconds to read the schemas. @returns verdicts on the manifests of each */
function kubeconform(texts: Map<string, string>): Map<string, Verdict[]> {
  const cwd = mkdtempSync(path.join(tmpdir(), 'tradewind-kubeconform-'));
  const files = [...texts].map(([name, text], n) => ({ name, text, file: `${n}.yaml` }));
  for (const { file, text } of files) writeFileSync(path.join(cwd, file), text);
  const flags = ['-strict', '-verbose', '-n', '1', '-output', 'json', '-schema-location', SCHEMAS];
  const { stdout } = spawnSync('kubeconform', [...flags, ...files.map(({ file }) => file)], { cwd, encoding: 'utf8' });
  rmSync(cwd, { recursive: true });
  const { resources } = JSON.parse(stdout) as { resources: Verdict[] };
  return new Map(files.map(({ name, file }) => [name, resources.filter(({ filename }) => filename === file)]));
}

const tls = [{ secretName: 'shop-tls', hosts: ['shop.example.org'] }];
const rareKinds = valueArguments({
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
  'listeners.insights': { topics: ['tradewind.orders'], image: 'insights:1', port: 80, route: { path: '/insights' } },
  'kafka.metrics': true,
  'postgres.metrics': true,
});
const mistakes = [
  ['replicas: 1', 'replicas: one'],
  ['replicas: 1', 'replcas: 1'],
  ['patternType: prefix', 'patternType: prefixed'],
  ['podSelector:', 'podselector:'],
  ['kind: KafkaTopic', 'kind: KafkaTopics'],
  ['- Describe', '- Describes'],
] as const;

describeWith('helm', () =>
  describeWith('kubeconform', () => {
    let verdicts: Map<string, Verdict[]>;
    beforeAll(() => {
      verdicts = kubeconform(
        new Map([
          ...valuesFiles.map((files) => [files.join(), renderText(files)] as const),
          ['rare kinds', renderText([], ...rareKinds)],
          ...mistakes.map(([right, wrong]) => [wrong, renderText().replaceAll(right, wrong)] as const),
        ]),
      );
    }, 120_000);

    function expectValid(name: string): void {
      expect(verdicts.get(name)!.length).toBeGreaterThanOrEqual(10);
      expect(verdicts.get(name)!.filter(({ status }) => status !== 'statusValid')).toEqual([]);
    }

    test.each(valuesFiles)('every manifest is as the API has it (%s)', (...files) => expectValid(files.join()));

    test('and so are those of kinds that only some values make', () => expectValid('rare kinds'));

    test.each(mistakes)('%s as %s is an error', (_, wrong) => {
      expect(verdicts.get(wrong)!.map(({ status }) => status)).toContainEqual(
        expect.stringMatching(/^status(Invalid|Error)$/),
      );
    });
  }),
);
