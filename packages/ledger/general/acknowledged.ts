import { decodeWrite, type Write } from '@tradewind/declaration/routes/write-token.ts';
import type { System } from '@tradewind/declaration/system.ts';
import type { AuditContext, AuditRun, Handlers } from '../audit.ts';
import { Breaches } from '../breaches.ts';
import type { Streams } from './streams.ts';

/**
 * Checks that everything acknowledged exists once: the write that a stored response names as `after`, and the saga or
 * aggregate of each id that a client has.
 * @param judgesIds false where an audit of the system judges those ids.
 */
export function acknowledged(streams: Streams, context: AuditContext, judgesIds: boolean): AuditRun {
  const writes = context.table<Write>();
  const ids = context.table<true>();
  const on: Handlers = {
    response({ service, body, at }) {
      const { after } = (body ?? {}) as { after?: unknown };
      const write = typeof after === 'string' ? decodeWrite(after) : undefined;
      // The store of another service may have been read before the write that this response passes on.
      if (write?.version && (write.service === service || context.predatesCheck(at))) writes.set(String(after), write);
    },
    ...(judgesIds && { acknowledged: (id: string) => ids.set(id, true) }),
  };
  return {
    on,
    findings() {
      const breaches = new Breaches();
      const owners = streamOwners(context.system);
      let judged = 0;
      const judge = (subject: string, what: string, times: number): void => {
        judged += 1;
        if (times !== 1)
          breaches.add(
            subject,
            `${what}was acknowledged, but ${times === 0 ? 'does not exist' : `exists ${times} times`}`,
          );
      };
      for (const [, { service, stream, version }] of writes.entries())
        judge(stream, `version ${version} `, streams.timesStored(service, stream, version));
      for (const [id] of ids.entries())
        judge(
          id,
          '',
          Math.max(0, ...owners.map(({ service, name }) => streams.timesStored(service, `${name}-${id}`, 1))),
        );
      const says = 'what was acknowledged exists once';
      return [{ name: 'acknowledged-writes-exist', says, kind: 'always', judged, of: 'writes', inFlight: 0, breaches }];
    },
  };
}

/** Returns the parts whose streams are called `NAME-ID`. */
function streamOwners({ services }: System): { service: string; name: string }[] {
  return services.flatMap(({ name: service, parts }) =>
    parts.flatMap(({ kind, name }) => (name && (kind === 'saga' || kind === 'aggregate') ? [{ service, name }] : [])),
  );
}
