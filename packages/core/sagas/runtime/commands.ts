import { asRecord } from '@tradewind/messages/as-record.ts';
import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { toWritten, type WireMessage } from '@tradewind/messages/codec.ts';
import { copyJson } from '@tradewind/messages/copy-json.ts';
import { tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import type { BacklogAttributes, UndoAttributes } from '../../commands/engine-events.ts';
import { toTask } from '../../commands/runtime/command-task.ts';
import { SAGA_COMMAND_ID } from '../../commands/runtime/senders.ts';
import { CommandWithdrawn, toCancelledNotice, type Withdrawal } from '../../commands/withdrawal.ts';
import { checkMadeData, type EventWriter } from '../../parts/own-events.ts';
import type { ChildStep, CommandStep, SagaDefinition, StepDefinition } from '../definition.ts';
import type { AbandonedStep } from '../domain/abandoned-steps.ts';
import { endedByHand, type EngineEvent } from '../domain/events.ts';
import { isReplyItem } from '../domain/flow.ts';
import { roundOf, suffixOf, withoutItem } from '../domain/instance.ts';
import {
  childOf,
  decisionOf,
  underway,
  type DoneStep,
  type PendingStep,
  type SagaState,
  type Underway,
} from '../domain/state.ts';
import type { SagaRules } from '../domain/transition.ts';
import { sagaErrors } from '../errors.ts';
import { findStep } from '../find-step.ts';
import { pivotsOf } from '../lasting-effects.ts';
import { qualifiedName } from '../needs.ts';
import { SagaArguments } from './arguments.ts';
import { decideStep } from './decisions.ts';
import { ownerAttributesOf } from './owner-attributes.ts';
import { SentData } from './sent-data.ts';

/** The fields that are encoded in a command's id. */
export interface CommandName extends Pick<PendingStep, 'step' | 'resumed'> {
  /** The saga's qualified name, `SERVICE.SAGA`. */
  saga: string;
  id: string;
}

/** The `id` and `subject` of a command. `isOwn` is true if the engine made them, and not a custom `SagaFormat`. */
interface Address {
  id: string;
  subject: string;
  isOwn?: true;
}

export function toCommandId({ saga, step, resumed, id }: CommandName): string {
  return `${saga}:${step}:${resumed}:${id}`;
}

export function parseCommandId(commandId: string): CommandName | undefined {
  const [, saga, step, resumed, id] = SAGA_COMMAND_ID.exec(commandId) ?? [];
  return saga && step && id ? { saga, step, resumed: Number(resumed), id } : undefined;
}

/** Calls the functions of one kind of saga: it makes its commands, its decisions and the inputs of its children. */
export class SagaCommands {
  readonly sentData: SentData;
  readonly #definition: SagaDefinition;
  readonly #arguments: SagaArguments;
  readonly #pivots: string[];
  readonly #name: string;

  constructor(definition: SagaDefinition) {
    this.#definition = definition;
    this.#arguments = new SagaArguments(definition);
    this.sentData = new SentData(definition, this.#arguments);
    this.#pivots = pivotsOf(definition);
    this.#name = qualifiedName(definition);
  }

  /**
   * Looks up the definition of a step, by its name or that of an instance.
   * @throws CodedError `saga-step-unknown`
   */
  stepOf(name: string): StepDefinition {
    const step = this.findStep(name);
    if (!step)
      throw sagaErrors.error('saga-step-unknown', `the saga ${this.#definition.name} has no step ${name} here`);
    return step;
  }

  /** Like `stepOf`, for a step that this release may not know. */
  findStep(name: string): StepDefinition | undefined {
    return findStep(this.#definition.steps, name);
  }

  /** Returns what a transition of the saga with this id needs to know of its declaration. */
  rulesOf(id: string, now: number): SagaRules {
    return {
      ruleOf: (step) => this.stepOf(step),
      now,
      pivots: this.#pivots,
      decide: (saga, instance) => {
        const owner = `${this.#name} ${id}`;
        return decideStep(
          { owner, tenant: tenantOf(id), saga, step: this.stepOf(instance), instance, now },
          isReplyItem(saga.plan, instance) ? this.#arguments.forData(saga, instance) : this.#arguments.of(saga),
        );
      },
      matches: (saga, instance, event) => {
        const step = this.stepOf(instance);
        if (step.kind !== 'event' || !step.match) return true;
        const { input, answers } = this.#arguments.of(saga);
        return step.match(this.#arguments.copyOf(event), input, answers, { round: roundOf(instance) }) === true;
      },
    };
  }

  /** Returns what a saga knows while an instance waits for a reply. */
  knownAt(saga: Underway, instance: string): object {
    const { input, answers, occasion } = this.#arguments.forData(saga, instance);
    return { input, answers: copyJson(answers), ...occasion };
  }

  /** Makes the input of the child that an instance starts, from what the saga knew when it chose the child's id. */
  childInputOf(saga: Underway, instance: string): WireMessage {
    const { saga: child, data } = this.stepOf(instance) as ChildStep;
    const then = { ...saga, done: saga.done.slice(0, decisionOf(saga, withoutItem(instance))?.known) };
    const { input, answers, occasion, sources } = this.#arguments.forData(then, instance);
    const made = {
      ...(data(input, answers, occasion) as object),
      [child.definition.id]: unscopedId(childOf(saga, instance)),
    };
    const { input: known } = child.definition;
    return toWritten(known.definition, checkMadeData(known, made, sources));
  }

  /** Returns a saga's input, upcast to the current version. */
  inputOf({ input }: Pick<Underway, 'input'>): unknown {
    return this.#arguments.copyOf(input);
  }

  /** Like `inputOf`, but in any state of the saga; undefined if there is no such saga. */
  inputIn(saga: SagaState): unknown {
    const input = saga.status === 'ended' ? saga.input : underway(saga)?.input;
    return input && this.inputOf({ input });
  }

  /** Whether this is the id of the command that a saga has sent for a step, or would send. */
  isIdOf(commandId: string | undefined, id: string, state: SagaState, step: string): boolean {
    const saga = underway(state);
    if (!saga || findStep(this.#definition.steps, step)?.kind !== 'command') return false;
    return commandId === this.idOf(id, saga, saga.pending.find((each) => each.step === step) ?? { step, resumed: 0 });
  }

  /**
   * Returns the id of a step's command. A retry has the same id, so that the other service handles the command once.
   */
  idOf(id: string, saga: Underway, pending: Pick<PendingStep, 'step' | 'resumed'>): string {
    if (this.#definition.format) return this.#addressOf(id, saga, pending).id;
    return toCommandId({ saga: this.#name, step: pending.step, resumed: pending.resumed, id });
  }

  /**
   * Builds the commands for these steps.
   * @throws CodedError `message-invalid` if the data of a step does not fit its command
   */
  tasksFor(id: string, saga: Underway, asked: readonly PendingStep[], writer: EventWriter): OutgoingTask[] {
    return asked.flatMap((pending) => {
      const step = this.stepOf(pending.step);
      if (step.kind !== 'command') return [];
      const { send } = step;
      const data = this.sentData.of(step, saga, pending);
      const address = this.#addressOf(id, saga, pending);
      const undoing = address.isOwn && this.#undoAttributes(id, saga, pending.step);
      const copy: BacklogAttributes = pending.attempt > 1 || !address.isOwn ? { resent: pending.attempt > 1 } : {};
      return [
        toTask(
          send,
          {
            ...writer.message(send, data, address.id),
            ...undoing,
            ...copy,
            ...ownerAttributesOf(step, this.#ownerOf(saga), { data, readInput: () => this.inputOf(saga) }),
          },
          address.subject,
        ),
      ];
    });
  }

  /**
   * Builds the notices that take back the commands of steps which an operator has ended.
   * @param saga the state before these events.
   */
  withdrawalsFor(id: string, saga: Underway, events: EngineEvent[], writer: EventWriter): OutgoingTask[] {
    return events.flatMap((event) => {
      const byHand = endedByHand(event);
      const pending = saga.pending.find((each) => each.step === byHand?.step);
      const step = pending && this.stepOf(pending.step);
      if (!byHand || !pending || step?.kind !== 'command') return [];
      const { id: commandId, subject, isOwn } = this.#addressOf(id, saga, pending);
      const { undoes, undoestype = '' } = isOwn ? this.#undoAttributes(id, saga, pending.step) : {};
      const withdrawal: Withdrawal = {
        commandId,
        commandType: step.send.definition.type,
        effect: effectOf({ byHand, ...(event.type === 'SagaStepTolerated' && { tolerated: true }) }),
        ...(undoes !== undefined && { undoes: { id: undoes, type: undoestype } }),
      };
      return [toTask(step.send, writer.message(CommandWithdrawn, withdrawal), subject)];
    });
  }

  /**
   * Builds the notices that take back the commands of a saga which is cancelled.
   * @param saga the state before the cancellation.
   */
  cancellationsFor(
    id: string,
    saga: Underway,
    steps: AbandonedStep[],
    { writer, at }: { writer: EventWriter; at: number },
  ): OutgoingTask[] {
    return steps.flatMap(({ hasUndo, ...pending }) => {
      // After a rollback, a step may be unknown here, and its saga must still be cancelled.
      const step = findStep(this.#definition.steps, pending.step);
      if (step?.kind !== 'command') return [];
      const { id: commandId, subject, isOwn } = this.#addressOf(id, saga, pending);
      // A compensation in a custom format does not name its command, so its receiver must see both.
      if (hasUndo && !isOwn) return [];
      const notice = toCancelledNotice(step.send.definition.type, {
        commandId,
        at,
        hasUndo,
        unless: withoutEffect(step),
      });
      return [toTask(step.send, writer.message(CommandWithdrawn, notice), subject)];
    });
  }

  /** A release may have renamed the owner's field since the saga has started. */
  #ownerOf(saga: Underway): Underway['owner'] {
    const { owner, parent } = saga;
    const { shape } = asRecord(this.#definition.input.definition.schema);
    if (!owner || parent || owner.field in asRecord(shape)) return owner;
    const [field = owner.field] = Object.entries(asRecord(this.inputOf(saga))).find(([, id]) => id === owner.id) ?? [];
    return { ...owner, field };
  }

  #addressOf(id: string, saga: Underway, pending: Pick<PendingStep, 'step' | 'resumed'>): Address {
    const { step, resumed } = pending;
    const formatted = this.#definition.format?.command(step, this.inputOf(saga) as never, resumed);
    if (formatted) return formatted;
    const subject = `${this.#definition.name}-${id}`;
    return { id: toCommandId({ saga: this.#name, step, resumed, id }), subject, isOwn: true };
  }

  /** Returns the id of a step's command, and for an undo also that of the command which it undoes. */
  idsOf(id: string, saga: Underway, pending: PendingStep): { id: string; undoes?: string } {
    const { undoes } = this.#undoAttributes(id, saga, pending.step);
    return { id: this.idOf(id, saga, pending), ...(undoes !== undefined && { undoes }) };
  }

  #undoAttributes(id: string, saga: Underway, instance: string): UndoAttributes {
    const { undoes } = this.stepOf(instance);
    const step = undoes === undefined ? undefined : this.stepOf(undoes);
    if (step?.kind !== 'command') return {};
    const undone = step.name + suffixOf(instance);
    const mended = saga.done.find((each) => each.byHand && each.step === undone);
    return {
      ...(mended && { undoeseffect: effectOf(mended) }),
      undoes: this.idOf(id, saga, { step: undone, resumed: 0 }),
      undoestype: step.send.definition.type,
      undoesunless: withoutEffect(step).join(' '),
      undoesdone: step.done.map(({ definition }) => definition.type).join(' '),
    };
  }
}

/** Returns the wire types of the answers which mean that a step's command had no effect. */
function withoutEffect({ rejected, tolerated = [] }: CommandStep): string[] {
  return [...rejected, ...tolerated].map(({ definition }) => definition.type);
}

function effectOf({ byHand, tolerated }: Pick<DoneStep, 'byHand' | 'tolerated'>): Withdrawal['effect'] {
  if (tolerated) return 'none';
  return byHand?.action === 'answered' ? 'done' : 'unknown';
}
