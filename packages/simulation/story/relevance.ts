import type { Breach } from '../checks/breach.ts';
import { mentions } from '../restores/mentions.ts';
import type { Moment } from './moment.ts';

/**
 * Leaves out the sagas and aggregates that have no part in a breach. Shrinking keeps some only since they bring a fault to
 * the right call. One has a part if the breach names it, or if it has written to a stream of one that has.
 * @returns all moments if the breach names none
 */
export function keepRelevant<Timed extends Moment>(
  moments: readonly Timed[],
  { subject, detail }: Pick<Breach, 'subject' | 'detail'>,
): { kept: Timed[]; leftOut: string[] } {
  const streamsOf = streamsById(moments);
  const ids = [...streamsOf.keys()];
  const named = (id: string) => [id, ...(streamsOf.get(id) ?? [])].some((each) => hasId(`${subject} ${detail}`, each));
  const relevant = new Set(ids.filter(named));
  if (relevant.size === 0) return { kept: [...moments], leftOut: [] };
  // A set's iteration also reaches what is added meanwhile.
  for (const id of relevant)
    for (const other of ids)
      if (hasId(other, id) || hasId(id, other) || shares(streamsOf.get(id), streamsOf.get(other))) relevant.add(other);
  const leftOut = ids.filter((id) => !relevant.has(id));
  const isKept = (moment: Moment) => {
    const about = moment.kind === 'commit' ? idsOf(moment) : ids.filter((id) => hasId(textOf(moment), id));
    return (
      about.length === 0 ||
      about.some((id) => relevant.has(id) && (moment.kind !== 'request' || !isOnlyOf(moment, leftOut)))
    );
  };
  return { kept: moments.filter(isKept), leftOut };
}

function streamsById(moments: readonly Moment[]): Map<string, Set<string>> {
  const all = new Map<string, Set<string>>();
  for (const commit of moments.filter((each) => each.kind === 'commit'))
    for (const id of idsOf(commit)) all.set(id, new Set([...(all.get(id) ?? []), ...(commit.streams ?? [])]));
  return all;
}

/** Whether a request comes from a visit that is left out, as `guest-3` does if its saga has that id. */
function isOnlyOf({ who }: { who: string }, leftOut: string[]): boolean {
  return leftOut.includes(who);
}

function idsOf(moment: Moment): string[] {
  if (moment.kind !== 'commit') return [];
  return [...new Set([...moment.events, ...moment.commands].map(({ correlationid }) => correlationid))];
}

function textOf(moment: Moment): string {
  if (moment.kind === 'request') return `${moment.path} ${JSON.stringify(moment.body)}`;
  return moment.kind === 'call' ? moment.args : '';
}

function shares(one: Set<string> = new Set(), other: Set<string> = new Set()): boolean {
  return [...one].some((stream) => other.has(stream));
}

/** Whether a text has an id. A tenant's id counts without its tenant too. */
function hasId(text: string, id: string): boolean {
  const own = id.slice(id.lastIndexOf('/') + 1);
  return own !== '' && mentions(text, own);
}
