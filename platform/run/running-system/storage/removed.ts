import { accessOf, databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Removed } from '@tradewind/upkeep/retention/job.ts';
import { openStoppable } from '@tradewind/chassis/disposal.ts';
import { requireDatabaseUrl } from '../brokers.ts';
import type { OwnerAccess } from '../owner-ports.ts';
import { createToolResources } from '../stored-ports.ts';
import { findUndeclared } from '../undeclared/find.ts';
import { openUndeclared } from '../undeclared/open.ts';
import { expireRemovedFolds, type FoldingDatabase } from './removed-folds.ts';

/** Opens what a system stores beyond its declaration. An external service has the retention of its own team. */
export function openRemoved(system: System, accessAs: OwnerAccess): Promise<Removed> {
  return openStoppable(async (cleanup): Promise<Omit<Removed, 'stop'>> => {
    const isOwn = (name: string) =>
      !system.external?.some(({ service }) => databaseName(service) === databaseName(name));
    const { services, unreached } = await findUndeclared(system, accessAs);
    const [stores, databases]: [Removed['stores'], FoldingDatabase[]] = [[], listDeclared(system, accessAs)];
    for (const each of services.filter(({ name }) => isOwn(name))) {
      const [resources, isAbandoned] = [createToolResources(each.name), each.reason === 'abandoned'];
      cleanup.defer(() => resources.close());
      const { declared, store } = await openUndeclared(each, system, resources);
      if (store) stores.push({ declared, store, isAbandoned });
      if (!databases.some(({ url }) => url === each.url)) databases.push({ declared, url: each.url, isAbandoned });
    }
    return {
      stores,
      async expire(pass) {
        const left = unreached
          .filter(isOwn)
          .map(
            (name) =>
              `The database ${name} stays as it is, since the job has no credentials for it: drop it if nobody needs it.`,
          );
        for (const database of databases) left.push(...(await expireRemovedFolds(database, pass)));
        return left;
      },
    };
  });
}

function listDeclared({ services }: System, accessAs: OwnerAccess): FoldingDatabase[] {
  return services.flatMap((declared) => {
    const name = accessOf(declared).databases['DATABASE_URL'];
    return name
      ? { declared, url: requireDatabaseUrl(accessAs(declared.name).databases, name), isAbandoned: false }
      : [];
  });
}
