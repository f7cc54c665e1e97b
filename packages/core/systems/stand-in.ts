import type { Contract, DataOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';

type AnyCommand<C extends Contract> = DataOf<C['commands'][keyof C['commands']]>;
/** The fields that all commands have, and as optional ones those that only some have. */
type CommandFields<Data> = Data &
  Partial<(Data extends unknown ? (data: Data) => void : never) extends (data: infer All) => void ? All : never>;

type Functions<C extends Contract> = {
  [Name in keyof C['events']]?: (command: CommandFields<AnyCommand<C>>) => Partial<DataOf<C['events'][Name]>>;
} & {
  [Name in keyof C['questions']]?: C['questions'][Name] extends QuestionType<infer Question, infer Answer>
    ? (question: Question) => Answer
    : never;
};

/** What the derived stand-in of an external service cannot take from the commands. */
export interface StandIn {
  readonly kind: 'stand-in';
  /** The name of the external service. */
  readonly name: string;
  readonly functions: Readonly<Record<string, ((given: unknown) => unknown) | undefined>>;
}

/**
 * Completes the stand-in of an external service, for the option `standIns` of a system.
 * @param functions for an event, one that returns the fields which its command lacks; for a question, one that answers it.
 * @throws CodedError `declaration-invalid`
 */
export function standIn<C extends Contract>(contract: C, functions: NoInfer<Functions<C>>): StandIn {
  if (typeof contract?.service !== 'string') refuseDeclaration('standIn needs a contract first, then its functions');
  const { service: name, events, questions } = contract;
  for (const [type, given] of Object.entries({ ...functions })) {
    if (!Object.hasOwn({ ...events, ...questions }, type))
      refuseDeclaration(`the stand-in for ${name} names ${type}, which is neither an event nor a question of ${name}`);
    if (typeof given !== 'function') refuseDeclaration(`${type} of the stand-in for ${name} must be a function`);
  }
  return { kind: 'stand-in', name, functions: { ...functions } as StandIn['functions'] };
}
