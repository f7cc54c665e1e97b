import { expect, test } from '@jest/globals';
import { isCopy } from './home.ts';

const home = { objects: '16384/16390', server: '71', version: 17 };

test.each([
  ['the same database, or its standby', home, false],
  ['a dump that was restored beside it', { ...home, objects: '17000/17006' }, true],
  ['a dump that has got the same OIDs on another server', { ...home, server: '72' }, true],
  ['a dump on a newer server', { objects: '16384/16500', server: '72', version: 18 }, true],
  ['the server after pg_upgrade', { ...home, server: '72', version: 18 }, false],
  ['the server once it hides its identifier', { ...home, server: undefined }, false],
])('%s', (_, found, expected) => expect(isCopy(home, found)).toBe(expected));
