import { expect, test } from '@jest/globals';
import type { OffsetSurvey } from '@tradewind/log/kafka/offset-survey.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { IdleGroups } from './idle-groups.ts';

const offsets = (...all: number[]) => new Map([['letters', all]]);
const standstill = { committed: offsets(3, 4), ends: offsets(3, 4) };

/** Watches groups that all stand at the same offsets, and notes when each is reported to have moved. */
function watchGroups(count: number, answer: (still: OffsetSurvey) => OffsetSurvey = (still) => still) {
  const clock = new VirtualClock();
  const seen = { surveys: 0, movedAt: [] as number[] };
  const idle = new IdleGroups({
    clock,
    everyMs: 100,
    async survey({ groups }) {
      seen.surveys += 1;
      return answer({ committed: new Map([...groups].map((group) => [group, offsets(3, 4)])), ends: offsets(3, 4) });
    },
  });
  const moved = () => void seen.movedAt.push(clock.elapsed());
  const cancels = Array.from({ length: count }, (_, at) => idle.watch({ group: `g${at}`, standstill, moved }));
  return { clock, seen, cancel: () => cancels.forEach((cancel) => cancel()) };
}

const committing = (now: Map<string, number[]>) => (still: OffsetSurvey) => ({
  ...still,
  committed: still.committed.set('g0', now),
});

test.each<[string, (still: OffsetSurvey) => OffsetSurvey]>([
  ['a record arrives', (still) => ({ ...still, ends: offsets(3, 5) })],
  ['a partition’s end cannot be read', (still) => ({ ...still, ends: offsets(3) })],
  ['its offsets are set back', committing(offsets(0, 4))],
  ['it commits in a further partition', committing(offsets(3, 4, 0))],
  ['its offsets expire', committing(new Map())],
  ['its offsets cannot be read', (still) => ({ ...still, committed: new Map() })],
])('a group is reported once when %s', async (_, answer) => {
  const { clock, seen } = watchGroups(1, answer);
  await clock.sleep(1_000);
  expect([seen.surveys, seen.movedAt.length]).toEqual([1, 1]);
});

test('groups that stand still share a survey, and without groups there is none', async () => {
  const { clock, seen, cancel } = watchGroups(500);
  await clock.sleep(10_000);
  cancel();
  await clock.sleep(10_000);
  expect(seen).toEqual({ surveys: 5, movedAt: [] });
});

test('when many groups move at once, 200 are reported a second', async () => {
  const { clock, seen } = watchGroups(401, (still) => ({ ...still, ends: offsets(9, 9) }));
  await clock.sleep(10_000);
  expect([seen.movedAt.length, seen.movedAt.at(-1)! - seen.movedAt[0]!]).toEqual([401, 2_000]);
});
