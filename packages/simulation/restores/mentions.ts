import { tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';

/** Whether a text has this id, and not only a longer one that begins or ends with it. */
export function mentions(text: string, id: string): boolean {
  const parts = text.split(id);
  return parts.some((after, at) => at > 0 && !/\w$/.test(parts[at - 1] ?? '') && !/^\w/.test(after));
}

/** Whether a breach names an id. A workload's check has its tenant as the subject, and knows ids without that tenant. */
export function isAbout({ subject, detail }: { subject: string; detail: string }, id: string): boolean {
  return mentions(`${subject} ${detail}`, id) || (tenantOf(id) === subject && mentions(detail, unscopedId(id)));
}
