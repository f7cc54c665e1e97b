import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { renderManifests, valueArguments } from '../test/helm.ts';
import { findManifest, podOf } from '../test/manifest.ts';

const render = (values: object) =>
  podOf(findManifest(renderManifests([], ...valueArguments({ rabbitmq: values })), 'StatefulSet', 'rabbitmq'))!.spec;

/** Runs the hook beside programs that only print, and in which each wait takes ten minutes. `failing` makes some of them fail. */
function countWaits(hook: string, failing: string): number {
  const programs = `
    waits=0
    sleep() { :; }
    getent() { [[ $2 != $unknown ]]; }
    rabbitmq-diagnostics() { [ -z "$paused" ]; }
    rabbitmq-upgrade() { echo "$1"; SECONDS=$((SECONDS + 600)); [ $((waits += 1)) -gt "$critical" ]; }`;
  const lines = execFileSync('bash', ['-c', `${programs}\n${failing}\n${hook}`], { encoding: 'utf8' })
    .trim()
    .split('\n');
  expect(lines.pop()).toBe('drain');
  return lines.length;
}

describeWith('helm', () => {
  test('a node that stops waits for the quorum of its queues, unless that cannot come back', () => {
    const { containers, terminationGracePeriodSeconds } = render({ replicas: 3 });
    const hook = containers[0]?.lifecycle?.preStop?.exec?.command[2] ?? '';
    expect(terminationGracePeriodSeconds).toBe(604_920);
    expect(countWaits(hook, 'critical=0')).toBe(1);
    expect(countWaits(hook, 'critical=50')).toBe(51);
    expect(countWaits(hook, 'critical=9999')).toBe(1_008);
    expect(countWaits(hook, 'critical=50 paused=yes')).toBe(1);
    expect(countWaits(hook, 'critical=50 unknown="rabbitmq-nodes.*"')).toBe(1);
    // An outage of DNS is not taken for an uninstallation.
    expect(countWaits(hook, 'critical=50 unknown="*"')).toBe(51);
  });

  test('no probe kills a node, unless the values ask for one', () => {
    expect(render({}).containers[0]?.livenessProbe).toBeUndefined();
    expect(render({ restartFrozenAfterSeconds: 600 }).containers[0]?.livenessProbe).toMatchObject({
      periodSeconds: 15,
      failureThreshold: 40,
    });
  });
});
