/**
 * Builds the condition that the message `m` has one of these queues and ids. Each is looked up by its key, since a plain join
 * that was planned on an empty table would read all of a later backlog.
 */
export function isOneOfMessages(queues: string, ids: string): string {
  return `m.ctid = any(array(
    select held.ctid from unnest(${queues}::int[], ${ids}::bigint[]) as r(queue, id)
    cross join lateral (select h.ctid from tasks.messages h where h.queue = r.queue and h.id = r.id offset 0) as held))`;
}
