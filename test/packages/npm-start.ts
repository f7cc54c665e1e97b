import { Launched } from '@tradewind/host/launch.ts';
import type { InstallFolder } from './install-folder.ts';

/**
 * Runs `npm start` on a free port until it serves.
 * @returns a function that stops it, as Ctrl-C in its terminal does
 */
export async function npmStart(project: InstallFolder, manager = 'npm'): Promise<() => Promise<void>> {
  const npm = new Launched(manager, ['start'], {
    cwd: project.folder,
    env: { ...project.env, PORT: '0' },
    detached: true,
  });
  const stop = async () => {
    if (!npm.hasExited) process.kill(-npm.child.pid!, 'SIGINT');
    await npm.ended;
  };
  const isServing = () => (npm.out + npm.err).includes(' serves at http://');
  await npm.waitUntil('npm start serves', isServing, 180_000).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return stop;
}
