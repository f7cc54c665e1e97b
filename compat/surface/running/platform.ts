import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Ended } from '@tradewind/host/launch.ts';
import { withProbe } from '../probes/probe.ts';
import { findCommandLine } from '../read/commands.ts';
import type { Facts } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

/** What a platform writes into its data folder once it serves. */
interface Announcement {
  pid: number;
  gateway: string;
  databases: Record<string, string>;
}

export interface RunningPlatform extends Announcement {
  folder: string;
  /** The file in which the probe lists the metrics that were scraped. */
  probed: string;
  stop(): Promise<Ended>;
}

/** Starts the tree's embedded platform on a new data folder: by `tradewind start --json` if it has that command. */
export async function startPlatform(tree: Tree, commands: Facts): Promise<RunningPlatform> {
  const folder = path.join(tree.scratch, 'data');
  const probed = path.join(tree.scratch, 'platform.metrics');
  const env = { DATA: folder, PORT: '0', ...withProbe('prom-client', probed) };
  const started =
    'tradewind start' in commands
      ? tree.start(findCommandLine(tree), ['start', '--json'], env)
      : tree.start('make', ['start'], env);
  const file = path.join(folder, 'platform.json');
  await started.waitUntil('the platform is announced', () => existsSync(file));
  const announcement = JSON.parse(readFileSync(file, 'utf8')) as Announcement;
  const stop = () => {
    if (!started.hasExited) process.kill(announcement.pid, 'SIGTERM');
    return started.ended;
  };
  return { ...announcement, folder, probed, stop };
}
