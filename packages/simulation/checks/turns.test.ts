import { expect, test } from '@jest/globals';
import type { Breach } from './breach.ts';
import { TurnWatch } from './turns.ts';

const USUAL_LANE = 6;
const URGENT_LANE = 4;

/** Lets the key `busy` start four calls while `other` is ready. */
function watchTurns(laneOfBusy: number) {
  const breaches: Breach[] = [];
  const watch = new TurnWatch({ breaches } as never);
  const other = { id: 'waits', key: 'other', lane: USUAL_LANE };
  const note = (view: object) =>
    watch.noteStep('mail.send', { claimed: [], ready: [other], held: [], holders: {}, ...view } as never);
  for (let turn = 0; turn < 4; turn += 1) {
    const row = { id: 'fails', key: 'busy' };
    note({ ready: [{ ...row, lane: laneOfBusy }, other] });
    note({ claimed: [{ ...row, lane: USUAL_LANE }] });
  }
  return breaches.map(({ invariant }) => invariant);
}

test('a key that gets turn after turn while another one is ready is a breach', () => {
  expect(watchTurns(USUAL_LANE)).toEqual(['keys-take-turns']);
});

test('a row that has the priority of a more urgent one behind it may pass other keys', () => {
  expect(watchTurns(URGENT_LANE)).toEqual([]);
});
