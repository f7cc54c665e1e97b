import { existsSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import type { Project } from './project.ts';
import { readOwnValues } from './rollout/own-values.ts';

const listeners = z.record(z.string(), z.looseObject({ topics: z.array(z.string()).min(1) })).nullish();

/**
 * Translates a project's Helm values into the environment variables of the compose topology.
 * @throws Error in one line
 */
export function composeVariables({ root, values, release }: Project, more: string[]): Record<string, string> {
  const own = values === false ? [] : [path.join(root, values)].filter((file) => existsSync(file));
  const files = [...own, ...more];
  const declared = files.flatMap((file) => {
    const { success, data } = listeners.safeParse(readOwnValues([file])('listeners'));
    if (!success) throw new Error(`${file}: each of the listeners needs a list of topics`);
    return Object.entries(data ?? {});
  });
  const partitions = readOwnValues(files)('kafka', 'partitions');
  return {
    PROJECT: release,
    LISTENERS: [...new Map(declared)].map(([name, { topics }]) => `${name}=${topics.join(',')}`).join(' '),
    ...(typeof partitions === 'number' && { KAFKA_PARTITIONS: String(partitions) }),
  };
}
