import { expect } from '@jest/globals';
import type { Session } from '../session.ts';
import { expectProblem } from '../shop.ts';
import { client as earlier } from './0.4.0.ts';
import type { MarinaClient } from './marina.ts';

type Page = { items: { berth: string | null; cents: number }[] };

const register = (warden: Session, boatId: string, callSign: string) =>
  warden.post('/boats', { body: { boatId, callSign } });

async function expectTakings(warden: Session, berth: string, cents: number): Promise<void> {
  const path = `/takings?berth=${berth}`;
  const { body } = await warden.poll<Page>(path, ({ items }) => items.some((row) => row.cents >= cents));
  expect(body.items).toEqual([{ berth, cents }]);
  const csv = await warden.get<string>(`${path}&format=csv`);
  expect(csv.body).toBe(`"berth","cents"\r\n"${berth}",${cents}\r\n`);
}

/** Waits for the lines of a berth. A line that has outlived its invoice has no berth, and counts for each. */
async function expectLines(warden: Session, berth: string, expected: object[]): Promise<void> {
  const own = ({ items }: Page) => items.filter((line) => (line.berth ?? berth) === berth);
  const { body } = await warden.poll<Page>('/lines', (page) => own(page).length === expected.length);
  expect(own(body)).toMatchObject(expected);
}

export const client: MarinaClient = {
  lists: [...earlier.lists, '/takings', '/lines'],
  claimsIn: 'office',

  async begin(marina, id) {
    const { north, south } = marina;
    await earlier.begin(marina, id);
    await expectTakings(north, id, 100);
    await expectTakings(south, id, 7);

    expect(await north.post('/bills', { body: { berthId: id, item: 'water' } })).toMatchObject({ status: 202 });
    await expectLines(north, id, [{ item: 'water', cents: 300 }]);
    expect(await south.post('/bills', { body: { berthId: id, item: 'power' } })).toMatchObject({ status: 202 });
    await expectLines(south, id, [{ item: 'power', cents: 500 }]);

    for (const warden of [north, south]) expect(await register(warden, id, id)).toMatchObject({ status: 200 });
  },

  async resume(marina, id) {
    const { north, south } = marina;
    await earlier.resume(marina, id);
    await expectTakings(north, id, 120);
    await expectTakings(south, id, 7);

    expect(await north.post(`/bills/${id}/cancel`)).toMatchObject({ status: 202 });
    await expectLines(north, id, []);
    await expectLines(south, id, [{ item: 'power', cents: 500 }]);

    const refused = await register(north, `${id}-rival`, id.toUpperCase());
    expectProblem(refused, 409, 'value-taken');
    expect(refused.body).toMatchObject({ errors: [{ pointer: '/body/callSign' }] });
    await register(north, id, `${id}-renamed`);
    expect(await register(north, `${id}-rival`, id)).toMatchObject({ status: 200 });
  },
};
