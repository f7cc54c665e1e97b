import { expect } from '@jest/globals';
import { launch } from '../bed/launch.ts';
import type { InstallFolder } from './install-folder.ts';
import { expectTransferToWork } from './new-project.ts';

const EMBEDDING = `
  require('tradewind').embed('system.ts').then(async (points) => {
    console.log(await points.unreadyReasons());
    await points.stop();
  });`;

/** Asserts that `serve`, the commands of an operator and `embed` work in a new project, on a PostgreSQL outside of it. */
export async function expectRuntimeToServe(project: InstallFolder): Promise<void> {
  await launch(project, 'serve');
  expectTransferToWork(project, project.command);
  expect(await project.tradewind('sagas', 'list')).toContain('transfer');
  await project.tradewind('status');
  project.write('app.cjs', EMBEDDING);
  expect(project.runSync(process.execPath, 'app.cjs')).toBe('[]\n');
}
