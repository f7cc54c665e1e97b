import { isInHistory } from '../../compat/checkout.ts';
import { releases } from '../../compat/releases.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { versionOf } from '../../test/bed/versions.ts';

/** Installs the hotel of the newest release, if this copy has its commit. It tells a slower product from a slower machine. */
export async function installReleased(bed: Bed, installations?: string) {
  const release = releases.at(-1);
  if (!release || !isInHistory(release)) return undefined;
  const project = await installProject(bed, {
    example: 'hotel',
    name: 'released',
    version: await versionOf(release),
    installations,
  });
  return { name: release.version, project };
}
