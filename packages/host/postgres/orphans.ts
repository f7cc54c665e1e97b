import type { Logger } from '@tradewind/chassis/logger.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { sampleViews } from '@tradewind/core/views/store/postgres/sample.ts';
import { readHistory, writeHistory } from '@tradewind/event-store/postgres/history.ts';
import { sampleEvents, sampleOpenSagas } from '@tradewind/event-store/postgres/sample.ts';
import { aggregatesOf, sagasOf } from '@tradewind/upkeep/evolution/part-record.ts';
import { recordOf } from '@tradewind/upkeep/evolution/record.ts';
import {
  hasRun,
  hasRunExactly,
  isSettled,
  parseHistory,
  withStart,
  type History,
} from '@tradewind/upkeep/evolution/stored/history.ts';
import { judgeStore } from '@tradewind/upkeep/evolution/stored/judge.ts';
import type { Orphan } from '@tradewind/upkeep/evolution/stored/orphan.ts';
import { judgeViews } from '@tradewind/upkeep/evolution/stored/views.ts';
import { startupErrors } from '../errors.ts';
import type { ServiceDatabase } from './ownership.ts';

interface OrphanOptions {
  logger: Logger;
  /** Whether to warn where the start would otherwise be refused. */
  servesAnyway: boolean;
  /** Whether the store is to remember that this declaration has started. */
  remembers: boolean;
}

/**
 * Compares a service's declaration with what its migrated database holds, and warns of data that nothing reads.
 * @throws CodedError `data-orphaned` if the service would give wrong results
 */
export async function checkOrphans(
  database: ServiceDatabase,
  { logger, servesAnyway, remembers }: OrphanOptions,
): Promise<void> {
  const { declared, connection } = database;
  const ofStore = declared.needs.store ? await examineStore(database) : undefined;
  const orphans = [...(ofStore?.orphans ?? []), ...judgeViews(declared, await sampleViews(connection, declared.name))];
  const harmful = orphans.find(({ harms }) => harms);
  if (harmful && !servesAnyway) throw startupErrors.error('data-orphaned', `in ${declared.name}, ${harmful.text}`);
  for (const { text } of orphans) logger.warn({ code: 'declaration-doubtful' }, text + excuseOf(ofStore));
  // A declaration that only the setting has let in is not remembered, so it is refused again without the setting.
  if (ofStore && remembers && !harmful) await writeHistory(connection, ofStore.history);
}

function excuseOf(examined: { history: History } | undefined): string {
  return examined?.history.isReturn ? ' (After a rollback this is expected: the data waits for the next rollout.)' : '';
}

/** @returns undefined if the same declaration has started last, and found nothing. */
async function examineStore({
  declared,
  connection,
}: ServiceDatabase): Promise<{ orphans: Orphan[]; history: History } | undefined> {
  const current = recordOf(declared);
  const history = parseHistory(await readHistory(connection));
  if (isSettled(history, current)) return undefined;
  const sagas = sagasOf(declared).map(storedNameOf);
  const orphans = judgeStore({
    declared,
    current,
    last: history?.last,
    hasRun: hasRun(history, current),
    hasRunExactly: hasRunExactly(history, current),
    ...(await sampleEvents(connection, [...aggregatesOf(declared).map(storedNameOf), ...sagas])),
    openSagas: await sampleOpenSagas(connection, sagas),
  });
  return { orphans, history: withStart(history, current, orphans.length === 0) };
}
