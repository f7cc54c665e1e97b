import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { detectEncoding } from './encoding.ts';

const ROWS = Buffer.from('id,name\n1,the lamp of the house\n'.repeat(50));
const hex = (text: string) => Buffer.from(text, 'hex');

test.each<[string, Buffer[], string | undefined]>([
  ['plain ASCII', [ROWS], 'utf-8'],
  ['no bytes', [], 'utf-8'],
  ['one letter of UTF-8 in English prose', [Buffer.from('it is in the café and on the table')], 'utf-8'],
  ['a first letter of UTF-8 far into the file, cut in two', [ROWS, ROWS, hex('43c3'), hex('a90a')], 'utf-8'],
  ['Windows-1252 far into the file', [ROWS, ROWS, Buffer.from('2,Crème brûlée\n', 'latin1')], undefined],
  ['UTF-16 without a mark', [Buffer.from('id,name\n1,Café\n', 'utf16le')], 'utf-16le'],
  ['many Japanese letters', [ROWS, hex('8389839383768142938c8b9e82cc967b93580a'.repeat(20))], 'shift_jis'],
])('a text with %s', async (_, chunks, encoding) => {
  expect(await detectEncoding(Readable.from(chunks))).toBe(encoding);
});
