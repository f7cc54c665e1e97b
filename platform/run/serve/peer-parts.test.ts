import { expect, test } from '@jest/globals';
import { restingPart, type PartKind } from '@tradewind/chassis/clock.ts';
import { Rest } from '@tradewind/chassis/rest.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { PeerParts } from './peer-parts.ts';

/** Starts two busy processes whose messages reach each other. */
function setUp() {
  const clock = new VirtualClock();
  const receivers = new Set<(message: string) => void>();
  const open = (holder: string) => {
    const rest = new Rest(clock);
    const channel = (_: string, own: (message: string) => void) => {
      receivers.add(own);
      const send = (messages: Iterable<string>) => {
        for (const message of messages) for (const each of receivers) if (each !== own) each(message);
      };
      return { send, close: async () => undefined };
    };
    const parts = new PeerParts({ channel, on: () => () => undefined }, rest, holder);
    const { stop } = rest.watch(async () => true, ['service', 'roster']);
    return { parts, stop, isAwake: (kind: PartKind, name: string) => restingPart(rest.clock, kind, name).isAwake() };
  };
  const [own, other] = [open('1'), open('2')];
  const lookFor = async (seconds: number, hasOtherStarted: boolean) => {
    for (let left = seconds; left > 0; left -= 1) {
      other.parts.review(['1'], hasOtherStarted);
      own.parts.review(['2'], true);
      await clock.sleep(1_000);
    }
  };
  return { own, other, lookFor, stop: () => Promise.all([own.stop(), other.stop()]) };
}

test('the rosters stay awake beside a process until it says that it has started', async () => {
  const { own, lookFor, stop } = setUp();
  await lookFor(60, false);
  expect(own.isAwake('roster', 'rooms')).toBe(true);
  await lookFor(5, true);
  expect(own.isAwake('roster', 'rooms')).toBe(false);
  await stop();
});

test('a write in one process wakes its service in the other, and no further service', async () => {
  const { own, other, lookFor, stop } = setUp();
  await lookFor(5, true);
  other.parts.wake('rooms');
  expect([own.isAwake('service', 'rooms'), own.isAwake('service', 'bookings')]).toEqual([true, false]);
  await stop();
});
