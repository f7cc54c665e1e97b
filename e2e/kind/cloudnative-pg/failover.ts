import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { readClusters } from '@tradewind/kubernetes/postgres/resources.ts';
import type { Answer } from '../../../test/bed/client.ts';
import { report } from '../../../test/bed/experiment.ts';
import { poll } from '../../../test/harness/wait-until.ts';
import { PodProcess, podsByUid, replacedSince, type Pod } from '../harness/pods.ts';
import { checkLedger, describeLoad, underLoad, untilAnswered, type Stage } from '../own-system/scenes.ts';
import { PATIENTLY, seconds, untilHealthy } from './stage.ts';

const RESUMES_WITHIN_MS = 3_000;

export const killPrimary = (stage: Stage) => failOver(stage, async (pod) => (await PodProcess.of(pod)).signal('KILL'));

export const deletePrimary = (stage: Stage) =>
  failOver(stage, (pod) => kubectl(stage.cluster, ['delete', 'pod', pod.metadata.name, '--wait=false']));

/** Only the instance is evicted, since the single brokers of this cluster have their volumes on their nodes. */
export const drainPrimary = (stage: Stage) =>
  failOver(stage, ({ spec: { nodeName = '' } }) =>
    kubectl(stage.cluster, [
      'drain',
      nodeName,
      '--pod-selector=cnpg.io/cluster=database',
      '--delete-emptydir-data',
      '--timeout=150s',
    ]).finally(() => kubectl(stage.cluster, ['uncordon', nodeName])),
  );

async function failOver({ cluster, client, hotel }: Stage, fail: (primary: Pod) => Promise<unknown>): Promise<string> {
  const [former, before] = [await readPrimary(cluster), await podsByUid(cluster)];
  const pod = await kubectlJson<Pod>(cluster, ['get', 'pod', former]);
  const load = await underLoad(client, async () => {
    const failedAt = Date.now();
    await fail(pod);
    await poll('a standby is promoted', async () => (await readPrimary(cluster)) !== former, PATIENTLY);
    await untilAnswered(client, '/rooms', /101/, { roomId: '101' });
    await sleep(8_000);
    return failedAt;
  });
  const { from, until } = longestPause(load.accepted);
  await untilHealthy(cluster);
  const { promoted, joined } = await readPromotion(cluster);
  assert.deepEqual(
    (await replacedSince(cluster, before)).filter((name) => name !== 'postgresql'),
    [],
  );
  report('writes resume once the new primary has a standby', {
    holds: until - joined <= RESUMES_WITHIN_MS,
    says: seconds(until - joined),
  });
  const parts = `the promotion ended ${seconds(promoted - load.result)} after the fault, and a standby joined ${seconds(joined - promoted)} later`;
  return `no booking for ${seconds(until - from)}; ${parts}; ${describeLoad(load)}; ${await checkLedger(hotel, load)}`;
}

export async function readPrimary(cluster: Cluster): Promise<string> {
  return (await readClusters(cluster)).find(({ name }) => name === 'database')?.primary ?? '';
}

/** Reads from the logs when the primary was promoted, and when a standby began to stream its timeline. */
export async function readPromotion(cluster: Cluster) {
  const lastTimeOf = async (pod: string, message: RegExp) => {
    const lines = (await kubectl(cluster, ['logs', pod, '--container=postgres']).catch(() => '')).split('\n');
    return Date.parse(/"log_time":"([^"]+)"/.exec(lines.findLast((line) => message.test(line)) ?? '')?.[1] ?? '');
  };
  const promoted = await lastTimeOf(await readPrimary(cluster), /is ready to accept connections/);
  const pods = await kubectl(cluster, ['get', 'pods', '--selector=cnpg.io/cluster=database', '--output=name']);
  const streaming = await Promise.all(
    pods.split('\n').map((pod) => lastTimeOf(pod, /started (streaming WAL|WAL streaming)/)),
  );
  return { promoted, joined: Math.min(...streaming.filter((time) => time > promoted)) };
}

/** Finds the longest time between two answers, or after the last, in epoch milliseconds. */
export function longestPause(answers: Answer[]): { from: number; until: number } {
  const times = answers.map(({ at }) => performance.timeOrigin + at).sort((a, b) => a - b);
  const pauses = times.map((from, index) => ({ from, until: times[index + 1] ?? Date.now() }));
  return pauses.reduce((longest, each) => (each.until - each.from > longest.until - longest.from ? each : longest));
}
