import type { RouteContext } from 'tradewind';
import { reaches, type AuditEntry } from '../domain/audit-entry.ts';
import { auditTrail } from '../views/audit-trail.ts';
import {
  CATCH_UP_MS,
  endOfWait,
  refuseBehind,
  unlessBehind,
  type OrderRequest,
  type ShownOrder,
} from './read-order.ts';

/** Far more events than an order has, also one whose saga has resent a step for weeks. */
const MAX_ENTRIES = 100_000;

type Page = { items: AuditEntry[] };

/**
 * Reads the entries of an order's audit trail. The two views fold the log apart, so the read waits a moment for the trail
 * to have all that the order shows. It insists only on `minVersion`.
 * @throws Problem `read-model-behind`
 */
export async function readTrail(
  request: OrderRequest,
  { order, ahead }: ShownOrder,
  { use, now }: RouteContext<typeof auditTrail>,
): Promise<AuditEntry[]> {
  const all = { where: { orderId: order.orderId }, limit: MAX_ENTRIES };
  const { minVersion } = request.query;
  const isLevel = ({ items }: Page) =>
    reaches(items, 'order', order.version) && reaches(items, 'saga', order.sagaVersion);
  const hasMinVersion = ({ items }: Page) => reaches(items, 'order', minVersion);
  const deadline = endOfWait(request, now(), ahead.length > 0 ? 0 : CATCH_UP_MS);
  const { items } =
    (await unlessBehind(use(auditTrail).list({ ...all, until: isLevel, deadline }))) ??
    (await unlessBehind(use(auditTrail).list({ ...all, until: hasMinVersion }))) ??
    refuseBehind(minVersion);
  const entries = [...ahead.flatMap((event) => auditTrail.evolve(undefined, event) ?? []), ...items];
  // The view may have got the events of `ahead` meanwhile, so each event is taken once.
  return [...new Map(entries.map((entry) => [entry.id, entry])).values()];
}
