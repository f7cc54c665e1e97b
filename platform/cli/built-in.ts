import type { Command } from 'commander';
import type { ExtensionDefinition } from './extension.ts';
import { UserError, type CommandContext } from './terminal.ts';

export type AddBuiltIn = (program: Command, context: CommandContext, extension: ExtensionDefinition) => void;

/** The loader of each built-in command, in the order of the help. */
const LOADERS = new Map<string, () => Promise<AddBuiltIn>>([
  ['new', async () => (await import('./commands/new.ts')).newProject],
  ['start', async () => (await import('./commands/start.ts')).start],
  ['serve', async () => (await import('./commands/serve.ts')).serve],
  ['local', async () => (await import('./commands/local/local.ts')).local],
  ['outline', async () => (await import('./commands/outline.ts')).outline],
  ['test', async () => (await import('./commands/test.ts')).runTests],
  ['simulate', async () => (await import('./commands/simulate.ts')).simulate],
  ['rehearse', async () => (await import('./commands/rehearse.ts')).rehearse],
  ['generate', async () => (await import('./commands/generate.ts')).generate],
  ['cluster', async () => (await import('./commands/cluster.ts')).cluster],
  ['deploy', async () => (await import('./commands/deploy.ts')).deploy],
  ['images', async () => (await import('./commands/images.ts')).images],
  ['move', async () => (await import('./commands/move/move.ts')).move],
  ['status', async () => (await import('./commands/status.ts')).status],
  ['routes', async () => (await import('./commands/routes.ts')).routes],
  ['call', async () => (await import('./commands/call.ts')).call],
  ['import', async () => (await import('./commands/import/import.ts')).importFile],
  ['sagas', async () => (await import('./commands/sagas/sagas.ts')).sagas],
  ['projections', async () => (await import('./commands/projections/projections.ts')).projections],
  ['dead-letters', async () => (await import('./commands/dead-letters.ts')).deadLetters],
  ['schedules', async () => (await import('./commands/schedules.ts')).schedules],
  ['workers', async () => (await import('./commands/workers.ts')).workers],
  ['parked', async () => (await import('./commands/parked.ts')).parked],
  ['events', async () => (await import('./commands/events.ts')).events],
  ['ledger', async () => (await import('./commands/ledger/ledger.ts')).ledger],
  ['storage', async () => (await import('./commands/storage.ts')).storage],
  ['backup', async () => (await import('./commands/backup/commands.ts')).backup],
  ['restore', async () => (await import('./commands/backup/commands.ts')).restore],
  ['recover', async () => (await import('./commands/recover/recover.ts')).recover],
  ['personal-data', async () => (await import('./commands/personal-data/personal-data.ts')).personalData],
  ['tenants', async () => (await import('./commands/tenants/tenants.ts')).tenants],
  ['contracts', async () => (await import('./commands/contracts/contracts.ts')).contracts],
  ['programs', async () => (await import('./commands/programs.ts')).programs],
  ['log-level', async () => (await import('./commands/log-level.ts')).logLevel],
  ['token', async () => (await import('./commands/token.ts')).token],
  ['asyncapi', async () => (await import('./commands/asyncapi.ts')).asyncApi],
  ['mcp', async () => (await import('./commands/mcp/mcp.ts')).mcp],
  ['completion', async () => (await import('./commands/completion.ts')).completion],
]);

/**
 * Loads the built-in command of this name. For any other name it loads them all, so that a near miss is suggested.
 * @param lacks the commands that this package does not have
 * @throws UserError if the name is one of those
 */
export function loadBuiltIns(name: string, lacks: readonly string[] = []): Promise<AddBuiltIn[]> {
  if (lacks.includes(name))
    throw new UserError(`tradewind-runtime has no command ${name}: install the package tradewind for it`);
  // `completion` lists the other commands.
  const isAlone = LOADERS.has(name) && name !== 'completion';
  const wanted = [...LOADERS].filter(([each]) => (isAlone ? each === name : !lacks.includes(each)));
  return Promise.all(wanted.map(([, load]) => load()));
}
