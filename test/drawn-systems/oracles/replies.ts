import type { Saga, WaitForReply } from '../design/design.ts';
import { isPrivate, partsOf, replyStepOf } from '../design/lookups.ts';
import type { Exchange } from '../play/exchanges.ts';
import type { Effects } from './effects.ts';
import { describeFact, type Fact } from './facts.ts';
import type { Finding, Observed } from './observed.ts';

/** A reply has its one event if its caller was told that it counts, and else none. It comes in time, and from the user who was asked. */
export function* judgeReplies(observed: Observed, effects: Effects): Iterable<Finding> {
  for (const saga of partsOf(observed.design, 'saga')) {
    const step = replyStepOf(saga);
    if (!step) continue;
    const facts = effects.takeAll(({ part, verb }) => part === saga.name && (verb === 'Asked' || verb === 'Replied'));
    const exchanges = observed.exchanges.filter(({ action }) => action.part === saga.name && action.does === 'reply');
    for (const exchange of exchanges) yield* judgeExchange(saga, step, exchange, facts);
    if (step.announces) yield* judgeTimes(observed, step, facts);
  }
}

function* judgeExchange(saga: Saga, step: WaitForReply, exchange: Exchange, facts: Fact[]): Iterable<Finding> {
  const { action, reply, data } = exchange;
  const stored = facts.filter((fact) => fact.verb === 'Replied' && fact.data.mark === data.mark).length;
  const detail = `the reply ${data.mark} gets ${reply.status}, and has ${stored} events`;
  if (stored !== (reply.status === 202 ? 1 : 0)) yield { oracle: 'a-reply-counts-as-told', part: saga.name, detail };
  const isGuarded = saga.access !== undefined && (step.namesUser ?? isPrivate(saga.access));
  if (isGuarded && action.intrudes && stored > 0)
    yield { oracle: 'no-request-changes-anothers-data', part: saga.name, detail };
}

/** Each reply follows a request of its own, and is stamped before the deadline of the last request so far. */
function* judgeTimes({ beatMs, skewMs }: Observed, { deadline }: WaitForReply, facts: Fact[]): Iterable<Finding> {
  // A wait of zero beats is shorter than a second.
  const limitMs = deadline ? Math.max(deadline.beats * beatMs, 1_000) + skewMs : Infinity;
  for (const fact of facts.filter(({ verb }) => verb === 'Replied')) {
    const earlier = facts.filter(({ stream, version }) => stream === fact.stream && version < fact.version);
    const requests = earlier.filter(({ verb }) => verb === 'Asked');
    const isOpen = requests.length > earlier.length - requests.length;
    if (!isOpen || requests.every(({ at }) => fact.at > at + limitMs))
      yield { oracle: 'a-reply-answers-an-open-request', part: fact.part, detail: describeFact(fact) };
  }
}
