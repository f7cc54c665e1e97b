import type { Design, Part, Step } from '../design/design.ts';
import { flatten, partsOf } from '../design/lookups.ts';
import type { Dice } from './dice.ts';

const CHANGES: Record<string, string[]> = {
  aggregate: ['reweighed', 'renamed', 'renamed-messages', 'versioned', 'versioned-for-rollback'],
  webhook: ['renamed'],
  source: ['renamed'],
  saga: ['renamed'],
  reaction: ['added'],
  schedule: ['retired'],
  view: ['reweighed', 'reweighed', 'reweighed-with-version', 'linted', 'linted-with-revision', 'renamed', 'added'],
};

/** The changes after which the manual keeps the way back open. */
const REVERSIBLE = ['renamed', 'renamed-messages', 'versioned-for-rollback', 'reweighed-with-version', 'other-fee'];

/** Gives a design a second edition, with one or two changes. */
export function drawRelease(dice: Dice, design: Design): void {
  const steps = partsOf(design, 'saga').flatMap((saga) =>
    flatten(saga.steps).map((step) => [step, saga.steps] as const),
  );
  const candidates = [
    ...design.parts.flatMap((part) => (CHANGES[part.kind] ?? []).map((change) => ({ item: part, change }))),
    ...steps.flatMap(([step, outermost]) => changesOf(step, outermost).map((change) => ({ item: step, change }))),
    ...(design.discount ? [{ item: design.discount, change: 'renamed-field' }] : []),
  ];
  // Each kind of change is as likely as another, however many parts could have it.
  const kinds = dice.shuffle([...Map.groupBy(candidates, ({ change }) => change).values()]);
  const chosen = kinds.slice(0, dice.pick([1, 1, 2])).map((alike) => dice.pick(alike));
  for (const { item, change } of chosen) Object.assign(item, { change: change.replace('-field', '') });
  for (const part of design.parts) sayBeginning(dice, part);
  const isReversible = chosen.every(({ change }) => REVERSIBLE.includes(change));
  design.release = isReversible ? { rollsBack: true } : {};
}

function changesOf(step: Step, outermost: Step[]): string[] {
  if (['confirm', 'denyCancel'].includes(step.kind)) return [];
  const fee = step.kind === 'send' && step.hasData ? ['other-fee'] : [];
  const next = outermost[outermost.indexOf(step) + 1];
  const isAlone = outermost.includes(step) && outermost.indexOf(step) > 0 && !(next && 'alongside' in next);
  return [...fee, ...(isAlone ? ['retired'] : []), ...(isAlone && step.kind === 'wait' ? ['added'] : [])];
}

/** A new reaction finds past events, so it must say whether they count. */
function sayBeginning(dice: Dice, part: Part): void {
  if (part.kind === 'reaction' && part.change === 'added') part.from ??= dice.pick(['now', 'beginning']);
}
