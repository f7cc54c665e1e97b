import { startPostgres } from '@tradewind/embedded/postgres/server.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { UsersProject } from '../../e2e/harness/users-project.ts';
import { serveMeasuredProgram } from '../embedded/measured-program.ts';

/** Runs `tradewind serve` in the installed project that `PROJECT` names, with the data folder given as argument. */
const postgres = await startPostgres({ folder: `${process.argv[2]}/postgres`, say: () => undefined });
await postgres.createDatabases(['hotel']);
const [port] = await findFreePorts(1);
const origin = `http://127.0.0.1:${port}`;
const env = { DATABASE_URL: postgres.url('hotel'), PORT: String(port), HOST: '127.0.0.1', DRAIN_MS: '0' };
const project = new UsersProject(process.env.PROJECT ?? '', { ...env, LOG_LEVEL: 'error' });
const server = project.start('serve');
server.child.stderr?.pipe(process.stderr);
await server.waitUntil('the hotel is ready', async () => (await fetch(`${origin}/health/ready`).catch(() => {}))?.ok);
await serveMeasuredProgram(
  { origin, token: await project.judge('token', '--role', 'operator') },
  {
    async check() {
      const verdict = await project.judge('ledger', 'check', '--wait', '60s', '--json');
      return (JSON.parse(verdict) as { holds: boolean }).holds ? [] : [verdict];
    },
    async stop() {
      await server.stop('SIGTERM');
      await postgres.stop();
    },
  },
);
