import { expect, test } from '@jest/globals';
import { contract, type CommandType } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { z } from 'zod';
import { part } from '../parts/custom.ts';
import { service } from '../service.ts';
import { assembleSystem, system } from '../system.ts';
import { asyncApiOf } from './asyncapi.ts';
import { messageSchemasOf } from './message-schemas.ts';

const loan = z.object({ bookId: z.string() });
const fanout = (name: string) => ({ schema: loan, exchange: { name, kind: 'fanout' as const } });
const shelves = contract('shelves', {
  commands: { Release: loan, Moved: fanout('library.moves'), Lost: fanout('library.losses') },
  events: {
    Lent: versions(loan).next(loan.extend({ days: z.int().default(14) }), (old) => ({ ...old, days: 14 })),
    Released: loan,
  },
});
const fees = contract('fees', {
  commands: {
    Release: loan,
    Remind: {
      schema: loan,
      exchange: { name: 'library.reminders', kind: 'topic' },
      routingKey: { template: 'due.{branch}', parameters: { branch: { description: 'Where the book belongs.' } } },
    },
  },
  events: { Released: loan },
});
const create = () => ({});
const queue = (name: string, command: CommandType) => ({ name, command, patterns: ['due.*'] });
const services = [
  service(shelves, [part({ handles: [shelves.Release], sends: [shelves.Moved, shelves.Lost], create })]),
  service(fees, [part({ handles: [fees.Release, shelves.Lost], queues: [queue('fees.due', fees.Remind)], create })]),
  service(contract('desk'), [
    part({ store: true, sends: [shelves.Release, fees.Release, fees.Remind], reads: [shelves.Lent], create }),
  ]),
];
const library = assembleSystem(system('library', { services }), services);

interface Reference {
  $ref: string;
}
const document = asyncApiOf(library, { version: '1.0.0' }) as {
  channels: Record<string, { messages: Record<string, Reference> }>;
  operations: Record<string, { action: string; summary: string; channel: Reference }>;
  components: { messages: Record<string, { name: string }> };
};

test('each operation says who sends to or receives from which topic, queue or exchange', () => {
  const operations = Object.entries(document.operations).map(
    ([id, each]) => `${id} ${each.action} ${each.channel.$ref}`,
  );
  expect(operations.map((line) => line.replace('#/channels/', '')).sort()).toEqual([
    'desk.notifies send library.reminders',
    'desk.reads.shelves receive tradewind.shelves',
    'desk.sends.fees.Release send fees.release',
    'desk.sends.shelves.Release send shelves.release',
    'fees.handles.Lost receive library.losses',
    'fees.handles.Release receive fees.release',
    'fees.handles.Remind receive library.reminders',
    'fees.publishes send tradewind.fees',
    'shelves.broadcasts.library.losses send library.losses',
    'shelves.broadcasts.library.moves send library.moves',
    'shelves.handles.Release receive shelves.release',
    'shelves.publishes send tradewind.shelves',
  ]);
  expect(document.operations['desk.reads.shelves']?.summary).toBe('Reads Lent, and skips the rest.');
});

test('a topic carries every version of its events, and messages of one name are told apart by their service', () => {
  expect(Object.keys(document.channels['tradewind.shelves']!.messages)).toEqual([
    'Lent.v1',
    'Lent.v2',
    'shelves.Released.v1',
  ]);
  expect(document.components.messages['fees.Released.v1']?.name).toBe('tradewind.fees.released.v1');
  expect(document.channels['tradewind.desk']).toBeUndefined();
});

test('an exchange has the routing key of its command as its address, and names the queues that are bound to it', () => {
  expect(document.channels['library.reminders']).toMatchObject({
    address: 'due.{branch}',
    parameters: { branch: { description: 'Where the book belongs.' } },
    description: expect.stringContaining('the queue fees.due takes due.*'),
  });
  expect(document.channels['library.moves']).toMatchObject({ address: null });
});

test('every reference leads into the document or to a schema file', () => {
  const files = messageSchemasOf(library);
  const resolve = (pointer: string) =>
    pointer.startsWith('./schemas/')
      ? files.get(pointer.slice('./schemas/'.length))
      : pointer
          .split('/')
          .slice(1)
          .reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], document);
  const pointers = [...JSON.stringify(document).matchAll(/"\$ref":"([^"]+)"/g)].map(([, pointer]) => pointer!);
  expect(pointers.length).toBeGreaterThan(40);
  expect(pointers.filter((pointer) => resolve(pointer) === undefined)).toEqual([]);
});

test('a schema describes what a consumer accepts: a field with a default may be left out', () => {
  const files = messageSchemasOf(library);
  expect(files.get('tradewind.shelves.lent.v2.json')).toMatchObject({ title: 'Lent', required: ['bookId'] });
});
