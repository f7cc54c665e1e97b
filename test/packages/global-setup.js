import { rmSync } from 'node:fs';
import { Bed } from '../bed/bed.ts';
import { packTradewind } from '../bed/install.ts';
import { Project } from '../bed/project.ts';
import { commandOf, today } from '../bed/versions.ts';

/**
 * Creates the one installation that the tests share: a project of `tradewind new`, with the tarball of the working
 * tree.
 */
export default async function setUp() {
  const top = new Project(new Bed('installed'), '.');
  process.once('exit', () => rmSync(top.folder, { recursive: true }));
  const tarball = await packTradewind(top);
  await top.run(commandOf(today), 'new', 'points', '--from', tarball);
  new Project(top.bed, 'points').install();
  Object.assign(process.env, {
    TRADEWIND_TEST_TARBALL: tarball,
    TRADEWIND_TEST_PROJECT: top.path('points'),
    NODE_COMPILE_CACHE: top.path('compiled'),
  });
}
