import type { ServingProcess } from '@tradewind/run/running-system/one-database/admin-calls.ts';
import { withOneDatabase } from './one-database.ts';
import type { PlatformTarget } from './target.ts';
import { UserError, type CommandContext } from './terminal.ts';

/** Works like `fetch`, for a path of one process's admin port. */
export type AskProcess = ServingProcess['ask'];

/**
 * Runs `work` against the admin port of each process of a platform, concurrently.
 * @returns the results, in the order of the processes.
 * @throws UserError where these ports cannot be reached.
 */
export async function mapAdminPorts<Result>(
  place: PlatformTarget,
  context: CommandContext,
  work: (process: string, ask: AskProcess) => Promise<Result>,
): Promise<Result[]> {
  const workAt = (process: string, origin: string) => work(process, (path, init) => fetch(origin + path, init));
  switch (place.type) {
    case 'folder': {
      const { admin } = place.platform;
      return Promise.all(Object.entries(admin).map(([process, origin]) => workAt(process, origin)));
    }
    case 'database':
      return withOneDatabase(context, async (database) => {
        const processes = await (
          await import('@tradewind/run/running-system/one-database/admin-calls.ts')
        ).findProcesses(database);
        if (processes.length === 0) throw new UserError('no process serves on this database');
        return Promise.all(processes.map(({ name, ask }) => work(name, ask)));
      });
    case 'kubernetes':
      return (await import('@tradewind/kubernetes/kubectl/admin-ports.ts')).mapAdminPorts(place.cluster, workAt);
    case 'environment':
      throw new UserError('admin ports are reached from outside of the cluster, by kubectl: --topology kubernetes');
  }
}
