import type { PlatformTarget } from './target.ts';
import { UserError } from './terminal.ts';

/**
 * Runs `work` against the admin port of each process of a platform, concurrently.
 * @returns the results, in the order of the processes.
 * @throws UserError where these ports cannot be reached.
 */
export async function mapAdminPorts<Result>(
  place: PlatformTarget,
  work: (process: string, origin: string) => Promise<Result>,
): Promise<Result[]> {
  switch (place.type) {
    case 'folder': {
      const { admin } = place.platform;
      if (!admin) throw new UserError('this platform was started by an earlier release; start it again');
      return Promise.all(Object.entries(admin).map(([process, origin]) => work(process, origin)));
    }
    case 'kubernetes':
      return (await import('@tradewind/kubernetes/kubectl/admin-ports.ts')).mapAdminPorts(place.cluster, work);
    case 'environment':
      throw new UserError('admin ports are reached from outside of the cluster, by kubectl: --topology kubernetes');
  }
}
