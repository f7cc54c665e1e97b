import { setTimeout as sleep } from 'node:timers/promises';
import type { Project } from '../../../bed/project.ts';
import type { ServingProcess } from '../../../bed/serving-process.ts';
import type { ServedSystem } from '../../../bed/topologies/serve.ts';
import type { Dice } from '../../draw/dice.ts';

/** A fault of one process of `serve`, at a time in milliseconds after the set-up. */
export interface Blow {
  at: number;
  process: number;
  kind: 'kill' | 'stop' | 'freeze' | 'nap';
}

export const PROCESSES = 2;
/** A freeze outlasts every lease, and a nap none. */
const STILL_MS = { freeze: 20_000, nap: 3_000 };

export function drawBlows(dice: Dice, withinMs: number): Blow[] {
  const blows = dice.times(2, 4, (): Blow => ({
    at: dice.between(0, withinMs),
    process: dice.between(0, PROCESSES - 1),
    kind: dice.pick(['kill', 'kill', 'stop', 'freeze', 'nap']),
  }));
  return blows.sort((a, b) => a.at - b.at);
}

/** Kills, freezes and replaces the processes of a system, one at a time, and records when each has stood still. */
export class Storm {
  readonly standstills = new Map<string, { from: number; to: number }[]>();
  readonly counts: Record<string, number> = {};
  readonly #system: ServedSystem;

  constructor(system: ServedSystem) {
    this.#system = system;
  }

  async play(blows: Blow[]): Promise<void> {
    const begun = Date.now();
    for (const { at, process, kind } of blows) {
      await sleep(Math.max(0, begun + at - Date.now()));
      const victim = this.#system.processes[process]!;
      if (kind === 'freeze' || kind === 'nap') await this.#freeze(victim, STILL_MS[kind]);
      else await this.#restart(victim, kind === 'kill' ? 'SIGKILL' : 'SIGTERM');
      this.counts[`${kind}s`] = (this.counts[`${kind}s`] ?? 0) + 1;
    }
  }

  /**
   * Starts each process of a second edition before it stops one of the first.
   * @returns the output of a process that is refused
   */
  async release(next: Project): Promise<string | undefined> {
    for (const old of [...this.#system.processes]) {
      const refusal = await this.#system.add(next).then(
        () => undefined,
        (error: Error) => error.message,
      );
      if (refusal !== undefined) return refusal;
      await old.stop();
      this.#noteStandstill(old);
      this.#system.processes.shift();
    }
    return undefined;
  }

  async #freeze(victim: ServingProcess, ms: number): Promise<void> {
    const standstill = this.#noteStandstill(victim);
    process.kill(victim.pid, 'SIGSTOP');
    await sleep(ms);
    standstill.to = Date.now();
    process.kill(victim.pid, 'SIGCONT');
  }

  async #restart(victim: ServingProcess, signal: NodeJS.Signals): Promise<void> {
    if (signal === 'SIGTERM') await victim.stop();
    this.#noteStandstill(victim);
    await victim.stop('SIGKILL');
    await victim.start();
  }

  #noteStandstill({ pid }: ServingProcess): { from: number; to: number } {
    const standstill = { from: Date.now(), to: Infinity };
    this.standstills.getOrInsert(String(pid), []).push(standstill);
    return standstill;
  }
}
