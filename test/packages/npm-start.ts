import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { waitUntil } from '../wait-until.ts';
import type { InstallFolder } from './install-folder.ts';

/**
 * Runs `npm start` on a free port until it serves.
 * @returns a function that stops it, as Ctrl-C in its terminal does
 */
export async function npmStart(project: InstallFolder): Promise<() => Promise<void>> {
  const child = spawn('npm', ['start'], { cwd: project.folder, env: { ...project.env, PORT: '0' }, detached: true });
  const closed = once(child, 'close');
  let said = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (said += text));
  const stop = async () => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGINT');
    await closed;
  };
  const isServing = () => {
    if (child.exitCode !== null) throw new Error(`npm start ended with ${child.exitCode}: ${said}`);
    return said.includes(' serves at http://');
  };
  await waitUntil('npm start serves', isServing, { withinMs: 180_000 }).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return stop;
}
