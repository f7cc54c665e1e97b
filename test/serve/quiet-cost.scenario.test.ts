import { symlinkSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { withBed, type Bed } from '../bed/bed.ts';
import { Project } from '../bed/project.ts';
import { openQuietHotel } from '../bed/quiet-hotel.ts';
import { ROOT, today } from '../bed/versions.ts';
import { waitUntil } from '../harness/wait-until.ts';

// This test holds what a quiet minute costs, in statements of two processes. Raise a count only on purpose.

/** After a start, each poll runs once more. The slowest of them waits for half a minute. */
const WARM_UP_S = 35;

async function open(bed: Bed, services: number) {
  const project = new Project(bed, `hotel-${services}`, { checkout: today });
  project.copyExample('hotel');
  project.write('package.json', '{ "type": "module" }');
  symlinkSync(path.join(ROOT, 'node_modules'), project.path('node_modules'));
  return { project, ...(await openQuietHotel(project, services)) };
}

async function countMinute({ addRooms, bookSlowly }: Awaited<ReturnType<typeof open>>) {
  const rooms = await addRooms(WARM_UP_S + 60);
  await bookSlowly(rooms.splice(0, WARM_UP_S));
  const statements = await bookSlowly(rooms);
  const sum = (some: typeof statements) => some.reduce((total, { calls }) => total + calls, 0);
  return { all: sum(statements), ofBystanders: sum(statements.filter(({ query }) => /^\/\* \w+_other/.test(query))) };
}

test(
  'at one booking a second, 18 further services add next to no statements, and work at once when they are asked',
  () =>
    withBed('quiet', async (bed) => {
      const [few, many] = [await open(bed, 2), await open(bed, 20)];
      const [ofFew, ofMany] = await Promise.all([countMinute(few), countMinute(many)]);
      expect(ofFew.all).toBeLessThan(2_500);
      expect(ofMany.all).toBeLessThan(2_600);
      // Each process looks once a minute for timers that a wrong clock has set, by two statements.
      expect(ofMany.ofBystanders).toBeLessThanOrEqual(18 * 2 * 2);

      const { body } = await many.client.send('/other7', { itemId: 'late' }, { headers: { prefer: 'wait=30' } });
      expect(body).toMatchObject({ outcome: 'confirmed' });
      const listed = async () => JSON.stringify((await many.client.send('/other7')).body).includes('late');
      await waitUntil('the view has the item', listed);
      expect(await many.project.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
    }),
  400_000,
);
