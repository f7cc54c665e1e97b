import { memoryTasks, type MemoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { encodeTask } from '@tradewind/tasks/message.ts';
import { tasksErrors, type Delivery, type Task, type Tasks } from '@tradewind/tasks/port.ts';
import { queueChannel, routeToQueues, type DeclaredTopology } from '@tradewind/tasks/topology.ts';
import { deliver, createPortCaller } from '../runtime/port-call.ts';
import { portOperations } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { faultyMethods } from './faulty-methods.ts';
import { reorderAcrossKeys } from './reorder.ts';
import { describeMessages, describeMessage } from './describe.ts';

const operations = portOperations('tasks', {
  reading: ['depths', 'countDeadLetters', 'deadLetters'],
  changing: ['declare', 'publish', 'consume', 'addDeadLetter', 'redrive', 'discard'],
});
const { handle: handleOperation } = portOperations('tasks', { reading: [], changing: ['handle'] });

/** Creates a process's work queue adapter, subject to faults. `connection` breaks when the process dies. */
export function faultyTasks(
  simulation: Simulation,
  process: SimulatedProcess,
  wakeup = simulation.wakeups.forProcess(process),
): { tasks: Tasks; connection: MemoryTasks } {
  const connection = memoryTasks({
    clock: simulation.oneDatabase ? process.databaseClock : process.trueClock,
    random: process.random,
    durable: simulation.durable.tasks,
    wakeup,
    logger: simulation.logger,
  });
  const callPort = createPortCaller(process);
  const tasks: Tasks = {
    features: connection.features,
    ...faultyMethods(callPort, connection, operations),
    publish: (messages) =>
      callPort(
        operations.publish,
        () => publishWithFaults(simulation, process, connection, messages),
        () => describeMessages(messages),
      ),
    consume: (queue, options, handle) =>
      callPort(
        operations.consume,
        () =>
          connection.consume(queue, options, (delivery) =>
            deliver(process, {
              operation: handleOperation,
              work: () => handle(delivery),
              about: () => describeDelivery(delivery),
              // The acknowledgement does not reach the broker, which redelivers the task to any consumer.
              onLostAnswer: async () => {
                connection.expireSession();
                return { type: 'done' };
              },
            }),
          ),
        () => queue,
      ),
    delayOf: connection.delayOf,
    close: () => connection.close(),
  };
  return { tasks, connection };
}

/** Creates the function by which a commit on one database queues its commands, and claims those of its own process. */
export function enqueueInCommit(simulation: Simulation, process: SimulatedProcess) {
  const { durable, wakeups, oneDatabase, system, sentCommands } = simulation;
  const claim = () => {
    for (const { running } of simulation.togetherWith(process.machine)) running?.tasks?.claim();
  };
  return (messages: Task[]): boolean => {
    if (!oneDatabase) return false;
    const routed = messages.map((message) => queuesOf(durable.tasks, message));
    if (routed.includes(undefined)) return false;
    sentCommands.push(...messages.filter(() => system.retention));
    for (const [at, message] of messages.entries())
      for (const queue of routed[at] ?? []) {
        durable.tasks.enqueue(queue, encodeTask(message));
        wakeups.wake(queueChannel(queue));
      }
    if (messages.length > 0 && !process.dead) claim();
    return true;
  };
}

function queuesOf(topology: DeclaredTopology, { exchange, routingKey }: Task): string[] | undefined {
  try {
    return routeToQueues(topology, exchange, routingKey);
  } catch {
    return undefined;
  }
}

async function publishWithFaults(
  { activeFaults, system, sentCommands }: Simulation,
  { delayRandom }: SimulatedProcess,
  tasks: Tasks,
  messages: Task[],
): Promise<void> {
  if (messages.length > 1 && activeFaults.takePublishFault('partial-publish', 'tasks')) {
    await tasks.publish(messages.slice(0, 1 + Math.floor(delayRandom.next() * (messages.length - 1))));
    throw tasksErrors.error('tasks-unavailable', 'the connection broke in the middle of a publish');
  }
  const arriving =
    messages.length > 1 && activeFaults.takePublishFault('reordering', 'tasks')
      ? reorderAcrossKeys(
          messages.map(({ envelope }) => envelope.partitionkey),
          delayRandom,
        ).flatMap((at) => messages[at] ?? [])
      : messages;
  await tasks.publish(arriving);
  if (system.retention) sentCommands.push(...arriving);
  if (activeFaults.takePublishFault('duplicates', 'tasks')) await tasks.publish(arriving);
}

function describeDelivery({ queue, envelope, attempt, redelivered }: Delivery): string {
  return `${queue} ${describeMessage(envelope)} id ${envelope.id}, attempt ${attempt}${redelivered ? ', redelivered' : ''}`;
}
