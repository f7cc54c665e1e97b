import type { ConvertedAttribute, UndoAttributes } from '@tradewind/declaration/commands/engine-events.ts';
import { asStored, checkMadeData, type EventWriter } from '@tradewind/declaration/commands/own-events.ts';
import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { Decoder, type KnownMessage, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { conversionsIn } from '@tradewind/messages/conversions.ts';
import type { CommandStep, SagaDefinition, StepDefinition } from '../definition.ts';
import { underway, type PendingStep, type SagaState, type Underway } from '../domain/state.ts';
import { sagaErrors } from '../errors.ts';
import { answersTo, qualifiedName } from '../needs.ts';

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

/** Matches a command id. The saga's id comes last, since only it may contain a colon. */
const COMMAND_ID = /^([a-z0-9-]+\.[a-z0-9-]+):([a-z0-9-]+):(\d+):(.+)$/s;

export function toCommandId({ saga, step, resumed, id }: CommandName): string {
  return `${saga}:${step}:${resumed}:${id}`;
}

export function parseCommandId(commandId: string): CommandName | undefined {
  const [, saga, step, resumed, id] = COMMAND_ID.exec(commandId) ?? [];
  return saga && step && id ? { saga, step, resumed: Number(resumed), id } : undefined;
}

/** Makes the commands of one kind of saga. */
export class SagaCommands {
  readonly #definition: SagaDefinition;
  readonly #decoder: Decoder;

  constructor(definition: SagaDefinition) {
    this.#definition = definition;
    this.#decoder = new Decoder([definition.input, ...[...definition.steps.values()].flatMap(answersTo)]);
  }

  /**
   * Looks up a step's definition.
   * @throws CodedError `saga-step-unknown`
   */
  stepOf(name: string): StepDefinition {
    const step = this.#definition.steps.get(name);
    if (!step)
      throw sagaErrors.error('saga-step-unknown', `the saga ${this.#definition.name} has no step ${name} here`);
    return step;
  }

  /** Returns a saga's input, upcast to the current version. */
  inputOf({ input }: Pick<Underway, 'input'>): unknown {
    return this.#copyOf(input).data;
  }

  /** Like `inputOf`, but in any state of the saga; undefined if there is no such saga. */
  inputIn(saga: SagaState): unknown {
    const input = saga.status === 'ended' ? saga.input : underway(saga)?.input;
    return input && this.inputOf({ input });
  }

  /** Whether this is the id of the command that a saga has sent for a step, or would send. */
  isIdOf(commandId: string | undefined, id: string, state: SagaState, step: string): boolean {
    const saga = underway(state);
    if (!saga || this.#definition.steps.get(step)?.kind !== 'command') return false;
    return commandId === this.idOf(id, saga, saga.pending.find((each) => each.step === step) ?? { step, resumed: 0 });
  }

  /**
   * Returns the id of a step's command. A retry has the same id, so that the other service handles the command once.
   */
  idOf(id: string, saga: Underway, pending: Pick<PendingStep, 'step' | 'resumed'>): string {
    return this.#addressOf(id, saga, pending).id;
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
      const data = this.#dataOf(step, saga);
      const converted: ConvertedAttribute = conversionsIn(send.definition.schema).length > 0 ? { converted: true } : {};
      const address = this.#addressOf(id, saga, pending);
      const envelope = {
        ...writer.message(send, data, address.id),
        ...(address.isOwn && this.#undoAttributes(id, saga, step)),
        ...converted,
        subject: address.subject,
      };
      return [{ exchange: send.exchange.name, routingKey: send.queue, envelope }];
    });
  }

  #addressOf(id: string, saga: Underway, pending: Pick<PendingStep, 'step' | 'resumed'>): Address {
    const { step, resumed } = pending;
    const formatted = this.#definition.format?.command(step, this.inputOf(saga) as never, resumed);
    if (formatted) return formatted;
    const subject = `${this.#definition.name}-${id}`;
    return { id: toCommandId({ saga: qualifiedName(this.#definition), step, resumed, id }), subject, isOwn: true };
  }

  /** Makes the data of a step's command. The conversions of the input, and of the answers that the step reads, have run. */
  #dataOf({ send, data }: CommandStep, saga: Underway): unknown {
    const sources: KnownMessage[] = [this.#definition.input];
    const answers: Record<string, unknown> = {};
    for (const { answer } of saga.done) {
      const known = answer && this.#decoder.find(answer);
      if (!answer || !known) continue;
      const copy = this.#copyOf(answer).data;
      const get = () => (sources.push(known), copy);
      Object.defineProperty(answers, known.type, { get, enumerable: true, configurable: true });
    }
    const made = data(this.inputOf(saga), answers);
    return checkMadeData(send, made, sources);
  }

  /** Decodes a message of a saga's state. The user's code gets a copy, since a change to it would stay in the cache. */
  #copyOf({ type, data }: WireMessage): Named {
    return this.#decoder.decode({ type, data: asStored(type, data) });
  }

  #undoAttributes(id: string, saga: Underway, { undoes }: CommandStep): UndoAttributes {
    const step = undoes === undefined ? undefined : this.stepOf(undoes);
    if (step?.kind !== 'command') return {};
    return {
      undoes: this.idOf(id, saga, { step: step.name, resumed: 0 }),
      undoestype: step.send.definition.type,
      undoesunless: step.rejected.map(({ definition }) => definition.type).join(' '),
    };
  }
}
