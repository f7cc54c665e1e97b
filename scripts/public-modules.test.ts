import { expect, test } from '@jest/globals';
import { findListFaults, readPublicModules, readShopImports } from './public-modules.ts';

const listed = readPublicModules();
const imports = readShopImports();

test('the shop imports only public modules, and each public module exists', () => {
  expect(findListFaults(listed, imports)).toEqual([]);
});

test('an import of the shop that is not on the list is told with its file', () => {
  const shorter = listed.filter((name) => name !== 'tradewind/event-store/port.ts');
  expect(findListFaults(shorter, imports)).toContainEqual(
    expect.stringMatching(/^services\/\S+ imports tradewind\/event-store\/port.ts, which is not in /),
  );
});

test('a listed module that is gone is told', () => {
  expect(findListFaults([...listed, 'tradewind/log/gone.ts'], imports)).toEqual([
    'platform/library/public-modules.txt names tradewind/log/gone.ts, which does not exist',
  ]);
});
