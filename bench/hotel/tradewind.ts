import { UsersProject } from '../../e2e/harness/users-project.ts';
import { runSite } from './site.ts';

/** The hotel on `tradewind serve`, in the installed project that `PROJECT` names. */
const project = (env: Record<string, string>) =>
  new UsersProject(process.env.PROJECT ?? '', { ...env, HOST: '127.0.0.1', DRAIN_MS: '0', LOG_LEVEL: 'error' });

await runSite({
  launch: (env) => project(env).start('serve'),
  token: (DATABASE_URL) => project({ DATABASE_URL }).judge('token', '--role', 'operator'),
  async check(DATABASE_URL) {
    const verdict = await project({ DATABASE_URL }).judge('ledger', 'check', '--wait', '60s', '--json');
    return (JSON.parse(verdict) as { holds: boolean }).holds ? [] : [verdict];
  },
});
