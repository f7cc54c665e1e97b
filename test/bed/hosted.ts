import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { launch } from './launch.ts';
import { startManagedPostgres } from './managed-postgres.ts';
import type { Project } from './project.ts';
import { startNginx } from './proxies.ts';

export type Hosted = Awaited<ReturnType<typeof launchHosted>>;

/**
 * Launches two processes of `serve` as a host would: behind NGINX, on a managed PostgreSQL, and with an identity provider.
 * The client goes through NGINX as an operator, and sends each request once.
 * @param pooler further settings of PgBouncer, or false for direct connections
 */
export async function launchHosted(project: Project, pooler: Record<string, number> | false = {}) {
  const postgres = await startManagedPostgres(project.bed);
  const provider = await trustIssuer(project, project.bed.folder, 'https://login.example');
  project.env.DATABASE_DIRECT_URL = pooler ? postgres.url : undefined;
  const databaseUrl = pooler ? await postgres.startPooler(pooler) : postgres.url;
  const system = await launch(project, 'serve', { processes: 2, databaseUrl });
  const origin = await startNginx(project.bed, system.processes);
  const token = await provider.issue({ operator: 'host' });
  const client = await system.connect({ origin: () => origin, token, retryForMs: 0, connections: null });
  return { system, processes: system.processes, origin, postgres, provider, client };
}

/** Opens the issuer whose key is in a folder, and makes the project's `serve` accept its tokens. */
export async function trustIssuer(project: Project, folder: string, issuer: string) {
  const opened = await openLocalIssuer({ folder, issuer, audience: 'tradewind', clock });
  project.write('jwks.json', JSON.stringify(opened.jwks));
  Object.assign(project.env, {
    TOKENS_ISSUER: issuer,
    TOKENS_AUDIENCE: 'tradewind',
    TOKENS_JWKS_FILE: project.path('jwks.json'),
  });
  return opened;
}
