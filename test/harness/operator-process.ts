import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { LeaderState } from '@tradewind/operator/kubernetes/leader-election.ts';
import { compileCache } from './compile-cache.ts';

const MAIN = path.join(import.meta.dirname, '../../operator/main.ts');

/** An operator process on this machine, which manages a namespace through `KUBERNETES_URL`. */
export class OperatorProcess {
  readonly name: string;
  leads = false;
  hasStarted = false;
  readonly #process: ChildProcess;

  /** @param env the process's environment variables, besides its name */
  constructor(name: string, env: Record<string, string>) {
    this.name = name;
    this.#process = spawn(process.execPath, [MAIN], {
      env: {
        ...compileCache,
        PATH: process.env.PATH ?? '',
        POD_NAME: name,
        ADMIN_PORT: '0',
        KUBERNETES_ACCOUNT: 'none',
        ...env,
      },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    if (!this.#process.stderr) throw new Error('it cannot be heard');
    createInterface(this.#process.stderr).on('line', (line) => {
      const { office: leaderState, part } = JSON.parse(line) as { office?: LeaderState; part?: string };
      if (part === 'controller') this.hasStarted = true;
      if (leaderState) this.leads = leaderState === 'leads';
    });
  }

  signal(signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    if (signal === 'SIGKILL') this.leads = false;
    this.#process.kill(signal);
  }

  async stop(): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return;
    this.#process.kill('SIGKILL');
    await once(this.#process, 'exit');
  }
}
