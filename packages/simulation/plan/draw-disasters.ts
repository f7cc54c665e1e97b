import type { Random } from '@tradewind/chassis/random.ts';
import { between, BURSTS_AT_MS, chance, drawInstant, oneOf, weighted } from './draw.ts';
import type { Disaster, Fault, Recovering } from './faults.ts';
import type { FaultTargets } from './targets.ts';

/**
 * The relative frequency of each kind of data loss. With `both`, the log is lost and refilled before a database is
 * restored from its backup.
 */
const WEIGHTS = { 'one-store': 50, 'any-database': 10, 'all-databases': 15, log: 15, both: 10, 'read-and-lost': 12 };

/** Draws the data losses for a seed of the scenario `restores`, and the timing of the recovery from them. */
export function drawDisasters(random: Random, targets: FaultTargets): Fault[] {
  if (targets.stores.length === 0) return [];
  const owners = targets.databases.map((database) => database.slice(database.indexOf(':') + 1));
  const withSagas = targets.services.filter(({ hasSagas }) => hasSagas).map(({ name }) => name);
  switch (weighted(random, WEIGHTS)) {
    case 'one-store':
      return [{ ...drawRestore(random, [oneOf(random, [...targets.stores, ...withSagas])]), ...drawVariant(random) }];
    case 'any-database':
      return [drawRestore(random, [oneOf(random, owners)])];
    case 'all-databases':
      return [{ ...drawRestore(random, owners), ...drawVariant(random) }];
    case 'log':
      return [drawLogLoss(random, drawInstant(random) + between(random, 0, 300))];
    case 'both': {
      const restore = drawRestore(random, [oneOf(random, targets.stores)]);
      return [restore, drawLogLoss(random, restore.at + between(random, 0, restore.ms - 1))];
    }
    case 'read-and-lost':
      return drawLossOfReadEvents(random, oneOf(random, targets.stores));
  }
}

/**
 * Draws the loss of events that others have read. A relay crashes before it has recorded a publish, so the refill of a lost
 * log leaves those events to the relay. Their database is restored before it has published them again.
 */
function drawLossOfReadEvents(random: Random, service: string): Fault[] {
  const at = oneOf(random, BURSTS_AT_MS) - 1;
  const crash = { calls: 1, operation: `store:${service}.removePublished`, after: false, silent: false, downMs: 5_000 };
  return [
    { ...drawRestore(random, [service]), at, ms: 500, unpublishedMs: 100 },
    { kind: 'crash', at, replica: { service, index: 0 }, ...crash },
    drawLogLoss(random, at + between(random, 200, 499)),
  ];
}

/** Draws a raise of the partitions. It may come before or after the seed's loss, or follow its backup. */
export function drawRaise(random: Random, { stores }: FaultTargets): Fault[] {
  if (stores.length === 0) return [];
  const interrupted = chance(random, 0.6) && { interruptedAt: between(random, 1, 30 * stores.length) };
  // The command compares for a moment before it stops the services, and the stop should find sagas open.
  const at = Math.max(0, oneOf(random, BURSTS_AT_MS) - between(random, 0, 400));
  return [{ kind: 'partitions-raised', at, partitions: oneOf(random, [5, 12]), recoverAfterMs: 0, ...interrupted }];
}

function drawRestore(random: Random, services: string[]): Fault & Extract<Disaster, { kind: 'database-restored' }> {
  const unpublished = chance(random, 0.5) && { unpublishedMs: oneOf(random, [0, 100, 400, 400]) };
  // Losing unpublished events during a burst of requests removes sagas whose commands were already sent.
  const restoredAt = unpublished
    ? oneOf(random, BURSTS_AT_MS) + between(random, 20, 100)
    : drawInstant(random) + between(random, 20, 300);
  const at = Math.max(0, restoredAt - (chance(random, 0.3) ? between(random, 20, 200) : between(random, 200, 4_000)));
  return {
    kind: 'database-restored',
    at,
    ms: restoredAt - at,
    services,
    restart: chance(random, 0.4),
    ...unpublished,
    ...drawRecovering(random),
  };
}

function drawVariant(random: Random): { full?: true; twice?: true } {
  const variant = weighted(random, { plain: 70, full: 15, twice: 15 });
  return variant === 'plain' ? {} : { [variant]: true };
}

function drawLogLoss(random: Random, at: number): Fault {
  return { kind: 'log-lost', at, ...drawRecovering(random) };
}

function drawRecovering(random: Random): Recovering {
  return {
    recoverAfterMs: chance(random, 0.7) ? between(random, 200, 3_000) : between(random, 3_000, 13_000),
    ...(chance(random, 0.3) && { interruptedAt: between(random, 1, 25) }),
  };
}
