import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { bundlePrograms } from '@tradewind/bundle/bundle.ts';
import { bundle } from '@tradewind/console/bundle.ts';
import { packSavedFiles, type SavedFiles } from './saved-files.ts';

/** A test program that prints a value from its library, and runs until it is told to stop. */
const PROGRAM = `
import { word } from './library/word.ts';
const said: string = word;
process.on('SIGTERM', () => { console.log('told to end'); process.exit(7); });
setInterval(() => undefined, 1_000);
console.log(said);
`;
let folder: string;
let restarting: ChildProcess;
let lines: AsyncIterator<string>;

beforeEach(() => {
  folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'tradewind-restart-')));
  mkdirSync(path.join(folder, 'library'));
  writeFileSync(path.join(folder, 'package.json'), '{"type":"module"}');
  writeFileSync(path.join(folder, 'main.ts'), PROGRAM);
  writeFileSync(path.join(folder, 'library/word.ts'), word('first'));
  start({});
});

function start(env: NodeJS.ProcessEnv): void {
  restarting = spawn(
    process.execPath,
    [
      path.join(import.meta.dirname, 'main.ts'),
      path.join(folder, 'main.ts'),
      path.join(folder, 'library'),
      '--',
      'given',
    ],
    { stdio: ['ignore', 'pipe', 'pipe'], env },
  );
  const both = createInterface({ input: restarting.stdout! });
  createInterface({ input: restarting.stderr! }).on('line', (line) => {
    if (line.includes('ended with')) both.emit('line', line);
  });
  lines = both[Symbol.asyncIterator]();
}

afterEach(async () => {
  // Stopping the restarter also stops its program.
  if (restarting.exitCode === null && restarting.kill('SIGTERM')) await once(restarting, 'exit');
  rmSync(folder, { recursive: true });
});

const word = (text: string) => `export const word: string = '${text}';\n`;
const said = async () => (await lines.next()).value as string;

/** Replaces a file as skaffold's file sync does, where tar removes the file and creates a new one. */
function replace(name: string, text: string): void {
  const staged = mkdtempSync(path.join(folder, 'staged-'));
  mkdirSync(path.dirname(path.join(staged, name)), { recursive: true });
  writeFileSync(path.join(staged, name), text);
  execFileSync('tar', ['xmf', '-', '-C', folder, '--no-same-owner'], {
    input: execFileSync('tar', ['cf', '-', '-C', staged, name]),
  });
}

test('a program begins again each time that a file is replaced, in a folder that was there or a new one', async () => {
  expect(await said()).toBe('first');
  for (const text of ['second', 'third', 'fourth']) {
    replace('library/word.ts', word(text));
    expect([await said(), await said()]).toEqual(['told to end', text]);
  }
  replace('library/below/more.ts', word('fifth'));
  await sleep(500); // The program has not read this file yet, so it goes on.
  replace('library/word.ts', "export { word } from './below/more.ts';\n");
  expect([await said(), await said()]).toEqual(['told to end', 'fifth']);
  replace('library/below/more.ts', word('sixth'));
  expect([await said(), await said()]).toEqual(['told to end', 'sixth']);
});

test.each([
  ['reads', "import { readFileSync } from 'node:fs';\nreadFileSync(new URL('other.json', import.meta.url));"],
  ['reads later', "import { readFile } from 'node:fs/promises';\nawait readFile(import.meta.dirname + '/other.json');"],
  ['requires', "process.getBuiltinModule('module').createRequire(import.meta.url)('./other.json');"],
])('a program begins again for a file that it %s', async (_, lines) => {
  expect(await said()).toBe('first');
  replace('library/other.json', '1');
  replace('library/word.ts', `${lines}\n${word('second')}`);
  expect([await said(), await said()]).toEqual(['told to end', 'second']);
  replace('library/other.json', '2');
  expect([await said(), await said()]).toEqual(['told to end', 'second']);
});

test('a program gets its arguments, and begins again for a new migration in a folder that it has listed', async () => {
  expect(await said()).toBe('first');
  const lists = "import { readdirSync } from 'node:fs';\nconst { length } = readdirSync(import.meta.dirname);";
  replace('library/word.ts', `${lists}\nexport const word = process.argv[2] + length;`);
  expect([await said(), await said()]).toEqual(['told to end', 'given1']);
  replace('library/002_more.sql', 'select 1;');
  expect([await said(), await said()]).toEqual(['told to end', 'given2']);
});

