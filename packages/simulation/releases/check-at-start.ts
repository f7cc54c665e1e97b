import type { Logger } from '@tradewind/chassis/logger.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { splitKey } from '@tradewind/core/views/fold/scope.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import type { DurableViews } from '@tradewind/core/views/store/memory/store.ts';
import { unpack } from '@tradewind/core/views/store/packs.ts';
import type { StoredCatalogue } from '@tradewind/core/views/store/port.ts';
import type { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { checkStoredData, type StoredData } from '@tradewind/host/stored-data.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SampledEvent } from '@tradewind/upkeep/evolution/stored/orphan.ts';
import type { SampledView } from '@tradewind/upkeep/evolution/stored/views.ts';
import type { Version } from '../plan/plan.ts';
import type { Simulation } from '../runtime/simulation.ts';

/**
 * Lets a process of a release meet the check that a real one meets at its start. Its samples have all that is stored.
 * @throws CodedError `data-orphaned`
 */
export function checkAtStart(
  simulation: Simulation,
  declared: DeclaredService,
  { version, logger }: { version: Version; logger: Logger },
): Promise<void> {
  const { name } = declared;
  const { store, ports } = simulation.durable.of(name);
  const stored: StoredData = {
    readHistory: async () => simulation.startHistories.get(name),
    writeHistory: async (history) => void simulation.startHistories.set(name, history),
    sampleEvents: async () => ({ events: store.events.map(({ event }) => toSampled(event)), isComplete: true }),
    sampleOpenSagas: async (sagas) => sagas.flatMap((saga) => listOpenSagas(store, saga)),
    hasLivingProcess: async () => true,
    sampleViews: async () => listLiveRows(ports.get(viewStore) as DurableViews | undefined),
  };
  const servesAnyway = simulation.settingsOf(name, version)['ON_ORPHANED_DATA'] === 'serve';
  return checkStoredData(declared, stored, { logger, servesAnyway, remembers: true, isAlone: false });
}

function toSampled({ subject, streamversion = 0, type, partitionkey, data }: Envelope): SampledEvent {
  return { stream: subject, version: streamversion, type, partitionkey, data };
}

/** Returns the first two events of each saga that has the timer `NAME:ID`, which it has until it ends. */
function listOpenSagas({ timers, streams }: DurableState, saga: string): SampledEvent[] {
  return [...timers.keys()]
    .filter((timer) => timer.startsWith(`${saga}:`))
    .map((timer) => streams.get(`${saga}-${timer.slice(saga.length + 1)}`) ?? [])
    .flatMap((events) => events.filter(({ type }) => !type.startsWith('tradewind.engine.saga-event-kept.')).slice(0, 2))
    .map(toSampled);
}

function listLiveRows(views: DurableViews | undefined): SampledView[] {
  return [...(views?.catalogues ?? [])].flatMap(([view, versions]) =>
    [...versions].flatMap(([version, catalogue]) => {
      const { live } = JSON.parse(catalogue) as StoredCatalogue;
      if (live === undefined) return [];
      const rows = [...(views?.generations.get(live)?.rows ?? [])].map(([key, { row }]) => ({
        key: splitKey(key).key,
        row: JSON.parse(unpack(row)[0] ?? row) as Record<string, unknown>,
      }));
      return [{ view, version, rows }];
    }),
  );
}
