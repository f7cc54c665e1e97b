import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { ViewTestBed } from './conformance/test-bed.ts';
import { viewErrors } from './errors.ts';
import { view } from './view.ts';

const ticket = z.object({ ticketId: z.string() });
const support = contract('support', { events: { Opened: ticket, Closed: ticket, Noted: ticket, Archived: ticket } });
const instant = z.iso.datetime().optional();
const row = z.object({ state: z.enum(['open', 'closed']), version: z.int(), openedAt: instant, closedAt: instant });
const tickets = view('tickets', {
  from: [support],
  row,
  key: 'ticketId',
  durations: { ticket_open_seconds: { from: 'openedAt', to: 'closedAt', by: 'state', buckets: [60] } },
  on: {
    Opened: (_, __, { time, version }) => ({ state: 'open', version, openedAt: time }),
    Closed: (before, _, { time, version }) => ({ ...before, state: 'closed', version, closedAt: time }),
    Noted: (before, _, { version }) => before && { ...before, version },
  },
});
const t1 = { ticketId: 't1' };

let clock: VirtualClock;
let bed: ViewTestBed;

beforeEach(() => {
  clock = new VirtualClock();
  bed = new ViewTestBed(clock);
});
afterEach(() => bed.stop());

test('a read with `until` ends with the commit that makes its result pass, or with view-behind', async () => {
  const { reader, pod } = await bed.startReader(tickets);
  const began = clock.now();
  clock.after(20, () => void bed.emit('t1', support.Opened, t1));
  clock.after(120, () => void bed.emit('t1', support.Closed, t1));
  expect(await reader.get('t1', { until: (found) => found?.version === 2 })).toMatchObject({ state: 'closed' });
  expect((await reader.list({ until: ({ items }) => items.length === 1 })).items).toHaveLength(1);
  expect(clock.now() - began).toBe(120);
  await expect(reader.list({ until: ({ items }) => items.length > 1 })).rejects.toMatchObject({ code: 'view-behind' });
  expect(clock.now() - began).toBe(2_120);
  expect(await pod.metrics()).toContain('view_wait_seconds_sum{view="tickets"} 2.12\n');
});

test('a row counts for a duration once, when it gets its second time, and not in a rebuild', async () => {
  const { reader, pod } = await bed.startReader(tickets);
  await bed.emit('t1', support.Opened, t1, { time: '2026-01-01T00:00:00.000Z' });
  await bed.emit('t2', support.Closed, { ticketId: 't2' });
  await reader.get('t1', { after: await bed.emit('t1', support.Closed, t1, { time: '2026-01-01T00:01:30.000Z' }) });
  await reader.get('t1', { after: await bed.emit('t1', support.Noted, t1) });
  await pod.request('POST', '/views/desk.tickets/rebuild');
  await clock.until(async () => (await pod.get('/views/desk.tickets/rebuild')).body['state'] === 'done');
  expect((await pod.metrics()).match(/^ticket_open_seconds_(sum|count).*/gm)).toEqual([
    'ticket_open_seconds_sum{state="open"} 0',
    'ticket_open_seconds_count{state="open"} 0',
    'ticket_open_seconds_sum{state="closed"} 90',
    'ticket_open_seconds_count{state="closed"} 1',
  ]);
});

test.each([
  [{ from: 'openedAt', to: 'state' }, 'needs fields of z.iso.datetime()'],
  [{ from: 'openedAt', to: 'closedAt', by: 'openedAt' }, 'must be a z.enum'],
] as const)('the duration %j is refused', (open, says) => {
  expect(() =>
    view('wrong', { from: [support], row, key: 'ticketId', durations: { open }, on: { Noted: (before) => before } }),
  ).toThrow(says);
});

test('a record that cannot be stored grows old until it is', async () => {
  let isAway = false;
  const { pod, reader } = await bed.startReader(tickets, (store) => ({
    ...store,
    commit: (...given) => (isAway ? Promise.reject(viewErrors.error('view-unavailable')) : store.commit(...given)),
  }));
  const valueOf = async (name: string) =>
    Number(new RegExp(`^${name}\\{view="tickets"\\} (.*)`, 'm').exec(await pod.metrics())?.[1]);
  isAway = true;
  await bed.emit('t1', support.Opened, t1);
  await clock.sleep(60_000);
  expect(await valueOf('view_staleness_seconds')).toBe(60);
  isAway = false;
  await clock.until(async () => (await reader.get('t1')) !== undefined);
  await clock.sleep(1);
  expect(await valueOf('view_staleness_seconds')).toBe(0);
  expect(await valueOf('view_delay_seconds_count')).toBe(1);
  expect(await valueOf('view_delay_seconds_sum')).toBeGreaterThanOrEqual(60);
});

test('`evolve` gives the row after an event, and leaves it alone for an event without a handler', () => {
  const [opened, archived] = [bed.write('t1', support.Opened, t1), bed.write('t1', support.Archived, t1)];
  const after = tickets.evolve(undefined, opened.envelope);
  expect(after).toEqual({ state: 'open', version: 1, openedAt: opened.envelope.time });
  expect(tickets.evolve(after, archived.envelope)).toBe(after);
});
