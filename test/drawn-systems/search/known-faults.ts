import type { Finding } from '../oracles/observed.ts';
import type { Trial } from '../play/trial.ts';

interface KnownFault {
  name: string;
  oracle: string;
  /** A finding is of this fault if it has these traits, and its trial has this circumstance. */
  traits?: string[];
  given?(trial: Trial, finding: Finding): boolean;
}

/** The faults of the runtime that are known and not cured yet. A search counts them, and fails only for others. */
export const KNOWN_FAULTS: KnownFault[] = [
  { name: 'rejection-escapes-shows', oracle: 'a-route-shows-only-its-fields', traits: ['in-a-detail'] },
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
