import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Delivery } from '@tradewind/tasks/port.ts';
import { hasOwnQueue } from '../queues.ts';
import type { PartContext } from '../../parts/part.ts';
import { Gate } from '../../workers/runtime/gate.ts';
import { KnownStates } from '../../workers/runtime/known-states.ts';
import { withPatience } from '../../workers/runtime/retries.ts';
import type { Executor } from './executor.ts';
import { isSentOnce } from './senders.ts';

/** Decides when the commands of one part run, and what follows their failures. */
export interface Supervisor {
  /** The gate of each queue that has one. */
  gates: ReadonlyMap<string, Gate>;
  run(delivery: Delivery, handle: () => Promise<unknown>): Promise<unknown>;
}

/** Treats a hand-written handler as a worker. It has no receipts, so each process knows only the failures that it has seen. */
export function superviseHandler(
  context: PartContext,
  commands: readonly CommandType[],
  hasStore: boolean,
): Supervisor {
  const states = new KnownStates(context);
  const queues = commands.filter(hasOwnQueue).map(({ queue }) => queue);
  const gates = new Map((hasStore ? queues : []).map((queue) => [queue, new Gate(context, states, queue)]));
  return {
    gates,
    async run({ queue, envelope }, handle) {
      if (!queues.includes(queue)) return handle();
      const gate = gates.get(queue);
      await gate?.admit(envelope, gate.hasFailed(envelope.id));
      return runPatiently(context, envelope, () => (gate ? gate.watch(envelope, handle) : handle()));
    },
  };
}

/**
 * A worker's receipt decides its retries. An aggregate that throws has a bug and no outage, so a saga's command becomes a dead
 * letter as ever, and its saga sends it again.
 */
export function superviseExecutor(
  context: PartContext,
  commands: readonly CommandType[],
  { gate, actsOutside }: Executor,
): Supervisor {
  return {
    gates: new Map(gate && commands.map(({ queue }) => [queue, gate])),
    run: ({ envelope }, handle) =>
      !actsOutside && isSentOnce(envelope.id) ? runPatiently(context, envelope, handle) : handle(),
  };
}

/** Handles a command so that a failure uses up none of the attempts that its queue counts. */
function runPatiently<Result>(context: PartContext, envelope: Envelope, handle: () => Promise<Result>) {
  const { clock, random } = context.runtime;
  return handle().catch((error: unknown) => Promise.reject(withPatience(error, envelope, clock.now(), random)));
}
