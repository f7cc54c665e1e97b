import type { WireMessage } from '@tradewind/messages/codec.ts';
import type { Owner } from '../../commands/engine-events.ts';
import type { ByHand, Decision, EarlyEvent, Parent, Place, Plan } from './events.ts';
import type { Cancellation, DoneStep, PendingStep, Underway } from './state.ts';

/** An input to a saga's state machine. */
export type SagaInput =
  /** A saga that starts as `cancelled` sends nothing. */
  | {
      type: 'start';
      input: WireMessage;
      plan: Plan;
      parent?: Parent;
      owner?: Owner | undefined;
      cancelled?: Cancellation;
    }
  /** An event has come for a saga that has not started. */
  | { type: 'early'; event: EarlyEvent }
  /** A step is done. `rivals` has all steps that wait for such an event, if there may be several. */
  | { type: 'done'; step: string; answer?: WireMessage; rivals?: string[] }
  /**
   * A step was rejected. `resumed` is how often the step had been resumed when its command was sent, if the answer
   * shows that. An `unclear` step may have had an effect. `tolerable` is set if the step's declaration tolerates this
   * rejection.
   */
  | {
      type: 'rejected';
      step: string;
      detail: string;
      resumed?: number | undefined;
      unclear?: boolean;
      tolerable?: Pick<DoneStep, 'answer' | 'reason'>;
    }
  /**
   * The saga's timer is due. It was set for the steps in `awaited`, of which those marked `expired` have timed out.
   * An `excused` command is sent again without using up an attempt.
   */
  | { type: 'timeout'; awaited: (PendingStep & { expired: boolean; excused?: boolean })[] }
  /** With `isDecided`, the saga's parent, its aggregate or its lost history has cancelled it already, so it cannot refuse. */
  | ({ type: 'cancel'; isDecided?: boolean } & Cancellation)
  /** A person resumes a saga whose compensation failed. */
  | { type: 'resume'; by: string }
  /** A person ends a pending step, with or without an answer. */
  | {
      type: 'mend';
      instance: string;
      outcome: 'done' | 'tolerated' | 'rejected';
      answer?: WireMessage;
      byHand: ByHand;
    };

/** The properties of a step that transitions depend on. */
export type StepRule =
  | { kind: 'command'; attempts: number; reason: string }
  | { kind: 'event'; timeoutMs?: number; early?: boolean }
  | { kind: 'reply'; timeoutMs?: number }
  | { kind: 'time'; timeoutMs?: number }
  | { kind: 'child'; reason: string }
  | { kind: 'decision' | 'parent' };

/** What has caused an input that a saga gets with a delay: an event, a due timer, a parent, or a caller's transaction. */
export interface Origin {
  /** The earliest time of that cause, in epoch milliseconds. */
  time: number;
  place?: Place;
}

export interface SagaRules {
  /**
   * Returns a step's rule.
   * @throws if this program does not know the step
   */
  ruleOf(step: string): StepRule;
  /** The time in epoch milliseconds, by which the events that wait for a start expire. */
  now?: number;
  /** Absent for a request, which takes effect at once. */
  origin?: Origin | undefined;
  /** The steps after which only their own rejection cancels the saga. */
  pivots?: readonly string[];
  /** Asks the declaration's functions about a step. A saga that is a straight line has none. */
  decide?(saga: Underway, step: string): Decision | { invalid: string };
  /** Asks the `match` of a wait whether an event is meant for it. */
  matches?(saga: Underway, step: string, event: WireMessage): boolean;
  /**
   * The reason, if the saga's aggregate is already cancelled. It takes precedence over any reason of the saga's own.
   */
  cancelledFor?: string | undefined;
}
