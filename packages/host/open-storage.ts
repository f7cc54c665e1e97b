import type { FindWork, PendingWork, WorkSource } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Broadcast } from '@tradewind/chassis/postgres/shared/pool.ts';
import { withTlsChoice } from '@tradewind/chassis/postgres/tls.ts';
import { openBroadcast } from '@tradewind/chassis/postgres/wakeup-broadcast.ts';
import type { OpenContext, Port } from '@tradewind/core/parts/part.ts';
import { isFolder, openKeyStore } from '@tradewind/core/privacy/keys/open.ts';
import { KEYS_VARIABLE } from '@tradewind/core/privacy/keys/port.ts';
import { isSealing } from '@tradewind/core/privacy/settings.ts';
import { registerProcess } from '@tradewind/core/retention/runtime/processes.ts';
import { databaseVariable, hasParkingLot } from '@tradewind/core/services/access.ts';
import { closeAdapter, openOwnPorts } from '@tradewind/core/services/runtime/own-ports.ts';
import type { ServicePorts, SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { buildSearchIndexes, type SearchIndex } from '@tradewind/event-store/postgres/search-indexes.ts';
import { openPostgresEventStore, type PostgresEventStoreOptions } from '@tradewind/event-store/postgres/store.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import type { PostgresLog } from '@tradewind/log/postgres/log.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { admit } from './postgres/admission.ts';
import { checkKeyStore } from './postgres/check-key-store.ts';
import { placeLog, type LogLayout } from './postgres/place-log.ts';
import { createPortSchema } from './postgres/port-schema.ts';
import type { ServiceResources } from './resources.ts';
import { hasClosures, openClosures } from './tenants/closures.ts';

export interface StorageOptions {
  /** The URL of a database, by the variable that names it. */
  url(variable: string): string;
  settings: SettingValues;
  /** The adapters of some ports, which their owner opens and closes. */
  adapters?: ReadonlyMap<Port, unknown> | undefined;
  /** Set if all services are in this process, so that the store need not wake other processes. */
  embedded?: boolean;
  /** Set for a tool that opens the storage in the place of the service. It does not mark the database as the service's. */
  isTool?: boolean;
  /** Set for the rehearsal of a start before the fence. It opens the storage as a tool does, and checks the key store. */
  isRehearsal?: boolean;
  /** The brokers, if they are in PostgreSQL: the store then reaches their consumers in this process directly. */
  near?: ({ log: PostgresLog; layout: LogLayout } & Pick<PostgresEventStoreOptions, 'queues'>) | undefined;
}

export type Storage = Pick<
  ServicePorts,
  'store' | 'lot' | 'keys' | 'closures' | 'adapters' | 'continuity' | 'restorable' | 'placeLog' | 'openKafka'
> & {
  pendingWork: { store: (PendingWork & { findWork: FindWork }) | undefined; lot: PendingWork | undefined };
  /** In a pod: passes hints to the other replicas of the service. */
  replicas?: Pick<Broadcast, 'send'> | undefined;
};

/** Lists the adapters of a service's database that a scan for work asks. */
export function workSourcesOf(service: string, { store, lot }: Storage['pendingWork']): WorkSource[] {
  return [store, lot].flatMap((work) => (work ? { service, work } : []));
}

/**
 * Opens a service's own storage in any topology: its event store, its parking lot, personal keys and its own ports.
 * @throws CodedError `database-taken` · `data-orphaned` · `server-refused` · `server-unreachable`, or what an adapter throws
 */
export async function openStorage(
  declared: DeclaredService,
  options: StorageOptions,
  resources: ServiceResources,
): Promise<Storage> {
  const { url, isRehearsal, isTool = isRehearsal, settings, embedded = false } = options;
  const servesAnyway = settings['ON_ORPHANED_DATA'] === 'serve';
  const { clock, logger } = resources.runtime;
  const opener = isTool ? 'tool' : 'service';
  const retry = (work: () => Promise<void>) => resources.retry('PostgreSQL', work);
  const storage = await admit({ declared, opener, url, clock, logger, retry, servesAnyway, isAlone: embedded }, () =>
    openAdapters(declared, options, resources),
  );
  const { store } = storage;
  if (!store) return storage;
  if (isRehearsal) await checkKeyStore(declared, url('DATABASE_URL'), storage.keys);
  if (isTool) return storage;
  await resources.open('PostgreSQL', () => registerProcess(declared, store, resources.runtime, embedded));
  const indexes = searchIndexesOf(declared, settings);
  await resources.open('PostgreSQL', () => buildSearchIndexes(url('DATABASE_URL'), indexes, resources.runtime));
  return storage;
}

function searchIndexesOf({ tenants, personal }: DeclaredService, settings: SettingValues): SearchIndex[] {
  const indexes: SearchIndex[] = tenants ? ['events_by_tenant'] : [];
  return personal?.fields.some((field) => isSealing(field, settings)) ? [...indexes, 'events_by_value'] : indexes;
}

async function openAdapters(
  declared: DeclaredService,
  options: StorageOptions,
  resources: ServiceResources,
): Promise<Storage> {
  const { url, settings, embedded = false, near, adapters: given } = options;
  const { name, needs } = declared;
  const { wakeup, watch, runtime } = resources;
  const openStore = (own: string) =>
    openPostgresEventStore({
      url: own,
      topic: topicOf(name),
      name,
      clock: runtime.clock,
      tracer: runtime.tracer,
      wakeup,
      watch,
      ...(needs.storeMigration && { migrate: needs.storeMigration }),
      ...(embedded && { notify: false }),
      queues: near?.queues,
      onPlaced: (records, hasClaimed) => near?.log.announce(topicOf(name), records, hasClaimed),
    });
  const openPort = async (port: Port, use: OpenContext['use']) => {
    if (given?.has(port)) return given.get(port);
    const open = async (own: string) => {
      await createPortSchema(declared, port, own);
      const adapter = await port.open({
        runtime,
        url: own && (withTlsChoice(own) ?? own),
        tenants: declared.tenants,
        signal: resources.signal,
        watch,
        use,
      });
      return { adapter, close: () => closeAdapter(adapter) };
    };
    const opening = port.database
      ? resources.openDatabase(url(databaseVariable(port)), open)
      : resources.open(port.name, () => open(''));
    return (await opening).adapter;
  };
  const opened = needs.store ? await resources.openDatabase(url('DATABASE_URL'), openStore) : undefined;
  const lot = hasParkingLot(declared)
    ? await resources.openDatabase(url('DATABASE_URL'), (own) => openPostgresParkingLot({ url: own, watch }))
    : undefined;
  const adapters = await openOwnPorts(declared, settings, openPort);
  const keys = await openKeys(settings[KEYS_VARIABLE], resources);
  const placing =
    opened && near && placeLog({ ...near, service: name, url: url('DATABASE_URL'), store: opened.holder });
  const pendingWork = { store: opened?.pendingWork, lot: lot?.pendingWork };
  return {
    store: opened,
    continuity: opened?.continuity,
    pendingWork,
    replicas: await openReplicas({ store: opened, lot }, options, resources),
    restorable: true,
    placeLog: placing,
    lot,
    keys,
    closures: hasClosures(declared) ? await resources.openDatabase(url('DATABASE_URL'), openClosures) : undefined,
    adapters,
    openKafka: async (source) => (await import('./open-log.ts')).openKafkaOf(source, settings, resources),
  };
}

/** Returns the way to the other replicas. An event store has one, and a service that only reads the log opens one of its own. */
async function openReplicas(
  { store, lot }: { store: Pick<Storage, 'replicas'> | undefined; lot: Storage['lot'] },
  { url, embedded, isTool, isRehearsal }: StorageOptions,
  resources: ServiceResources,
): Promise<Storage['replicas']> {
  if (store) return store.replicas;
  if (!lot || embedded || isTool || isRehearsal) return undefined;
  const { runtime, wakeup } = resources;
  const options = { channel: 'tradewind_hints', clock: runtime.clock, onWakeup: (name: string) => wakeup.wake(name) };
  return resources.openDatabase(url('DATABASE_URL'), (own) => openBroadcast({ url: own, ...options }));
}

async function openKeys(url: unknown, resources: ServiceResources): Promise<ServicePorts['keys']> {
  if (typeof url !== 'string') return undefined;
  const open = () => openKeyStore(url, resources.watch);
  return isFolder(url) ? resources.open('the folder of personal keys', open) : resources.openDatabase(url, open);
}
