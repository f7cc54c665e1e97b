import type { SagaInput } from '@tradewind/core/sagas/domain/transition.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';

/** A sign, outside of a saga's own stream, that the saga has reached a step. */
export interface Trace {
  /** The saga's id. */
  id: string;
  /** The step's instance. An event that only names the saga has the step's own name. */
  step: string;
  /** A `command` waits in a queue or an outbox. An `answer` is an event of a participant. */
  type: 'command' | 'answer';
  /** The id of the step's command. An event that only names the saga, as after a callback, has none. */
  commandId?: string | undefined;
  /** What an answer means to the saga, if anything. */
  input?: SagaInput | undefined;
  envelope: Envelope;
  /** Set if the answer still waits in its service's outbox. */
  isUnpublished?: true;
}

/** All that the stores and queues show of one saga. */
export interface Evidence {
  traces: Trace[];
  /** The event that starts the saga, and the input that it gives, if the store has no such saga. */
  trigger?: { envelope: Envelope; input: unknown };
  /** Steps that the saga has recorded as done, but of which the participant's store has no event. */
  lostSteps: string[];
  /** Set if one of the saga's own events was among those that the recovery has read. */
  isRecent?: true;
}

/** Whether a trace is a command of the saga or an answer to one, and not an event that only names the saga. */
export function wasSent({ commandId }: Trace): boolean {
  return commandId !== undefined;
}
