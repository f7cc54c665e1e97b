import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import type { System } from '@tradewind/declaration/system.ts';
import { TRIAL_FILE } from './contents.ts';

interface TrialCopy {
  system: Pick<System, 'services'>;
  folder: string;
  databases: Record<string, string>;
  say: (line: string) => void;
}

/**
 * Pauses all workers before the first start of a restored copy. The original may still run, and the copy would make its
 * calls to real providers a second time. A restore cannot do that itself, since it does not know the system.
 */
export async function pauseTrialCopy({ system, folder, databases, say }: TrialCopy): Promise<void> {
  const marker = path.join(folder, TRIAL_FILE);
  if (!existsSync(marker)) return;
  // The process that only supervises replicas needs these modules for nothing else.
  const { changeState } = await import('@tradewind/engine/workers/known-states.ts');
  const { workerQueuesOf } = await import('@tradewind/engine/workers/routes.ts');
  const { createToolResources, openStoredPorts } = await import('@tradewind/running-system/stored-ports.ts');
  const resources = createToolResources('restore');
  const { runtime } = resources;
  const paused = { by: 'restore', since: runtime.clock.now(), reason: 'This data folder is a restored copy.' };
  const services = system.services.filter((declared) => workerQueuesOf(declared).length > 0);
  try {
    for (const declared of services) {
      const { store } = await openStoredPorts({ ...declared, ports: [] }, { databases }, {}, resources);
      if (!store) continue;
      for (const queue of workerQueuesOf(declared))
        await changeState({ runtime, store }, queue, (old) => (old.paused ? undefined : { ...old, paused }));
    }
  } finally {
    await resources.close();
  }
  await rm(marker);
  if (services.length > 0)
    say(
      'This is a restored copy, so its workers are paused. `tradewind workers resume --all` lets them call providers.',
    );
}
