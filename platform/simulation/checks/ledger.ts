import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { check } from '@tradewind/ledger/check.ts';
import { memorySources } from '@tradewind/ledger/memory/sources.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** The log without any faults in between. */
export function faultFreeLog({ clock, durable }: Simulation): Log {
  return memoryLog({ clock, durable: durable.log });
}

/** Checks everything that outlives the processes with the ledger. */
export function checkLedger(
  { system, durable, clock }: Simulation,
  acknowledged: ReadonlySet<string>,
): Promise<CheckResult> {
  return check(system, memorySources(system, durable, clock), { now: Infinity, acknowledged: () => acknowledged });
}
