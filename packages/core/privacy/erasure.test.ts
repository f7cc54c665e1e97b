import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { ServedBed } from '../tenants/conformance/served-bed.ts';
import riders from './conformance/riders.ts';

jest.setTimeout(60_000);

class RidersBed extends ServedBed {
  checkout = { name: 'riders', file: path.join(import.meta.dirname, 'conformance/riders.ts') };

  async open(): Promise<void> {
    await this.openDatabase({});
    this.running = await this.database.serve(riders, this.env);
    await this.listen();
  }
}

const bed = new RidersBed('riders');
beforeAll(() => bed.open());
afterAll(() => bed.close());

const send = (line: string, body?: object) => bed.send(undefined, line, body);
const erase = (id: string, ...flags: string[]) =>
  bed.run(['personal-data erase', id, '--confirm', id, ...flags].join(' '));
const keyOf = async (id: string) => (await send(`GET /personal-data/rides/events?subject=${id}`)).key;
const says = (code: number, text: RegExp) => ({ code, text: expect.stringMatching(text) });

test('a namesake in another service stops an erasure and an export, until that is accepted', async () => {
  await send('POST /riders', { riderId: '7', name: 'Ada Lovelace' });
  await send('POST /drivers', { driverId: '7', address: 'Baker Street' });
  const stopped = says(1, /^Nothing was erased[^]*as driverId and as riderId.*--accept-namesakes/);
  expect([await bed.run('personal-data erase 7 --dry-run'), await erase('7', '--accept-open-sagas')]).toEqual([
    stopped,
    stopped,
  ]);
  expect(await bed.run('personal-data export 7')).toEqual(says(2, /--accept-namesakes/));
  expect(await send('POST /personal-data/rides/erasures', { subject: '7' })).toBe('erasure-harmful');
  expect(await keyOf('7')).toBe('live');
  expect(await erase('7', '--accept-namesakes')).toEqual(says(0, /^7 was erased/));
});

test('an open saga stops the command and the route, until it has ended', async () => {
  await send('POST /deliveries', { parcelId: 'p1', riderId: 'bob', name: 'Bob Hope' });
  expect(await erase('bob')).toEqual(says(1, /open sagas.*delivery p1.*--accept-open-sagas/));
  expect(await send('POST /personal-data/rides/erasures', { subject: 'bob' })).toBe('erasure-harmful');
  expect(await keyOf('bob')).toBe('live');
  await send('POST /parcels', { parcelId: 'p1' });
  await waitUntil('the erasure is harmless', async () => (await erase('bob')).code === 0);
  expect(await keyOf('bob')).toBe('erased');
});

test('an open saga in a service without marks stops the command and the route too', async () => {
  await send('POST /riders', { riderId: 'gil', name: 'Gil Evans' });
  await send('POST /reminders', { riderId: 'gil' });
  const request = () => send('POST /personal-data/rides/erasures', { subject: 'gil' });
  expect(await erase('gil')).toEqual(says(1, /open sagas.*reminder gil/));
  expect(await request()).toBe('erasure-harmful');
  await send('POST /notes', { riderId: 'gil', text: 'Done' });
  await waitUntil('the erasure is harmless', async () => (await request()) !== 'erasure-harmful');
  expect(await keyOf('gil')).toBe('erased');
});

test('a flag accepts an open saga, and a later request with data of the person gets 409', async () => {
  const cat = { riderId: 'cat', name: 'Cat Stevens' };
  await send('POST /deliveries', { parcelId: 'p2', ...cat });
  expect(await erase('cat', '--accept-open-sagas')).toEqual(says(0, /^cat was erased/));
  const answers = [await send('POST /riders', cat), await send('POST /deliveries', { parcelId: 'p3', ...cat })];
  expect(answers).toEqual(['person-erased', 'person-erased']);
  expect(await bed.dump('rider-cat|delivery-p3')).toEqual([]);
});

