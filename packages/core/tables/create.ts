import { storeUnreadyReasons } from '@tradewind/chassis/service.ts';
import type { CreatedPart, PartContext } from '../parts/part.ts';
import { changesOfTables, writesChannel } from './changes/source.ts';
import { storeOf, type Tables } from './definition.ts';
import { remnantsRoute } from './remnants-route.ts';

/** Creates what a service runs for its tables besides their adapter: the readiness check, the source of changes, and the search after an erasure. */
export function createTables(tables: Tables, context: PartContext): CreatedPart<never> {
  return {
    routes: context.personal ? [remnantsRoute(tables, context)] : [],
    changes: changesOfTables(tables, context),
    start() {
      storeOf(context, tables)?.onChange(() => context.wakeup?.wake(writesChannel(context.contract.service)));
      return [];
    },
    async unreadyReasons() {
      const store = storeOf(context, tables);
      return store ? storeUnreadyReasons(store) : [];
    },
  };
}
