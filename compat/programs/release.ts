import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, type Version } from '../../test/bed/versions.ts';

/** The release whose documented programs must keep working, as `global-setup.js` has installed it. */
export const released: Version = { name: 'released', root: String(process.env['TRADEWIND_TEST_RELEASE']) };

const USER_DOCS = [
  'README.md',
  'docs/{start,build,operate,reference}/*.md',
  '{examples,charts,services/shop,platform/console}/**/*.md',
  'platform/{cli,client,library}/README.md',
];
const NO_USER_DOCS = ['**/node_modules', 'docs/reference/compatibility.md'];

/** Returns the text of all files that match, beneath a folder. */
export function readAll(cwd: string, patterns: string[], exclude: string[] = ['**/node_modules']): string {
  return globSync(patterns, { cwd, exclude })
    .map((file) => readFileSync(path.join(cwd, file), 'utf8'))
    .join('\n');
}

export const readReleased = (file: string): string => readFileSync(path.join(released.root, file), 'utf8');

/** All that the release's user docs set as code: fenced blocks, spans and indented lines. */
export const documentedCode = (
  readAll(released.root, USER_DOCS, NO_USER_DOCS).match(/^```[^]*?^```|`[^`\n]+`|^ {4}.+/gm) ?? []
).join('\n');

/** The code spans of the changelog's sections that are newer than the release, and of the page of the upgrade. */
const announced = (() => {
  const [newest = ''] = /^## \S+/m.exec(readReleased('CHANGELOG.md')) ?? [];
  const [since = ''] = readFileSync(path.join(ROOT, 'CHANGELOG.md'), 'utf8').split(`\n${newest} `);
  const steps = readFileSync(path.join(ROOT, 'docs/operate/upgrade.md'), 'utf8');
  return [...`${since}${steps}`.matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code.split(/[\s=:(),{}']+/));
})();

/** Whether one code span of the changelog has all words of a name, such as `simulate --seeds`. */
export function isAnnounced(name: string): boolean {
  return announced.some((words) => name.split(' ').every((word) => words.includes(word)));
}
