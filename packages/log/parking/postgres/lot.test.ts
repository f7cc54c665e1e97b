import { expect, test } from '@jest/globals';
import { connectTo, testDatabase } from '../../../../test/harness/database.ts';
import { recordAt, parkingLotConformance } from '../conformance/lot.conformance.ts';
import { openPostgresParkingLot } from './lot.ts';

parkingLotConformance('PostgreSQL', async () => {
  const { url, drop } = await testDatabase();
  const [lot, other] = [await openPostgresParkingLot({ url }), await openPostgresParkingLot({ url })];
  return {
    lot,
    other,
    async close() {
      await Promise.all([lot.close(), other.close()]);
      await drop();
    },
  };
});

test('a server that does not answer is an outage', async () => {
  const { url, drop } = await testDatabase();
  const lot = await openPostgresParkingLot({ url });
  await drop();
  await expect(lot.standing('g')).rejects.toMatchObject({ code: 'parking-unavailable', canRetry: true });
  await expect(lot.park('g', { record: recordAt('a', 1), key: 'a', at: 1 })).rejects.toMatchObject({
    code: 'parking-unavailable',
  });
  await lot.close();
});

test('a claim that a clock gave which was hours ahead is free', async () => {
  const { url, drop } = await testDatabase();
  const lot = await openPostgresParkingLot({ url });
  const failure = { code: 'c', reason: 'r', attempts: 1, firstAt: 1, lastAt: 1 };
  await lot.park('g', { record: recordAt('a', 1), key: 'a', failure, at: 1 });
  await lot.redrive('g');
  const claim = (holder: string) => lot.claim('g', holder, { ttlMs: 60_000, limit: 1 });
  expect([(await claim('dead')).length, (await claim('next')).length]).toEqual([1, 0]);
  const admin = await connectTo(url);
  await admin.query(`update parking.keys set held_until = held_until + interval '3 hours'`);
  await admin.end();
  expect(await claim('next')).toHaveLength(1);
  await lot.close();
  await drop();
});

test('polls do not read the dropped records again, and see each new one', async () => {
  const { url, drop } = await testDatabase();
  const lot = await openPostgresParkingLot({ url });
  const failure = { code: 'c', reason: 'r', attempts: 1, firstAt: 1, lastAt: 1 };
  for (const n of [1, 2]) {
    await lot.park('g', { record: recordAt('a', n), key: 'a', failure, at: 1 });
    await lot.drop('g', String(n), { by: 'olga', reason: 'r', at: 1 });
    const lists = [];
    for (let polls = 0; polls < 4; polls += 1) lists.push((await lot.standing('g')).dropped);
    expect(lists.map(({ length }) => length)).toEqual([n, n, n, n]);
    // A new minute may begin between two polls.
    expect(new Set(lists).size).toBeLessThanOrEqual(2);
  }
  await lot.close();
  await drop();
});
