import { CacheBudget } from '@tradewind/chassis/bytes/cache.ts';
import { STATE_CACHE_BYTES } from '@tradewind/event-store/aggregates.ts';
import type { Withdrawal } from '../../commands/withdrawal.ts';
import { CallGate } from './call-gate.ts';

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

  constructor({ isDebugged = false }: { isDebugged?: boolean | undefined } = {}) {
    this.isDebugged = isDebugged;
  }
}
