import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { splitStatements } from './sql-text.ts';

const STATEMENTS = [
  'commit',
  `select 'a;''; commit', "b;""", 'c:\\'`,
  `select E'\\'; commit; ''', date'2026-06-02'`,
  `select a$b$, $1 /* ; /* ' */ ; */ -- ;'\n + 1`,
  'do $é$ begin perform $$;$$; commit; end $é$',
  'create rule r as on insert to t do (notify a; notify b)',
  'create function f() returns int BEGIN ATOMIC select case when t.end then 1 end as end; select 2; END',
];
const GAPS = [';', ';;\r\n', ';--> statement-breakpoint\n', " -- it's\n; /* ; */ "];

test('a script is split into the statements that it was made of', async () => {
  const pieces = fc.array(fc.tuple(fc.constantFrom(...STATEMENTS), fc.constantFrom(...GAPS)));
  const holds = fc.property(pieces, (drawn) => {
    expect(splitStatements(drawn.flat().join('')).map(({ text }) => text)).toEqual(drawn.map(([text]) => text));
  });
  await fc.assert(holds, { seed: 1 });
});

test('the rows of a copy and the commands of psql are no SQL, and an open comment hides nothing', () => {
  expect(splitStatements("\\restrict a\nCOPY t FROM stdin;\nit's; --\n\\.\nselect 1; /* drop")).toMatchObject([
    { line: 1, text: '\\restrict a' },
    { line: 2, words: 'copy t from stdin', rows: "it's; --\n" },
    { line: 5, text: 'select 1' },
    { line: 5, text: '/* drop' },
  ]);
});
