import { afterAll, expect, test } from '@jest/globals';
import { launch } from '../bed/launch.ts';
import { InstallFolder } from './install-folder.ts';

const project = new InstallFolder().useSharedInstall();
afterAll(() => project.remove());

const systemOf = (...names: string[]) => `import { contract, service, system } from 'tradewind';
  export default system('desk', { services: ${JSON.stringify(names)}.map((name) => service(contract(name), [])) });`;

test('the ledger names the file and the services that run, if it checks another file', async () => {
  project.write('system.ts', systemOf('front'));
  project.write('whole.ts', systemOf('front', 'back'));
  const { project: shell } = await launch(project, 'serve', { args: ['whole.ts'] });
  expect(await shell.tradewind('ledger', 'check')).toMatch(/they run here: back\.\nNot checked: whole.ts, which/);
  expect(await shell.with({ TRADEWIND_SYSTEM: 'whole.ts' }).tradewind('ledger', 'check')).not.toContain('Not checked');
});
