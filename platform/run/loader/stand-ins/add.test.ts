import { expect, test } from '@jest/globals';
import { part } from '@tradewind/core/parts/custom.ts';
import { ask } from '@tradewind/core/questions/ask.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service, warningsIn } from '@tradewind/core/services/service.ts';
import { standIn } from '@tradewind/core/systems/stand-in.ts';
import { assembleSystem, system, type SystemDefinition } from '@tradewind/core/systems/system.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { addStandIns } from './add.ts';

const order = z.object({ orderId: z.string() });
const bank = contract('bank', {
  commands: {
    Pay: order.extend({ note: z.string().optional(), cents: z.int().default(1), tax: z.int() }),
    Close: order,
  },
  events: {
    Paid: order.extend({ note: z.string(), cents: z.int(), code: z.string(), tax: z.string() }),
    Closed: order,
  },
  questions: { Rate: { question: order, answer: z.int() } },
});
const desk = contract('desk');
const services = [
  service(desk, [
    saga(desk, 'sale', { input: order, id: 'orderId' }).step(bank.Pay, {
      done: bank.Paid,
      data: (input) => ({ ...input, cents: 2, tax: 0 }),
      mayStay: true,
    }),
    ask(bank.Rate),
    part({ reads: [bank.Closed], create: () => ({}) }),
  ]),
];
const Paid = () => ({ note: '', code: '', tax: '' });
const whole = standIn(bank, { Paid, Rate: () => 1 });

const load = (...standIns: NonNullable<SystemDefinition['standIns']>) => addStandIns(declare(...standIns));

function declare(...standIns: NonNullable<SystemDefinition['standIns']>) {
  const declared = system('shop', { services, external: [bank], standIns });
  return { ...assembleSystem(declared, services), file: import.meta.filename, serviceFiles: new Map() };
}

test('a derived stand-in handles only what it is sent, and warns of the events that it never publishes', async () => {
  const {
    services: [derived],
    external,
    stoodInFor,
  } = await load(whole);
  expect([external, stoodInFor, derived!.needs.handles]).toEqual([[], ['bank'], [bank.Pay]]);
  expect(warningsIn(derived!)).toEqual([expect.stringContaining('never publishes Closed:')]);
});

test('an old release takes the stand-in of the new one, and an abandoned service can have one', async () => {
  expect(await addStandIns({ ...declare(), abandoned: ['bank'] }, { newer: declare(whole) })).toMatchObject({
    stoodInFor: ['bank'],
  });
});

test.each([
  [
    'cannot take note, code, tax from bank.Pay for the event Paid: give the system standIns: [standIn(bank, { Paid:',
    () => load(),
  ],
  ['cannot answer the question Rate', () => load(standIn(bank, { Paid }))],
  ['names Pay, which is neither an event nor a question', async () => standIn(bank, { Pay: Paid } as object)],
  ['has two stand-ins for bank', () => load(whole, whole)],
  ['a stand-in for desk, which it does not list as external', () => load(whole, ...services)],
  ['may list only standIn(…)', () => load(bank as never)],
  ['there is no file', () => load('./absent.ts')],
])('refuses: %s', async (text, run) => {
  await expect(run()).rejects.toThrow(text);
});
