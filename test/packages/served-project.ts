import path from 'node:path';
import { expect } from '@jest/globals';
import { Launched } from '@tradewind/host/launch.ts';
import { startPostgres } from '@tradewind/start/postgres/server.ts';
import type { InstallFolder } from './install-folder.ts';
import { expectTransferToWork } from './new-project.ts';

const COMMAND = 'node_modules/.bin/tradewind';
const EMBEDDING = `
  require('tradewind').embed('system.ts').then(async (points) => {
    console.log(await points.unreadyReasons());
    await points.stop();
  });`;

/** Asserts that `serve`, the commands of an operator and `embed` work in a new project, on a PostgreSQL outside of it. */
export async function expectRuntimeToServe(project: InstallFolder): Promise<void> {
  const postgres = await startPostgres({ folder: path.join(project.folder, 'postgres'), say: () => undefined });
  Object.assign(project.env, { DATABASE_URL: postgres.url('postgres'), HOST: '127.0.0.1', DRAIN_MS: '0' });
  const serve = new Launched(COMMAND, ['serve', '--port', '0', '--json'], { cwd: project.folder, env: project.env });
  try {
    await serve.waitUntil('serve is ready', () => serve.out.endsWith('}\n'));
    project.env['GATEWAY_URL'] = (JSON.parse(serve.out) as { gateway: string }).gateway;
    expectTransferToWork(project, COMMAND);
    expect(project.run(COMMAND, 'sagas', 'list')).toContain('transfer');
    project.run(COMMAND, 'status');
    project.write('app.cjs', EMBEDDING);
    expect(project.run(process.execPath, 'app.cjs')).toBe('[]\n');
  } finally {
    await serve.stop('SIGTERM');
    await postgres.stop();
  }
}
