import path from 'node:path';
import type { System } from '@tradewind/core/systems/system.ts';
import { ledgerCronJobOf } from '@tradewind/kubernetes/releases.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import type { RunningService } from '../../installation/installation.ts';
import { findOwnRelease } from '../../system-file.ts';
import type { CommandContext } from '../../terminal.ts';

/** These workloads have no store of ours. */
const WITHOUT_STORE = /^(gateway|console|serve|.+-program)$/;

/** Returns the CronJob that checks the ledger of the current folder's release. */
export async function chooseLedgerCronJob({ edition }: CommandContext): Promise<string> {
  return ledgerCronJobOf(await findOwnRelease(edition));
}

/** Finds the services and the system files that run, and that a check of this system knows nothing of. */
export function findAlsoRunning(
  system: System,
  systemFile: string,
  running: RunningService[],
): Pick<CheckResult, 'alsoRunning'> {
  const known = [...system.services.map(({ name }) => name), ...(system.external ?? []).map(({ service }) => service)];
  const names = new Set(running.map(({ service }) => service));
  const services = [...names].filter((name) => !known.includes(name) && !WITHOUT_STORE.test(name));
  const loaded = new Set(running.flatMap((each) => each.systemFile ?? []));
  // An application may run the compiled form of the same file.
  const files = [...loaded].filter((file) => path.parse(file).name !== path.parse(systemFile).name);
  return services.length + files.length > 0 ? { alsoRunning: { services, files } } : {};
}
