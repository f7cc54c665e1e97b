import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';
import { encode } from '@tradewind/messages/codec.ts';
import { contract, type CommandType } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { Ajv } from 'ajv';
import addFormats from 'ajv-formats';
import { z } from 'zod';
import { part } from '../../parts/custom.ts';
import { service } from '../../services/service.ts';
import { assembleSystem, system } from '../system.ts';
import { asyncApiOf } from './asyncapi.ts';
import { messageSchemasOf } from './message-schemas.ts';

const loan = z.object({ bookId: z.string() });
const section = z.object({
  at: z.tuple([z.int(), z.string()]),
  get below() {
    return z.array(section);
  },
});
const fanout = (name: string) => ({ schema: loan, exchange: { name, kind: 'fanout' as const } });
const shelves = contract('shelves', {
  commands: { Release: loan, Moved: fanout('library.moves'), Lost: fanout('library.losses') },
  events: {
    Lent: versions(loan).next(loan.extend({ days: z.int().default(14) }), (old) => ({ ...old, days: 14 })),
    Released: loan,
    Sorted2: section,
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
    'Sorted2.v1',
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

test('every reference leads into the document', () => {
  const resolve = (pointer: string) =>
    pointer
      .split('/')
      .reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], { '#': document });
  const pointers = [...JSON.stringify(document).matchAll(/"\$ref":"([^"]+)"/g)].map(([, pointer]) => pointer!);
  expect(pointers.length).toBeGreaterThan(40);
  expect(pointers.filter((pointer) => resolve(pointer) === undefined)).toEqual([]);
});

test("the document is valid by AsyncAPI's own schema", () => {
  const official = createRequire(import.meta.url)('@asyncapi/specs/schemas/3.0.0-without-$id.json') as object;
  const validate = addFormats.default(new Ajv({ meta: false, validateSchema: false, strict: false })).compile(official);
  expect([validate(document), validate.errors]).toEqual([true, null]);
  expect(validate({ ...document, servers: { kafka: { host: 'kafka' } } })).toBe(false);
  expect(validate({ ...document, id: 'not a URI' })).toBe(false);
});

test('the payload of a message accepts an event with any id and nested data, and refuses wrong data', () => {
  const ajv = addFormats.default(new Ajv({ validateSchema: false, strict: false })).addSchema(document, 'document');
  const validate = ajv.compile({ $ref: 'document#/components/messages/Sorted2.v1/payload' });
  const id = 'Straße 7: ' + 'x'.repeat(100);
  const attributes = { id: '1', source: '/tradewind/shelves2', partitionkey: id, correlationid: id, causationid: '0' };
  const event = (data: object) => ({
    ...encode(shelves.Sorted2.definition, data, { ...attributes, now: 0 }),
    subject: id,
  });
  expect(validate(event({ at: [1, 'a'], below: [{ at: [2, 'b'], below: [] }] }))).toBe(true);
  expect(validate(event({ at: [1, 'a'], below: [{ at: ['b', 2], below: [] }] }))).toBe(false);
  expect(validate({ ...event({ at: [1, 'a'], below: [] }), time: 'yesterday' })).toBe(false);
});

test('a topic names its servers with their login, and an event the key and header of its record', () => {
  expect(document).toMatchObject({
    servers: { kafka: { security: [{ $ref: '#/components/securitySchemes/scram' }] } },
    channels: { 'tradewind.fees': { servers: [{ $ref: '#/servers/kafka' }, { $ref: '#/servers/kafka-compose' }] } },
    components: { messages: { 'Lent.v1': { bindings: { kafka: { key: {} } }, headers: { properties: {} } } } },
  });
});

test('a schema describes what a consumer accepts: a field with a default may be left out', () => {
  const files = messageSchemasOf(library);
  expect(files.get('tradewind.shelves.lent.v2.json')).toMatchObject({ title: 'Lent', required: ['bookId'] });
});
