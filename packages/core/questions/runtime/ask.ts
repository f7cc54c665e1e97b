import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { currentTenant } from '@tradewind/chassis/tenant.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import type { AskPart } from '../ask.ts';
import { questionErrors } from './errors.ts';
import { pathOf, readAnswer } from './protocol.ts';

export function createAsk({ asked, timeoutMs }: AskPart, context: PartContext): CreatedPart<AskPart['provides']> {
  return { value: (question) => sendQuestion(context, asked, question, timeoutMs) };
}

async function sendQuestion<Answer>(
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
