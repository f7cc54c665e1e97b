import { noteReported } from '../reported-losses.ts';
import { diagnose } from '../short/diagnose.ts';
import { recoverShortly } from '../short/recover.ts';
import { recoverFully } from './full.ts';
import { requireOneHistory } from './history.ts';
import { openMembers, type Members } from './members.ts';
import type { SystemRecoveryOptions } from './options.ts';
import { requireRaisable } from './plan-raises.ts';
import { listReplaced } from './replacements.ts';
import type { SystemReport } from './report.ts';

export type { SystemRecoveryOptions };

/**
 * Repairs a system after a restore or the loss of its log. While the log is whole, only restored services are held, and
 * the log is read from their bookmarks on. Otherwise everything is compared. After an interruption it can be run again.
 */
export async function recoverSystem(given: SystemRecoveryOptions): Promise<SystemReport> {
  const members = openMembers(given);
  requireRaisable(members, given);
  await requireOneHistory(given, members);
  await given.onAdmitted?.();
  const earlier = await listReplaced(members.publishers);
  const report = await recover({ ...given, portsOf: members.portsOf }, members);
  const [first] = members.publishers;
  // If the losses cannot be noted, the next run reports them as new.
  if (first && !given.dryRun && !report.databases.some(({ state }) => state === 'held'))
    await noteReported(first.store, report, report.extent === 'full').catch((err: unknown) =>
      given.runtime.logger.warn({ err }, 'the reported losses cannot be noted'),
    );
  // For a first replacement, the report of the database says more exactly what may be lost.
  const isTold = (name: string) =>
    !earlier.some(({ service }) => service === name) &&
    report.databases.some(({ service, knownUntil }) => service === name && knownUntil !== undefined);
  return { ...report, replaced: report.replaced.filter(({ service }) => !isTold(service)) };
}

async function recover(options: SystemRecoveryOptions, members: Members): Promise<SystemReport> {
  const { full, rewind = [], partitions, runtime, onStep } = options;
  if (!full && rewind.length === 0 && partitions === undefined) {
    const diagnosis = await diagnose(members, runtime.clock.now(), options.restored);
    if (diagnosis.type === 'short')
      return { ...(await recoverShortly(options, members, diagnosis.stores)), extent: 'short' };
    onStep?.(`Everything is compared, since ${diagnosis.why}.`);
  }
  return { ...(await recoverFully(options, members)), extent: 'full' };
}
