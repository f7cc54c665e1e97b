import { nameOf, type Contract } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions } from '@tradewind/messages/options.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';
import { z } from 'zod';
import { isAggregate, type Aggregate } from '../aggregates/aggregate.ts';
import type { Part, PartContext } from '../parts/part.ts';
import { readStreamId } from '../parts/stream-id.ts';
import { isolate } from '../state/isolation.ts';

interface AnswerDefinition<Question, Answer> {
  /** The views, ports and settings that `run` gets from `use`. */
  uses?: readonly Part[];
  /** Returns the answer, or throws a `Refusal`. It may run several times for one question, so it must change nothing. */
  run(question: Question, context: Pick<PartContext, 'use' | 'runtime'>): Answer | Promise<Answer>;
}

export interface AnswerPart extends Part<undefined, never> {
  readonly kind: 'answer';
  readonly asked: QuestionType;
  readonly run: AnswerDefinition<unknown, unknown>['run'];
}

type FromState = (state: unknown, question: unknown) => unknown;

/**
 * Declares how a service answers a question of its contract: by a function, or from the current state of an aggregate,
 * whose id is a field of the question.
 * @throws CodedError `declaration-invalid`
 */
export function answer<Question, Answer>(
  asked: QuestionType<Question, Answer>,
  definition: NoInfer<AnswerDefinition<Question, Answer>>,
): Part<undefined, never>;
export function answer<Question, Answer, Emits extends string, C extends Contract, State, Decides>(
  asked: QuestionType<Question, Answer>,
  aggregate: Aggregate<Emits, C, State, Decides>,
  fromState: NoInfer<(state: State, question: Question) => Answer>,
): Part<undefined, Emits>;
export function answer(
  asked: QuestionType,
  source: AnswerDefinition<unknown, unknown> | Aggregate,
  fromState?: FromState,
): AnswerPart {
  if (asked?.kind !== 'question') refuseDeclaration('answer needs a question of a contract first');
  const {
    uses = [],
    run,
    ...others
  } = source && 'kind' in source ? fromAggregate(asked, source, fromState) : { ...source };
  if (typeof run !== 'function') refuseSource(asked);
  const doubts = reviewOptions(`the answer to ${nameOf(asked)}`, others, { uses: 'plain', run: 'plain' });
  return {
    kind: 'answer',
    uses,
    needs: () => ({ answers: [asked] }),
    warnings: () => doubts,
    asked,
    run,
  };
}

function fromAggregate(
  asked: QuestionType,
  aggregate: Aggregate,
  fromState: FromState | undefined,
): AnswerDefinition<unknown, unknown> {
  if (!isAggregate(aggregate) || typeof fromState !== 'function') refuseSource(asked);
  const { id, name } = aggregate.rules;
  if (asked.question instanceof z.ZodObject && !(id in asked.question.shape))
    refuseDeclaration(`${nameOf(asked)} lacks the field ${id}, which names a ${name}`);
  return {
    uses: [aggregate],
    async run(question, { use }) {
      const { state } = await use(aggregate).load(readStreamId(question, id));
      return fromState(isolate(state), question);
    },
  };
}

function refuseSource(asked: QuestionType): never {
  return refuseDeclaration(
    `the answer to ${nameOf(asked)} needs { uses, run }, or an aggregate and a function of its state`,
  );
}
