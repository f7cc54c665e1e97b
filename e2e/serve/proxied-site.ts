import { generateKeyPairSync } from 'node:crypto';
import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createIssuerFromPem } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { closeAll } from '@tradewind/assembly/close-all.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';
import { ServingProcess } from './process.ts';
import { ManagedPostgres, startNginx } from './servers.ts';

const ISSUER = 'https://login.example';

/** Installs the tarball into a new project, which `run` serves by two processes between NGINX and PgBouncer. */
export async function prepareProxiedSite(name: string, env: Record<string, string>) {
  const folder = mkdtempSync(path.join(tmpdir(), `${name}-`));
  chmodSync(folder, 0o755);
  const [databasePort = 0, poolerPort = 0, proxyPort = 0, ...ports] = await findFreePorts(5);
  const postgres = new ManagedPostgres(path.join(folder, 'postgres'), databasePort);
  const key = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const provider = await createIssuerFromPem(key, { issuer: ISSUER, audience: 'tradewind', clock });
  writeFileSync(path.join(folder, 'jwks.json'), JSON.stringify(provider.jwks));
  const project = new UsersProject(path.join(folder, name), {
    DATABASE_URL: postgres.url(name, poolerPort),
    DATABASE_DIRECT_URL: postgres.url(name),
    TOKENS_ISSUER: ISSUER,
    TOKENS_JWKS_FILE: path.join(folder, 'jwks.json'),
    DRAIN_MS: '0',
    ...env,
  });
  const processes = ports.map((port) => new ServingProcess(project, port));
  console.log('Installing the tarball');
  await project.install(await packTradewind(folder));

  async function run<Result>(work: () => Promise<Result>): Promise<Result> {
    const started: { stop(): Promise<unknown> }[] = [postgres];
    try {
      await postgres.start();
      await postgres.createDatabase(name);
      started.push(await postgres.startPgBouncer(poolerPort));
      started.push(await startNginx(path.join(folder, 'nginx'), proxyPort, ports), ...processes);
      await Promise.all(processes.map((each) => each.start()));
      return await work();
    } finally {
      await closeAll(started.reverse().map((each) => async () => void (await each.stop())));
    }
  }

  return { folder, origin: `http://127.0.0.1:${proxyPort}`, postgres, project, processes, provider, run };
}
