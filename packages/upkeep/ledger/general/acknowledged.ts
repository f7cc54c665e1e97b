import { decodeWrite, type Write } from '@tradewind/core/http/write-token.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { AuditContext, AuditRun, Handlers } from '../audit.ts';
import type { KeptTable, StateTable } from '../tables.ts';
import type { Streams } from './streams.ts';

/**
 * Checks that everything that a client was told is accepted exists exactly once: the write that a stored response names
 * as `after`, and the saga or aggregate of each accepted id.
 * @param judgesIds false where an audit of the system judges those ids.
 */
export function acknowledged(streams: Streams, context: AuditContext, judgesIds: boolean): AuditRun {
  const writes = context.keep<Write>('acknowledged writes');
  const ids = context.table<true>();
  const on: Handlers = {
    response({ service, body, after: ofHeader, at }) {
      const { after = ofHeader } = (body ?? {}) as { after?: unknown };
      const write = typeof after === 'string' ? decodeWrite(after) : undefined;
      // A recent response may name a write in another service's store, which may have been read before that write.
      if (write?.version && (write.service === service || context.predatesCheck(at))) writes.set(String(after), write);
    },
    ...(judgesIds && { acknowledged: (id: string) => ids.set(id, true) }),
  };
  return {
    on,
    async findings() {
      const breaches = context.breaches();
      const owners = streamOwners(context.system);
      const add = (subject: string, what: string, times: number): void =>
        breaches.add(
          subject,
          `${what}was acknowledged, but ${times === 0 ? 'does not exist' : `exists ${times} times`}`,
        );
      const expired = await findExpiredWrites(context, streams, { writes, ids });
      let { judged = 0 } = await writes.review(({ service, stream, version }) => {
        const times = expired.get(`${service} ${stream}`) ? 1 : streams.timesStored(service, stream, version);
        if (times !== 1) add(stream, `version ${version} `, times);
        return { counts: { judged: 1 }, open: times !== 1 };
      });
      for (const [id] of ids.entries()) {
        const times = Math.max(
          0,
          ...owners.map(({ service, name }) =>
            expired.get(`${service} ${name}-${id}`) ? 1 : streams.timesStored(service, `${name}-${id}`, 1),
          ),
        );
        if (times !== 1) add(id, '', times);
        judged += 1;
      }
      const says = 'what was acknowledged exists once';
      return [{ name: 'acknowledged-writes-exist', says, kind: 'always', judged, of: 'writes', inFlight: 0, breaches }];
    },
  };
}

/** Returns the missing streams that have tombstones, each as `SERVICE STREAM`. */
async function findExpiredWrites(
  { expiry, system, table }: AuditContext,
  streams: Streams,
  { writes, ids }: { writes: KeptTable<Write>; ids: StateTable<true> },
): Promise<StateTable<true>> {
  const expired = table<true>();
  if (!expiry) return expired;
  const missing: Omit<Write, 'version'>[] = [];
  const note = (each: Omit<Write, 'version'>) =>
    streams.timesStored(each.service, each.stream, 1) === 0 && missing.push(each);
  for await (const [, write] of writes.due()) note(write);
  for (const { service, name } of streamOwners(system))
    for (const [id] of ids.entries()) note({ service, stream: `${name}-${id}` });
  for (const [service, own] of Map.groupBy(missing, (each) => each.service))
    for (const stream of await expiry.findTombstones(
      service,
      own.map((each) => each.stream),
    ))
      expired.set(`${service} ${stream}`, true);
  return expired;
}

/** Returns the parts whose streams are called `NAME-ID`. */
function streamOwners({ services }: System): { service: string; name: string }[] {
  return services.flatMap(({ name: service, parts }) =>
    parts.flatMap(({ kind, storedAs: name }) =>
      name && (kind === 'saga' || kind === 'aggregate') ? [{ service, name }] : [],
    ),
  );
}
