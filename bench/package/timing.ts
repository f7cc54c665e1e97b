import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';

/** What a process took, in milliseconds. */
export type Timing = Record<'wall' | 'cpu', number>;

export interface Shell {
  cwd: string;
  env: NodeJS.ProcessEnv;
}

export const COMMAND = 'node_modules/.bin/tradewind';
const MS_PER_TICK = 10;

/** Reads the CPU time of a process, and that of its children that have ended, from Linux. */
function readCpu(pid: number): { own: number; children: number } {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  const sum = (at: number) => (Number(fields[at]) + Number(fields[at + 1])) * MS_PER_TICK;
  return { own: sum(11), children: sum(13) };
}

/** Times a program until it ends. @throws if it fails */
export function timeProgram(shell: Shell, program: string, ...args: string[]): Timing {
  const [begun, before] = [performance.now(), readCpu(process.pid).children];
  execFileSync(program, args, { ...shell, stdio: 'pipe' });
  return { wall: performance.now() - begun, cpu: readCpu(process.pid).children - before };
}

/** Times `serve` until it is ready, and then a command that calls one of its routes. */
export async function timeServe(shell: Shell): Promise<{ serve: Timing; call: Timing }> {
  const begun = performance.now();
  const child = spawn(COMMAND, ['serve', '--port', '0', '--json'], { ...shell, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'close');
  try {
    const [printed] = (await Promise.race([once(child.stdout, 'data'), ended])) as unknown[];
    const { own, children } = readCpu(child.pid ?? 0);
    const serve = { wall: performance.now() - begun, cpu: own + children };
    const env = { ...shell.env, GATEWAY_URL: (JSON.parse(String(printed)) as { gateway: string }).gateway };
    return { serve, call: timeProgram({ ...shell, env }, COMMAND, 'call', 'GET', '/transfers') };
  } finally {
    child.kill();
    await ended;
  }
}
