import type { Stoppable } from '@tradewind/chassis/service.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { storedNameOf } from '../../parts/stored-names.ts';
import { createTenantCheck } from '../consumer/deleted-tenants.ts';
import { groupOf } from '../declared-view.ts';
import { viewProblems } from '../problems.ts';
import { Arrivals } from '../reading/arrivals.ts';
import { viewMetrics } from '../shared-parts.ts';
import { checkCode } from './changed-code.ts';
import { noteOvertaken, reviewBuild } from './gaps.ts';
import type { DeclaredReadModel, ReadModel, ReadModelWriter } from './read-model.ts';
import { readModelRoutes } from './routes.ts';

interface Reading {
  events: readonly EventType[];
  topics: readonly string[];
  /** Returns the key by which records wait behind a parked one. */
  parkingKey(record: LogRecord): string;
}

/** Opens what a view or a projection needs in a process, and what its writer is then made with. */
export function openReadModel(declared: DeclaredReadModel, reading: Reading, context: PartContext): ReadModel {
  const { runtime, log, lot, expiries, rebuildsChanged } = context;
  const { service } = context.contract;
  const group = groupOf(service, declared);
  return {
    declared,
    service,
    topics: reading.topics,
    log,
    runtime,
    parking: new Parking({ lot, group, key: reading.parkingKey, events: reading.events, ...runtime }),
    // All versions share their hints, since a process may read the rows of another version.
    arrivals: new Arrivals({ service, name: storedNameOf(declared) }, runtime.clock, context.wakeup ?? localWakeup()),
    viewMetrics: context.use(viewMetrics),
    checkTenants: createTenantCheck(context),
    expiries,
    rebuildsChanged,
  };
}

/** Makes a part of a read model and its writer. */
export function createReadModel(
  model: ReadModel,
  writer: ReadModelWriter,
): Required<Pick<CreatedPart, 'routes' | 'problems' | 'positions' | 'start'>> {
  model.viewMetrics.add(model.declared.name, async () => {
    const { build, rebuild } = await writer.load();
    return { isBuilt: build !== undefined, rebuild };
  });
  return {
    routes: readModelRoutes(model, writer),
    problems: viewProblems,
    positions: writer.positions,
    start: async () => [await start(model, writer)],
  };
}

/** @throws CodedError `declaration-invalid` if the code or an index has changed and the version has not */
async function start(model: ReadModel, writer: ReadModelWriter): Promise<Stoppable> {
  const stored = await writer.load();
  const rows = await checkCode(model, stored.code);
  const build = rows === 'kept' ? stored.build : undefined;
  if (build) {
    const noted = await noteOvertaken(model, build);
    // The review may ask another service, which must not hold up the start.
    reviewBuild(model, noted).catch(() => undefined);
  }
  await model.parking.join();
  return writer.start({ isBuilt: build !== undefined });
}
