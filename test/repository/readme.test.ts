import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';

const read = (file: string) => readFileSync(path.join(import.meta.dirname, '../..', file), 'utf8');
const firstBlock = (language: string) =>
  new RegExp(`^\`\`\`${language}\n(.+?)^\`\`\`$`, 'ms').exec(read('README.md'))?.[1] ?? `no block of ${language}`;

// test/packages/tutorial.test.ts runs the tutorial's files, and sees the simulation break the same invariant.
const tutorial = read('docs/start/tutorial.md');

test("the README's saga is the one of the tutorial", () => {
  expect(tutorial).toContain(firstBlock('ts'));
});

test("the README's story is an excerpt of the tutorial's", () => {
  const [command = '', ...story] = firstBlock('console').split('\n');
  expect(tutorial).toContain(command);
  for (const excerpt of story.join('\n').split(/^ *…\n/m)) expect(tutorial).toContain(excerpt);
});
