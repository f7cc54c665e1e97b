import type { ConnectionInfo } from '@tradewind/run/running-system/connection-info.ts';
import { withOneDatabase } from './one-database.ts';
import type { PlatformTarget } from './target.ts';
import type { CommandContext } from './terminal.ts';

/**
 * Runs `work` with the connection details of a platform's stores, log and work queue.
 * @param databases the databases that a pod must have variables for.
 * @throws CodedError `config-invalid`
 */
export async function withConnectionInfo<Result>(
  place: Exclude<PlatformTarget, { type: 'kubernetes' }>,
  context: CommandContext,
  databases: { name: string }[],
  work: (reach: ConnectionInfo) => Promise<Result>,
): Promise<Result> {
  switch (place.type) {
    case 'folder':
      return work(place.platform);
    case 'database':
      return withOneDatabase(context, ({ reach }) => work(reach));
    case 'environment':
      return work(
        (await import('@tradewind/kubernetes/connection-info.ts')).readConnectionInfo(databases, context.env),
      );
  }
}
