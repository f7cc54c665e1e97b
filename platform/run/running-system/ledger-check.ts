import { setImmediate } from 'node:timers/promises';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { LedgerReport } from '@tradewind/console/status.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { withoutDeleted } from '@tradewind/core/tenants/runtime/gated-ports.ts';
import type { OpenBreach } from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import { MAX_ACKNOWLEDGED } from '@tradewind/upkeep/ledger/breaches.ts';
import { verdictOf, type CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { check, type CheckOptions } from '@tradewind/upkeep/ledger/check.ts';
import type { Continuing } from '@tradewind/upkeep/ledger/continuing/begin.ts';
import { formatRemarks } from '@tradewind/upkeep/ledger/format.ts';
import { postgresSources } from '@tradewind/upkeep/ledger/postgres/sources.ts';
import { States } from '@tradewind/upkeep/ledger/states.ts';
import { createSpillFile } from '@tradewind/upkeep/ledger/system/spill-file.ts';
import { withStateFile } from '@tradewind/upkeep/ledger/system/state-file.ts';
import type { StateFile } from '@tradewind/upkeep/ledger/tables.ts';
import { readAcknowledgements } from './acknowledgements-file.ts';
import type { BrokerConnections } from './brokers.ts';
import type { ConnectionInfo } from './connection-info.ts';
import { readAcknowledgementsAt } from './one-database/acknowledgements.ts';
import { readDeleted } from './tenants/readers.ts';

/**
 * The wait before a failed check is repeated, if the broker's queue depths are not exact: they lag, and can miss a
 * message in flight. Only the second result counts.
 */
const DEPTHS_LAG_MS = 6_000;
/** The memory limit for the state that a check builds up, measured as JSON. The excess is spilled to a file. */
const MAX_STATE_BYTES = 2_000_000;

export interface LedgerCheckOptions extends Pick<CheckOptions, 'onProgress'> {
  /** The file with the ledger's checkpoint: the check resumes from it, and updates it for the next check. */
  state?: (Continuing & { file: string }) | undefined;
}

export interface LedgerChecks {
  check: (acknowledged?: () => Iterable<string>, options?: LedgerCheckOptions) => Promise<CheckResult>;
  /**
   * Runs a full check, and returns the unacknowledged breaches that `choose` accepts. The list ends one past
   * `MAX_ACKNOWLEDGED`, so that the caller can tell that there are too many.
   */
  listBreaches: (
    choose: (breach: OpenBreach) => boolean,
    onProgress?: CheckOptions['onProgress'],
  ) => Promise<{ result: CheckResult; breaches: OpenBreach[] }>;
}

/**
 * Creates ledger checks that read through their own connections. They run one after the other, so that the memory of
 * several does not add up.
 * @param url gives a database's URL, by its name in `accessOf`.
 * @param place has the acknowledged breaches. Each check reads them anew.
 */
export function createLedgerChecks(
  system: System,
  url: (database: string) => string,
  { log, tasks }: Pick<BrokerConnections, 'log' | 'tasks'>,
  place: Pick<ConnectionInfo, 'acknowledgementsFile' | 'acknowledgementsUrl'>,
): LedgerChecks {
  let previous: Promise<unknown> = Promise.resolve();

  async function checkOnce(options: Partial<CheckOptions>, file?: StateFile): Promise<CheckResult> {
    const { acknowledgementsUrl: at, acknowledgementsFile } = place;
    const acknowledgements = at ? await readAcknowledgementsAt(at) : readAcknowledgements(acknowledgementsFile);
    const deleted = await readDeleted(system, url);
    const sources = postgresSources(system, url, { log: withoutDeleted(log, deleted, system.tenants), tasks });
    const spill = createSpillFile();
    const states = new States({ maxBytes: MAX_STATE_BYTES, spill, file, pause: () => setImmediate() });
    const known = { acknowledgements, deletedTenants: deleted.length };
    const result = await check(system, sources, { ...options, ...known, now: clock.now(), states }).finally(
      spill.close,
    );
    // A deletion that has begun during the check looks like a loss.
    return result.holds || (await readDeleted(system, url)).length === deleted.length
      ? result
      : checkOnce(options, file);
  }

  function inTurn(judge: () => Promise<CheckResult>): Promise<CheckResult> {
    const verdict = previous.then(async () => {
      const first = await judge();
      if (first.holds || tasks.features.exactDepths) return first;
      await clock.sleep(DEPTHS_LAG_MS);
      return { ...(await judge()), ...(first.reading && { reading: first.reading }) };
    });
    previous = verdict.catch(() => undefined);
    return verdict;
  }

  return {
    check(acknowledged, { state, onProgress } = {}) {
      const options = { acknowledged, onProgress, fullEveryMs: state?.fullEveryMs, code: state?.code };
      return inTurn(() => (state ? withStateFile(state.file, (file) => checkOnce(options, file)) : checkOnce(options)));
    },
    async listBreaches(choose, onProgress) {
      let breaches: OpenBreach[] = [];
      const onBreach = (breach: OpenBreach) =>
        breaches.length <= MAX_ACKNOWLEDGED && choose(breach) && breaches.push(breach);
      const result = await inTurn(() => {
        breaches = [];
        return checkOnce({ onBreach, onProgress });
      });
      return { result, breaches };
    },
  };
}

/** Reduces the result of a ledger check to what the console shows. */
export function toLedgerReport(result: CheckResult): LedgerReport {
  const { holds, inFlight, invariants } = result;
  return {
    holds,
    inFlight,
    verdict: verdictOf(result),
    remarks: formatRemarks(result),
    lines: invariants.map(({ name, says, breaches, ...each }) => ({
      name: `${name}: ${says}`,
      holds: each.holds,
      inFlight: each.inFlight,
      verdict: verdictOf(each),
      breaches: breaches.first.map(({ subject, detail }) => `${subject}: ${detail}`),
      ...(breaches.count > breaches.first.length && { moreBreaches: breaches.count - breaches.first.length }),
      ...(breaches.acknowledged && { acknowledged: breaches.acknowledged }),
    })),
  };
}
