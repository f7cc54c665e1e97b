import { CacheBudget } from '@tradewind/chassis/bytes/cache.ts';
import { STATE_CACHE_BYTES } from '@tradewind/event-store/aggregates.ts';
import type { Withdrawal } from '../../commands/withdrawal.ts';
import { CallGate } from './call-gate.ts';

/**
 * Stops the process in order, so that a new one takes its place. Each topology has its own way.
 * @param reason one line for a user
 */
export type ReplaceProcess = (reason: string) => void;

interface Options {
  isDebugged?: boolean | undefined;
  replaceProcess?: ReplaceProcess | undefined;
}

/** What the services that run in one process share. */
export class SharedProcess {
  /** A call that ends the process ends those of all its services, so they have one gate. */
  readonly calls = new CallGate();
  /** The memory for the cached states of all aggregates, sagas and schedules. */
  readonly cacheBudget = new CacheBudget(STATE_CACHE_BYTES);
  /** By queue: the consumer's way to take a notice at once, which in the queue would wait behind a backlog. */
  readonly noticeTakers = new Map<string, (withdrawal: Withdrawal) => Promise<void>>();
  /** Whether a debugger may pause the process. A call that never ends then says nothing about its command. */
  readonly isDebugged: boolean;
  #replaceProcess: ReplaceProcess | undefined;

  constructor({ isDebugged = false, replaceProcess }: Options = {}) {
    this.isDebugged = isDebugged;
    this.#replaceProcess = replaceProcess;
  }

  /** Has the process replaced, since code that nothing else can end hangs in it. Only the first call counts. */
  replace(reason: string): void {
    const replaceProcess = this.#replaceProcess;
    this.#replaceProcess = undefined;
    replaceProcess?.(reason);
  }
}
