import { expect, test } from '@jest/globals';
import { planRelease, type Observed } from './plan.ts';
import type { Release } from './release.ts';

const set = (revision: string, replicas: number, available = replicas) => ({
  name: `web-${revision}`,
  revision,
  replicas,
  available,
});
const canary = (revision: string) => ({ ...set(revision, 1), name: `canary-${revision}` });
const release = (phase: Release['phase'], more = {}): Release => ({ phase, revision: 'b', stable: ['a'], ...more });
const record = (given?: Release) => ({ type: 'record', release: given });
const remove = (replicaSet: string) => ({ type: 'delete', replicaSet });
const because = expect.any(String);
const free: Observed = {
  isWanted: true,
  revision: 'b',
  isPaused: false,
  release: undefined,
  sets: [set('a', 2), set('b', 1, 0)],
  canaries: [],
  verdict: undefined,
};
const held = { isPaused: true, release: release('Progressing'), sets: [set('a', 2)], canaries: [canary('b')] };
const aborted = { ...held, release: release('Aborted'), canaries: [] };

test.each<[string, Partial<Observed>, unknown]>([
  ['a Deployment at rest', { sets: [set('a', 0), set('b', 2)] }, undefined],
  ['a new template', {}, record(release('Progressing'))],
  ['a Deployment that its owner has paused', { isPaused: true }, undefined],
  ['stable pods that all fail', { sets: [set('a', 2, 0)] }, record(release('Skipped', { because }))],
  ['a rollout that is half done', { sets: [set('a', 2), set('b', 2)] }, record(release('Skipped', { because }))],
  ['a template of another format', { format: '16' }, record(release('Skipped', { because }))],
  ['another format that is held', { ...held, format: '16' }, record(release('Skipped', { because }))],
  ['another format that was aborted', { ...aborted, format: '16' }, record(release('Skipped', { because }))],
  [
    'a template of the format that runs',
    { format: '16', sets: [set('z', 0), { ...set('a', 2), format: '16' }] },
    record(release('Progressing')),
  ],
  ["the Deployment's own new pod", { ...held, sets: free.sets, canaries: [] }, remove('web-b')],
  ['no canary yet', { ...held, canaries: [] }, { type: 'start-canary' }],
  ['an analysis under way', { ...held, verdict: { phase: 'Inconclusive', because: 'x' } }, undefined],
  [
    'a success',
    { ...held, verdict: { phase: 'Successful', because: 'x' } },
    record(release('Promoted', { because: 'x' })),
  ],
  ['a failure', { ...held, verdict: { phase: 'Failed', because: 'x' } }, record(release('Aborted', { because: 'x' }))],
  ['a promoted rollout', { release: release('Promoted'), canaries: [canary('b')] }, remove('canary-b')],
  ['a rollback by one release', { release: release('Promoted'), revision: 'a', sets: [set('b', 2)] }, undefined],
  ['an aborted canary', { ...aborted, canaries: [canary('b')] }, remove('canary-b')],
  ['an aborted release stays so', { ...aborted, verdict: { phase: 'Successful', because: 'x' } }, undefined],
  ['a fix after an abort', { ...aborted, revision: 'c' }, record(release('Progressing', { revision: 'c' }))],
  [
    'the canary of an earlier template',
    { ...held, revision: 'c', release: release('Progressing', { revision: 'c' }) },
    remove('canary-b'),
  ],
  ['a revert', { ...aborted, revision: 'a' }, record()],
  ['a resume by hand', { ...aborted, isPaused: false }, record(release('Promoted', { because }))],
  ['a retry', { ...aborted, release: 'retry' }, record(release('Progressing'))],
  ['a retry at 0 replicas', { ...aborted, release: 'retry', sets: [set('a', 0)] }, record(release('Progressing'))],
  ['a canary that is no longer wanted', { ...held, isWanted: false }, remove('canary-b')],
  ['a hold that is no longer wanted', { ...aborted, isWanted: false }, record()],
  [
    'a release that went by unseen',
    { ...aborted, isPaused: false, revision: 'c', sets: [set('a', 0), set('c', 4)] },
    record(),
  ],
  [
    'other pods that serve in the place of the stable ones',
    { ...aborted, sets: [set('a', 0), set('c', 4)] },
    undefined,
  ],
  ['a Deployment that is scaled to 0', { ...held, sets: [set('a', 0)] }, remove('canary-b')],
  ['another version that grows from 0', { ...aborted, sets: [set('a', 0), set('z', 1, 0)] }, remove('web-z')],
])('%s', (_, observed, change) => {
  expect(planRelease({ ...free, ...observed })).toEqual(change);
});
