import type { Command } from 'commander';
import { dataFolder, readLocalPlatform, type LocalPlatform } from '../../installation/local-platform.ts';
import { UserError, type Terminal } from '../../terminal.ts';

// These functions never read DATABASE_URL, GATEWAY_URL or a kubeconfig, so their callers cannot reach production.

/**
 * Returns the data folder of `tradewind start`.
 * @throws UserError if the options or TOPOLOGY name another kind of platform
 */
export function findStartFolder(command: Command, { env }: Terminal): string {
  const options = command.optsWithGlobals<Partial<Record<'data' | 'topology' | 'context' | 'namespace', string>>>();
  const named = options.topology ?? (env.TOPOLOGY || 'embedded');
  if (named !== 'embedded' || (options.context ?? options.namespace) !== undefined)
    throw new UserError(
      `this is only for \`tradewind start\` on this machine, not for ${named === 'embedded' ? 'a cluster' : `the topology ${named}`}`,
    );
  return dataFolder(options.data, env);
}

/**
 * Finds the `tradewind start` that runs on the data folder.
 * @throws UserError
 */
export function findLocalStart(command: Command, terminal: Terminal): LocalPlatform {
  const folder = findStartFolder(command, terminal);
  const platform = readLocalPlatform(folder, terminal.env);
  if (platform?.topology === 'embedded') return platform;
  throw new UserError(`no \`tradewind start\` is running on ${folder}; start it, or name its folder with --data`);
}