test('a copy in a service without marks is named, the key is destroyed, and each run ends with 1', async () => {
  await send('POST /riders', { riderId: 'dan', name: 'Dan Brown' });
  await send('POST /notes', { riderId: 'dan', text: 'Call Dan Brown back' });
  await waitUntil('the note is in the log', async () => JSON.stringify(await send('GET /log/notes')).includes('Brown'));
  expect(await erase('dan')).toEqual(says(1, /^dan was erased[^]*note-dan #1.*an unmarked field/));
  expect(await keyOf('dan')).toBe('erased');
  expect(await erase('dan')).toEqual(says(1, /note-dan #1.*an unmarked field/));
});

test("an export has the person's rows without the personal fields of others", async () => {
  const ride = { rideId: 'r1', riderId: 'eve', name: 'Eve Arden', driverId: 'fay', address: 'Elm Street' };
  const { after } = await send('POST /rides', ride);
  expect(await send(`GET /views/rides.trips/rows?after=${after}`)).toEqual({ items: [ride] });
  await send(`GET /views/rides.logbook/rows?after=${after}`);
  const { views } = JSON.parse((await bed.run('personal-data export eve')).text);
  const own = [{ ...ride, address: '[erased]' }];
  expect(views).toEqual({ 'rides.trips': own, 'rides.logbook': own });
});

test('the entries of a view that appends are sealed, and each is erased with its own person', async () => {
  const ride = { rideId: 'r8', riderId: 'ned', name: 'Ned Kelly', driverId: 'oz', address: 'Bush Road' };
  const other = { ...ride, rideId: 'r9', riderId: 'pam', name: 'Pam Grier' };
  const tokens = [(await send('POST /rides', ride)).after, (await send('POST /rides', other)).after];
  const list = async () => {
    const { items } = await send(`GET /views/rides.logbook/rows?driverId=oz&after=${tokens.join()}`);
    return new Set(items);
  };
  expect(await list()).toEqual(new Set([ride, other]));
  expect(await bed.dump('Ned Kelly|Bush Road')).toEqual([]);
  expect(await erase('ned')).toEqual(says(0, /^ned was erased/));
  expect((await bed.run('projections rebuild rides.logbook')).code).toBe(0);
  expect(await list()).toEqual(new Set([{ ...ride, name: '[erased]' }, other]));
});

test('a view parks the event whose value it would put under another subject, so the erasure is whole', async () => {
  await send('POST /hails', { riderId: 'hal', name: 'Hal Ashby', driverId: 'ida' });
  const listParked = async () => JSON.stringify(await send('GET /parked/drivers.view.signs.v1'));
  await waitUntil('the event is parked', async () => (await listParked()).includes('other than its subject driverId'));
  expect(JSON.stringify(await send('GET /views/drivers.signs/rows'))).not.toContain('Ashby');
  expect(await erase('hal')).toEqual(says(0, /^hal was erased/));
});

test('a row that has such a copy already is named, and the erasure ends with 1', async () => {
  // The driver's own event gives the row that an earlier release would have made of the rider's.
  const { after } = await send('POST /drivers', { driverId: 'kim', address: 'Joe Pass' });
  await send(`GET /views/drivers.signs/rows?after=${after}`);
  await send('POST /hails', { riderId: 'joe', name: 'Joe Pass', driverId: 'kim' });
  const named = /NOT erased: the view drivers.signs has a personal text under another subject in 1 row, such as kim\./;
  expect(await bed.run('personal-data erase joe --dry-run')).toEqual(says(1, named));
  expect(await erase('joe')).toEqual(says(1, named));
  expect(await keyOf('joe')).toBe('erased');
});

test('a text that two people of one row happen to share is no copy', async () => {
  const ride = { rideId: 'r2', riderId: 'lee', name: 'Park Lane', driverId: 'max', address: 'Park Lane' };
  const { after } = await send('POST /rides', ride);
  await send(`GET /views/rides.trips/rows?after=${after}`);
  expect(await erase('lee')).toEqual(says(0, /^lee was erased/));
});
