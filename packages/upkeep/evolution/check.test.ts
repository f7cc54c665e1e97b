import { describe, expect, test } from '@jest/globals';
import type { Needs, Part } from '@tradewind/core/parts/part.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import { contract, type Contract, type MessageSpec } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { z } from 'zod';
import { checkContracts } from './check.ts';
import { recordOf } from './record.ts';
import { releaseRecordOf } from './release-record.ts';

const fields = { roomId: z.string().max(9), size: z.enum(['single', 'double']), note: z.string().optional() };
const hold = z.object(fields);
const longer = hold.extend({ nights: z.int() });
const holdV2 = versions(hold).next(longer, (old) => ({ ...old, nights: 1 }));

type Specs = Record<string, MessageSpec>;
interface Release {
  commands?: Specs;
  events?: Specs;
  /** The command that each event answers, if it is not the first command. */
  answers?: Record<string, string>;
}

const withNeeds = (own: Contract, needs: Needs): DeclaredService => {
  const part: Part = { kind: 'custom', needs: () => needs, create: () => ({}) };
  return service(own, [part]);
};

/**
 * Builds a sample system in which bookings sends every command of rooms and awaits every event, and reports reads the
 * first event.
 */
function hotel({ commands = { Hold: hold }, events = { Held: hold }, answers = {} }: Release = {}) {
  const rooms: Contract = contract('rooms', { commands, events });
  const [sends, reads] = [Object.values(rooms.commands), Object.values(rooms.events)];
  const awaits = reads.flatMap((answer) => {
    const command = rooms.commands[answers[answer.type] ?? ''] ?? sends[0];
    return command ? [{ command, answer }] : [];
  });
  return {
    rooms: withNeeds(rooms, { handles: sends }),
    bookings: withNeeds(contract('bookings'), { sends, reads, awaits }),
    reports: withNeeds(contract('reports'), { reads: reads.slice(0, 1) }),
  };
}

const recordsOf = (release?: Release) => Object.values(hotel(release)).map(releaseRecordOf);
const check = (now: Release, before?: Release) => checkContracts(Object.values(hotel(now)), recordsOf(before));
const ALL = ['bookings', 'reports', 'rooms'];

test('contracts that have not changed are compatible, and nothing is said of them', () => {
  expect(check({})).toEqual({
    verdict: 'compatible',
    findings: [],
    stages: [],
    precedences: [],
    rollback: { verdict: 'open', changes: [] },
    clients: { verdict: 'served', requests: [] },
  });
});

describe.each<[string, z.ZodType, string, string]>([
  ['a field gone', hold.omit({ size: true }), 'field-gone', 'size'],
  ['an optional field gone', hold.omit({ note: true }), 'field-gone', 'note'],
  ['a new required field', longer, 'field-required', 'nights'],
  ['a field newly required', hold.extend({ note: z.string() }), 'field-required', 'note'],
  ['a field newly optional', hold.partial({ size: true }), 'field-optional', 'size'],
  ['a narrower type', hold.extend({ roomId: z.string().max(5) }), 'type-narrowed', 'roomId'],
  ['a wider type', hold.extend({ roomId: fields.roomId.nullable() }), 'type-widened', 'roomId'],
  ['a new value of an enum', hold.extend({ size: z.enum(['single', 'double', 'suite']) }), 'type-widened', 'size'],
])('%s', (_, schema, code, field) => {
  test('breaks the readers of an event', () => {
    const { verdict, findings } = check({ events: { Held: schema } });
    expect(verdict).toBe('breaking');
    expect(findings).toMatchObject([{ level: 'break', code, message: 'rooms.Held', version: 1, field, services: ALL }]);
    expect(findings[0]?.cure).toContain('deploy bookings and reports before rooms');
  });

  test('breaks the senders of a command', () => {
    const { findings } = check({ commands: { Hold: schema } });
    expect(findings).toMatchObject([{ level: 'break', code, message: 'rooms.Hold', field, services: ['bookings'] }]);
    expect(findings[0]?.cure).toContain('deploy rooms before bookings');
  });
});

test('a new optional field is safe, unless the deployed object is strict', () => {
  const more = { ...fields, floor: z.int().optional() };
  expect(check({ events: { Held: z.object(more) } })).toMatchObject({ verdict: 'compatible', stages: [] });
  const strict = check({ commands: { Hold: z.strictObject(more) } }, { commands: { Hold: z.strictObject(fields) } });
  expect(strict.findings).toMatchObject([{ code: 'field-refused', field: 'floor' }]);
});

test('a new optional field of a command is safe if its receiver is deployed first', () => {
  const report = check({ commands: { Hold: hold.extend({ floor: z.int().optional() }) } });
  expect(report).toMatchObject({ verdict: 'compatible', stages: [['rooms'], ['bookings']] });
});

