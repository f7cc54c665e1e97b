import path from 'node:path';
import { Launched } from '@tradewind/host/launch.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { waitUntil } from '../../wait-until.ts';
import { ROOT, type InstallFolder } from '../install-folder.ts';

export const TOOLS = path.join(ROOT, 'scripts/package/tools/node_modules');

export interface Registry {
  url: string;
  publish(tarball: string): void;
  stop(): Promise<unknown>;
}

/** Starts a registry on loopback. It keeps Tradewind's packages to itself, and reads all others from npm's registry. */
export async function startVerdaccio(place: InstallFolder): Promise<Registry> {
  const address = `127.0.0.1:${(await findFreePorts(1)).join()}`;
  const url = `http://${address}/`;
  const config = {
    storage: './storage',
    uplinks: { npm: { url: place.run('npm', 'config', 'get', 'registry').trim(), maxage: '1d', max_fails: 100 } },
    packages: { 'tradewind*': { access: '$all', publish: '$all' }, '**': { access: '$all', proxy: 'npm' } },
    web: { enable: false },
    max_body_size: '50mb',
    log: { type: 'stdout', level: 'error' },
  };
  place.write('verdaccio.yaml', JSON.stringify(config));
  const args = [path.join(TOOLS, '.bin/verdaccio'), '--config', 'verdaccio.yaml', '--listen', address];
  const server = new Launched(process.execPath, args, { cwd: place.folder, env: place.env });
  const stop = () => server.stop('SIGKILL');
  const answers = () =>
    fetch(`${url}-/ping`).then(
      ({ ok }) => ok,
      () => false,
    );
  await waitUntil('Verdaccio answers', answers).catch(async (cause: unknown) => {
    await stop();
    throw new Error(server.out + server.err, { cause });
  });
  return {
    url,
    // npm publishes only with a token, though this registry asks for none.
    publish: (tarball) =>
      void place.run('npm', 'publish', tarball, `--registry=${url}`, `--//${address}/:_authToken=none`),
    stop,
  };
}
