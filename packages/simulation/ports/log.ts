import { partitionName, type GroupStore } from '@tradewind/log/group/store.ts';
import { memoryLog, type MemoryLogOptions } from '@tradewind/log/memory/log.ts';
import {
  logErrors,
  type Log,
  type LogRecord,
  type Message,
  type Position,
  type PublishOptions,
} from '@tradewind/log/port.ts';
import { deliver, createPortCaller, type PortCaller } from '../runtime/port-call.ts';
import { portOperations } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { faultyMethods } from './faulty-methods.ts';
import { reorderAcrossKeys } from './reorder.ts';
import { describeMessages } from './describe.ts';

const operations = portOperations('log', {
  reading: ['read', 'ends', 'lag', 'groups'],
  changing: ['ensureTopics', 'publish', 'subscribe', 'seek', 'truncate'],
});
const { addPartitions } = portOperations('log', { reading: [], changing: ['addPartitions'] });
const groupOperations = portOperations('log', {
  reading: ['fetch'],
  changing: ['join', 'heartbeat', 'acquire', 'commit', 'release', 'leave'],
});
/** Handling a batch counts as a changing operation, so that a lost answer makes the log deliver the batch again. */
const { handle: handleOperation } = portOperations('log', { reading: [], changing: ['handle'] });

export type LogOptions = Partial<Pick<MemoryLogOptions, 'clock' | 'wakeup' | 'pollMs' | 'holder'>>;

/** Creates a process's log adapter. Faults can hit its calls and its deliveries to consumers. */
export function faultyLog(
  simulation: Simulation,
  process: SimulatedProcess,
  service: string,
  options?: LogOptions,
): Log {
  const callPort = createPortCaller(process);
  const log = memoryLog({
    clock: simulation.oneDatabase ? process.databaseClock : process.trueClock,
    logger: simulation.logger,
    durable: simulation.durable.log,
    wakeup: simulation.wakeups.forProcess(process),
    wrapStore: (store) => faultyGroupStore(withLags(simulation, withCommitCheck(simulation, store)), callPort),
    ...options,
  });
  const { poisonRecords } = simulation.activeFaults;
  const asRead = (record: LogRecord) => poisonRecords.read(service, process.machine.name, record);
  return {
    features: log.features,
    ...faultyMethods(callPort, log, operations),
    addPartitions: (topic, total) => callPort(addPartitions, async () => log.addPartitions?.(topic, total)),
    publish: (topic, messages, spread) =>
      callPort(
        operations.publish,
        () => publishWithFaults(simulation, process, log, { topic, messages, spread }),
        () => `${topic} ${describeMessages(messages)}`,
      ),
    subscribe(subscription, consume) {
      const { readers } = simulation;
      for (const place of subscription.topics.map((topic) => `${subscription.group} ${topic}`))
        if (process.version) readers.set(place, new Set(readers.get(place)).add(process.version));
      return callPort(
        operations.subscribe,
        () =>
          log.subscribe(subscription, (batch) =>
            deliver(process, {
              operation: handleOperation,
              work: () => poisonRecords.consume({ service, machine: process.machine.name, batch }, consume),
              about: () => describeBatch(subscription.group, batch),
              onLostAnswer: () => Promise.reject(logErrors.error('log-unavailable', 'the position was not committed')),
            }),
          ),
        () => subscription.group,
      );
    },
    read: (topic, partition, from, limit) =>
      callPort(operations.read, async () => (await log.read(topic, partition, from, limit)).map(asRead)),
    close: () => log.close(),
  };
}

/**
 * Checks that only the member that holds a partition commits its position. A former holder's commit moves the position
 * back, but the next commit hides that, so each commit is checked here.
 */
function withCommitCheck({ durable, breaches }: Simulation, store: GroupStore): GroupStore {
  return {
    ...store,
    async commit(lease, next) {
      const { group, member, epoch } = lease;
      const is = durable.log.group(group).leases.get(partitionName(lease));
      const holds = is?.holder === member && is.epoch === epoch;
      const committed = await store.commit(lease, next);
      if (committed && !holds)
        breaches.push({
          invariant: 'the-holder-commits',
          subject: `${group} ${partitionName(lease)}`,
          detail: `${member} of epoch ${epoch} committed ${next} in epoch ${is?.epoch}`,
        });
      return committed;
    },
  };
}

/** Keeps the records of a lagging topic from its consumers. The caller gets the store's own promise while no topic lags. */
function withLags({ activeFaults: { topicLags } }: Simulation, store: GroupStore): GroupStore {
  const fetchLate: GroupStore['fetch'] = async (wanted) =>
    (await store.fetch(wanted)).map((each) => topicLags.withoutHeld(each));
  return { ...store, fetch: (wanted) => (topicLags.holdsAny ? fetchLate(wanted) : store.fetch(wanted)) };
}

function faultyGroupStore(store: GroupStore, callPort: PortCaller): GroupStore {
  return faultyMethods(callPort, store, groupOperations, {
    heartbeat: ({ group }) => group,
    acquire: ({ group }) => group,
    commit: ({ group, topic, partition }, next) => `${group} ${topic}/${partition} to ${next}`,
  });
}

/** Publishes as an at-least-once log may: twice, out of order across keys, or in part. */
async function publishWithFaults(
  { activeFaults }: Simulation,
  { delayRandom }: SimulatedProcess,
  log: Log,
  { topic, messages, spread }: { topic: string; messages: Message[]; spread: PublishOptions | undefined },
): Promise<Position[]> {
  if (messages.length > 1 && activeFaults.takePublishFault('partial-publish', 'log')) {
    await log.publish(topic, messages.slice(0, 1 + Math.floor(delayRandom.next() * (messages.length - 1))), spread);
    throw logErrors.error('log-unavailable', 'the connection broke in the middle of a publish');
  }
  const order =
    messages.length > 1 && activeFaults.takePublishFault('reordering', 'log')
      ? reorderAcrossKeys(
          messages.map(({ key }) => key),
          delayRandom,
        )
      : messages.map((_, at) => at);
  const arriving = order.flatMap((at) => messages[at] ?? []);
  const positions = await log.publish(topic, arriving, spread);
  activeFaults.topicLags.notePublished(topic, positions);
  if (activeFaults.takePublishFault('duplicates', 'log')) await log.publish(topic, arriving, spread);
  const placed = new Map(order.map((at, n) => [at, positions[n]]));
  return messages.flatMap((_, at) => placed.get(at) ?? []);
}

function describeBatch(group: string, batch: LogRecord[]): string {
  const [first] = batch;
  return `${group} ${first?.topic ?? ''}/${first?.partition ?? ''}@${first?.offset ?? ''} ${describeMessages(batch)}`;
}
