import type { PlannedAppend } from '@tradewind/event-store/joint-append.ts';
import type { CommitMoment } from './moment.ts';

type Append = Pick<PlannedAppend, 'writes' | 'effects'>;

/** Remembers the steps of shared commits, so that a story tells them in their order, and not store by store. */
export class SharedStories {
  /** The commit of each event, by the event's id. */
  readonly #commits = new Map<string, { steps: readonly Append[]; isTold: boolean }>();

  note(steps: readonly Append[]): void {
    const commit = { steps, isTold: false };
    for (const { id } of steps.flatMap(eventsOf)) this.#commits.set(id, commit);
  }

  /** Returns the steps to tell for a store's part of a shared commit: all for the first part, and none for the others. */
  stepsOf(append: Append): readonly Append[] | undefined {
    const events = eventsOf(append);
    const commit = this.#commits.get(events[0]?.id ?? '');
    // After a refusal, the first step is committed alone.
    if (!commit || (!append.effects.joint && events.length < commit.steps.flatMap(eventsOf).length)) return undefined;
    const { steps, isTold } = commit;
    commit.isTold = true;
    return isTold ? [] : steps;
  }
}

/** @param store the service whose store has made the append. A step of a shared commit may be another service's. */
export function toCommitMoment(append: Append, store: string): CommitMoment | undefined {
  const [events, commands] = [eventsOf(append), (append.effects.tasks ?? []).map(({ envelope }) => envelope)];
  if (events.length + commands.length === 0) return undefined;
  const service = events[0]?.source.split('/').at(-1) ?? store;
  return { kind: 'commit', service, streams: append.writes.map(({ stream }) => stream), events, commands };
}

function eventsOf({ writes }: Append) {
  return writes.flatMap(({ events }) => events);
}
