import { expect, test } from '@jest/globals';
import { silence } from '../../test/fixtures/pod-states.ts';
import type { TargetFinding } from '../probes/target.ts';
import type { AskedPod } from './choice.ts';
import { describeHealth, type HealthFinding } from './health-status.ts';

const answers: AskedPod = { name: 'a', traffic: 'serves', probe: { state: 'answers' } };
const silent: AskedPod = { name: 'b', traffic: 'serves', probe: silence() };
const starts: AskedPod = { name: 'c', traffic: 'unready', probe: { state: 'unknown' } };
const nothing: TargetFinding = { state: 'nothing', advice: 'set spec.health.port' };
const usual = { pods: [], replicas: 2, targets: [], takenOut: [], crashLoops: [], lacksRight: false };
const takenOut = [{ name: 'd', because: 'it answered 500', deleteAfter: '2026-01-01T00:10:00Z' }];

test.each<[string, string, Partial<HealthFinding>]>([
  ['PodsAnswer', 'True', { pods: [answers, starts] }],
  ['PodsAnswer', 'True', { pods: [answers, answers], takenOut }],
  ['PodsAnswer', 'True', { pods: [], replicas: 0 }],
  ['NoPodReady', 'False', { pods: [starts] }],
  ['PodsReplaced', 'False', { pods: [answers, starts], takenOut }],
  ['PodsSilent', 'False', { pods: [answers, silent] }],
  ['NobodyAnswers', 'False', { pods: [silent] }],
  ['CrashLoop', 'False', { pods: [answers], crashLoops: [{ pod: 'e', container: 'web', restarts: 3 }] }],
  ['NothingToAsk', 'Unknown', { pods: [starts], targets: [nothing] }],
  ['NoPodReady', 'False', { pods: [starts, starts], targets: [nothing, { state: 'early' }] }],
  ['PodsSuspended', 'False', { pods: [answers, { ...silent, traffic: 'suspended' }] }],
  ['PodsSuspended', 'False', { pods: [answers, { ...answers, traffic: 'suspended' }] }],
])('it is %s, %s', (reason, status, finding) => {
  const { condition } = describeHealth({ ...usual, ...finding });
  expect(condition).toMatchObject({ reason, status });
  for (const { name } of finding.pods?.filter(({ probe }) => probe.state === 'silent') ?? [])
    expect(condition.message).toContain(`${name} (no answer)`);
  if (finding.takenOut)
    expect(condition.message).toMatch(/Taken out: d \(it answered 500; deleted at .*00:10:00Z\).*kubectl logs/);
});

test('the message names a container that the operator chose itself', () => {
  const target = { protocol: 'tcp', host: '10.1.2.3', port: 80 } as const;
  const messageBy = (by: 'guess' | 'field') =>
    describeHealth({ ...usual, targets: [{ state: 'found', target, container: { name: 'web' }, by }] }).condition
      .message;
  expect(messageBy('guess')).toContain('probes the container web');
  expect(messageBy('field')).not.toContain('container');
});
