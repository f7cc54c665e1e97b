import { afterAll, expect, test } from '@jest/globals';
import { commandOf, ROOT } from '../../test/bed/versions.ts';
import { InstallFolder } from '../../test/packages/install-folder.ts';
import { documentedCode, isAnnounced, readAll, released } from './release.ts';

const CODE = ['{packages,platform,services,operator}/**/*.{ts,js}', 'compose.yaml'];
const NO_CODE = ['**/{node_modules,conformance,generated,*.test.ts}', 'services/shop/{deploy,tour,demo/crash}'];

const project = new InstallFolder().useSharedInstall();
afterAll(() => project.remove());

/** Returns the code of a checkout or an installed package, without its lines of comments. */
const readCode = (root: string) => readAll(`${root}/`, CODE, NO_CODE).replaceAll(/^\s*(\/\/|\/?\*).*/gm, '');
const code = { before: readCode(released.root), now: readCode(project.path('node_modules/tradewind')) };
const words = new Set(documentedCode.match(/\w+/g));

/** Lists each command, and each flag and choice after its command, from the script for the shell's completion. */
function listCommands(program: string): string[] {
  const script = project.runSync(program, 'completion', 'bash');
  return [...script.matchAll(/^ +'([^'|]*)'\) (?:words=|COMPREPLY=\(\$\(compgen -W )'([^']*)'/gm)].flatMap(
    ([, command, next = '']) => next.split(' ').map((word) => `${command} ${word}`.trim()),
  );
}

/** Reads the matches of a pattern in generated pages, as the release has them and as they are now. */
function inPages(pages: string, pattern: RegExp): [string[], string[]] {
  const find = (root: string) => readAll(root, [pages]).match(pattern) ?? [];
  return [find(released.root), find(ROOT)];
}

/** Reads the documented names that the code had, and the names that it has now. */
function inCode(pattern: RegExp): [string[], string[]] {
  return [(code.before.match(pattern) ?? []).filter((name) => words.has(name)), code.now.match(pattern) ?? []];
}

test.each<[string, () => [before: string[], now: string[]]]>([
  ['command and flag', () => [listCommands(commandOf(released)), listCommands(project.command)]],
  ['variable of a service', () => inPages('docs/reference/configuration.md', /(?<=^\| `)\w+(?=`)/gm)],
  ['other variable', () => inCode(/\b[A-Z][A-Z\d]*(_[A-Z\d]+)+\b|(?<=\benv(\.|\['|, '))[A-Z]+\b/g)],
  ['chart value', () => inPages('docs/reference/chart-values.md', /(?<=^\| )[a-z][\w.-]*(?= \|)/gm)],
  ['code of a problem or an error', () => inPages('docs/reference/errors.md', /(?<=^\| `)[\w-]+(?=`)/gm)],
  ['metric', () => inCode(/(?<=['`])[a-z]+(_[a-z]+)+(?=['`])/g)],
  ['alert', () => inPages('docs/reference/alerts.md', /(?<=^#+ )Tradewind\w+/gm)],
])('each documented %s exists, or the changelog names it', (_, read) => {
  const [before, now] = read().map((names) => new Set(names)) as [Set<string>, Set<string>];
  expect(before.size).toBeGreaterThan(20);
  const gone = [...before].filter((name) => !now.has(name));
  // The flags of a command that is gone need no mention of their own.
  const outermost = gone.filter((name) => !gone.some((other) => name.startsWith(`${other} `)));
  expect(outermost.filter((name) => !isAnnounced(name))).toEqual([]);
});
