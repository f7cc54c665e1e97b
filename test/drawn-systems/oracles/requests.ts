import type { Part } from '../design/design.ts';
import { partNamed } from '../design/lookups.ts';
import type { Exchange } from '../play/exchanges.ts';
import { answerTo, mayBeRefused, reachesAnother, takeAnswer, type Effects } from './effects.ts';
import { traitsOf, type Finding, type Observed } from './observed.ts';

/** Each write that was accepted has its one event, and each request has got an answer that the model allows. */
export function* judgeRequests(observed: Observed, effects: Effects): Iterable<Finding> {
  for (const exchange of observed.exchanges) {
    const { action, request, reply } = exchange;
    const part = partNamed(observed.design, action.part);
    const told = `${request.method} ${request.path} of ${exchange.data.mark} gets ${reply.status}`;
    if (!statusesOf(observed, part, exchange).includes(reply.status))
      yield { oracle: 'requests-get-their-answers', part: part.name, detail: `${told}: ${reply.text.slice(0, 300)}` };
    yield* judgeRefusal(observed, effects, exchange);
    if (!isRepeatedAlike(observed, part, exchange))
      yield {
        oracle: 'a-repeat-gets-the-same-answer',
        part: part.name,
        detail: `${told}, then ${exchange.repeat?.text}`,
      };
    if (
      part.kind !== 'saga' &&
      request.method === 'POST' &&
      reply.status < 300 &&
      !takeEvent(observed, effects, exchange)
    )
      yield { oracle: 'each-cause-has-its-effect', part: part.name, detail: `${told}, and has no event` };
  }
}

/** An earlier attempt of a request may wait in a process that stands still, and come after the refusal of a later one. */
function* judgeRefusal(
  observed: Observed,
  effects: Effects,
  { action, request, reply, data }: Exchange,
): Iterable<Finding> {
  const fact =
    reply.status >= 400 &&
    action.does === 'do' &&
    data.path === 'route' &&
    effects.take('Did', { to: action.part, tenant: request.tenant, data });
  if (!fact) return;
  const detail = `${data.mark} gets ${reply.status}, and has an event`;
  const traits = traitsOf({ stalled: !observed.isCalm && reply.status === 409 });
  yield { oracle: 'a-refused-request-has-no-effect', part: action.part, detail, traits };
}

function takeEvent({ design }: Observed, effects: Effects, { action, request, data }: Exchange): boolean {
  const command = { to: action.part, tenant: request.tenant, data };
  return action.does === 'undo' ? effects.take('Undid', command) !== undefined : takeAnswer(design, effects, command);
}

function statusesOf(observed: Observed, part: Part, exchange: Exchange): number[] {
  const { action, data } = exchange;
  const { design } = observed;
  if (action.does === 'read') return [200, 404];
  if (action.does === 'cancel') return [202, 404, 409];
  // Clients outlive a release, so they go on sending a field that it has renamed.
  const outdated = design.release && design.discount?.change && data.discount !== undefined ? [422] : [];
  return [...outdated, ...statusesOfWrite(observed, part, exchange)];
}

function statusesOfWrite({ design, exchanges }: Observed, part: Part, { action, request, data }: Exchange): number[] {
  if (action.does === 'reply') return [202, 404, 409, ...(action.intrudes ? [403] : [])];
  if (part.kind === 'saga') {
    const starts = exchanges.filter((each) => each.action.part === part.name && each.action.does === 'do');
    return [200, 202, ...(starts.filter((each) => each.data.caseId === data.caseId).length > 1 ? [409] : [])];
  }
  if (part.kind !== 'aggregate') return [200, 202, 204];
  // Whether a write to another's thing is refused is the subject of another oracle.
  if (reachesAnother(part, data)) return [200, 403, 404, 409];
  const command = { to: part.name, tenant: request.tenant, data };
  if (action.does === 'undo') return [200];
  if (answerTo(design, command) === 'refusal') return [409];
  return mayBeRefused(design, command) ? [200, 409] : [200];
}

/** A refusal is not stored, and a saga may have ended in between. A release may no longer take the body. */
function isRepeatedAlike({ design }: Observed, part: Part, { reply, repeat }: Exchange): boolean {
  if (!repeat || reply.status >= 300 || (design.release && repeat.status === 409)) return true;
  return part.kind === 'aggregate' ? repeat.status === reply.status && repeat.text === reply.text : repeat.status < 300;
}
