import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import type { QuestionType } from '@tradewind/messages/question.ts';
import { z } from 'zod';
import { answerRefusals } from '../../http/write-request.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import type { AnswerPart } from '../answer.ts';
import { questionErrors } from './errors.ts';
import { bodiesOf, pathOf } from './protocol.ts';

export function createAnswer({ asked, run }: AnswerPart, { use, runtime }: PartContext): CreatedPart<undefined> {
  return { routes: [createAnswerRoute(asked, (question) => run(question, { use, runtime }))] };
}

function createAnswerRoute(asked: QuestionType, run: (question: unknown) => unknown): Route {
  const { request: body, response: schema } = bodiesOf(asked);
  const respond = async (question: unknown) => {
    // Parsing also leaves out the fields that the contract does not promise.
    const parsed = asked.answer.safeParse(await run(question));
    if (parsed.success) return { status: 200, body: { answer: parsed.data } };
    throw questionErrors.error('answer-invalid', `${nameOf(asked)}: ${z.prettifyError(parsed.error)}`);
  };
  return defineRoute({
    method: 'POST',
    path: pathOf(asked),
    operationId: `answer${asked.type}`,
    summary: asked.summary || `Answers the question ${asked.type}.`,
    tag: 'Questions',
    audience: 'internal',
    roles: ['service'],
    body,
    responses: {
      200: { description: 'The answer.', schema },
      409: { description: 'Refused; `code` says why.', contentTypes: ['application/problem+json'] },
    },
    problems: [],
    handle: (request) => answerRefusals(request, respond(request.body.question)),
  });
}
