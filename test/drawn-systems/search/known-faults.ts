import { flatten, partsOf } from '../design/lookups.ts';
import type { Finding } from '../oracles/observed.ts';
import type { Trial } from '../play/trial.ts';

interface KnownFault {
  name: string;
  oracle: string;
  /** A finding is of this fault if it has these traits, and its trial has this circumstance. */
  traits?: string[];
  given?(trial: Trial, finding: Finding): boolean;
}

const ORDER = 'effects-keep-the-order-of-their-stream';
const LEDGER_VIEWS = 'views-equal-their-fold';
const RELEASE = 'a-release-serves-what-its-code-computes';

function hasFault(kind: string) {
  return ({ plan }: Trial) => plan?.faults.some((fault) => fault.kind === kind) === true;
}

function needsRows({ design }: Trial): boolean {
  return partsOf(design, 'view').some(({ sources }) => sources.some(({ needsRow }) => needsRow));
}

function changesFee({ design }: Trial): boolean {
  const steps = partsOf(design, 'saga').flatMap((saga) => flatten(saga.steps));
  return design.release !== undefined && steps.some((step) => 'change' in step && step.change === 'other-fee');
}

function renamesField({ design }: Trial): boolean {
  return design.release !== undefined && design.discount?.change === 'renamed';
}

function says(words: RegExp) {
  return (_: Trial, { detail }: Finding) => words.test(detail);
}

function reweighsHelper({ design }: Trial): boolean {
  return partsOf(design, 'view').some(({ weighs, change }) => design.release && weighs && change === 'reweighed');
}

/** The faults of the runtime that are known and not cured yet. A search counts them, and fails only for others. */
export const KNOWN_FAULTS: KnownFault[] = [
  { name: 'payment-overtakes-its-order', oracle: 'an-event-in-time-is-not-lost', traits: ['starts-on-an-event'] },
  { name: 'payment-overtakes-its-order', oracle: 'sagas-miss-no-event', given: says(/came after what started it/) },
  { name: 'late-event-ends-next-round', oracle: 'an-event-ends-only-its-own-wait' },
  { name: 'view-loses-later-event', oracle: 'a-view-loses-no-event', traits: ['needs-a-row'] },
  { name: 'view-loses-later-event', oracle: LEDGER_VIEWS, given: says(/was read before the older/) },
  { name: 'view-needs-rows-in-any-order', oracle: 'views-ignore-the-order-of-keys', given: needsRows },
  { name: 'reaction-keeps-older-value', oracle: ORDER, traits: ['by-default'] },
  { name: 'clock-set-back-reorders', oracle: ORDER, given: hasFault('database-clock-jump') },
  { name: 'clock-set-back-reorders', oracle: 'keys-keep-their-order', given: hasFault('database-clock-jump') },
  { name: 'urgent-waits-behind-its-key', oracle: 'urgent-commands-go-first', traits: ['behind-its-key'] },
  {
    name: 'undo-differs-from-its-step',
    oracle: 'an-undo-matches-its-step',
    given: changesFee,
  },
  { name: 'saga-reaches-anothers-account', oracle: 'no-request-changes-anothers-data', traits: ['through-a-saga'] },
  {
    name: 'saga-reaches-anothers-account',
    oracle: 'owners-stay-apart',
    given: (_, { part }) => part.startsWith('POST /order'),
  },
  { name: 'undo-differs-from-its-step', oracle: 'undos-match-their-steps', given: changesFee },
  { name: 'erasure-leaves-sagas-detail', oracle: 'personal-values-stay-sealed', given: says(/detail$/) },
  { name: 'erasure-leaves-sagas-detail', oracle: 'an-erasure-leaves-nothing', traits: ['denied-step'] },
  { name: 'renamed-field-loses-values', oracle: RELEASE, traits: ['renamed-field'] },
  // A release that renames a field starts, and then cannot read the commands that were on their way.
  ...[LEDGER_VIEWS, 'no-dead-letters', 'only-poison-is-parked', 'comes-to-rest'].map((oracle) => ({
    name: 'renamed-field-loses-values',
    oracle,
    given: renamesField,
  })),
  { name: 'changed-helper-keeps-old-rows', oracle: RELEASE, traits: ['changed-helper'] },
  { name: 'changed-helper-keeps-old-rows', oracle: LEDGER_VIEWS, given: reweighsHelper },
  { name: 'harmless-edit-stops-start', oracle: 'a-harmless-release-starts', traits: ['linted'] },
];

/** Returns the name of the known fault that a finding is of, or else the name of its oracle. */
export function classify(trial: Trial, finding: Finding): { name: string; isKnown: boolean } {
  const known = KNOWN_FAULTS.find(
    ({ oracle, traits = [], given }) =>
      oracle === finding.oracle &&
      traits.every((trait) => finding.traits?.includes(trait)) &&
      (given?.(trial, finding) ?? true),
  );
  return { name: known?.name ?? finding.oracle, isKnown: known !== undefined };
}
