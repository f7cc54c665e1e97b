import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { toDetail } from '@tradewind/declaration/commands/engine-events.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Delivery, DeliveryOutcome, Tasks } from '@tradewind/tasks/port.ts';
import { Gauge } from 'prom-client';
import type { TenantGate } from '../tenants/gate.ts';

/** A failure is kept from this attempt on, or once its message is this old. Most failures have passed before that. */
const FROM_ATTEMPT = 3;
const FROM_AGE_MS = 10_000;
/** The same error of a command is written at most this often. */
const AGAIN_AFTER_MS = 60_000;
const MAX_LABEL_LENGTH = 160;

/** The last error of a command, with its time in epoch milliseconds. */
interface Failure {
  error: string;
  at: number;
  /** The command's tenant as messages name it, or `.` for the first. The id of a reaction's command does not tell it. */
  tenant?: string;
}

export const failureLevels = new TypedLevels<Failure | undefined>('failure', undefined);

/**
 * Wraps a service's work queue so that the last error of a command that goes on failing is kept in the event store, and
 * that of each queue in a metric.
 * @param queues the service's command queues
 */
export function keepFailures<Ports extends { store?: EventStore | undefined; tasks?: Tasks | undefined }>(
  ports: Ports,
  queues: string[],
  { clock, logger, metrics }: ServiceRuntime,
  gate?: TenantGate,
): Ports {
  const { store, tasks } = ports;
  if (!store || !tasks || queues.length === 0) return ports;
  const lastByQueue = new Map<string, Failure>();
  registerLastFailures(metrics, lastByQueue);
  const keep = async (delivery: Delivery, outcome: DeliveryOutcome): Promise<DeliveryOutcome> => {
    if (outcome.type === 'done' || !isLasting(delivery, outcome, clock.now())) return outcome;
    if (gate) await gate.refresh();
    if (gate?.hides(delivery.envelope)) return outcome;
    const failure = {
      error: toDetail(outcome.reason),
      at: clock.now(),
      ...(gate && { tenant: delivery.envelope.tenant ?? '.' }),
    };
    lastByQueue.set(delivery.queue, failure);
    if (!outcome.reason.startsWith('store-'))
      await write(store, delivery.envelope.id, failure).catch((error: unknown) =>
        logger.debug({ cause: errorMessage(error) }, 'the last error of a command was not recorded'),
      );
    return outcome;
  };
  const consume: Tasks['consume'] = (queue, options, handle) =>
    tasks.consume(
      queue,
      options,
      queues.includes(queue) ? (each) => handle(each).then((outcome) => keep(each, outcome)) : handle,
    );
  return { ...ports, tasks: { ...tasks, consume } };
}

function isLasting({ attempt, envelope }: Delivery, outcome: DeliveryOutcome, now: number): boolean {
  if (outcome.type !== 'retry') return true;
  return !outcome.postponed && (attempt >= FROM_ATTEMPT || now - Date.parse(envelope.time) >= FROM_AGE_MS);
}

async function write(store: EventStore, commandId: string, failure: Failure): Promise<void> {
  const { revision, data: last } = await failureLevels.read(store, commandId);
  if (last?.error === failure.error && Math.abs(failure.at - last.at) < AGAIN_AFTER_MS) return;
  await failureLevels.write(store, revision, failure, commandId);
}

function registerLastFailures(registry: ServiceRuntime['metrics'], lastByQueue: Map<string, Failure>): void {
  new Gauge({
    name: 'command_last_failure_timestamp_seconds',
    help: 'When a command of a queue last failed again in this process, with the first line of its error.',
    labelNames: ['queue', 'error'],
    registers: [registry],
    collect() {
      this.reset();
      for (const [queue, { error, at }] of lastByQueue)
        this.set({ queue, error: error.replace(/\n.*/s, '').slice(0, MAX_LABEL_LENGTH).toWellFormed() }, at / 1_000);
    },
  });
}
