import { cpSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Project } from '../../test/bed/project.ts';
import { commandOf } from '../../test/bed/versions.ts';
import { InstallFolder } from '../../test/packages/install-folder.ts';
import { applyEdit, instructionsIn } from '../../test/packages/page.ts';
import { released } from './release.ts';

const EXAMPLES = ['hotel', 'tickets', 'express-app', 'own-provider', 'parcels'];
/** The manual's whole files, by the folder that gets them. Later pages build on earlier ones. */
const PAGES = {
  tutorial: ['start/tutorial', 'build/testing', 'build/parts', 'build/routes', 'build/commands'],
  tables: ['build/tables', 'build/projections', 'build/queries'],
  files: ['build/files'],
  login: ['build/login'],
};
/** The examples whose READMEs install further packages, by the folder that gets them. */
const WITH_PACKAGES = { tickets: 'tickets', notes: 'login' };
const SIMULATED = ['points', 'hotel', 'tickets', 'notes', 'parcels/shipping', 'parcels/billing', 'tutorial', 'tables'];

const top = new InstallFolder().useSharedInstall();
const inFolder = (name: string) => new Project(top.bed, name);
const tradewind = top.path(top.command);
afterAll(() => top.remove());

beforeAll(() => {
  top.runSync(commandOf(released), 'new', 'points', '--from', String(process.env['TRADEWIND_TEST_TARBALL']));
  for (const name of EXAMPLES) cpSync(path.join(released.root, 'examples', name), top.path(name), { recursive: true });
  for (const [name, example] of Object.entries(WITH_PACKAGES)) {
    inFolder(name).write('package.json', top.read('package.json'));
    inFolder(name).copyExample(example, released.root);
  }
  for (const [name, pages] of Object.entries(PAGES))
    for (const page of pages) follow(path.join(released.root, `docs/${page}.md`), inFolder(name));
});

function follow(page: string, project: Project): void {
  for (const step of instructionsIn(page))
    if (step.type !== 'run')
      project.write(step.file, step.type === 'write' ? step.text : applyEdit(project.read(step.file), step));
}

test("the examples, the template and the manual's files fit today's types", () => {
  const config = { extends: './points/tsconfig.json', exclude: ['tickets/page', 'node_modules'] };
  top.write('tsconfig.json', JSON.stringify(config));
  expect(top.typeErrors()).toEqual([]);
});

test.each(SIMULATED)('%s holds for some seeds', (name) => {
  const printed = inFolder(name).runSync(tradewind, 'simulate', '--seeds', '3', '--json');
  expect(JSON.parse(printed)).toMatchObject({ holds: true, seeds: 3 });
});

test.each(['points', 'tutorial', 'tables'])('the tests of %s pass', (name) => {
  expect(inFolder(name).runSync(tradewind, 'test')).toMatch(/^ℹ pass [1-9]/m);
});
