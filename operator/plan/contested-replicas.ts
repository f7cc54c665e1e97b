import type { V1ManagedFieldsEntry } from '@kubernetes/client-node';
import type { Deployment } from '../kubernetes/objects.ts';

/** The field manager under which the operator writes a Deployment's replicas. */
export const FIELD_MANAGER = 'tradewind-operator';
/** Replicas no longer count as contested when no other writer has set them for this long. */
export const QUIET_MS = 600_000;

/** A change to a Deployment's replicas by a writer other than the operator. */
export interface Override {
  from: number;
  to: number;
  /** The field manager that made the change. It is undefined if the field was removed or scaled to 0. */
  manager: string | undefined;
  /** Whether the change came from a one-off command, rather than from a manifest that will be applied again. */
  isCommand: boolean;
}

/**
 * Whether another writer competes with the operator for the replicas. `at` is the monotonic time of the last override.
 */
export type Contest =
  { state: 'none' } | { state: 'overridden-once'; at: number } | { state: 'contested'; at: number; message: string };

const COMMANDS = ['kubectl-edit', 'kubectl-patch'];

/**
 * Detects whether another writer has changed a Deployment's replicas.
 * @param live the Deployment as the API server has it now, with its managed fields.
 * @param expected the size that the operator set or saw last.
 */
export function findOverride({ metadata, spec }: Deployment, expected: number): Override | undefined {
  const size = spec.replicas ?? 1;
  const { managedFields = [] } = metadata;
  const owners = managedFields.filter(ownsReplicas);
  if (size === expected || owners.some(({ manager }) => manager === FIELD_MANAGER)) return undefined;
  const [owner] = owners;
  // A field without a manager points to a command: scaling to 0 removes the manager, and further scaling records none,
  // whereas applying a manifest would have recorded one.
  const isCommand = owner ? isCommandOf(owner) : managedFields.length > 0;
  return { from: expected, to: size, manager: owner?.manager, isCommand };
}

function ownsReplicas({ fieldsV1 }: V1ManagedFieldsEntry): boolean {
  return (fieldsV1 as { 'f:spec'?: Record<string, unknown> } | undefined)?.['f:spec']?.['f:replicas'] !== undefined;
}

function isCommandOf({ manager = '', subresource }: V1ManagedFieldsEntry): boolean {
  return subresource === 'scale' || COMMANDS.includes(manager);
}

/**
 * Updates the contest state. One override by a manifest makes the replicas contested; commands do so only when
 * repeated.
 */
export function nextContest(before: Contest, override: Override | undefined, now: number): Contest {
  const recent: Contest = before.state !== 'none' && now - before.at < QUIET_MS ? before : { state: 'none' };
  if (!override) return recent;
  if (override.isCommand && recent.state === 'none') return { state: 'overridden-once', at: now };
  return { state: 'contested', at: now, message: describeOverride(override) };
}

function describeOverride({ from, to, manager, isCommand }: Override): string {
  const who = manager === undefined ? 'Somebody' : `The field manager ${manager}`;
  const advice = isCommand
    ? 'To pin a size, scale the ResilientService instead.'
    : "Remove replicas from the Deployment's manifest.";
  return `${who} set spec.replicas of the Deployment from ${from} to ${to}. ${advice}`;
}
