import { createProgress } from '@tradewind/client/progress.ts';
import type { RestoredDatabase } from '@tradewind/kubernetes/postgres/restore.ts';
import type { Work } from '@tradewind/kubernetes/postgres/work.ts';
import { formatNumber } from '../../number-format.ts';
import { formatTable } from '../../table.ts';
import { INTERRUPTED, UncertainOutcome, type CommandContext } from '../../terminal.ts';

/** Runs work on a cluster's databases with a line of progress. @returns undefined if Ctrl-C has ended it */
export async function showWork<Result>(
  context: CommandContext,
  act: (work: Work) => Promise<Result>,
): Promise<Result | undefined> {
  const signal = context.interrupted();
  const shown = createProgress(context.screen, { keepsLast: false });
  try {
    return await act({ signal, say: (line) => shown.say(line), show: (line) => shown.show(line) });
  } catch (error) {
    if (!signal.aborted || error instanceof UncertainOutcome) throw error;
    context.exit(INTERRUPTED);
    return undefined;
  } finally {
    shown.end();
  }
}

export function formatDatabases(databases: RestoredDatabase[]): string {
  const rows = databases.map(({ database, cluster, tables, events, newestEvent = '' }) => [
    database,
    cluster,
    formatNumber(tables),
    formatNumber(events),
    newestEvent,
  ]);
  const kept = databases.flatMap(({ database, replaced }) =>
    replaced ? `The former ${database} is kept as ${replaced}; drop that database when you no longer need it.` : [],
  );
  const behind = databases.flatMap(({ database, sequencesBehind }) =>
    sequencesBehind
      ? `Warning: these sequences of ${database} went back, and may give a number twice, so raise them now: ${sequencesBehind.join(', ')}`
      : [],
  );
  return [formatTable(['DATABASE', 'CLUSTER', 'TABLES', 'EVENTS', 'NEWEST EVENT'], rows), ...kept, ...behind].join(
    '\n',
  );
}
