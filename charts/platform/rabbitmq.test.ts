import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { complaintAgainst } from '../test/api-server.ts';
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
    rabbitmqctl() { echo "\${running-2}"; }
    rabbitmq-diagnostics() { [ -z "$paused" ]; }
    rabbitmq-upgrade() { echo "$1"; SECONDS=$((SECONDS + 600)); [ $((waits += 1)) -gt "$critical" ]; }`;
  const lines = execFileSync('bash', ['-c', `${programs}\n${failing}\n${hook}`], { encoding: 'utf8' })
    .trim()
    .split('\n');
  expect(lines.pop()).toBe('drain');
  return lines.length;
}

/** Upgrades a running RabbitMQ to these values. @returns helm's complaint */
function upgrade(running: { image?: string; replicas?: number; readyReplicas?: number }, values: object = {}) {
  const { image = 'rabbitmq:4.2-management', replicas = 1, readyReplicas = replicas } = running;
  const statefulSet = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'rabbitmq' },
    spec: { replicas, template: { spec: { containers: [{ name: 'rabbitmq', image }] } } },
    status: { readyReplicas },
  };
  return complaintAgainst({ 'statefulsets/rabbitmq': statefulSet }, ...valueArguments({ rabbitmq: values }));
}

/** Runs the check that a node of three makes at its start, on a folder with these files. */
function checkData(version: string, files: Record<string, string>) {
  const manifests = renderManifests([], ...valueArguments({ rabbitmq: { replicas: 3 } }));
  const script = findManifest(manifests, 'ConfigMap', 'rabbitmq').data?.['start.sh'] ?? '';
  const [check = ''] = /^check_data\(\).*?^check_data .*?$/ms.exec(script) ?? [];
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'tradewind-rabbitmq-'));
  mkdirSync(path.join(folder.path, 'node'));
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(folder.path, file), text);
  const setUp = `set -eu; RABBITMQ_NODENAME=node; rabbitmqctl() { echo ${version}; }`;
  const here = check.replace('/var/lib/rabbitmq/mnesia', folder.path);
  const { status, stderr } = spawnSync('bash', ['-c', `${setUp}\n${here}`], { encoding: 'utf8' });
  return { status, stderr };
}

describeWith('helm', () => {
  test.each([3, 1, 0])('three nodes of which %d are ready do not shrink to one', async (readyReplicas) => {
    expect(await upgrade({ replicas: 3, readyReplicas })).toMatch(/rabbitmq.replicas is 1, but RabbitMQ has 3 nodes/);
  });

  test('three nodes can be upgraded while two are down', async () => {
    expect(await upgrade({ replicas: 3, readyReplicas: 1 }, { replicas: 3 })).toBe('');
  });

  test.each(['rabbitmq:4.0.9-management', 'mirror.example:5000/rabbitmq:4.1-management@sha256:0123'])(
    'an upgrade from %s is told to run 4.2 first',
    async (image) => {
      expect(await upgrade({ image })).toMatch(/from 4\.[01] only through 4\.2: .*image=rabbitmq:4\.2-management/);
    },
  );

  test.each([
    ['rabbitmq:4.0.9-management', 'rabbitmq:4.2-management'],
    ['rabbitmq:4.2.9-management', 'rabbitmq:4.2.9-management'],
    ['rabbitmq:4.2.9-management', 'rabbitmq:4.4.2-management'],
    ['rabbitmq:4-management', 'rabbitmq:4.4-management'],
    ['rabbitmq:4.0-management', 'mirror.example:5000/rabbitmq'],
  ])('an upgrade from %s to %s is not refused', async (from, to) => {
    expect(await upgrade({ image: from }, { image: to })).toBe('');
  });

  test('a node of 4.4 does not start on data that 4.2 has not converted', () => {
    const old = { 'node/schema.DAT': '', 'node-feature_flags': '[quorum_queue].' };
    const converted = { ...old, 'node-feature_flags': '[khepri_db,quorum_queue].' };
    const passed = { status: 0, stderr: '' };
    expect(checkData('4.4.2', old)).toEqual({ status: 1, stderr: expect.stringMatching(/^.*rabbitmq:4\.2-.*\n$/) });
    expect(checkData('4.2.9', old)).toEqual(passed);
    expect(checkData('4.4.2', converted)).toEqual(passed);
    expect(checkData('4.4.2', {})).toEqual(passed);
  });

  test('a node that stops waits for the quorum of its queues, unless that cannot come back', () => {
    const { containers, terminationGracePeriodSeconds } = render({ replicas: 3 });
    const hook = containers[0]?.lifecycle?.preStop?.exec?.command[2] ?? '';
    expect(terminationGracePeriodSeconds).toBe(604_920);
    expect(countWaits(hook, 'critical=0')).toBe(1);
    expect(countWaits(hook, 'critical=50')).toBe(51);
    expect(countWaits(hook, 'critical=9999')).toBe(1_008);
    expect(countWaits(hook, 'critical=50 paused=yes')).toBe(1);
    expect(countWaits(hook, 'critical=50 running=1')).toBe(1);
    // A node that does not say how many nodes run is not taken for a lone one.
    expect(countWaits(hook, 'critical=50 running=')).toBe(51);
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
