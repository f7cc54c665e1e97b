import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';
import { z } from 'zod';
import { questionErrors } from './errors.ts';

/** The statuses by which the asked service says that this very question fails. Any other may pass with time. */
const FAILURES = [400, 413, 422, 500];

const problem = z.object({ code: z.string(), detail: z.string().default('') });

/** Returns the internal path at which a question is posted. */
export function pathOf(question: QuestionType): string {
  return `/questions/${nameOf(question)}`;
}

/** Returns the schemas of the request's body and of the response's. Each wraps its value, which may be undefined. */
export function bodiesOf<Question, Answer>({ question, answer }: QuestionType<Question, Answer>) {
  return { request: z.object({ question }), response: z.object({ answer }) };
}

/**
 * Takes the answer out of a response.
 * @throws Refusal that the answering code has thrown · CodedError `answer-unavailable` (canRetry) · `answer-failed` ·
 * `answer-invalid`
 */
export function readAnswer<Answer>(asked: QuestionType<unknown, Answer>, { status, body }: HttpResponse): Answer {
  const json = parseOrNothing(body);
  if (status === 200 && json) {
    const parsed = asked.answer.safeParse(json['answer']);
    if (parsed.success) return parsed.data;
    throw questionErrors.error('answer-invalid', `${nameOf(asked)}: ${z.prettifyError(parsed.error)}`);
  }
  const { data: said } = problem.safeParse(json);
  if (status === 409 && said) throw new Refusal(said.code, said.detail);
  const code = FAILURES.includes(status) ? 'answer-failed' : 'answer-unavailable';
  throw questionErrors.error(code, `${nameOf(asked)}: ${status} ${said?.code ?? ''}`.trim());
}

function parseOrNothing(body: Buffer): Record<string, unknown> | undefined {
  try {
    return asRecord(JSON.parse(body.toString()));
  } catch {
    return undefined;
  }
}
