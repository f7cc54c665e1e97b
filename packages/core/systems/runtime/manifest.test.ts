import { expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { z } from 'zod';
import { aggregate } from '../../aggregates/aggregate.ts';
import { get } from '../../http/route.ts';
import { part } from '../../parts/custom.ts';
import { port } from '../../parts/port.ts';
import { post } from '../../routes/post.ts';
import { service, type DeclaredService } from '../../services/service.ts';
import { worker } from '../../workers/worker.ts';
import { assembleSystem, system } from '../system.ts';
import { manifestOf } from './manifest.ts';

const named = z.object({ id: z.string() });
const lamps = contract('lamps', { commands: { SwitchOn: named }, events: { Lit: named } });
const rooms = contract('rooms', { events: { Entered: named } });
const lampOf = (name: string) =>
  aggregate(lamps, name, { id: 'id', initial: {}, decide: { SwitchOn: lamps.Lit }, evolve: {} });
const lamp = lampOf('lamp');
const lampService = service(lamps, [
  lamp,
  post('/lamps/{id}/on', lamps.SwitchOn),
  get('/lamps/{id}', lamp, { roles: [], shared: true, shows: 'all' }),
]);
const nothing = () => ({});
const roomService = (needs: Omit<Parameters<typeof part>[0], 'create'>) =>
  service(rooms, [part({ ...needs, create: nothing })]);
const manifest = (...services: DeclaredService[]) => manifestOf(assembleSystem(system('home', { services }), services));

test('topics, queues, databases, rights, routes and the order of the start derive from the parts', () => {
  const meter = port('meter', { database: 'own', people: 'none', open: nothing, simulate: nothing });
  const needs = { uses: [meter], sends: [lamps.SwitchOn], reads: [lamps.Lit], groups: [{ name: 'rooms.light' }] };
  expect(manifest(roomService(needs), lampService)).toMatchObject({
    services: [
      { name: 'lamps', queues: ['lamps.switch-on'], tasks: { binds: ['tradewind.commands'], publishes: [] } },
      {
        name: 'rooms',
        databases: { DATABASE_URL: 'rooms', METER_DATABASE_URL: 'meter' },
        log: { writes: ['tradewind.rooms'], reads: ['tradewind.lamps'], groups: ['rooms.'] },
        tasks: { queues: 'rooms.', binds: [], publishes: ['tradewind.commands'] },
      },
    ],
    routes: [
      { method: 'GET', path: '/aggregates/lamps.lamp/{id}', service: 'lamps' },
      { method: 'POST', path: '/lamps/{id}/on', service: 'lamps', idempotent: true },
      { method: 'GET', path: '/lamps/{id}', service: 'lamps', tokenOptional: true },
      { method: 'GET', path: '/log/lamps', service: 'lamps' },
      { method: 'GET', path: '/dead-letters/lamps/command', service: 'lamps' },
      { method: 'GET', path: '/dead-letters/lamps/archive', service: 'lamps' },
      { method: 'POST', path: '/dead-letters/lamps/archive', service: 'lamps' },
      { method: 'GET', path: '/log/rooms', service: 'rooms' },
    ],
  });
});

const switching = worker(lamps.SwitchOn, { run: lamps.Lit });
const emptyAggregate = (name: string) => aggregate(lamps, name, { id: 'id', initial: {}, decide: {}, evolve: {} });

test.each<[string, () => unknown]>([
  ['nobody handles the command lamps.SwitchOn', () => service(lamps, [part({ create: nothing })])],
  ['lamps.SwitchOn has two handlers', () => service(lamps, [lamp, switching])],
  ['a command of another service', () => roomService({ handles: [lamps.SwitchOn] })],
  ['lamp and lamp-shade of lamps would share streams', () => service(lamps, [lamp, emptyAggregate('lamp-shade')])],
  ['rooms sends lamps.SwitchOn, which nobody handles', () => manifest(roomService({ sends: [lamps.SwitchOn] }))],
  ['rooms reads lamps.Lit, which nobody publishes', () => manifest(roomService({ reads: [lamps.Lit] }))],
  [
    'which lamps cannot send',
    () => manifest(lampService, roomService({ awaits: [{ command: lamps.SwitchOn, answer: rooms.Entered }] })),
  ],
  ['rooms calls lamps, which is not in the system', () => manifest(roomService({ calls: [{ service: 'lamps' }] }))],
  ['two services that are called lamps', () => manifest(lampService, lampService)],
  [
    'GET /lamps/{name} is declared twice',
    () => manifest(service(lamps, [lamp, get('/lamps/{id}', lamp), get('/lamps/{name}', lamp)])),
  ],
  ['which the platform needs for itself', () => manifest(service(lamps, [lamp, get('/docs/{id}', lamp)]))],
  [
    'which no aggregate of its service decides',
    () => manifest(service(lamps, [switching, post('/on', lamps.SwitchOn)])),
  ],
  ['names lampId, which is not a field', () => manifest(service(lamps, [lamp, post('/on/{lampId}', lamps.SwitchOn)]))],
  [
    'has the owner user, which is not a field of a lamp',
    () => get('/lamps/{id}', lamp, { owner: 'user', shows: 'all' }),
  ],
  ['"/lamps/:id" is not a valid path', () => get('/lamps/:id', lamp)],
  ['"Lamps" cannot name a service', () => contract('Lamps')],
  ['"lit" cannot name a message', () => contract('lamps', { events: { lit: named } })],
  [
    'version 2 of lamps.Lit needs an upcaster',
    // @ts-expect-error A version needs an upcaster.
    () => contract('lamps', { events: { Lit: versions(named).next(named) } }),
  ],
  ['lamps.Lit must be JSON', () => contract('lamps', { events: { Lit: z.object({ at: z.date() }) } })],
])('what cannot work is refused in one line: %s', (fault, declare) => {
  expect(declare).toThrow(fault);
});

test('a service may use one that is deployed from elsewhere, if the system lists its contract', () => {
  const services = [roomService({ sends: [lamps.SwitchOn], reads: [lamps.Lit], groups: [{ name: 'rooms.light' }] })];
  const assemble = (...external: (typeof lamps | typeof rooms)[]) =>
    assembleSystem(system('home', { services, external }), services);
  expect(manifestOf(assemble(lamps)).services).toMatchObject([{ name: 'rooms', log: { reads: ['tradewind.lamps'] } }]);
  expect(() => assemble()).toThrow('or its contract to external');
  expect(() => assemble(lamps, rooms)).toThrow('home has the service rooms, and lists it as external too');
});
