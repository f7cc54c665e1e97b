import type { System } from '@tradewind/core/systems/system.ts';
import { setPause } from '@tradewind/core/workers/runtime/pause.ts';
import { workerQueuesOf } from '@tradewind/core/workers/runtime/routes.ts';
import type { ConnectionInfo } from './connection-info.ts';
import { createToolResources, openStoredPorts } from './stored-ports.ts';

/**
 * Pauses all workers in a restored copy of a system's data. The original may still run, and the copy would make its calls to
 * real providers a second time.
 * @param say gets a line for the user, if the system has workers.
 */
export async function pauseCopy(
  system: Pick<System, 'services'>,
  accessAs: (service: string) => Pick<ConnectionInfo, 'databases'>,
  say: (line: string) => void,
): Promise<void> {
  const resources = createToolResources('restore');
  const paused = { by: 'restore', reason: 'This is a restored copy.' };
  const services = system.services.filter((declared) => workerQueuesOf(declared).length > 0);
  try {
    for (const declared of services) {
      const { store } = await openStoredPorts({ ...declared, ports: [] }, accessAs(declared.name), {}, resources);
      if (!store) continue;
      for (const queue of workerQueuesOf(declared)) await setPause(store, queue, paused);
    }
  } finally {
    await resources.close();
  }
  if (services.length > 0)
    say(
      'This is a restored copy, so its workers are paused. `tradewind workers resume --all` lets them call providers.',
    );
}
