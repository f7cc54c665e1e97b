import { afterEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { ManualClock } from '@tradewind/log/conformance/manual-clock.ts';
import { hung, startPod, stopPods, well } from '../../test/fixtures/small-pod.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import type { Deployment, Pod } from '../kubernetes/objects.ts';
import { PodProbes, type Silence } from './pod-probes.ts';
import { SUSPENDED } from './readiness.ts';
import { findTarget } from './target.ts';

const SILENT_AFTER_MS = 200;
const deployment = { metadata: { name: 'web' }, spec: {} } as Deployment;
let probes: PodProbes | undefined;
afterEach(() => {
  probes?.close();
  stopPods();
});

function probe(...pods: object[]): { changes: string[]; until(name: string, state: string): Promise<void> } {
  const changes: string[] = [];
  const opened = new PodProbes({
    clock,
    pods: () => pods as Pod[],
    findTarget: (pod) => findTarget(pod, deployment),
    everyMs: SILENT_AFTER_MS / 4,
    silentAfterMs: SILENT_AFTER_MS,
    changed: () => changes.push(...(pods as Pod[]).map(({ metadata: { name } }) => opened.stateOf(name).state)),
  });
  probes = opened;
  const until = (name: string, state: string) =>
    waitUntil(`${name} ${state}`, () => opened.stateOf(name).state === state, { withinMs: 20_000, everyMs: 5 });
  return { changes, until };
}

test('a pod that hangs is silent until it answers again, and delays no other', async () => {
  const [first, second] = [await startPod('first'), await startPod('second')];
  const { changes, until } = probe(first, second);
  await Promise.all([until('first', 'answers'), until('second', 'answers')]);
  first.answer = hung;
  const hungAt = clock.elapsed();
  await until('first', 'silent');
  expect(probes!.stateOf('second')).toEqual({ state: 'answers' });
  const state = probes!.stateOf('first');
  expect(state).toMatchObject({ reason: expect.stringContaining('no answer') });
  expect((state as { sinceMs: number }).sinceMs).toBeLessThanOrEqual(hungAt + SILENT_AFTER_MS);
  first.answer = well;
  await until('first', 'answers');
  expect(changes).toContain('silent');
  expect(changes.at(-2)).toBe('answers');
});

test('a pod that refuses connections is silent sooner, if the spec asks for that', async () => {
  const pods = [await startPod('killed'), await startPod('hung')];
  probes = new PodProbes({
    clock,
    pods: () => pods as object[] as Pod[],
    findTarget: (pod) => findTarget(pod, deployment),
    everyMs: 20,
    silentAfterMs: 60_000,
    refusedAfterMs: 40,
    changed: () => undefined,
  });
  const state = (name: string) => probes!.stateOf(name).state;
  await waitUntil('both answer', () => state('killed') === 'answers' && state('hung') === 'answers', { everyMs: 5 });
  pods[1]!.answer = hung;
  pods[0]!.close();
  await waitUntil('silent', () => state('killed') === 'silent', { withinMs: 20_000, everyMs: 5 });
  expect(state('hung')).toBe('answers');
});

test('a pod that answers with an error is silent', async () => {
  const { until } = probe(await startPod('broken', (_, response) => void response.writeHead(500).end()));
  await until('broken', 'silent');
  expect(probes!.stateOf('broken')).toMatchObject({ reason: 'it answered 500' });
});

test('when the operator itself stood still, nobody was silent', async () => {
  const { changes, until } = probe(await startPod('any'));
  await until('any', 'answers');
  for (let times = 0; times < 3; times += 1) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * SILENT_AFTER_MS);
    await clock.sleep(30);
  }
  expect(changes).toEqual(['answers']);
});

test('a pod that starts or ends is not asked', async () => {
  const starts = await startPod('starts', hung);
  starts.status.conditions[0]!.status = 'False';
  const crashed = await startPod('crashed', hung);
  crashed.status.containerStatuses[0]!.state = {} as { running: object };
  const ends = await startPod('ends', hung);
  Object.assign(ends.metadata, { deletionTimestamp: new Date('2026-01-01T00:00:00Z') });
  const { until } = probe(starts, crashed, ends, await startPod('ready', hung));
  await until('ready', 'silent');
  for (const name of ['starts', 'crashed', 'ends']) expect(probes!.stateOf(name)).toEqual({ state: 'unknown' });
});

