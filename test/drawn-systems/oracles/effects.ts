import type { Design, Part, Verb } from '../design/design.ts';
import { isPrivate, partNamed, UNIQUE_AMOUNT } from '../design/lookups.ts';
import type { Data } from '../design/visits.ts';
import type { Fact } from './facts.ts';

/** Data on its way to a part. */
export interface Command {
  to: string;
  tenant: string | undefined;
  data: Data;
}

/** The events that no cause has claimed yet. Each cause takes its own, so one that is left has happened twice, or for no reason. */
export class Effects {
  readonly #left: Map<string, Fact[]>;

  constructor(facts: Fact[]) {
    this.#left = Map.groupBy(facts, ({ verb, part, tenant, data }) => identify(verb, part, tenant, data));
  }

  get left(): Fact[] {
    return [...this.#left.values()].flat();
  }

  /** Claims one event that answers a command, if there is one. */
  take(verb: Verb, { to, tenant, data }: Command): Fact | undefined {
    return this.#left.get(identify(verb, to, tenant, { ...data, path: `${data.path}>${to}` }))?.shift();
  }

  /** Claims all events that a function chooses. */
  takeAll(isChosen: (fact: Fact) => boolean): Fact[] {
    const chosen = this.left.filter(isChosen);
    for (const [identity, facts] of this.#left)
      this.#left.set(
        identity,
        facts.filter((fact) => !chosen.includes(fact)),
      );
    return chosen;
  }
}

function identify(verb: Verb, part: string, tenant: string | undefined, { mark, path, slot, amount }: Data): string {
  return [verb, part, tenant, mark, path, slot, amount].join(' ');
}

export type Answer = 'Did' | 'Denied' | 'refusal' | 'silence';

/** Tells how the code of a part answers a command. */
export function answerTo(design: Design, { to, data }: Command): Answer {
  const part = partNamed(design, to);
  if (!('denies' in part) || part.denies?.amount !== data.amount) return 'Did';
  return part.denies.by === 'event' ? 'Denied' : part.denies.by;
}

/** Whether the runtime may refuse a command: for a unique value, for a newer command, or because it is about another's thing. */
export function mayBeRefused(design: Design, { to, data }: Command): boolean {
  const part = partNamed(design, to);
  if (part.kind === 'worker') return part.limits?.each?.keepsLatest === true;
  return part.kind === 'aggregate' && ((part.unique && data.amount === UNIQUE_AMOUNT) || reachesAnother(part, data));
}

export function reachesAnother(part: Part, { thingId, customerId }: Data): boolean {
  return (
    part.kind === 'aggregate' && part.id === 'thingId' && isPrivate(part.access) && !thingId.startsWith(customerId)
  );
}

/**
 * Claims the event of a command that must have been handled.
 * @returns false if it is missing
 */
export function takeAnswer(design: Design, effects: Effects, command: Command): boolean {
  const answer = answerTo(design, command);
  return answer === 'refusal' || answer === 'silence' || effects.take(answer, command) !== undefined;
}
