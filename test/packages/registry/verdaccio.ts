import path from 'node:path';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { ROOT } from '../../bed/versions.ts';
import type { InstallFolder } from '../install-folder.ts';

export const TOOLS = path.join(ROOT, 'scripts/package/tools/node_modules');

export interface Registry {
  url: string;
  publish(tarball: string): void;
}

/** Starts a registry on loopback. It keeps Tradewind's packages to itself, and reads all others from npm's registry. */
export async function startVerdaccio(project: InstallFolder): Promise<Registry> {
  const address = `127.0.0.1:${(await findFreePorts(1)).join()}`;
  const url = `http://${address}/`;
  const config = {
    storage: './storage',
    uplinks: { npm: { url: project.runSync('npm', 'config', 'get', 'registry').trim(), maxage: '1d', max_fails: 100 } },
    packages: { 'tradewind*': { access: '$all', publish: '$all' }, '**': { access: '$all', proxy: 'npm' } },
    web: { enable: false },
    max_body_size: '50mb',
    log: { type: 'stdout', level: 'error' },
  };
  project.write('verdaccio.yaml', JSON.stringify(config));
  const args = [path.join(TOOLS, '.bin/verdaccio'), '--config', 'verdaccio.yaml', '--listen', address];
  const server = project.launch(process.execPath, ...args);
  project.bed.defer(() => server.stop('SIGKILL'));
  await server.waitUntil('Verdaccio answers', async () => (await fetch(`${url}-/ping`).catch(() => undefined))?.ok);
  return {
    url,
    // npm publishes only with a token, though this registry asks for none.
    publish: (tarball) =>
      void project.runSync('npm', 'publish', tarball, `--registry=${url}`, `--//${address}/:_authToken=none`),
  };
}
