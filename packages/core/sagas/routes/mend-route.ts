import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { textLine } from '@tradewind/chassis/http/fields.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route, type RouteRequest } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { describeRoute } from '../../http/describe-route.ts';
import { streamId, toLineage } from '../../http/write-request.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaInspector } from '../inspection/inspector.ts';
import { storySchema } from '../inspection/schemas.ts';
import type { Mending } from '../mending/to-input.ts';
import type { Sagas } from '../runtime/sagas.ts';

const skipBody = z.strictObject({
  step: textLine(200).meta({ description: "One of the saga's `steps`, such as `void`, or `hold.2` for an item." }),
  reason: textLine(500).meta({ description: "It stays in the saga's history for ever, so write no personal data." }),
});

const answerBody = skipBody.extend({
  event: textLine(200).optional().meta({ description: 'Default: the only event that means that the step is done.' }),
  data: z.unknown().meta({ description: "The event's data, as its contract describes it." }),
});

interface Parts {
  context: PartContext;
  sagas: Sagas;
  inspector: SagaInspector;
  describe(verb: 'post', tail: string, summary: string): ReturnType<typeof describeRoute>;
}

/** Creates the routes by which an operator skips a step, or gives it its answer. */
export function mendRoutes(parts: Parts): Route[] {
  const { title: name } = parts.sagas.definition;
  const shared = {
    method: 'POST' as const,
    params: z.strictObject({ id: streamId }),
    responses: { 200: { description: 'The saga, which has gone past the step.', schema: storySchema } },
  };
  const problems = ['saga-unknown', 'saga-not-at-step', 'saga-step-not-skippable'];
  return [
    defineRoute({
      ...parts.describe('post', '/{id}/skip', `Take a ${name} past a step or a compensation, with a reason.`),
      ...shared,
      body: skipBody,
      problems,
      handle: (request) => mend(parts, request, request.body),
    }),
    defineRoute({
      ...parts.describe('post', '/{id}/answer', `Give a step of a ${name} its answer by hand, with a reason.`),
      ...shared,
      body: answerBody,
      problems: [...problems, 'saga-answer-invalid'],
      handle(request) {
        const { event, data, ...rest } = request.body;
        return mend(parts, request, { ...rest, answer: { event, data } });
      },
    }),
  ];
}

async function mend(
  { context, sagas, inspector }: Parts,
  request: RouteRequest<{ id: string }>,
  asked: Omit<Mending, 'by'>,
) {
  const [id, by] = [scopedId(request.tenant, request.params.id), formatCaller(request.caller)];
  const { step, reason } = asked;
  const action = asked.answer ? 'answered' : 'skipped';
  const failure = await sagas.mend(id, { ...asked, by }, { cause: toLineage(id, request) }).catch(toProblem);
  const story = await inspector.story(id);
  if (!story) throw new Problem('saga-unknown', `There is no such ${sagas.definition.title}.`);
  // A request whose response was lost finds its step ended, and gets the same response again.
  const isRepeated = story.byHand?.some(
    (each) => each.step === step && each.action === action && each.by === by && each.reason === reason,
  );
  if (failure && !isRepeated) throw failure;
  if (!failure)
    context.runtime.logger.info(
      { saga: story.name, correlation_id: id, step, by, reason, ...traceFields(request.traceparent) },
      `an operator has ${action} a step`,
    );
  return { status: 200, body: story };
}

/** The commit also makes the next commands, so the saga stays where it is if the user's code fails for those. */
function toProblem(error: unknown): Problem {
  if (error instanceof Problem) return error;
  if (error instanceof CodedError && error.canRetry) throw error;
  return new Problem(
    'saga-step-not-skippable',
    `Nothing has changed, since the code of a step that follows fails: ${errorMessage(error).replaceAll(/\s+/g, ' ')}. Give an answer that it can use, or correct that code.`,
  );
}
