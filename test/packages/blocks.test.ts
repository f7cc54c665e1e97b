import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../bed/versions.ts';
import { InstallFolder } from './install-folder.ts';

const blocks = ['log', 'tasks', 'event-store', 'chassis', 'resilience'];
const read = (...names: string[]) => readFileSync(path.join(ROOT, ...names), 'utf8');
const releasedProgram = read('test/packages/released-program.ts.txt');
const examples = new Map([
  ...['messages', ...blocks].map((name) => [name, exampleIn(`packages/${name}`)] as const),
  ['events', exampleIn('services/shop/released/events')],
]);

let elsewhere: InstallFolder;
beforeAll(() => {
  elsewhere = new InstallFolder();
  execFileSync('make', ['packages', `INTO=${elsewhere.folder}`], { cwd: ROOT, stdio: 'inherit' });
  elsewhere.write('released.ts', releasedProgram);
  for (const [name, example] of examples) elsewhere.write(`${name}.ts`, example);
});
afterAll(() => elsewhere.remove());

function exampleIn(folder: string): string {
  const [, example] = /^```ts\n(.*?)^```$/ms.exec(read(folder, 'README.md')) ?? [];
  if (example === undefined) throw new Error(`the README of ${folder} has no example`);
  return example;
}

function expectToPrintItsComments(file: string, program: string): void {
  const said = [...program.matchAll(/(?:^|; )\/\/ (.*)$/gm)].map(([, line]) => line);
  expect(said).not.toEqual([]);
  expect(elsewhere.runSync(process.execPath, file).trimEnd().split('\n')).toEqual(said);
}

test('a program of release 0.2.0 runs on the six tarballs that it names', () => {
  elsewhere.install(...elsewhere.tarballs(`tradewind-{events,${blocks.join()}}-*`));
  expectToPrintItsComments('released.ts', releasedProgram);
});

describe('with all tarballs', () => {
  beforeAll(() => elsewhere.install(...elsewhere.tarballs('*')));

  test("that program and the READMEs' examples fit the packages' types", () => {
    const options = ['--strict', '--module', 'nodenext', '--target', 'es2024', '--types', 'node'];
    expect(
      elsewhere.typeErrors(...options, 'released.ts', ...[...examples.keys()].map((name) => `${name}.ts`)),
    ).toEqual([]);
  });

  test.each([...examples])('the example of %s prints what its comments say', (name, example) =>
    expectToPrintItsComments(`${name}.ts`, example),
  );

  test('the old import paths and the new ones lead to the same classes', () => {
    const program = `
      for (const [file, name] of [['errors', 'CodedError'], ['decider', 'Refusal']]) {
        const [old, now] = await Promise.all(['events', 'messages'].map((each) => import(\`@tradewind/\${each}/\${file}.js\`)));
        console.log(old[name] === now[name] && now[name].name);
      }`;
    expect(elsewhere.runSync(process.execPath, '--input-type=module', '--eval', program)).toBe('CodedError\nRefusal\n');
  });
});
