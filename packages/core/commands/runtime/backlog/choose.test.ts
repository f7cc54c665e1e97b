import { expect, test } from '@jest/globals';
import { choose } from './choose.ts';

/** The lanes of the usual priority. */
const LANES = { fresh: 6, retry: 7 };

test("while a provider is probed, a key's waiting retries do not put its new command behind those of another key", () => {
  const now = 10_000;
  const row = (id: string, key: string, turn: number, isRetry: boolean) => ({
    id,
    key,
    turn,
    dueAt: isRetry ? 0 : turn,
    lane: isRetry ? LANES.retry : LANES.fresh,
  });
  const ready = [
    row('failed-1', 'ada', 1, true),
    row('failed-2', 'ada', 1, true),
    row('new', 'ada', 1, false),
    row('other', 'eve', 2, false),
  ];
  const state = { probing: { since: now, probedAt: now, isOutage: false } };
  expect(choose({ now, size: 4, ready, held: [], holders: {}, state }, { atOnce: 1 }, 20).ids).toEqual(['new']);
});
