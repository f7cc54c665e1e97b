import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { PostgresLog } from '@tradewind/log/postgres/log.ts';

/** Creates the `Wakeup` of a process whose every hint ends a rest. */
export function stirringWakeup(stir: () => void): Wakeup {
  const local = localWakeup();
  return {
    listen: (channel, task) => local.listen(channel, task),
    wake(channel) {
      stir();
      local.wake(channel);
    },
  };
}

/** Lets each write end a rest. One that makes no event, such as the request for a redrive, is found by a poll. */
export function stirOnWrites(handler: Handler, stir: () => void): Handler {
  return (request) => {
    if (request.method !== 'GET' && request.method !== 'HEAD') stir();
    return handler(request);
  };
}

/** Notes the groups that this process reads for. The lag of any other group is no work: nobody may ever read for it again. */
export function trackGroups(log: PostgresLog): { log: PostgresLog; groups(): string[] } {
  const subscribed = new Set<{ group: string }>();
  const subscribe: PostgresLog['subscribe'] = async (options, handle) => {
    const subscription = await log.subscribe(options, handle);
    const entry = { group: options.group };
    subscribed.add(entry);
    return {
      assigned: () => subscription.assigned(),
      stop: () => subscription.stop().finally(() => subscribed.delete(entry)),
    };
  };
  return { log: { ...log, subscribe }, groups: () => [...subscribed].map(({ group }) => group) };
}
