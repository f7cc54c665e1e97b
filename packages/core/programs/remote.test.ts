import { afterEach, expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { addStandIns } from '@tradewind/run/loader/stand-ins/add.ts';
import { platformScenario } from '@tradewind/simulation/run-simulation.ts';
import { withWorkload } from '@tradewind/simulation/system/load.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { remote, z } from 'tradewind';
import { poll, waitUntil } from '../../../test/harness/wait-until.ts';
import { createService } from '../services/runtime/create-service.ts';
import { SystemMemory } from '../services/runtime/memory-ports.ts';
import { closeAdapter, openOwnPorts } from '../services/runtime/own-ports.ts';
import type { DeclaredService } from '../services/service.ts';
import { programApiOf } from '../systems/documents/program-api.ts';
import {
  bank,
  banking,
  closeAll,
  closing,
  event,
  findBrokenRules,
  hmac,
  SECRET,
  selling,
  startBank,
  whole,
} from './conformance/bank.ts';
import { openRemote } from './runtime/open.ts';

afterEach(closeAll);

async function startServices(url: string) {
  const memory = new SystemMemory();
  const settings = { BANK_PROGRAM_URL: url, BANK_PROGRAM_SECRET: SECRET };
  const start = async (declared: DeclaredService) => {
    const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
    const ports = memory.portsOf(declared, runtime);
    const adapters = await openOwnPorts(declared, settings, async (port, use) => port.open({ runtime, use } as never));
    const running = createService(declared, { ...ports, adapters }, runtime, settings);
    await running.start();
    closing.push(() => Promise.all([ports.log, ports.tasks, ...adapters.values()].map(closeAdapter)), running.stop);
    const handler = createServiceHandler(running, runtime);
    return async (path: string, sent: object, own: object = { 'x-caller': 'operator:olga;tenant=acme' }) => {
      const headers = { 'content-type': 'application/json', 'idempotency-key': random.id(), ...own };
      const { status, body } = await handler({
        method: 'POST',
        path,
        headers,
        body: Buffer.from(JSON.stringify(sent)),
      });
      return { status, text: body.toString() };
    };
  };
  /** Waits until the ledger finds nothing in flight. @returns the bank's events */
  const settle = async () => {
    const { holds } = await poll('the end of the saga', async () => {
      const result = await check(whole, memorySources(whole, memory, clock), { now: clock.now() });
      return result.inFlight === 0 ? result : undefined;
    });
    expect(holds).toBe(true);
    return memory.of('bank').store.events.flatMap(({ event }) => /bank\.(\w+)/.exec(event.type)?.[1] ?? []);
  };
  return { toBank: await start(banking), toShop: await start(selling), settle };
}

test('a command keeps its key through waits, which cost no attempt, and failures; it fits the OpenAPI document', async () => {
  const { url, calls, effects } = await startBank(
    '',
    (call) => [401, 409, 429, 503, 500, {}, { events: [event('x', {})] }][call - 1],
  );
  const { toShop, settle } = await startServices(url);
  await toShop('/sales', { orderId: 'blå' });
  expect([await settle(), effects]).toEqual([['charged'], ['charge']]);
  const traceparent = expect.stringMatching(/^00-/);
  expect(calls).toMatchObject(Array(8).fill({ id: calls[0]!.id, tenant: 'acme', subject: 'blå', traceparent }));
  const { Command, CommandAnswer } = Object(programApiOf(banking, '1')).components.schemas;
  z.fromJSONSchema(Command).parse(calls[0]);
  const fits = (data: object) =>
    z.fromJSONSchema(CommandAnswer).safeParse({ events: [event('charged', data)] }).success;
  expect([fits({ orderId: 'a', number: 1 }), fits({ orderId: 'a' })]).toEqual([true, false]);
});

test('a call that hangs, and wakes after the undo, has no effect', async () => {
  const hang = Promise.withResolvers<void>();
  const { url, calls, effects } = await startBank('', (call) => (call === 1 ? hang.promise : undefined));
  const { toShop, settle } = await startServices(url);
  await toShop('/sales', { orderId: 'a' });
  await waitUntil('the first call', () => calls.length > 0);
  await toShop('/sales/a/cancel', {});
  expect(await settle()).toEqual(['charged', 'refunded']);
  hang.resolve();
  await clock.sleep(10);
  expect([effects, calls.at(-1)!.undoes]).toEqual([['charge', 'refund'], calls[0]!.id]);
});

test("an answer in Go's spelling is read, and one that cannot be read is undone all the same", async () => {
  const charged = (Number: unknown) => ({
    Events: [{ Type: 'tradewind.bank.charged.v1', Data: { OrderID: 'a', Number } }],
    Refusal: { Code: '', Detail: '' },
  });
  const { url, calls } = await startBank('', (call) => (call > 3 ? undefined : charged(call === 1 ? 1 : 'two')));
  const { toShop, settle } = await startServices(url);
  await toShop('/sales', { orderId: 'a' });
  expect(await settle()).toEqual(['charged']);
  await toShop('/sales', { orderId: 'b' });
  await waitUntil('the unreadable answer', () => calls.length > 1);
  await toShop('/sales/b/cancel', {});
  expect([await settle(), calls.at(-1)!.undoes]).toEqual([['charged', 'refunded'], calls[1]!.id]);
});

test("commands that always get 502 fail with the program's reason, and keep no other from it", async () => {
  const { url } = await startBank('', (call) => (call <= 60 ? 502 : undefined));
  const runtime = { clock, random, logger: pino({ level: 'silent' }), metrics: new Registry() };
  const client = await openRemote(
    bank,
    banking.remote!.program,
    { BANK_PROGRAM_URL: url, BANK_PROGRAM_SECRET: SECRET },
    runtime,
  );
  closing.push(client.close!);
  const charge = (key: string) =>
    client.perform(
      { command: bank.Charge, data: { orderId: key }, key, correlationid: key },
      new AbortController().signal,
    );
  for (let n = 0; n < 60; n += 1)
    await expect(charge('bad')).rejects.toThrow(/with 502: \{"detail":"no wäy","trace":"x{272}…$/);
  expect(await charge('good')).toMatchObject([{ type: 'Charged' }]);
});

test('a refusal rejects the step, which is then not undone', async () => {
  const { url, calls } = await startBank('', () => ({ refusal: { code: 'no-money' }, events: null }));
  const { toShop, settle } = await startServices(url);
  await toShop('/sales', { orderId: 'a' });
  expect([await settle(), calls.length]).toEqual([[], 1]);
});

test('a program answers questions, and publishes a signed and valid event once', async () => {
  const { toBank, settle } = await startServices((await startBank()).url);
  expect(
    (await toBank('/questions/bank.Whose', { question: { orderId: 'a' } }, { 'x-caller': 'service:shop;tenant=acme' }))
      .text,
  ).toContain('"acme"');
  const disputed = { id: '1', tenant: 'acme', ...event('disputed', { orderId: 'a' }) };
  const publish = (change = {}, signature = hmac(JSON.stringify({ ...disputed, ...change }))) =>
    toBank('/programs/bank/events', { ...disputed, ...change }, { 'tradewind-signature': signature });
  expect((await publish({ id: '2' }, hmac('other'))).text).toContain('webhook-unverified');
  for (const change of [{ tenant: null }, { data: {} }, { type: 'tradewind.bank.charge.v1' }, { id: '' }])
    expect((await publish(change)).text).toContain('request-invalid');
  expect([await publish(), await publish()]).toMatchObject([{ status: 200 }, { text: '{"outcome":"repeated"}' }]);
  expect(await settle()).toEqual(['disputed']);
});

test("in a simulation, a visit publishes the program's own events", async () => {
  const patient = { ...whole, services: [selling, remote(bank, { key: 'orderId', tenants: true })] };
  const scenario = platformScenario(await withWorkload(await addStandIns(patient, { withoutPrograms: true })));
  const { breaches, seen, counts } = await scenario.run(scenario.createPlan(1));
  expect([breaches, seen!['bank.Disputed']]).toEqual([[], counts['visits']]);
});

test('the check finds no broken rule in a sound program', async () => {
  expect(await findBrokenRules('')).toEqual([]);
});
