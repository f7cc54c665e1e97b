import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import type { System } from '@tradewind/core/systems/system.ts';
import { TRIAL_FILE } from './contents.ts';

interface TrialCopy {
  system: Pick<System, 'services'>;
  folder: string;
  databases: Record<string, string>;
  say: (line: string) => void;
}

/** Pauses all workers before the first start of a restored copy. A restore cannot do that, since it does not know the system. */
export async function pauseTrialCopy({ system, folder, databases, say }: TrialCopy): Promise<void> {
  const marker = path.join(folder, TRIAL_FILE);
  if (!existsSync(marker)) return;
  // The process that only supervises replicas needs this module for nothing else.
  const { pauseCopy } = await import('../../running-system/pause-copy.ts');
  await pauseCopy(system, () => ({ databases }), say);
  await rm(marker);
}