/** Stops the program, and bundles it with the word `bundled`. @returns the variables of a pod with that bundle */
async function stopAndBundle(): Promise<NodeJS.ProcessEnv> {
  expect(await said()).toBe('first');
  restarting.kill('SIGTERM');
  await once(restarting, 'exit');
  const bundles = path.join(folder, 'bundles');
  replace('library/word.ts', word('bundled'));
  await bundlePrograms({
    folder: path.join(bundles, 'one'),
    programs: [path.join(folder, 'main.ts')],
    shared: [],
    packages: [],
  });
  replace('main.ts', PROGRAM);
  replace('library/word.ts', word('source'));
  return { TRADEWIND_BUNDLES: bundles, TRADEWIND_SAVED_FILES: path.join(folder, 'archive') };
}

/** Replaces the archive of saved files at once, as Kubernetes does. */
function mount(files: SavedFiles): void {
  const placed = Object.entries(files).map(([file, text]) => [path.join(folder, file), text] as const);
  writeFileSync(path.join(folder, 'next'), packSavedFiles(Object.fromEntries(placed)).archive);
  renameSync(path.join(folder, 'next'), path.join(folder, 'archive'));
}

test('a new pod runs the files that were saved before it, and never its bundle', async () => {
  const env = await stopAndBundle();
  replace('library/gone.ts', '');
  const reexport = "export { word } from './new/more.ts';";
  mount({ 'library/word.ts': reexport, 'library/new/more.ts': word('saved'), 'library/gone.ts': null, 'other.ts': '' });
  start(env);
  expect(await said()).toBe('saved');
  expect(['library/gone.ts', 'other.ts'].filter((file) => existsSync(path.join(folder, file)))).toEqual([]);
});

test('a pod takes a save that it missed while it started, and keeps what skaffold has copied since', async () => {
  const env = await stopAndBundle();
  mount({ 'library/word.ts': word('mounted') });
  start(env);
  expect(await said()).toBe('mounted');
  replace('library/other.txt', 'copied');
  mount({ 'library/other.txt': 'older', 'library/word.ts': word('missed') });
  expect([await said(), await said()]).toEqual(['told to end', 'missed']);
  expect(readFileSync(path.join(folder, 'library/other.txt'), 'utf8')).toBe('copied');
});

test('a new pod runs nothing if the saved files do not fit into a ConfigMap', async () => {
  const env = await stopAndBundle();
  mount({ 'library/large.csv': randomBytes(1_100_000).toString('hex') });
  start(env);
  expect(await once(restarting, 'exit')).toEqual([1, null]);
  expect(await said()).toBeUndefined();
});

test('a program starts from its bundle, and from its source once a file of the bundle has changed', async () => {
  start(await stopAndBundle());
  expect(await said()).toBe('bundled');
  replace('library/word.ts', word('saved'));
  expect([await said(), await said()]).toEqual(['told to end', 'saved']);
});

test("the console's bundler names the files of the page, which no module imports", async () => {
  const named: unknown[] = [];
  const note = (file: unknown) => named.push(file);
  subscribe('tradewind.file-bundled', note);
  await bundle().finally(() => unsubscribe('tradewind.file-bundled', note));
  expect(named).toContain(path.join(import.meta.dirname, '../../console/page/main.tsx'));
});

test('a line that does not run is waited out, and the process stays', async () => {
  expect(await said()).toBe('first');
  replace('library/word.ts', 'export const word: string = (');
  expect([await said(), await said()]).toEqual([
    'told to end',
    expect.stringMatching(/main\.ts ended with 1; it begins again when a file changes, or in 5 s$/),
  ]);
  expect(restarting.exitCode).toBeNull();
  replace('library/word.ts', word('mended'));
  expect(await said()).toBe('mended');
});

test('a program that crashed begins again without a change, as when its database was not there yet', async () => {
  expect(await said()).toBe('first');
  const server = path.join(folder, 'server');
  replace('library/word.ts', `process.getBuiltinModule('fs').statSync(${JSON.stringify(server)});\n${word('served')}`);
  expect([await said(), await said()]).toEqual(['told to end', expect.stringContaining('ended with 1')]);
  writeFileSync(server, '');
  expect(await said()).toBe('served');
}, 60_000);

test('told to end, it hands that on and ends with the code of its program', async () => {
  expect(await said()).toBe('first');
  const exit = once(restarting, 'exit');
  restarting.kill('SIGTERM');
  expect(await said()).toBe('told to end');
  expect(await exit).toEqual([7, null]);
});

test('without a program or folders it says what it wants', async () => {
  const [code] = (await once(spawn(process.execPath, [path.join(import.meta.dirname, 'main.ts')]), 'exit')) as [number];
  expect(code).toBe(2);
});
