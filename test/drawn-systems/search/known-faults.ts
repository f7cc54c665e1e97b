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
const LIMITS = 'the-provider-sees-the-limits-hold';

function hasFault(kind: string) {
  return ({ plan }: Trial) => plan?.faults.some((fault) => fault.kind === kind) === true;
}

/** The faults of the runtime that are known and not cured yet. A search counts them, and fails only for others. */
export const KNOWN_FAULTS: KnownFault[] = [
  { name: 'reaction-keeps-older-value', oracle: ORDER, traits: ['by-default'] },
  { name: 'newer-passes-overdue-call', oracle: ORDER, traits: ['overdue'] },
  ...[ORDER, LIMITS, 'an-undo-follows-its-step'].map((oracle) => ({
    name: 'woken-process-calls-late',
    oracle,
    traits: ['woken'],
  })),
  { name: 'clock-set-back-reorders', oracle: ORDER, given: hasFault('database-clock-jump') },
  { name: 'clock-set-back-reorders', oracle: 'keys-keep-their-order', given: hasFault('database-clock-jump') },
  { name: 'woken-process-calls-late', oracle: 'calls-need-their-lease' },
  { name: 'overdue-calls-exceed-limit', oracle: 'overdue-calls-keep-their-place' },
  { name: 'overdue-calls-exceed-limit', oracle: LIMITS, traits: ['overdue'] },
  { name: 'past-retry-after-hammers', oracle: 'a-failing-command-backs-off', traits: ['retry-after'] },
  { name: 'dead-keys-delay-a-retry', oracle: 'a-keys-trouble-stays-its-own', traits: ['dead-keys'] },
  { name: 'urgent-waits-behind-its-key', oracle: 'urgent-commands-go-first', traits: ['behind-its-key'] },
  { name: 'rejection-escapes-shows', oracle: 'a-route-shows-only-its-fields', traits: ['in-a-detail'] },
  { name: 'renamed-field-loses-values', oracle: RELEASE, traits: ['renamed-field'] },
  // A release that renames a field starts, and then cannot read the commands that were on their way.
  ...[LEDGER_VIEWS, 'each-cause-has-its-effect', 'no-dead-letters', 'only-poison-is-parked', 'comes-to-rest'].map(
    (oracle) => ({
      name: 'renamed-field-loses-values',
      oracle,
      given: renamesField,
    }),
  ),
  { name: 'refused-request-takes-effect-later', oracle: 'a-refused-request-has-no-effect', traits: ['stalled'] },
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