test('a new field with a default is safe in a command, but not in an event, which readers do not parse', () => {
  const schema = hold.extend({ nights: z.int().default(1) });
  expect(check({ commands: { Hold: schema } }).verdict).toBe('compatible');
  expect(check({ events: { Held: schema } }).findings).toMatchObject([{ code: 'field-required', field: 'nights' }]);
});

test.each<[string, Release, Release, object]>([
  ['an event gone', { events: {} }, {}, { code: 'message-gone', message: 'rooms.Held', services: ALL }],
  ['a command gone', { commands: {} }, {}, { code: 'message-gone', services: ['bookings', 'rooms'] }],
  ['an event renamed', { events: { Kept: hold } }, {}, { code: 'message-renamed', message: 'rooms.Held' }],
  [
    'a command renamed, which moves its queue',
    { commands: { Keep: { schema: hold, type: 'tradewind.rooms.hold' } } },
    {},
    { code: 'route-changed' },
  ],
  ['the newest version dropped', {}, { events: { Held: holdV2 } }, { code: 'version-dropped', version: 2 }],
  [
    'an old version edited',
    { events: { Held: versions(longer).next(longer, (old) => old) } },
    { events: { Held: holdV2 } },
    { code: 'field-required', version: 1 },
  ],
  [
    'an upcaster whose result does not always fit',
    {
      events: {
        Held: versions(hold).next(hold.required(), (old) => ({ note: '', ...old, roomId: `${old.roomId}!` }) as never),
      },
    },
    {},
    { code: 'upcaster-fails', version: 2, field: 'roomId', services: ALL },
  ],
  [
    'an upcaster that throws without an optional field',
    { events: { Held: versions(hold).next(longer, (old) => ({ ...old, nights: old.note!.length })) } },
    {},
    { code: 'upcaster-fails', detail: expect.stringContaining('TypeError') },
  ],
])('%s is a break', (_, now, before, finding) => {
  const { verdict, findings } = check(now, before);
  expect(verdict).toBe('breaking');
  expect(findings[0]).toMatchObject({ level: 'break', ...finding });
});

test('an event may get another name in the code if it keeps its wire type', () => {
  expect(check({ events: { Kept: { schema: hold, type: 'tradewind.rooms.held' } } }).findings).toEqual([]);
});

test('a service that is removed takes its messages with it', () => {
  const { bookings, reports, rooms } = hotel();
  expect(checkContracts([bookings, reports], recordsOf(), { removed: ['rooms'] }).verdict).toBe('breaking');
  expect(checkContracts([bookings, rooms], recordsOf(), { removed: ['reports'] }).verdict).toBe('compatible');
});

test('what cannot be judged is said, and is no verdict of compatible', () => {
  const refined = (limit: 1 | 2) => ({
    events: {
      Held:
        limit === 1 ? hold.refine(({ roomId }) => roomId.length > 1) : hold.refine(({ roomId }) => roomId.length > 2),
    },
  });
  expect(check(refined(1), refined(1))).toMatchObject({ verdict: 'compatible', findings: [{ code: 'code-unjudged' }] });
  const changed = check(refined(2), refined(1));
  expect(changed.verdict).toBe('unknown');
  expect(changed.findings[0]).toMatchObject({ level: 'unknown', code: 'schema-unjudged', services: ALL });
  const rare = hold.refine(({ roomId }) => roomId === 'room-17');
  const untried = check({ events: { Held: versions(rare).next(hold, (old) => old) } }, { events: { Held: rare } });
  expect(untried.findings.map(({ code }) => code)).toContain('upcaster-untried');
});

describe('the order of deployment', () => {
  test.each<[string, Release, string[][]]>([
    [
      'a new version of an event: its readers first',
      { events: { Held: holdV2 } },
      [['bookings', 'reports'], ['rooms']],
    ],
    ['a new version of a command: its owner first', { commands: { Hold: holdV2 } }, [['rooms'], ['bookings']]],
    [
      'a new answer to an old command: the saga first',
      { events: { Held: hold, Refused: hold } },
      [['bookings'], ['rooms']],
    ],
    [
      'a new command with its answer: its owner first',
      { commands: { Hold: hold, Clean: hold }, events: { Held: hold, Cleaned: hold }, answers: { Cleaned: 'Clean' } },
      [['rooms'], ['bookings']],
    ],
  ])('%s', (_, now, stages) => {
    expect(check(now)).toMatchObject({ verdict: 'compatible', stages });
  });

  test('there is none for new versions of a command and of its answer at once', () => {
    const { verdict, findings, stages } = check({ commands: { Hold: holdV2 }, events: { Held: holdV2 } });
    expect([verdict, stages]).toEqual(['breaking', []]);
    expect(findings.filter(({ code }) => code === 'no-order').map(({ message }) => message)).toEqual([
      'rooms.Held',
      'rooms.Hold',
    ]);
  });

  test('services that are deployed as one need none, but an edited message still breaks them', () => {
    const together = (now: Release) => checkContracts(Object.values(hotel(now)), recordsOf(), { isTogether: true });
    expect(together({ commands: { Hold: holdV2 }, events: { Held: holdV2 } })).toMatchObject({
      verdict: 'compatible',
      stages: [],
    });
    expect(together({ events: { Held: hold.extend({ nights: z.int() }) } }).verdict).toBe('breaking');
  });

  test('a service that is deployed and recorded leaves the order', () => {
    const now = hotel({ events: { Held: holdV2 } });
    const recorded = [...recordsOf().filter((each) => each.service !== 'reports'), recordOf(now.reports)];
    expect(checkContracts(Object.values(now), recorded).stages).toEqual([['bookings'], ['rooms']]);
  });
});

