import type { Aggregate, Design, Edition, Part } from '../design/design.ts';
import { factorIn, FIXED_ANSWER, isPrivate, partNamed, partsOf, UNIQUE_AMOUNT } from '../design/lookups.ts';
import { idIn } from '../play/requests.ts';
import { describeFact, type Fact } from './facts.ts';
import { directOriginOf, originOf, traitsOf, type Finding, type Observed } from './observed.ts';

interface State {
  count: number;
  total: number;
  trail: string[];
}

/** Each aggregate has decided on all its earlier events, shows what today's code makes of them, and stays its owner's. */
export function* judgeAggregates(observed: Observed): Iterable<Finding> {
  for (const part of partsOf(observed.design, 'aggregate')) {
    const streams = [...Map.groupBy(changesOf(observed, part), ({ stream }) => stream).values()];
    for (const facts of streams) yield* judgeStream(observed, part, facts);
    const holders = streams.flatMap((facts) => facts.findLast(({ verb }) => verb === 'Did') ?? []);
    const tenants = holders
      .filter(({ data }) => data.amount === UNIQUE_AMOUNT)
      .map(({ tenant }) => part.unique?.acrossTenants ?? tenant);
    if (part.unique && new Set(tenants).size < tenants.length)
      yield { oracle: 'a-unique-value-has-one-holder', part: part.name, detail: 'two aggregates have it' };
  }
  yield* judgeQuestions(observed);
}

/** Lists the events of a part that change a state or a row. */
export function changesOf({ facts }: Observed, { name, kind }: Part): Fact[] {
  return facts.filter(
    ({ part, verb }) => part === name && (verb === 'Did' || (verb === 'Undid' && kind === 'aggregate')),
  );
}

export function toEntry({ data }: Fact): string {
  return `${data.mark}#${data.seen}`;
}

/** Adds up events as an edition's fold does. A renamed field keeps its meaning. */
export function totalOf({ design, edition }: { design: Design; edition: Edition }, part: Part, facts: Fact[]): number {
  const weigh = ({ data }: Fact) => data.amount * factorIn(design, edition, part) - (data.discount ?? data.rebate ?? 0);
  return facts.reduce((sum, fact) => sum + (fact.verb === 'Did' ? weigh(fact) : -weigh(fact)), 0);
}

/** Tells how the total of a state or a row is wrong. */
export function toWrongTotal({ design }: Observed, part: Part, detail: string): Finding {
  const traits = traitsOf({
    'changed-helper': 'weighs' in part && 'change' in part && part.change === 'reweighed',
    'renamed-field': design.discount?.change,
  });
  const oracle = design.release ? 'a-release-serves-what-its-code-computes' : 'what-is-served-equals-its-events';
  return { oracle, part: part.name, detail, traits };
}

function* judgeStream(observed: Observed, part: Aggregate, facts: Fact[]): Iterable<Finding> {
  const [first] = facts as [Fact];
  const stale = facts.find(({ data }, index) => data.seen !== index);
  if (stale) yield { oracle: 'decisions-see-the-past', part: part.name, detail: describeFact(stale) };
  const foreign = isPrivate(part.access) && facts.find(({ data }) => data.customerId !== first.data.customerId);
  if (foreign)
    yield {
      oracle: 'no-request-changes-anothers-data',
      part: part.name,
      detail: `${first.stream} is ${first.data.customerId}'s, and has ${describeFact(foreign)}`,
      traits: traitsOf({ 'through-a-saga': foreign.data.path.startsWith('order') }),
    };
  yield* judgeState(observed, part, facts);
  yield* judgeReads(observed, part, facts);
}

function* judgeState(observed: Observed, part: Aggregate, facts: Fact[]): Iterable<Finding> {
  const [{ tenant, data, stream }] = facts as [Fact];
  const { reply } = observed.readings.find(
    (each) => each.part === part.name && each.about === idIn(part, data) && each.request.tenant === tenant,
  )!;
  const isGone = part.gone && facts.at(-1)!.verb === 'Undid';
  const wrong = {
    oracle: 'what-is-served-equals-its-events',
    part: part.name,
    detail: `${stream} shows ${reply.text}`,
  };
  if (reply.status !== (isGone ? 404 : 200)) return yield wrong;
  if (isGone) return;
  const { state } = JSON.parse(reply.text) as { state: State };
  const total = totalOf(observed, part, facts);
  if (state.count !== facts.length || state.trail.join() !== facts.map(toEntry).join()) yield wrong;
  else if (state.total !== total) yield toWrongTotal(observed, part, `${stream} has ${state.total} for ${total}`);
}

/** A read shows each write that was answered before it was sent. */
function* judgeReads(observed: Observed, part: Aggregate, facts: Fact[]): Iterable<Finding> {
  const [{ tenant, data: first }] = facts as [Fact];
  const reads = observed.exchanges.filter(
    ({ action, request, data }) =>
      action.part === part.name &&
      action.does === 'read' &&
      request.tenant === tenant &&
      idIn(part, data) === idIn(part, first),
  );
  for (const { sent, reply, request, action } of reads) {
    if (reply.status !== 200 && (part.gone ?? action.intrudes)) continue;
    const missed = storedBefore(observed, facts, sent.number).find((fact) => !reply.text.includes(toEntry(fact)));
    if (missed)
      yield {
        oracle: 'a-read-shows-earlier-writes',
        part: part.name,
        detail: `${request.path} lacks ${describeFact(missed)}`,
      };
  }
}

function storedBefore(observed: Observed, facts: Fact[], moment: number): Fact[] {
  return facts.filter((fact) => (directOriginOf(observed, fact)?.answered.number ?? Infinity) < moment);
}

/** The answer of an aggregate is current: it counts each write that was answered before the question's cause was sent. */
function* judgeQuestions(observed: Observed): Iterable<Finding> {
  for (const worker of partsOf(observed.design, 'worker').filter(({ asks }) => asks))
    for (const fact of changesOf(observed, worker)) {
      const [least, most] = countsFor(observed, partNamed(observed.design, worker.asks!), fact);
      const { asked: count = 0 } = fact.data;
      if (count < least || count > most)
        yield { oracle: 'an-answer-is-current', part: worker.name, detail: `${describeFact(fact)} was told ${count}` };
    }
}

/** Returns the least and the greatest answer that the worker of an event may have got. */
function countsFor(observed: Observed, asked: Part, fact: Fact): [least: number, most: number] {
  if (observed.design.extras?.includes('answer.run')) return [FIXED_ANSWER, FIXED_ANSWER];
  const stream = changesOf(observed, asked).filter(
    ({ tenant, data }) => tenant === fact.tenant && idIn(asked, data) === idIn(asked, fact.data),
  );
  const known = storedBefore(observed, stream, originOf(observed, fact.data)?.sent.number ?? 0);
  return ['gone' in asked ? 0 : known.length, stream.length];
}
