import { readFileSync } from 'node:fs';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { sql } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

// Runs the data of examples/tickets without its keys, and applies the cures of docs/operate/backups.md: e2e/README.md.

const PAGE = readFileSync(new URL('../../docs/operate/backups.md', import.meta.url), 'utf8');
const [, CURES = ''] = /## A copy of production.*?```sh\n(.*?)```/s.exec(PAGE) ?? [];

await experiment(async (bed) => {
  const tickets = await installProject(bed, { example: 'tickets' });
  const system = await launch(tickets, 'serve');
  const ofProduction = await system.connect({ retryForMs: 0 });
  const signUp = async (name: string, client = ofProduction) =>
    (
      await client.send('/customers?tenant=north', {
        customerId: `c${name.length}`,
        name,
        email: `${name}@example.com`,
      })
    ).status;
  const hasName = async () => (await system.dump()).includes('Lovelace');
  await signUp('Lovelace');
  await waitUntil('the office has the name', hasName);

  await system.processes.pop()?.stop();
  Object.assign(tickets.env, { PERSONAL_KEYS_URL: undefined, PERSONAL_KEYS_IN_DATABASE: 'true' });
  await system.add();
  const stalled = await signUp('Hopper');
  report('without cures', {
    holds: stalled === 503,
    says: `production's token is accepted, and a sign-up gets ${stalled}`,
  });

  await system.processes.pop()?.stop();
  await sql(tickets.env.DATABASE_URL, 'drop schema tradewind_personal_keys cascade');
  await tickets.run('bash', '-ec', CURES);
  await system.add();
  await waitUntil('the name is gone', async () => !(await hasName()));
  const statuses = [await signUp('Hopper'), await signUp('Hopper', await system.connect())].join(' and ');
  report('with them', {
    holds: statuses === '401 and 200',
    says: `a dump has no name; production's token and a new one get ${statuses}`,
  });
  report('ledger', await judgeLedger(tickets));
});
