import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { consoleLink } from '@tradewind/run/running-system/console-secret.ts';
import { Bed } from '../bed/bed.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import { today } from '../bed/versions.ts';
import { launchBrowser } from '../harness/browser.ts';
import { describeWith } from '../harness/describe-with.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { visitConsole } from './visit.ts';

const systemWith = (read: string) => `
import { contract, route, service, system, z } from 'tradewind';
const bell = route('GET', '/bell', { answers: { 200: z.unknown() }, read: async () => { ${read} } });
export default system('inn', { services: [service(contract('desk'), [bell])] });
`;

describeWith('chromium', () => {
  let bed: Bed;
  beforeAll(() => void (bed = new Bed('watch')));
  afterAll(() => bed.close());

  test('the trace of a failed request is still there after a save under --watch', async () => {
    await using browser = await launchBrowser();
    const project = new Project(bed, 'inn', { checkout: today });
    project.write('system.ts', systemWith("throw new Error('no bell');"));
    const system = await launch(project, 'embedded', { args: ['--watch'] });
    const client = await system.connect({ retryOn: [0, 503] });
    const { status, body } = await client.send<{ instance: string }>('/bell');
    expect(status).toBe(500);
    project.write('system.ts', systemWith('return { status: 200, body: {} };'));
    await waitUntil('the new version serves', async () => (await client.send('/bell')).status === 200, {
      withinMs: 60_000,
    });
    const link = consoleLink({
      origin: system.origin(),
      consoleSecret: project.read('.tradewind/console-secret').trim(),
    });
    await visitConsole(browser, `${link}&/traces/${body.instance}`, (page) =>
      page.locator('.thrown').filter({ hasText: 'no bell' }).waitFor(),
    );
    await system.stop();
  }, 120_000);
});
