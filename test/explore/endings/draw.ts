import * as fc from 'fast-check';
import { REMOVABLE } from '../../../packages/upkeep/retention/conformance/clubs.ts';

const period = fc.constantFrom(30, 90, 3650, Infinity);
const skewDays = fc.constantFrom(0, 0, 0, -200, 20, 200);
const tenant = fc.constantFrom('north', 'south');

/** `leaver` is a member who gets a webhook's delivery and an order, and then leaves. */
const writes = fc.array(
  fc.record({ kind: fc.constantFrom('member', 'leaver', 'order', 'survey', 'poll', 'chat'), tenant }),
  { minLength: 2, maxLength: 6 },
);

/** A release, and what happens while it runs. Periods are in days, and Infinity stands for none. */
const era = fc.record({
  period,
  skewDays,
  removes: fc.subarray([...REMOVABLE], { maxLength: 2 }),
  writes,
  rebuilds: fc.subarray(['orders', 'book']),
  /** Each pass comes after some days, and may be from another checkout, or from a machine with a wrong clock. */
  passes: fc.array(
    fc.record({
      afterDays: fc.constantFrom<number>(0, 0.6, 2, 40, 100),
      period: fc.constantFrom(undefined, undefined, 30),
      skewDays,
      confirms: fc.constantFrom(false, false, true),
    }),
    { minLength: 1, maxLength: 3 },
  ),
});

/** What a worker does that is still running when its saga expires, or its tenant is deleted. */
const late = fc.constantFrom('fails', 'succeeds');

export const history = fc.record({
  env: fc.record({ LOG_LAYOUT: fc.constantFrom('stores', 'copies') }),
  eras: fc.array(era, { minLength: 2, maxLength: 4 }),
  lastWrites: writes,
  lateForExpiry: late,
  lateForDeletion: late,
});

export type History = typeof history extends fc.Arbitrary<infer Value> ? Value : never;
export type Era = History['eras'][number];
