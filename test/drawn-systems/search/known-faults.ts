import type { Finding } from '../oracles/observed.ts';
import type { Trial } from '../play/trial.ts';

interface KnownFault {
  name: string;
  oracle: string;
  /** A finding is of this fault if it has these traits, and its trial has this circumstance. */
  traits?: string[];
  given?(trial: Trial, finding: Finding): boolean;
}

const LEDGER_VIEWS = 'views-equal-their-fold';
const RELEASE = 'a-release-serves-what-its-code-computes';

function renamesField({ design }: Trial): boolean {
  return design.release !== undefined && design.discount?.change === 'renamed';
}

function says(words: RegExp) {
  return (_: Trial, { detail }: Finding) => words.test(detail);
}

/** The faults of the runtime that are known and not cured yet. A search counts them, and fails only for others. */
export const KNOWN_FAULTS: KnownFault[] = [
  { name: 'saga-reaches-anothers-account', oracle: 'no-request-changes-anothers-data', traits: ['through-a-saga'] },
  {
    name: 'saga-reaches-anothers-account',
    oracle: 'owners-stay-apart',
    given: (_, { part }) => part.startsWith('POST /order'),
  },
  { name: 'rejection-escapes-shows', oracle: 'a-route-shows-only-its-fields', traits: ['in-a-detail'] },
  { name: 'erasure-leaves-sagas-detail', oracle: 'personal-values-stay-sealed', given: says(/detail$/) },
  { name: 'erasure-leaves-sagas-detail', oracle: 'an-erasure-leaves-nothing', traits: ['denied-step'] },
  { name: 'renamed-field-loses-values', oracle: RELEASE, traits: ['renamed-field'] },
  // A release that renames a field starts, and then cannot read the commands that were on their way.
  ...[LEDGER_VIEWS, 'each-cause-has-its-effect', 'no-dead-letters', 'only-poison-is-parked', 'comes-to-rest'].map(
    (oracle) => ({
      name: 'renamed-field-loses-values',
      oracle,
      given: renamesField,
    }),
  ),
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
