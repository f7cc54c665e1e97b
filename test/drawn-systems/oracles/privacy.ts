import type { Part } from '../design/design.ts';
import { isPrivate, partNamed } from '../design/lookups.ts';
import { marksIn, SECRET } from '../design/visits.ts';
import type { Reply, Request } from '../play/client.ts';
import { reachesAnother } from './effects.ts';
import { traitsOf, type Finding, type Observed } from './observed.ts';

/** No answer has a value that its caller may not see, nobody cancels another's saga, and an erasure leaves nothing. */
export function* judgePrivacy(observed: Observed): Iterable<Finding> {
  const { design, exchanges, readings, erasure } = observed;
  const answers = [...exchanges.map((each) => ({ ...each, part: each.action.part })), ...readings];
  for (const { part, request, reply } of answers) yield* judgeAnswer(observed, partNamed(design, part), request, reply);
  for (const { action, reply, request } of exchanges) {
    const part = partNamed(design, action.part);
    if (
      action.does === 'cancel' &&
      action.intrudes &&
      part.kind === 'saga' &&
      isPrivate(part.access) &&
      reply.status !== 404
    )
      yield {
        oracle: 'no-request-changes-anothers-data',
        part: part.name,
        detail: `${request.path} gets ${reply.status}`,
      };
  }
  if (erasure && erasure.left.length > 0) {
    const isDetail = observed.facts.some(({ verb, data }) => verb === 'Denied' && data.path.includes('order'));
    const detail = `${erasure.value} is still in ${erasure.left.slice(0, 4).join(', ')}`;
    yield { oracle: 'an-erasure-leaves-nothing', part: '', detail, traits: traitsOf({ 'denied-step': isDetail }) };
  }
}

function* judgeAnswer(observed: Observed, part: Part, request: Request, { text }: Reply): Iterable<Finding> {
  const { tenant, customer } = request;
  const access = 'access' in part ? part.access : undefined;
  const told = `${request.method} ${request.path} tells ${customer ?? 'an operator'} of ${tenant ?? 'all'}`;
  const isConfined = customer !== undefined && keepsCustomersApart(observed, part);
  const foreign = marksIn(text).find((each) => each.tenant !== tenant || (isConfined && each.customer !== customer));
  if (foreign) yield { oracle: 'no-value-reaches-another', part: part.name, detail: `${told} ${foreign.mark}` };
  if (customer !== undefined && access?.listsShown && text.includes(SECRET))
    yield { oracle: 'a-route-shows-only-its-fields', part: part.name, detail: `${told} ${text.slice(0, 400)}` };
}

/** An aggregate that another customer has changed shows that, which is reported as the change. */
function keepsCustomersApart({ facts }: Observed, part: Part): boolean {
  const isOpen = 'access' in part && !isPrivate(part.access);
  return !isOpen && !facts.some((fact) => fact.part === part.name && reachesAnother(part, fact.data));
}
