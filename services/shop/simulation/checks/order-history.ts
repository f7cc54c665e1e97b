import { decodeEventName } from '@tradewind/contracts/codec.ts';
import { snapshotInMemory } from '@tradewind/core/views/audit.ts';
import type { View } from '@tradewind/core/views/declared-view.ts';
import type { RebuildState } from '@tradewind/core/views/rebuild/state.ts';
import { auditEntry } from '@tradewind/order-history/domain/audit-entry.ts';
import { orderRow, type OrderRow } from '@tradewind/order-history/domain/order.ts';
import { auditTrail } from '@tradewind/order-history/views/audit-trail.ts';
import { orderView } from '@tradewind/order-history/views/orders.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import { generationsOf } from '@tradewind/simulation/checks/pending-work.ts';
import { isDisaster } from '@tradewind/simulation/plan/faults.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import type { SimulatedUsers } from '../users.ts';

const SERVICE = 'order-history';

/** A rebuild may fail if there is no generation to go back to, or its process was rolled back and does not know an event. */
const EXPECTED_REBUILD_FAILURES = new Set(['nothing-retired', 'message-from-the-future']);

/** Checks what the ledger cannot: it compares the views with a second fold of the log, which would repeat a bug of the fold. */
export async function checkOrderHistory(simulation: Simulation, users: SimulatedUsers): Promise<Breach[]> {
  const orders = (await readRows(simulation, orderView)).map((row) => orderRow.parse(row));
  const ids = (await readRows(simulation, auditTrail)).map((row) => auditEntry.parse(row).id);
  return [
    ...checkCancellations(orders, users),
    ...checkTrails(simulation, new Set(ids)),
    ...[orderView, auditTrail].flatMap((view) => [...checkRebuilds(simulation, view)]),
  ];
}

async function readRows(
  { durable }: Simulation,
  view: Pick<View, 'storedAs' | 'version' | 'fold'>,
): Promise<unknown[]> {
  const rows: unknown[] = [];
  for await (const { row } of (await snapshotInMemory(durable, SERVICE, view))?.rows() ?? [])
    rows.push(JSON.parse(row));
  return rows;
}

/** Checks that an order whose customer was told that it is cancelled, or that it is too late to cancel, ended that way. */
function* checkCancellations(orders: OrderRow[], { cancelled }: SimulatedUsers): Iterable<Breach> {
  for (const [orderId, answer] of cancelled) {
    const status = orders.find((order) => order.orderId === orderId)?.status;
    if (status !== (answer === 'cancelled' ? 'cancelled' : 'confirmed'))
      yield {
        invariant: 'cancelled-as-told',
        subject: orderId,
        ofAnswer: true,
        detail: `the answer was ${answer}, but the order is ${status ?? 'unknown'}`,
      };
  }
}

/** Checks that each stored event which names an order is in an audit trail. */
function* checkTrails({ durable, system }: Simulation, shown: ReadonlySet<string>): Iterable<Breach> {
  for (const { event } of system.services.flatMap(({ name }) => durable.of(name).store.events)) {
    const { id, subject, streamversion, type, data } = event;
    const isOfOrder = decodeEventName(event) && !subject.startsWith('product-') && Object.hasOwn(data ?? {}, 'orderId');
    if (isOfOrder && !shown.has(id))
      yield { invariant: 'audit-trail-complete', subject, detail: `version ${streamversion} (${type}) is in no trail` };
  }
}

/** Checks that a view's last rebuild has neither differed nor failed, and that no interrupted one has started over. */
function* checkRebuilds({ durable, plan }: Simulation, view: View): Iterable<Breach> {
  const generations = generationsOf(durable, SERVICE, view);
  const subject = `${SERVICE}.${view.name}`;
  const requests = plan.faults.flatMap((fault) =>
    fault.kind === 'rebuild' && fault.path === `/views/${subject}` ? [fault.how ?? 'start'] : [],
  );
  const hasParked = plan.faults.some(({ kind }) => kind === 'poison-record');
  // A restore changes the log or the rows beneath a rebuild. A retired generation lacks what was redriven since.
  if (!generations || plan.faults.some(isDisaster) || (hasParked && requests.includes('back'))) return;
  const { rebuild, begun } = generations;
  if (hasGoneWrong(rebuild)) yield { invariant: 'rebuild-equals-live', subject, detail: JSON.stringify(rebuild.error) };
  // A redrive makes a rebuild begin again.
  if (!hasParked && begun > 1 + requests.filter((how) => how === 'start' || how === 'from-scratch').length)
    yield { invariant: 'rebuild-goes-on', subject, detail: `${begun} builds were begun` };
}

function hasGoneWrong({ state, error }: RebuildState): boolean {
  return state === 'differs' || (state === 'failed' && !EXPECTED_REBUILD_FAILURES.has(error?.code ?? ''));
}
