import { supersededBy } from '@tradewind/core/commands/dead-letters/reports.ts';
import { isWithdrawnByCancellation } from '@tradewind/core/commands/runtime/cancellation.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import { decodeTask } from '@tradewind/tasks/message.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import type { GatewayRequest } from '../client/gateway-client.ts';
import { judgeAfterRelease } from '../releases/verdict.ts';
import { checkLosses, withoutExcused } from '../restores/verdict.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Breach } from './breach.ts';
import { checkClearCopies } from './clear-copies.ts';
import { checkOpenWaits } from './missed-events.ts';
import { checkUndos } from './undos.ts';
import { checkViewOrder } from './view-order.ts';

/**
 * Checks a finished simulation. Causes are reported before their possible effects: errors, then views that depend
 * on an order, then the ledger's invariants, then the driver's checks.
 * @param restless the breach to report if the run did not settle. Work in flight is then not reported separately, and
 * the driver's checks are skipped unless the driver ignores this breach.
 * @param requests those that were answered with a success.
 */
export async function findBreaches(
  simulation: Simulation,
  restless: Breach | undefined,
  requests: readonly GatewayRequest[],
): Promise<{ breaches: Breach[]; ledger: CheckResult }> {
  const { system, durable, clock, driven } = simulation;
  const lost = new Set(simulation.restores.vanished.map(({ event }) => event.correlationid));
  const acknowledged = driven?.acknowledged && new Set([...driven.acknowledged].filter((id) => !lost.has(id)));
  const ledger = await check(system, memorySources(system, durable, clock), {
    now: Infinity,
    acknowledged: acknowledged && (() => acknowledged),
  });
  const isReported = ({ invariant }: Breach) => !system.driver.ignore?.includes(invariant);
  const checked = async () => [...((await driven?.findBreaches()) ?? []), ...(restless ? [] : unjudged(ledger))];
  const atRest = restless && isReported(restless) ? [restless] : await checked();
  const breaches = [
    ...simulation.breaches,
    ...checkLosses(simulation),
    ...checkDeadLetters(simulation),
    ...checkViewOrder(simulation),
    ...ledgerBreaches(ledger).flatMap((breach) => (system.versions ? judgeAfterRelease(system, breach) : breach)),
    ...checkUndos(simulation),
    ...simulation.owners.findBreaches(),
    ...(await checkClearCopies(simulation, requests)),
    ...(restless ? [] : checkOpenWaits(simulation)),
    ...atRest,
  ];
  return { breaches: withoutExcused(simulation, breaches.filter(isReported)), ledger };
}

export function ledgerBreaches({ invariants }: Pick<CheckResult, 'invariants'>): Breach[] {
  return invariants.flatMap(({ name, says, breaches }) =>
    breaches.first.map((each) => ({ invariant: name, says, ...each })),
  );
}

function unjudged({ invariants }: CheckResult): Breach[] {
  return invariants
    .filter(({ inFlight }) => inFlight > 0)
    .map(({ name, says, inFlight, of }) => ({
      invariant: name,
      says,
      subject: '',
      detail: `${inFlight} ${of} never settle, though nothing is in flight any more`,
    }));
}

/** Checks that every poison message became a dead letter, and that no other message did, unless an operator has ended its step by hand. */
function* checkDeadLetters({ durable, activeFaults: { poisonTaskIds } }: Simulation): Iterable<Breach> {
  const aside = new Set<string>();
  for (const { name, dead } of durable.tasks.queues.values())
    for (const {
      task: { line },
      reason,
      attempts,
    } of dead) {
      const { envelope } = decodeTask(line);
      const { id, correlationid } = envelope;
      const dataOf = (level: string) => durable.of(name.replace(/\..*/, '')).store.levels.get(level)?.data;
      aside.add(id);
      // A command that fails until its saga times out is a mistake, although the cancellation withdraws it.
      const isEndedByHand =
        supersededBy(envelope, dataOf) === 'withdrawn' && !isWithdrawnByCancellation(receiptLevels.pick(dataOf, id));
      if (!poisonTaskIds.has(id) && !isEndedByHand)
        yield {
          invariant: 'no-dead-letters',
          subject: correlationid,
          detail: `its command in ${name} is a dead letter after ${attempts} attempts: ${reason}`,
        };
    }
  for (const id of poisonTaskIds)
    if (!aside.has(id))
      yield { invariant: 'poison-is-put-aside', subject: id, detail: 'is not among the dead letters' };
}
