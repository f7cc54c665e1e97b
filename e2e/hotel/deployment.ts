import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Launched } from '@tradewind/host/launch.ts';
import { waitUntil } from '../../test/wait-until.ts';
import type { SupervisedProcess } from '../harness/faults.ts';
import type { UsersProject } from '../harness/users-project.ts';

const UP_WITHIN_MS = 600_000;
/** Matches the line that the command prints for each process: its name and its origin. */
const PROCESS_LINE = /^ {2}(\S+) +(http:\S+) +metrics /gm;

/** A running `tradewind deploy --topology compose` of a project, seen from outside as by its user. */
export class Deployment {
  readonly #command: Launched;

  constructor(project: UsersProject) {
    this.#command = project.start('deploy', '--topology', 'compose');
  }

  /** What the command has printed. */
  get said(): string {
    return this.#command.err;
  }

  /** Waits until the system serves. @returns the process of each service and of the gateway */
  async waitUntilUp(): Promise<SupervisedProcess[]> {
    await this.#command.waitUntil('the deployment is up', () => this.said.includes('passwords.json'), UP_WITHIN_MS);
    return [...this.said.matchAll(PROCESS_LINE)].map(([, name = '', origin = '']) => this.#processOf(name, origin));
  }

  async stop(): Promise<void> {
    await this.#command.stop();
  }

  #processOf(name: string, origin: string): SupervisedProcess {
    const findPid = () => this.findChildren(name)[0];
    const countRestarts = () => this.said.split(`\n${name} ended (`).length - 1;
    const kill = (signal: NodeJS.Signals = 'SIGKILL') => {
      const pid = findPid();
      return pid !== undefined && process.kill(pid, signal);
    };
    const isReady = async () => {
      const answer = await fetch(`${origin}/health/ready`, { signal: AbortSignal.timeout(2_000) }).catch(
        () => undefined,
      );
      await answer?.body?.cancel();
      return answer?.ok === true;
    };
    return {
      name,
      get pid() {
        return findPid();
      },
      get restarts() {
        return countRestarts();
      },
      kill,
      async restart() {
        const before = findPid();
        kill('SIGTERM');
        while (before !== undefined && findPid() === before) await sleep(50);
      },
      waitUntilReady: (withinMs) => waitUntil(`${name} is ready`, isReady, { withinMs }),
    };
  }

  /** Finds the command's child processes that run a service. Their pids change with each restart. */
  findChildren(service: string): number[] {
    const child = new RegExp(`^ *(\\d+) +${this.#command.child.pid} .*/main\\.ts ${service} `, 'gm');
    const listed = execFileSync('ps', ['-Awwo', 'pid=,ppid=,args='], { encoding: 'utf8' });
    return [...listed.matchAll(child)].map(([, pid]) => Number(pid));
  }
}
