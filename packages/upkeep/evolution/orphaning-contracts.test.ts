import { describe, expect, test } from '@jest/globals';
import { source } from '@tradewind/core/sources/source.ts';
import { aggregate, contract, id, service, versions, view, z } from 'tradewind';
import { depot, rental, type DepotRelease } from '../../../test/systems/sample-depot.ts';
import { checkContracts } from './check.ts';
import { DOUBTFUL, HARMFUL, HARMFUL_BY_RECORD, HARMLESS } from './conformance/orphaning-changes.ts';
import { recordOf, serviceRecord } from './record.ts';

const recorded = depot().services.map((each) => serviceRecord.parse(JSON.parse(JSON.stringify(recordOf(each)))));
const check = (change: DepotRelease, records = recorded) => checkContracts(depot(change).services, records);

test.each([...HARMFUL, ...HARMFUL_BY_RECORD, ...DOUBTFUL])('%s is a break, with its cure', (_, change, code, cure) => {
  const { verdict, findings } = check(change);
  expect(verdict).toBe('breaking');
  expect(findings).toContainEqual(expect.objectContaining({ code, cure: expect.stringContaining(cure) }));
});

test.each(HARMLESS)('%s is compatible', (_, change) => {
  expect(check(change).verdict).toBe('compatible');
});

test('parts and messages that are gone pass once they are abandoned', () => {
  expect(check({ aggregate: null }).verdict).toBe('breaking');
  const abandoned = ['tool', 'rental', 'till', 'Lend', 'Lent', 'Bill', 'Billed', 'Pay'];
  expect(check({ aggregate: null, abandoned }).verdict).toBe('compatible');
});

test('a renamed service is one break, in a system and in its own file, unless its data is given up', () => {
  const { services } = depot({ service: 'yard' });
  const breaks = (removed?: string[], abandoned?: string[]) =>
    checkContracts(services, recorded, { removed, abandoned }).findings.filter(({ level }) => level === 'break');
  const renamed = [{ code: 'service-renamed', cure: expect.stringContaining("keep contract('depot', …)") }];
  expect(breaks(['depot'])).toMatchObject(renamed);
  expect(breaks()).toMatchObject(renamed);
  expect(breaks(['depot'], ['depot'])).toEqual([]);
});

test('a renamed source is a break, unless it keeps its stored name', () => {
  const own = contract('depot', { events: { Lent: rental } });
  const reading = (name: string, formerly?: string) =>
    service(own, [
      source(own, name, { topic: 'loans', record: rental, id: String, handle: own.Lent, key: 'rentalId', formerly }),
    ]);
  const before = [recordOf(reading('loans'))];
  expect(checkContracts([reading('rentals')], before).findings).toMatchObject([
    { code: 'part-renamed', message: 'depot.loans' },
  ]);
  expect(checkContracts([reading('rentals', 'loans')], before).findings).toEqual([]);
});

describe('a record of 0.3.0', () => {
  const old = recorded.map(({ format, service: name, messages }) => ({ format, service: name, messages }));

  test('passes, with a note that it lacks the parts', () => {
    expect(check({}, old)).toMatchObject({ verdict: 'compatible', findings: [{ code: 'parts-unrecorded' }] });
  });

  test('still shows a renamed saga', () => {
    expect(check({ saga: 'hire' }, old).findings[0]).toMatchObject({ code: 'part-renamed', message: 'depot.rental' });
  });
});

describe('an aggregate', () => {
  const rules = { initial: 0, evolve: {} };

  test('may take its id from a field that a new version has renamed', () => {
    const before = contract('depot', { commands: { Lend: rental } });
    const renamed = versions(rental).next(z.object({ deviceId: id }), ({ toolId }) => ({ deviceId: toolId }));
    const after = contract('depot', { commands: { Lend: renamed } });
    const record = recordOf(
      service(before, [aggregate(before, 'tool', { ...rules, id: 'toolId', decide: { Lend: () => [] } })]),
    );
    const now = service(after, [aggregate(after, 'tool', { ...rules, id: 'deviceId', decide: { Lend: () => [] } })]);
    expect(checkContracts([now], [record]).verdict).toBe('compatible');
  });

  test('cannot hand an event on to another, which would not find those that are stored', () => {
    const own = contract('depot', { commands: { Lend: rental }, events: { Lent: rental } });
    const lends = (name: string) =>
      aggregate(own, name, {
        id: 'toolId',
        initial: 0,
        decide: { Lend: (data) => own.Lent(data) },
        evolve: { Lent: () => 1 },
      });
    const idle = aggregate(own, 'tool', { ...rules, id: 'toolId', decide: {} });
    const { findings } = checkContracts(
      [service(own, [idle, lends('loan')])],
      [recordOf(service(own, [lends('tool')]))],
    );
    expect(findings).toMatchObject([{ level: 'break', code: 'event-moved', message: 'depot.tool' }]);
  });
});

test('a retired event needs no part that publishes it', () => {
  const own = contract('depot', { events: { Lent: { schema: rental, retired: true } } });
  const none = aggregate(own, 'tool', { id: 'toolId' as never, initial: 0, decide: {}, evolve: { Lent: () => 1 } });
  expect(service(own, [none]).name).toBe('depot');
});

test.each<[string, () => unknown]>([
  ['would share streams', () => depot({ aggregate: ['device', 'rental'] })],
  ['two messages that are called', () => depot({ lent: ['Issued', 'Paid'] })],
  ['cannot name what the saga hire was formerly', () => depot({ saga: ['hire', 'Rental'] })],
  ['still uses the data of that name', () => depot({ lent: ['Issued', 'Lent'], abandoned: ['Lent'] })],
  ['still uses the data of that name', () => depot({ abandonedServices: ['depot'] })],
  ['a service cannot be renamed', () => contract('yard', { formerly: 'depot' } as object)],
  [
    'would have the data of the view old',
    () => {
      const from = [contract('depot', { events: { Lent: rental } })];
      const lists = (name: string) =>
        view(name, { formerly: 'old', from, row: rental, key: 'toolId', on: { Lent: (_, lent) => lent } });
      return service(contract('reports'), [lists('one'), lists('other')]);
    },
  ],
])('a declaration is refused: %s', (fault, declare) => {
  expect(declare).toThrow(fault);
});
