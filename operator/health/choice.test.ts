import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { answers, silence, unknown } from '../../test/fixtures/pod-states.ts';
import { chooseMeasures, type JudgedPod } from './choice.ts';

const pod = (name: string, more: Partial<JudgedPod>): JudgedPod => ({
  name,
  traffic: 'serves',
  probe: answers,
  overdue: false,
  answersLate: false,
  maySuspend: true,
  mayReturn: true,
  ...more,
});
const well = pod('well', {});
const starts = pod('starts', { traffic: 'unready', probe: unknown });
const silent = (name: string, more: Partial<JudgedPod> = {}) => pod(name, { probe: silence(), ...more });
const silentFor = (name: string, lifelessForMs: number) => pod(name, { probe: silence({ lifelessForMs }) });
const suspended = { traffic: 'suspended' } as const;
const overdue = { overdue: true };
const slow = (name: string, more: Partial<JudgedPod> = {}) =>
  pod(name, { probe: silence({ lifelessForMs: 100 }), answersLate: true, ...more });
const waits = pod('waits', { ...suspended, mayReturn: false });

test.each<[string, { pods: JudgedPod[]; replicas?: number; takenOut?: number }, string]>([
  ['a silent pod is suspended, not replaced', { pods: [well, silent('a')] }, 'suspend a'],
  ['the only pod stays', { pods: [silent('a', overdue)] }, ''],
  ['where nobody answers, all stay', { pods: [silent('a', overdue), silent('b')] }, ''],
  [
    'half are suspended, the longest lifeless first',
    { pods: [well, silentFor('c', 1), silentFor('b', 2), silentFor('a', 3)] },
    'suspend a, suspend b',
  ],
  ['suspended pods count as out', { pods: [well, silent('a', suspended), silent('b')] }, ''],
  ['so do silent pods that are not ready', { pods: [well, silent('a', { traffic: 'unready' }), silent('b')] }, ''],
  ['so do pods not asked yet', { pods: [well, pod('a', { ...suspended, probe: unknown }), silent('b')] }, ''],
  ['a pod that may not be suspended stays', { pods: [well, silent('a', { maySuspend: false })] }, ''],
  ['a suspended pod that answers returns', { pods: [well, pod('a', suspended)] }, 'resume a'],
  ['it does not before its time', { pods: [well, waits] }, ''],
  ['but at once to make room for a silent pod', { pods: [waits, silent('a')] }, 'resume waits, suspend a'],
  ['and at once when a silent pod has to stay', { pods: [waits, silent('a', { maySuspend: false })] }, 'resume waits'],
  ['and at once when the other pods are gone', { pods: [waits, starts] }, 'resume waits'],
  ['a slow pod makes room for a hung one', { pods: [well, slow('a', suspended), silent('b')] }, 'resume a, suspend b'],
  ['but not for another slow one', { pods: [well, slow('a', suspended), slow('b')] }, ''],
  ['nor while there is room', { pods: [well, well, slow('a', suspended), silent('b')] }, 'suspend b'],
  ['a slow pod returns when all that serve hang', { pods: [slow('a', suspended), silent('b')] }, 'resume a'],
  ['but not while they are only slow too', { pods: [slow('a', suspended), slow('b')] }, ''],
  ['a silent pod returns when the Service has no other', { pods: [silent('a', suspended), starts] }, 'resume a'],
  ['an overdue pod is replaced', { pods: [well, silent('a', { ...suspended, ...overdue })] }, 'replace a'],
  ['also straight from the traffic', { pods: [well, silent('a', { ...overdue, maySuspend: false })] }, 'replace a'],
  ['but not if half are out already', { pods: [well, silent('a', suspended), silent('b', overdue)] }, ''],
  ['no more leave while replacements start', { takenOut: 2, pods: [well, silent('c', overdue), starts, starts] }, ''],
  ['the next does once they are ready', { takenOut: 2, pods: [well, well, well, silent('c')] }, 'suspend c'],
  ['growth changes nothing', { replicas: 9, pods: [well, silent('a'), starts, starts] }, 'suspend a'],
])('%s', (_, { pods, replicas = pods.length, takenOut = 0 }, expected) => {
  const measures = Object.entries(chooseMeasures({ pods, replicas, takenOut })) as [string, JudgedPod[]][];
  expect(measures.flatMap(([what, some]) => some.map(({ name }) => `${what} ${name}`)).join(', ')).toBe(expected);
});

test('whatever falls silent or recovers while replacements start, half of the pods serve', async () => {
  const change = fc.record({
    victim: fc.nat(8),
    isSilent: fc.boolean(),
    overdue: fc.boolean(),
    isSlow: fc.boolean(),
    mayReturn: fc.boolean(),
  });
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 9 }),
      fc.array(change, { maxLength: 40, size: 'max' }),
      (replicas, changes) => {
        let pods = Array.from({ length: replicas }, (_, n) => pod(`${n}`, {}));
        for (const { victim, isSilent, overdue, isSlow, mayReturn } of changes) {
          const probe = isSilent ? silence() : answers;
          Object.assign(pods[victim] ?? {}, {
            probe,
            overdue: isSilent && overdue && !isSlow,
            answersLate: isSilent && isSlow,
            mayReturn,
          });
          const { resume, suspend, replace } = chooseMeasures({ pods, replicas, takenOut: replicas - pods.length });
          for (const each of resume) each.traffic = 'serves';
          for (const each of suspend) each.traffic = 'suspended';
          pods = pods.filter(({ name }) => !replace.some((each) => each.name === name));
          expect(pods.filter(({ traffic }) => traffic === 'serves').length).toBeGreaterThanOrEqual(replicas / 2);
        }
      },
    ),
  );
});
