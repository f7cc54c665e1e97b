import type { Logger } from '@tradewind/chassis/logger.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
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
import type { Evidence, Orphan, SampledEvent } from '@tradewind/upkeep/evolution/stored/orphan.ts';
import { judgeViews, type SampledView } from '@tradewind/upkeep/evolution/stored/views.ts';
import { startupErrors } from './errors.ts';

/** A service's database, as the check at the start reads it: in PostgreSQL, or in a simulation. */
export interface StoredData {
  readHistory(): Promise<unknown>;
  writeHistory(history: History): Promise<void>;
  /** @param owners names whose streams `NAME-ID` are in the sample if there are any. */
  sampleEvents(owners: string[]): Promise<Pick<Evidence, 'events' | 'isComplete'>>;
  /** Reads the first events of some of the sagas with these names that have not ended. */
  sampleOpenSagas(names: string[]): Promise<SampledEvent[]>;
  sampleViews(): Promise<SampledView[]>;
  /** Whether a process of the service runs already. It may write further events after this check. */
  hasLivingProcess(): Promise<boolean>;
}

export interface OrphanOptions {
  logger: Logger;
  /** Whether to warn where the start would otherwise be refused. */
  servesAnyway: boolean;
  /** Whether the store is to remember that this declaration has started. */
  remembers: boolean;
  /** Whether no other process can run the service, even if one that was killed is still registered. */
  isAlone: boolean;
}

/**
 * Compares a service's declaration with what its migrated database holds, and warns of data that nothing reads.
 * @throws CodedError `data-orphaned` if the service would give wrong results
 */
export async function checkStoredData(
  declared: DeclaredService,
  stored: StoredData,
  { logger, servesAnyway, remembers, isAlone }: OrphanOptions,
): Promise<void> {
  const ofStore = declared.needs.store ? await examineStore(declared, stored, isAlone) : undefined;
  const orphans = [...(ofStore?.orphans ?? []), ...judgeViews(declared, await stored.sampleViews())];
  const harmful = orphans.find(({ harms }) => harms);
  if (harmful && !servesAnyway) throw startupErrors.error('data-orphaned', `in ${declared.name}, ${harmful.text}`);
  for (const { text } of orphans) logger.warn({ code: 'declaration-doubtful' }, text + excuseOf(ofStore));
  // A declaration that only the setting has let in is not remembered, so it is refused again without the setting.
  if (ofStore && remembers && !harmful) await stored.writeHistory(ofStore.history);
}

function excuseOf(examined: { history: History } | undefined): string {
  return examined?.history.isReturn ? ' (After a rollback this is expected: the data waits for the next rollout.)' : '';
}

/** @returns undefined if the same declaration has started last, and found nothing. */
async function examineStore(
  declared: DeclaredService,
  stored: StoredData,
  isAlone: boolean,
): Promise<{ orphans: Orphan[]; history: History } | undefined> {
  const current = recordOf(declared);
  const history = parseHistory(await stored.readHistory());
  if (isSettled(history, current)) return undefined;
  const sagas = sagasOf(declared).map(storedNameOf);
  const sample = await stored.sampleEvents([...aggregatesOf(declared).map(storedNameOf), ...sagas]);
  const isRollout = !isAlone && (await stored.hasLivingProcess());
  const orphans = judgeStore({
    declared,
    current,
    last: history?.last,
    hasRun: hasRun(history, current),
    hasRunExactly: hasRunExactly(history, current),
    events: sample.events,
    isComplete: sample.isComplete && !isRollout,
    isRollout,
    openSagas: await stored.sampleOpenSagas(sagas),
  });
  return { orphans, history: withStart(history, current, orphans.length === 0) };
}
