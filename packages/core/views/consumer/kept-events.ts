import type { Personal } from '../../privacy/personal-data.ts';
import { stepOrFailure, type Intent, type Known } from '../fold/changes.ts';
import { findOvertaken, withEnvelopes, type KeptChange } from '../fold/kept-events.ts';
import type { Fold } from '../fold/step.ts';
import type { ViewStore } from '../store/port.ts';

interface Parts {
  view: { fold: Fold };
  store: Pick<ViewStore, 'loadKept'>;
  /** Set if the view's rows have personal fields. */
  personal?: Pick<Personal, 'openAll' | 'sealAll'> | undefined;
}

/** Adds to what is known of a batch the kept events that may have overtaken one of its events. */
export async function withOvertakers(
  { view, store, personal }: Parts,
  generation: string,
  intents: readonly (Intent | undefined)[],
  known: Known,
): Promise<Known> {
  const kept = new Map(known.kept);
  const since = findOvertaken(
    intents.filter((each) => each !== undefined),
    kept,
  );
  if (since.size === 0) return known;
  const stored = await store.loadKept(generation, since);
  const sealed = stored.map(({ event }) => event.envelope);
  const envelopes = (await personal?.openAll(sealed)) ?? sealed;
  stored.forEach(({ key, ...entry }, at) => {
    const envelope = envelopes[at] ?? entry.event.envelope;
    const step = stepOrFailure(view.fold, envelope);
    const { head = entry, entries = [] } = kept.get(key) ?? {};
    // A step that failed has no key, and must throw its error.
    const isOwn = step?.key === key || step?.key === '';
    entries.push({ ...entry, event: { ...entry.event, envelope }, step: isOwn ? step : undefined });
    kept.set(key, { head, entries });
  });
  return { ...known, kept };
}

/** Encrypts the personal values of events that are about to be kept. Rows without personal fields need only placeholders. */
export async function concealKept({ view, personal }: Parts, changes: KeptChange[]): Promise<KeptChange[]> {
  if (!personal) return changes.map((each) => withEnvelopes(each, view.fold.blankEvent));
  const clear = changes.flatMap(({ added }) => added.map(({ event }) => event.envelope));
  const sealed = (await personal.sealAll(clear)).values();
  return changes.map((each) =>
    withEnvelopes(each, (envelope) => sealed.next().value ?? view.fold.blankEvent(envelope)),
  );
}
