import { describe, expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { z } from 'zod';
import { checkContracts } from './check.ts';
import { recordOf } from './record.ts';
import { releaseRecordOf } from './release-record.ts';

const hold = z.object({ roomId: z.string(), guest: z.string(), note: z.string().optional() });
const longer = hold.extend({ nights: z.int() });
const toLonger = (old: z.infer<typeof hold>) => ({ ...old, nights: 1 });
const written = versions(hold).next(longer, toLonger);
const read = versions(hold).next(longer, toLonger, { writeOld: (data) => hold.parse(data) });

interface Release {
  command?: unknown;
  event?: unknown;
  cleaned?: 'retired' | 'published';
  notify?: 'retired' | 'before the wait' | 'after the wait' | 'with an undo';
  route?: { path?: string; roles?: string[] };
}

function contractOf({ command = hold, event = hold, cleaned, notify }: Release) {
  const hasUndo = notify === 'with an undo';
  return contract('rooms', {
    commands: { Hold: command as typeof hold, ...(notify && { Notify: hold }), ...(hasUndo && { Retract: hold }) },
    events: {
      Held: event as typeof hold,
      ...(cleaned && { Cleaned: { schema: hold, ...(cleaned === 'retired' && { retired: true as const }) } }),
      ...(notify && { Notified: hold }),
      ...(hasUndo && { Retracted: hold }),
    },
  });
}

function roomsOf(release: Release) {
  const [rooms, { cleaned, notify, route = {} }] = [contractOf(release), release];
  const evolve = cleaned ? { Cleaned: () => ({}) } : {};
  const room = aggregate(rooms, 'room', { id: 'roomId', initial: {}, decide: { Hold: rooms.Held }, evolve });
  const base = saga(rooms, 'stay', { input: hold, id: 'roomId' });
  const notifying = (flow: typeof base) =>
    flow.step(rooms.Notify, { done: rooms.Notified, retired: notify === 'retired', mayStay: true });
  const stay = {
    none: () => base.wait('30d'),
    retired: () => notifying(base.wait('30d')),
    'after the wait': () => notifying(base.wait('30d')),
    'before the wait': () => notifying(base).wait('30d'),
    'with an undo': () => notifying(base).undo(rooms.Retract, { done: rooms.Retracted }).wait('30d'),
  }[notify ?? 'none']();
  const workers = [rooms.Notify, rooms.Retract]
    .filter(Boolean)
    .map((command) => worker(command, { run: () => undefined }));
  const { path = '/holds', roles = ['customer', 'operator'] } = route;
  return service(rooms, [
    room,
    stay,
    ...workers,
    post(path, rooms.Hold, { roles, shared: true, takes: 'all', shows: 'all' }),
  ] as never);
}

const check = (now: Release, before: Release = {}) =>
  checkContracts([roomsOf(now)], [releaseRecordOf(roomsOf(before))]);

describe('the way back', () => {
  test.each<[string, Release, string, string]>([
    ['a version that is written at once', { event: written }, 'from the first such event', 'with { writeOld } first'],
    [
      'such a version of a command',
      { command: written },
      'while such a command is not done',
      'with { writeOld } first',
    ],
    ['a step before any wait', { notify: 'before the wait' }, 'usually takes moments', 'notify with retired: true'],
    ['a new event of an aggregate', { cleaned: 'published' }, 'in a stream of room', 'with retired: true'],
    [
      'a step after a wait',
      { notify: 'after the wait' },
      'while such a saga waits at wait',
      'notify with retired: true',
    ],
    [
      'a step that may be undone after a wait',
      { notify: 'with an undo' },
      'waits at wait',
      'notify with retired: true',
    ],
  ])('is closed by %s', (_, release, closed, cure) => {
    const { verdict, rollback } = check(release);
    expect([verdict, rollback?.verdict]).toEqual(['compatible', 'closes']);
    expect(rollback?.changes[0]).toMatchObject({
      closed: expect.stringContaining(closed),
      cure: expect.stringContaining(cure),
    });
  });

  test.each<[string, Release, Release, string]>([
    ['a version that is only read', { event: read }, {}, 'Version 2 is read, but not written yet.'],
    ['a version that was read before', { event: written }, { event: read }, 'Version 2 is written.'],
    ['a retired event', { cleaned: 'retired' }, {}, 'nothing publishes it yet'],
    ['an event that was retired before', { cleaned: 'published' }, { cleaned: 'retired' }, 'no longer retired'],
    ['a retired step', { notify: 'retired' }, {}, 'no saga gets it yet'],
    [
      'a step that was retired before',
      { notify: 'after the wait' },
      { notify: 'retired' },
      'Sagas get the step notify',
    ],
  ])('stays open after %s', (_, release, before, detail) => {
    const { verdict, rollback } = check(release, before);
    expect([verdict, rollback?.verdict]).toEqual(['compatible', 'open']);
    expect(rollback?.changes.map((each) => each.detail).join()).toContain(detail);
  });

  test('is no excuse for a writeOld that does not undo its upcaster', () => {
    const event = versions(hold).next(longer, toLonger, { writeOld: ({ roomId }) => ({ roomId, guest: roomId }) });
    expect(check({ event }).findings[0]).toMatchObject({
      level: 'break',
      detail: expect.stringContaining('writeOld gives other data'),
    });
  });

  test('may drop a version that was never written', () => {
    expect([check({}, { event: read }).verdict, check({}, { event: written }).verdict]).toEqual([
      'compatible',
      'breaking',
    ]);
  });

  test('is not known from a record of 0.4.0, and neither are the routes', () => {
    const { verdict, rollback, clients } = checkContracts([roomsOf({})], [recordOf(roomsOf({}))]);
    expect([verdict, rollback?.verdict, clients?.verdict]).toEqual(['compatible', 'unknown', 'unknown']);
  });
});

describe('old HTTP clients', () => {
  const renamed = (from: 'guest' | 'note', to: z.ZodType) =>
    versions(hold).next(hold.omit({ [from]: true } as never).extend({ name: to }), (old) => ({
      ...old,
      name: old[from],
    }));

  test.each<[string, Release, string[]]>([
    ['a renamed field', { command: renamed('guest', z.string()) }, ['body.name is now required', 'body.guest is gone']],
    ['a renamed optional field', { command: renamed('note', z.string().optional()) }, ['body.note is gone']],
    ['a new required field', { command: read }, ['body.nights is now required']],
    ['another path', { route: { path: '/reservations' } }, ['The route is gone']],
    ['a role less', { route: { roles: ['operator'] } }, ['no longer open to customer']],
  ])('are told of %s', (_, release, details) => {
    expect(check(release).clients).toMatchObject({
      verdict: 'refused',
      requests: details.map((each) => ({ route: 'POST /holds', detail: expect.stringContaining(each) })),
    });
  });

  test('are told of a default that is gone, and not of a new one', () => {
    const withDefault = versions(hold).next(hold.extend({ nights: z.int().default(1) }), toLonger);
    expect(check({ command: withDefault }).clients?.verdict).toBe('served');
    expect(check({ command: withDefault.next(longer, (old) => old) }, { command: withDefault }).clients?.verdict).toBe(
      'refused',
    );
  });
});
