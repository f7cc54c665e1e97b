import { renamed } from '@tradewind/messages/renamed.ts';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { z } from 'zod';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { get } from '../../http/route.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import type { View } from '../declared-view.ts';
import type { ViewStore } from '../store/port.ts';
import { view } from '../view.ts';
import { Catalogues } from '../rebuild/catalogues.ts';

const sale = z.object({ buyer: z.string(), cents: z.int(), tax: z.int() });
const till = contract('till', { events: { Sold: sale, Voided: sale } });
const row = z.object({ owed: z.int() });
type Handler = (before: z.output<typeof row> | undefined, data: z.output<typeof sale>) => z.output<typeof row>;
const net: Handler = (before, { cents }) => ({ owed: (before?.owed ?? 0) + cents });
const gross: Handler = (before, { cents, tax }) => ({ owed: (before?.owed ?? 0) + cents + tax });
const nothing: Handler = () => ({ owed: 0 });
const debts = (Sold: Handler, more: { version?: number; revision?: number } = {}) =>
  view('debts', { from: [till], row, key: 'buyer', on: { Sold }, ...more });

let clock: VirtualClock;
let bed: ViewTestBed;
beforeEach(async () => {
  clock = new VirtualClock();
  bed = new ViewTestBed(clock);
  await bed.emit('ada', till.Sold, { buyer: 'ada', cents: 100, tax: 20 });
  await owedUnder(debts(net));
});
afterEach(() => bed.stop());

/** Starts a release, reads its row, and stops it. */
async function owedUnder(declared: View<{ owed: number }>): Promise<unknown> {
  const pod = await bed.start([get('/debts/{id}', declared)]);
  await clock.sleep(3_000);
  const { body } = await pod.get('/debts/ada');
  await pod.stop();
  return body['owed'];
}

test('a changed handler is refused at the line of its view, until the version is raised', async () => {
  await expect(owedUnder(debts(gross))).rejects.toMatchObject({
    code: 'declaration-invalid',
    message: expect.stringMatching(/debts .* its handler for till.Sold has changed.* version: 2 .* revision: 1 /),
    cause: { stack: expect.stringContaining('changed-code.test.ts') },
  });
  expect(await owedUnder(debts(gross, { version: 2 }))).toBe(120);
  expect(await owedUnder(debts(net))).toBe(100);
});

test('a revision accepts one change, keeps the rows, and can be rolled back', async () => {
  expect(await owedUnder(debts(gross, { revision: 1 }))).toBe(100);
  await expect(owedUnder(debts(nothing, { revision: 1 }))).rejects.toThrow('revision: 2');
  await expect(owedUnder(debts(nothing))).rejects.toThrow('revision: 2');
  expect([await owedUnder(debts(net)), await owedUnder(debts(gross, { revision: 1 }))]).toEqual([100, 100]);
});

test('another key, and a handler for an event that may have a past, are changes too', async () => {
  const keyed = view('debts', { from: [till], row, key: ({ buyer }) => buyer.trim(), on: { Sold: net } });
  await expect(owedUnder(keyed)).rejects.toThrow('its key has changed');
  const voiding = view('debts', { from: [till], row, key: 'buyer', on: { Sold: net, Voided: nothing } });
  await expect(owedUnder(voiding)).rejects.toThrow('its handler for till.Voided is new');
});

test('a new upcaster is a change, unless it only adds a field that the view does not name', async () => {
  const noted = sale.extend({ note: z.string() });
  const through = (upcast: (old: z.output<typeof sale>) => z.output<typeof noted>) => {
    const from = [contract('till', { events: { Sold: versions(sale).next(noted, upcast) } })];
    return owedUnder(view('debts', { from, row, key: 'buyer', on: { Sold: net } }));
  };
  expect(await through((old) => ({ ...old, note: '' }))).toBe(100);
  await expect(through((old) => ({ ...old, note: '', cents: 100 * old.cents }))).rejects.toThrow(
    'the upcaster to version 2 of till.Sold is new',
  );
});

test('a renamed field is a change only for a view that names it', async () => {
  const through = (Sold: unknown) => {
    const from = [contract('till', { events: { Sold: Sold as typeof sale } })];
    return owedUnder(view('debts', { from, row, key: 'buyer', on: { Sold: net } }));
  };
  expect(await through(renamed(sale.omit({ tax: true }).extend({ vat: z.int() }), { vat: 'tax' }))).toBe(100);
  await expect(through(renamed(sale, { cents: 'tax', tax: 'cents' }))).rejects.toThrow('the upcaster to version 2');
});

test('`start` builds a changed view again, also when the change is taken back', async () => {
  bed.isLaptop = true;
  expect([await owedUnder(debts(gross)), await owedUnder(debts(gross)), await owedUnder(debts(net))]).toEqual([
    120, 120, 100,
  ]);
  expect(bed.warnings).toEqual([1, 2].map(() => expect.stringContaining('the view debts is built again')));
});

test('rows whose code was never noted are kept, and are guarded from then on', async () => {
  const stores: ViewStore[] = [];
  await (await bed.start([debts(net)], (store) => (stores.push(store), store))).stop();
  for (const store of stores) await new Catalogues(store, debts(net)).change((is) => ({ ...is, code: undefined }));
  expect(await owedUnder(debts(gross))).toBe(100);
  await expect(owedUnder(debts(nothing))).rejects.toThrow('has changed');
});
