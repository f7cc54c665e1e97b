import { nameOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { reviewOptions } from '@tradewind/messages/options.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';
import type { Part } from '../parts/part.ts';

export interface AskPart<Question = unknown, Answer = unknown> extends Part<
  (question: Question) => Promise<Answer>,
  never
> {
  readonly kind: 'ask';
  readonly asked: QuestionType<Question, Answer>;
  readonly timeoutMs: number;
}

/**
 * Declares that a service asks a question of another. A part that `uses` the result gets the function that asks. That
 * function throws the `Refusal` of the answering code, or CodedError `answer-unavailable` (canRetry) · `answer-failed` ·
 * `answer-invalid` · `question-invalid`.
 * @param options.timeout how long one question may take, with the balancer's retries. Default `5s`.
 * @throws CodedError `declaration-invalid`
 */
export function ask<Question, Answer>(
  asked: QuestionType<Question, Answer>,
  { timeout = '5s', ...others }: { timeout?: Duration } = {},
): Part<(question: Question) => Promise<Answer>, never> {
  if (asked?.kind !== 'question') refuseDeclaration('ask needs a question of a contract, as in ask(shows.Price)');
  const timeoutMs = toMilliseconds(timeout, `the timeout of the question ${nameOf(asked)}`);
  const doubts = reviewOptions(`the question ${nameOf(asked)}`, others, { timeout: 'plain' });
  const part: AskPart<Question, Answer> = {
    kind: 'ask',
    needs({ service }) {
      if (service === asked.service)
        refuseDeclaration(`${service} asks its own ${asked.type}: use the part that answers this question directly`);
      return { asks: [asked], calls: [{ service: asked.service }] };
    },
    warnings: () => doubts,
    asked,
    timeoutMs,
  };
  return part;
}
