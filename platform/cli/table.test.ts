import { expect, test } from '@jest/globals';
import { createProgress } from '@tradewind/client/progress.ts';
import { colourStates } from './colour-states.ts';
import { toSafeTerminal } from './safe-terminal.ts';
import { formatFields, formatTable } from './table.ts';

test('figures stand at the right edge of their column, words at the left', () => {
  expect(
    formatTable(
      ['QUEUE', 'PRICE', 'DEAD'],
      [
        ['a', 'EUR 1,250.00', '7'],
        ['longer', 'EUR 2.50', '12,000'],
      ],
    ),
  ).toBe(['QUEUE          PRICE    DEAD', 'a       EUR 1,250.00       7', 'longer      EUR 2.50  12,000'].join('\n'));
});

test('columns stay in line whatever is in a name: wide, combined, invisible or control characters', () => {
  const names = ['提灯', 'Lampe', 'Cafe\u0301', '👩‍👩‍👧‍👦', '🇯🇵', 'zero\u200bwidth', '한국어', 'two\nlines', '\u001b[31mred'];
  const lines = formatTable(
    ['NAME', 'PRICE'],
    [...names, ''].map((name) => [name, 'EUR 1.00']),
  ).split('\n');
  expect(lines).toEqual([
    'NAME          PRICE',
    '提灯       EUR 1.00',
    'Lampe      EUR 1.00',
    'Cafe\u0301       EUR 1.00',
    '👩‍👩‍👧‍👦         EUR 1.00',
    '🇯🇵         EUR 1.00',
    'zero\u200bwidth  EUR 1.00',
    '한국어     EUR 1.00',
    'two lines  EUR 1.00',
    ' [31mred   EUR 1.00',
    '           EUR 1.00',
  ]);
  expect(formatFields({ name: 'two\nlines' })).toBe('name  two lines');
});

test('a name that would reorder or break its row is shown with escapes, and the columns stay in line', () => {
  expect(formatTable(['NAME', 'N'], [['a\u202eb\u2028', '1']])).toBe('NAME            N\na\\u202eb\\u2028  1');
});

function openTerminal(colour: boolean) {
  const written: string[] = [];
  const write = (text: string) => void written.push(text);
  const { signal } = new AbortController();
  const screen = { write, isTTY: true };
  return {
    written,
    terminal: toSafeTerminal({ env: {}, out: write, err: write, screen, colour, interrupted: () => signal }),
  };
}

const STEERING = '0007 0008 000b 000d 001b 007f 0085 009b 061c 200e 200f 2028 2029 202a 202e 2066 2069 206e fff9';

test.each(STEERING.split(' '))('U+%s reaches no stream of a command raw, and JSON keeps its value', (code) => {
  const name = `a${String.fromCharCode(parseInt(code, 16))}[2Jb`;
  const { terminal, written } = openTerminal(true);
  terminal.out(JSON.stringify({ name }));
  terminal.out(name);
  terminal.err(`\u001b[31m${name}\u001b[39m`);
  createProgress(terminal.screen).say(name);
  const [json = '', ...lines] = written;
  expect(JSON.parse(json)).toEqual({ name });
  expect(json).toMatch(/^[ -~]+$/);
  expect(lines).toEqual([1, 2, 3].map(() => expect.stringContaining(`a\\u${code}[2Jb`)));
});

test('scripts of any direction, emoji, tabs, lines, colours and progress pass as they are', () => {
  const { terminal, written } = openTerminal(true);
  const text = `${colourStates(terminal, 'confirmed')}\tשלום می\u200cخواهم 👩‍👩‍👧\r\nnext\n`;
  terminal.out(text);
  createProgress(terminal.screen).say('half');
  expect(written).toEqual([text, '\r\u001b[Khalf\n']);
});

test('a terminal without colours gets none', () => {
  const { terminal, written } = openTerminal(false);
  terminal.out('\u001b[31mred\u001b[39m');
  expect(written).toEqual(['\\u001b[31mred\\u001b[39m']);
});
