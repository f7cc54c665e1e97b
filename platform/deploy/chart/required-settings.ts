import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { z } from 'zod';
import type { Project } from '../project.ts';
import type { Image } from '../workloads.ts';

/** Returns the value `requires` of a workload that runs these services: their settings that have no default, not even in the Dockerfile. */
export function requiredSettings(
  { root }: Project,
  image: Image,
  services: readonly Pick<DeclaredService, 'settings'>[],
): { requires?: string[] } {
  const file = path.join(root, image.dockerfile);
  const inImage = new Set(existsSync(file) ? readFileSync(file, 'utf8').match(/\w+(?==)|(?<=^ENV )\w+/gm) : []);
  const names = services
    .flatMap(({ settings }) => Object.entries(settings))
    .filter(([name, schema]) => !inImage.has(name) && !z.safeParse(schema, undefined).success)
    .map(([name]) => name);
  return names.length > 0 ? { requires: [...new Set(names)] } : {};
}
