import { expect, test } from '@jest/globals';
import type { Link } from '@tradewind/core/parts/outline-types.ts';
import * as fc from 'fast-check';
import { layOutMap, type Box } from './page/map/layout.ts';

const NAMES = ['constructor', 'rooms', 'billing', 'mail', 'desk', 'spa'];
const name = fc.constantFrom(...NAMES);
const link = fc
  .tuple(name, name, fc.constantFrom<Link['kind']>('commands', 'events', 'calls'))
  .map(([from, to, kind]): Link => ({ from, to, kind, messages: ['M'], countedBy: [], queues: [] }));

const overlap = (one: Box, other: Box) =>
  2 * Math.abs(one.x - other.x) < one.width + other.width && 2 * Math.abs(one.y - other.y) < one.height + other.height;

test('whatever the links are, no box of the map covers another, and each link ends at its receiver', async () => {
  const sized = NAMES.map((each, at) => ({ name: each, width: 176, height: 60 + 18 * (at % 4) }));
  const links = fc.uniqueArray(link, {
    maxLength: 20,
    size: 'max',
    selector: ({ from, to, kind }) => from + to + kind,
  });
  await fc.assert(
    fc.property(links, fc.boolean(), (given, downwards) => {
      const map = layOutMap(sized, given, downwards, 400);
      const boxes = [...map.services.map(({ box }) => box), ...map.links.map(({ label }) => label)];
      expect(boxes.filter((one, at) => boxes.slice(at + 1).some((other) => overlap(one, other)))).toEqual([]);
      for (const {
        link: { to },
        path,
      } of map.links) {
        const [x = NaN, y = NaN] = path.split(' ').slice(-2).map(Number);
        expect(map.services.find(({ box }) => overlap(box, { x, y, width: 1, height: 1 }))?.name).toBe(to);
      }
    }),
    { seed: 7, numRuns: 60 },
  );
});

test('services without links fill rows, and not one long column', () => {
  const sized = Array.from({ length: 20 }, (_, at) => ({ name: `desk${at}`, width: 176, height: 60 }));
  const only: Link = { from: 'desk0', to: 'desk1', kind: 'events', messages: ['M'], countedBy: [], queues: [] };
  const { width, height, services } = layOutMap(sized, [only], false, 1_000);
  expect({ width, height, placed: services.length }).toEqual({ width: 960, height: 380, placed: 20 });
});
