import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { currentTenant } from '@tradewind/chassis/tenant.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { reviewOptions } from '@tradewind/messages/options.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { Part, PartContext } from '../part.ts';
import { questionErrors } from './errors.ts';
import { pathOf, readAnswer } from './protocol.ts';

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
  return {
    kind: 'question',
    needs({ service }) {
      if (service === asked.service)
        refuseDeclaration(`${service} asks its own ${asked.type}: use the part that answers this question directly`);
      return { asks: [asked], calls: [{ service: asked.service }] };
    },
    warnings: () => reviewOptions(`the question ${nameOf(asked)}`, others, { timeout: 'plain' }),
    create: (context) => ({ value: (question) => send(context, asked, question, timeoutMs) }),
  };
}

async function send<Answer>(
  { contract, http, runtime }: PartContext,
  asked: QuestionType<unknown, Answer>,
  question: unknown,
  timeoutMs: number,
): Promise<Answer> {
  const parsed = asked.question.safeParse(question);
  if (!parsed.success)
    throw questionErrors.error('question-invalid', `${nameOf(asked)}: ${z.prettifyError(parsed.error)}`);
  const unavailable = (cause: unknown): never => {
    throw questionErrors.error('answer-unavailable', `${nameOf(asked)}: ${errorMessage(cause)}`, { cause });
  };
  if (!http) return unavailable(`${asked.service} has no address`);
  const caller = encodeCaller({ role: 'service', name: contract.service, ...tenantField(currentTenant()) }) ?? '';
  const sent = http.send({
    service: asked.service,
    method: 'POST',
    path: pathOf(asked),
    headers: { 'content-type': 'application/json', 'x-caller': caller },
    body: JSON.stringify({ question: parsed.data }),
    deadline: runtime.clock.now() + timeoutMs,
    repeatable: true,
  });
  return readAnswer(asked, await sent.catch(unavailable));
}
