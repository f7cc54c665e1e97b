import { expect, test } from '@jest/globals';
import { toCsvLine } from './csv.ts';

test.each([
  ['Zoë "Z", Jr.\nsecond line', '"Zoë ""Z"", Jr.\nsecond line"'],
  ['=SUM(A1)', `"'=SUM(A1)"`],
  ['+49 30 1234', `"'+49 30 1234"`],
  ['-12.50', '"-12.50"'],
  ['-5+1', `"'-5+1"`],
  ['-007', `"'-007"`],
  ["'+49", `"''+49"`],
  ["'s-Hertogenbosch", `"'s-Hertogenbosch"`],
  ['@ada', `"'@ada"`],
  ['  =1', `"'  =1"`],
  ['＝1', `"'＝1"`],
  ['a;=1+1;+SUM(1)', `"a;'=1+1;'+SUM(1)"`],
  ['list:\n- milk ;-)', '"list:\n- milk ;-)"'],
  ['', '""'],
  [-5, '-5'],
  [null, ''],
  [{ amount: 1 }, '"{""amount"":1}"'],
])('%j is written as %s', (value, cell) => expect(toCsvLine([value])).toBe(`${cell}\r\n`));