describe('a repository with one service', () => {
  const alone = (name: 'rooms' | 'bookings', now: Release, recorded = [recordOf(hotel()[name])]) =>
    checkContracts([hotel(now)[name]], recorded);

  test('its copy of a contract is judged against the copy that it was deployed with', () => {
    expect(alone('bookings', {}).findings).toEqual([]);
    expect(alone('bookings', { events: { Held: longer } }).findings).toMatchObject([
      { code: 'field-required', field: 'nights', services: ['bookings'] },
    ]);
    expect(alone('bookings', { commands: { Hold: hold.omit({ size: true }) } }).verdict).toBe('breaking');
  });

  test('a reader may leave out of its copy what it does not need', () => {
    expect(alone('bookings', { events: { Held: hold.pick({ roomId: true }) } }).findings).toEqual([]);
  });

  test('it is told the order, though it has no record of the owner', () => {
    expect(alone('bookings', { commands: { Hold: holdV2 } }).stages).toEqual([['rooms'], ['bookings']]);
    expect(alone('bookings', { events: { Held: holdV2 } }).stages).toEqual([['bookings'], ['rooms']]);
  });

  test("with the owner's record, a copy that lacks a version is a break", () => {
    const recorded = [recordOf(hotel().bookings), recordOf(hotel({ events: { Held: holdV2 } }).rooms)];
    expect(alone('bookings', {}, recorded).findings).toMatchObject([
      { code: 'version-unknown', services: ['bookings'] },
    ]);
  });

  test("with the others' records, the owner is told whom it breaks, and who goes first", () => {
    expect(alone('rooms', { events: { Held: longer } }).findings).toMatchObject([{ services: ['rooms'] }]);
    expect(alone('rooms', { events: { Held: longer } }, recordsOf()).findings).toMatchObject([{ services: ALL }]);
    expect(alone('rooms', { events: { Held: holdV2 } }, recordsOf()).stages).toEqual([
      ['bookings', 'reports'],
      ['rooms'],
    ]);
  });
});

test('an upcaster of an event must fill in a field that has a default, and that of a command need not', () => {
  const lazy = versions(hold).next(hold.extend({ nights: z.int().default(1) }), (old) => old as never);
  expect(check({ events: { Held: lazy } }).findings).toContainEqual(
    expect.objectContaining({ code: 'upcaster-fails', field: 'nights' }),
  );
  expect(check({ commands: { Hold: lazy } }).verdict).toBe('compatible');
});

test("a new required field in a saga's input is a break", () => {
  const rooms = contract('rooms', { commands: { Hold: hold }, events: { Held: hold } });
  const bookings = contract('bookings');
  const withInput = (input: typeof hold) =>
    service(bookings, [
      saga(bookings, 'booking', { input, id: 'roomId' }).step(rooms.Hold, { done: rooms.Held, mayStay: true }),
    ]);
  const { verdict, findings } = checkContracts([withInput(longer as never)], [recordOf(withInput(hold))]);
  expect(verdict).not.toBe('compatible');
  expect(findings).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('input of booking'), field: 'nights' }),
  );
});

test.each<[string, z.ZodType, z.ZodType]>([
  ['a text in a refinement', z.string().refine((s) => !s.includes(' ')), z.string().refine((s) => !s.includes(','))],
  ['a preprocessing', z.preprocess((x) => Number(x), z.number()), z.preprocess((x) => Number(x) * 100, z.number())],
])('a change of %s cannot be judged', (_, before, now) => {
  const release = (field: z.ZodType) => ({ commands: { Hold: hold.extend({ field }) } });
  expect(check(release(now), release(before)).findings).toContainEqual(
    expect.objectContaining({ code: 'schema-unjudged' }),
  );
});
