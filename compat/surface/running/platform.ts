import path from 'node:path';
import { launch } from '../../../test/bed/launch.ts';
import { withProbe } from '../probes/probe.ts';
import { findCommandLine } from '../read/commands.ts';
import type { Facts } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

export type RunningPlatform = Awaited<ReturnType<typeof startPlatform>>;

/** Starts the tree's embedded platform on a new data folder: by `tradewind start --json` if it has that command. */
export async function startPlatform(tree: Tree, commands: Facts) {
  const folder = path.join(tree.bed.folder, 'data');
  // The probe lists the metrics that were scraped in this file.
  const probed = path.join(tree.bed.folder, 'platform.metrics');
  const isWrapped = !('tradewind start' in commands);
  const system = await launch(tree.with(withProbe('prom-client', probed)), 'embedded', {
    command: isWrapped ? ['make', 'start'] : [findCommandLine(tree), 'start', '--json'],
    isWrapped,
    data: folder,
  });
  return {
    ...system.announcement,
    system,
    folder,
    probed,
    stop: () => system.stop().then(() => system.launched.ended),
  };
}
