import { expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { defineRoute } from '@tradewind/chassis/http/route.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { accessOf, taskTopologyOf } from '../services/access.ts';
import { createService } from '../services/runtime/create-service.ts';
import { SystemMemory } from '../services/runtime/memory-ports.ts';
import { service, type ServiceOptions } from '../services/service.ts';
import { part } from './custom.ts';

const reminders = { name: 'library.reminders', kind: 'topic' as const };
const fees = contract('fees', { commands: { Remind: { schema: z.object({}), exchange: reminders } } });
const withQueue = (name: string) =>
  service(fees, [
    part({ queues: [{ name, command: fees.Remind, patterns: ['due.*', 'late.*'] }], create: () => ({}) }),
  ]);

test('a queue that a part names is bound by each pattern, and its service may bind to that exchange', () => {
  const declared = withQueue('fees.due');
  expect(taskTopologyOf(declared)).toEqual({
    exchanges: [reminders],
    queues: [{ name: 'fees.due' }],
    bindings: ['due.*', 'late.*'].map((pattern) => ({ exchange: reminders.name, queue: 'fees.due', pattern })),
  });
  expect(accessOf(declared).tasks).toEqual({ queues: 'fees.', binds: [reminders.name], publishes: [] });
});

test('a queue that its service would have no right to is refused', () => {
  expect(() => withQueue('desk.due')).toThrow('the queue desk.due of fees must start with "fees."');
});

test.each<[ServiceOptions, string | undefined]>([
  [{ correlatedBy: 'loanId' }, 'l-7'],
  [{}, undefined],
])('a service with the options %j logs a request with the correlation id %s', async (options, logged) => {
  const failing = defineRoute({
    method: 'GET',
    path: '/loans/{loanId}',
    operationId: 'getLoan',
    summary: '',
    tag: 'loans',
    audience: 'public',
    roles: [],
    shared: true,
    responses: {},
    problems: [],
    handle: () => Promise.reject(new Error('a bug')),
  });
  const declared = service(contract('desk'), [part({ create: () => ({ routes: [failing] }) })], options);
  const lines: { correlation_id?: string }[] = [];
  const logger = pino({}, { write: (line) => void lines.push(JSON.parse(line) as object) });
  const runtime = { clock: new VirtualClock(), random: seededRandom(1), logger, metrics: new Registry() };
  const handler = createServiceHandler(
    createService(declared, new SystemMemory().portsOf(declared, runtime), runtime),
    runtime,
  );
  await handler({ method: 'GET', path: '/loans/l-7', headers: {}, body: Buffer.from('') });
  expect([...new Set(lines.map((line) => line.correlation_id))]).toEqual([logged]);
});
