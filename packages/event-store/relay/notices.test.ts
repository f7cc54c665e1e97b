import { expect, test } from '@jest/globals';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import type { OutboxRow } from '../outbox.ts';
import { RelayNotices } from './notices.ts';

const rowsOf = (sagas: string) => [...sagas].map((correlationid) => ({ envelope: { correlationid } }) as OutboxRow);

test.each([
  ['one saga', 'aaaa', 40],
  ['several sagas', 'abc', 20],
])('after a scan that finds %s, the leader learns of each commit soon', async (_, sagas, notices) => {
  const [clock, wakeup] = [new VirtualClock(), localWakeup()];
  const seen = { notices: 0, isWoken: false };
  const leader: RelayNotices = new RelayNotices(clock, wakeup, (name) => other.receive(name));
  const other = new RelayNotices(clock, undefined, (name) => ((seen.notices += 1), leader.receive(name)));
  wakeup.listen('lane', () => (seen.isWoken = true));
  leader.receive('lane');
  leader.noteScan('lane', rowsOf(sagas));
  for (let commit = 0; commit < 40; commit += 1) {
    seen.isWoken = false;
    other.tell('lane');
    await clock.sleep(50);
    expect(seen.isWoken).toBe(true);
  }
  expect(seen.notices).toBe(notices);
});
