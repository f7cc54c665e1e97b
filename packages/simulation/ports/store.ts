import type { OutboxLane, Outbox } from '@tradewind/event-store/outbox.ts';
import type { AppendEffects, EventStore, StreamWrite, Removing, StoreClock } from '@tradewind/event-store/port.ts';
import { PLANTED_BUG } from '../faults/poison-records.ts';
import { createPortCaller } from '../runtime/port-call.ts';
import { portOperations } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { toCommitMoment } from '../story/shared-stories.ts';
import { describeAppend, describeStep } from './describe.ts';
import { faultyMethods } from './faulty-methods.ts';

const operationsOn = (name: string) =>
  portOperations(`store:${name}`, {
    reading: [
      'load',
      'findEventIds',
      'findHandled',
      'findTombstones',
      'lastPositionOf',
      'findStoredTimes',
      'findLevels',
      'listLevels',
      'findResponse',
      'dueTimers',
      'listTimers',
      'countTimers',
      'readAll',
      'listStreams',
      'listNewestStreams',
      'ping',
      'leaseLeftMs',
      'scan',
      'highWaterMark',
      'backlog',
      'summarizeBacklogs',
      'listBacklog',
      'sizeOfBacklogWith',
      'hasStreamInBacklog',
    ],
    changing: [
      'append',
      'takeBack',
      'stepBacklog',
      'remove',
      'rescheduleTimersAfter',
      'saveSnapshot',
      'prune',
      'acquireLease',
      'releaseLease',
      'removePublished',
      'pinPartitions',
    ],
  });

/** Creates a process's event store adapter, whose calls faults can delay or fail. */
export function faultyStore(
  simulation: Simulation,
  process: SimulatedProcess,
  store: EventStore & Outbox,
  name: string,
): EventStore & Outbox {
  const operations = operationsOn(name);
  const callPort = createPortCaller(process);
  const removals = new Map<OutboxLane, Promise<unknown>>();
  const told = withCommitsTold(
    simulation,
    simulation.schedules.around(simulation.aroundStore(simulation.timeouts.around(store, name), name)),
    name,
    process,
  );
  const faulty = faultyMethods(
    callPort,
    told as typeof told & Removing & StoreClock & Required<Pick<EventStore & Outbox, 'findHandled' | 'leaseLeftMs'>>,
    operations,
    {
      append: describeAppend,
      load: (wanted) => wanted.map(({ stream }) => stream).join(' '),
      findLevels: (names) => names.join(' '),
      saveSnapshot: (stream) => stream,
      stepBacklog: describeStep,
      findResponse: (_scope, key) => key,
      acquireLease: (lane) => lane,
      leaseLeftMs: (lane) => lane,
      releaseLease: (lane) => lane,
    },
  );
  return {
    ...faulty,
    append(writes, effects) {
      if (isHitByBug(simulation, writes, effects)) return Promise.reject(new TypeError(PLANTED_BUG));
      simulation.sagaCommands.note(effects);
      return faulty.append(writes, effects);
    },
    // An outbox scan waits for the preceding removal of outbox rows, as it would on a real connection.
    scan(lane, floor, limit) {
      const removal = removals.get(lane);
      removals.delete(lane);
      return callPort(
        operations.scan,
        async () => {
          await removal;
          return store.scan(lane, floor, limit);
        },
        () => lane,
      );
    },
    removePublished(lane, epoch, ids) {
      const removal = callPort(
        operations.removePublished,
        () => removeWithCheck(simulation, store, name, { lane, epoch, ids }),
        () => `${lane} ${ids.length} rows`,
      );
      removals.set(
        lane,
        removal.catch(() => undefined),
      );
      return removal;
    },
    readClock: async () => Math.floor(simulation.databaseClock.now()),
    close: () => store.close(),
  };
}

/** Adds each commit that has events or commands to the failure report, at the time when it takes effect. */
function withCommitsTold(
  { trace, stories }: Simulation,
  store: EventStore & Outbox,
  service: string,
  { version }: SimulatedProcess,
): EventStore & Outbox {
  if (!trace.moments) return store;
  const append: EventStore['append'] = (writes, effects) => {
    const appended = store.append(writes, effects);
    // The caller gets the adapter's own promise, since an extra one would change the order of events in a traced run.
    appended.then(
      () => {
        const own = { writes, effects: effects ?? {} };
        const steps = stories?.stepsOf(own) ?? [own];
        const moments = steps.flatMap((step) => toCommitMoment(step, service) ?? []);
        for (const [at, moment] of moments.entries())
          trace.tell(() => ({ ...moment, version, ...(at > 0 && { isShared: true }) }));
      },
      () => undefined,
    );
    return appended;
  };
  return { ...store, append };
}

/**
 * Whether a simulated bug fails this append. The bug hits only appends that a poisoned message causes, since the saga's
 * retries and timers must go on.
 */
function isHitByBug({ activeFaults }: Simulation, writes: StreamWrite[], { inbox }: AppendEffects = {}): boolean {
  return writes.some(({ stream, events }) =>
    activeFaults.poisonRecords.hasBug(stream, inbox ? [inbox.messageId] : events.map((each) => each.causationid)),
  );
}

/**
 * Checks that only the leading relay deletes outbox rows. A deletion by a former leader leaves no trace in the stored
 * events, so the ledger could not find it at the end of the run.
 */
async function removeWithCheck(
  { durable, breaches }: Simulation,
  store: Outbox,
  name: string,
  { lane, epoch, ids }: { lane: OutboxLane; epoch: number; ids: number[] },
): Promise<boolean> {
  const leads = durable.of(name).store.leases.get(lane)?.epoch;
  const removed = await store.removePublished(lane, epoch, ids);
  if (removed && leads !== epoch)
    breaches.push({
      invariant: 'the-leading-relay-deletes',
      subject: `${name} ${lane}`,
      detail: `a relay of epoch ${epoch} deleted rows in epoch ${leads}`,
    });
  return removed;
}