test('a pod that starts must answer first, before it can be silent', async () => {
  const pod = await startPod('late', hung);
  const [ready] = pod.status.conditions;
  ready!.status = 'False';
  const { changes, until } = probe(pod, await startPod('other', hung));
  await clock.sleep(SILENT_AFTER_MS / 2);
  ready!.status = 'True';
  await until('other', 'silent');
  await clock.sleep(2 * SILENT_AFTER_MS);
  expect(probes!.stateOf('late')).toEqual({ state: 'unknown' });
  pod.answer = well;
  await until('late', 'answers');
  pod.answer = hung;
  await until('late', 'silent');
  expect(changes).toHaveLength(6);
});

test('a pod that was ready is asked until its container ends', async () => {
  const pod = await startPod('any');
  const { until } = probe(pod);
  await until('any', 'answers');
  pod.status.conditions[0]!.status = 'False';
  pod.answer = hung;
  await until('any', 'silent');
  pod.status.containerStatuses[0]!.restartCount = 1;
  await until('any', 'unknown');
});

test('a pod that became unready long after its start is asked, also by who has never seen it ready', async () => {
  const pod = await startPod('any', hung);
  pod.status.conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: new Date('2026-01-01T00:01:00Z') }];
  pod.status.containerStatuses[0]!.state = { running: { startedAt: new Date('2026-01-01T00:00:00Z') } };
  const restarted = await startPod('restarted', hung);
  restarted.status.conditions = pod.status.conditions;
  restarted.status.containerStatuses[0]!.state = { running: { startedAt: new Date('2026-01-01T00:00:59Z') } };
  await probe(pod, restarted).until('any', 'silent');
  expect(probes!.stateOf('restarted')).toEqual({ state: 'unknown' });
});

test('a pod that another leader suspended soon after its start is asked', async () => {
  const pod = await startPod('any', hung);
  Object.assign(pod.status.conditions[0]!, { status: 'False', reason: SUSPENDED });
  await probe(pod).until('any', 'silent');
});

test('a late answer is a sign of life, though the pod stays silent', async () => {
  const slow = await startPod('slow', (_, response) => clock.after(2 * SILENT_AFTER_MS, () => response.end()));
  const { changes } = probe(slow, await startPod('hung', hung));
  const lifelessForMs = (name: string) => (probes!.stateOf(name) as Silence).lifelessForMs;
  await waitUntil('a difference', () => lifelessForMs('hung') - lifelessForMs('slow') > 3 * SILENT_AFTER_MS, {
    everyMs: 5,
  });
  expect(changes).not.toContain('answers');
  expect(probes!.longestStallMs('slow')).toBeGreaterThan(0);
  expect(probes!.longestStallMs('hung')).toBe(0);
});

test('an operator whose every round is late still counts how long a silent pod gives no answer', async () => {
  const pod = await startPod('hung', hung);
  const time = new ManualClock();
  const everyMs = SILENT_AFTER_MS / 4;
  const rounds: (() => void)[] = [];
  probes = new PodProbes({
    clock: Object.assign(time, { sleep: () => new Promise<void>((resolve) => rounds.push(resolve)) }),
    pods: () => [pod as object as Pod],
    findTarget: (each) => findTarget(each, deployment),
    everyMs,
    silentAfterMs: SILENT_AFTER_MS,
    changed: () => undefined,
  });
  const play = async (count: number, eachMs: number) => {
    for (let round = 0; round < count; round += 1) {
      await time.advance(eachMs);
      rounds.shift()!();
      await clock.sleep(1);
    }
    return (probes!.stateOf('hung') as Silence).lifelessForMs;
  };
  expect(await play(4, everyMs)).toBe(SILENT_AFTER_MS);
  expect(await play(10, 3 * everyMs)).toBe(SILENT_AFTER_MS + 30 * everyMs);
  // A machine that was asleep has stopped the pod too.
  expect(await play(1, 3_600_000)).toBe(2 * SILENT_AFTER_MS + 30 * everyMs);
});

test('behind a sidecar that answers, crashes and restarts, a hung application stays silent', async () => {
  const [pod, sidecar] = [await startPod('app', hung), await startPod('linkerd-proxy')];
  const [proxy] = sidecar.status.containerStatuses;
  pod.spec.containers.unshift(...sidecar.spec.containers);
  pod.status.containerStatuses.unshift(proxy!);
  await probe(pod).until('app', 'silent');
  const { sinceMs, lifelessForMs } = probes!.stateOf('app') as Silence;
  Object.assign(proxy!, { restartCount: 1, state: { waiting: {} } });
  await waitUntil('a longer silence', () => (probes!.stateOf('app') as Silence).lifelessForMs > lifelessForMs + 100);
  expect(probes!.stateOf('app')).toMatchObject({ state: 'silent', sinceMs });
});
