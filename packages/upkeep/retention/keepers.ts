import { Keyring } from '@tradewind/core/privacy/keyring.ts';
import { absentKeyStore } from '@tradewind/core/privacy/personal-data.ts';
import { Sealer } from '@tradewind/core/privacy/sealer.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isDeletion } from '@tradewind/core/tenants/closures.ts';
import { withoutDeleted } from '@tradewind/core/tenants/runtime/gated-ports.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { kebabCase, topicOf } from '@tradewind/messages/names.ts';
import type { Keeper, RetentionJob } from './job.ts';
import { datedLog, datedStore } from './stored-times.ts';

type Ports = Omit<ReturnType<RetentionJob['portsOf']>, 'store'> & { store?: EventStore | undefined };

/** Opens the stores of a pass. Each refuses further calls if its database is restored meanwhile. */
export async function openKeepers(job: RetentionJob): Promise<Keeper[]> {
  const keepers: Keeper[] = [];
  for (const declared of job.system.services.filter(({ needs, retention }) => needs.store && retention))
    keepers.push(await openKeeper(job, declared, job.portsOf(declared), keepers));
  return keepers;
}

/** @param all the keepers of the pass, whose stores date the records of their topics. */
export async function openKeeper(
  { system, runtime }: RetentionJob,
  declared: DeclaredService,
  { log, continuity, closures, keys = absentKeyStore(), store: unbound }: Ports,
  all: Keeper[],
): Promise<Keeper> {
  const { name: service, abandoned = [], parts, tenants } = declared;
  const store = continuity ? continuity.bind((await continuity.identify()).run) : unbound;
  if (!log || !canRemove(store))
    refuseDeclaration(`retention needs the log of ${service}, and a store that can delete`);
  const deleted = await closures?.list().then((each) => each.filter(isDeletion));
  const storeOf = (topic: string) => all.find((each) => topicOf(each.service) === topic)?.store;
  return {
    service,
    declared,
    store: datedStore(store),
    log: datedLog(withoutDeleted(log, deleted, tenants), storeOf, timesOf(system.retention).passMs / 2),
    deleted,
    sealer: new Sealer(new Keyring(keys, undefined, runtime), () => false),
    isAbandoned: false,
    givenUp: abandoned.map(kebabCase).filter((name) => !parts.some(({ storedAs }) => storedAs === name)),
    lasting: [],
    counts: { service, records: 0, sagas: 0, aggregates: 0, otherStreams: 0, receipts: 0 },
    left: new Map(),
    waiting: [],
  };
}

function canRemove(store: EventStore | undefined): store is Keeper['store'] {
  return store?.remove !== undefined && store.readClock !== undefined;
}
