import path from 'node:path';
import { expect, test } from '@jest/globals';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { contract, service, system, view, z } from 'tradewind';
import declared, { rentals } from '../../../test/systems/lockers/system.ts';
import { releaseRecordOf } from '../evolution/release-record.ts';
import { judgeRollback } from '../evolution/rollback/rollback.ts';

const load = () => loadSystem(path.join(import.meta.dirname, '../../../test/systems/lockers/system.ts'));

async function assembleWith(options: object, ofService: object = { retention: '90d' }) {
  const list = view('list', {
    from: [rentals],
    row: z.object({}),
    key: 'rentalId',
    on: { Charged: () => ({}) },
    ...options,
  });
  return assembleSystem(declared, [...(await load()).services, service(contract('desk'), [list], ofService)]);
}

test.each([
  [{}, "the view list reads rentals.Charged, which expires with 'rentals.rental' or 'rentals.fine'"],
  [{ expiresWith: 'lockers.locker', key: 'lockerId' }, "which expires with 'rentals.rental'"],
  [{ expiresWith: 'rental' }, "must name a saga or an aggregate as 'SERVICE.NAME'"],
  [{ expiresWith: 'rentals.rentel' }, 'expires with rentals.rentel, which never expires'],
  [{ expiresWith: 'rentels.rental' }, 'expires with rentels.rental, which never expires'],
  [{ expiresWith: 'rentals.rental', key: 'lockerId' }, 'has the key lockerId, so it cannot expire with rentals.rental'],
  [{ expireWith: 'rentals.rental' }, 'did you mean expiresWith?'],
])('a view of expiring events with %j is refused', async (options, says) => {
  await expect(assembleWith(options)).rejects.toThrow(says);
});

test.each([
  [{}, 'lockers and its service desk differ in the option retention'],
  [{ retention: '90 days' }, 'the retention of desk is "90 days"'],
  [{ retention: '90ms' }, 'write days, such as 90d'],
])('a service with %j is refused', async (options, says) => {
  await expect(assembleWith({ expiresWith: 'never' }, options)).rejects.toThrow(says);
});

test.each([
  [{ expiresWith: 'rentals.rental' }, 'rentals.fine'],
  [{ expiresWith: ['rentals.rental', 'rentals.fine'] }, undefined],
  [{ expiresWith: 'rentals.fine', on: { Confirmed: () => ({}) } }, 'rentals.rental'],
  [{ expiresWith: ['rentals.rental', 'rentals.fine'], key: () => 'all' }, 'rentals.rental'],
  [{ expiresWith: ['rentals.rental', 'rentals.fine'], key: (data: { rentalId: string }) => data.rentalId }, undefined],
  [{ expiresWith: 'never' }, undefined],
])('a view with %j is warned that it outlives the events of: %s', async (options, kind) => {
  const { warnings } = await assembleWith(options);
  expect(warnings).toEqual(kind ? [expect.stringContaining(`expires with '${kind}' while its key stays`)] : []);
});

test('a retention of three minutes, which may have meant months, gets a warning', () => {
  expect(system('brief', { services: ['./a.ts'], retention: '3m' }).warnings).toEqual([
    expect.stringContaining('suits only a test'),
  ]);
});

test('switching retention on closes the way back, and changing its period does not', async () => {
  const { services } = await load();
  const verdictAfter = (retention: '3650d' | undefined) =>
    judgeRollback(services, {
      current: services.map(releaseRecordOf),
      recorded: services.map((each) => releaseRecordOf({ ...each, retention })),
    }).verdict;
  expect([verdictAfter(undefined), verdictAfter('3650d')]).toEqual(['closes', 'open']);
});
