import { nameOf } from '@tradewind/messages/contract.ts';
import type { ViewOutline } from '../parts/outline-types.ts';
import { groupOf, type View } from './declared-view.ts';

/** Describes a view's events and row fields, as JSON for the console. */
export function viewOutline(service: string, view: View): ViewOutline {
  const { name, version, keyField, row, by, fold } = view;
  return {
    kind: 'view',
    service,
    name,
    version,
    group: groupOf(service, view),
    ...(keyField !== undefined && { key: keyField }),
    fields: Object.keys(row.shape),
    by: [...by],
    reads: fold.events.map(nameOf),
  };
}
