import type { OneDatabase } from '@tradewind/run/running-system/one-database/open.ts';
import { loadSystemOf, loadSystemAt, systemFileOf } from './system-file.ts';
import type { CommandContext } from './terminal.ts';

interface Use {
  opening: Promise<OneDatabase>;
  users: number;
}

/** The connections that each running command has. A small server has none to spare for each part of a command. */
const uses = new WeakMap<CommandContext, Use>();

/**
 * Runs `work` with connections to the database of `DATABASE_URL`, for the system of the current folder.
 * @throws Error in one line
 */
export async function withOneDatabase<Result>(
  context: CommandContext,
  work: (database: OneDatabase) => Promise<Result>,
): Promise<Result> {
  const use = uses.get(context) ?? { opening: open(context), users: 0 };
  uses.set(context, use);
  use.users += 1;
  try {
    return await work(await use.opening);
  } finally {
    use.users -= 1;
    if (use.users === 0) {
      uses.delete(context);
      await (await use.opening.catch(() => undefined))?.close();
    }
  }
}

async function open(context: CommandContext): Promise<OneDatabase> {
  // This module is slow to load, so it is imported lazily to keep `--help` fast.
  const { openOneDatabase } = await import('@tradewind/run/running-system/one-database/open.ts');
  return openOneDatabase(await loadSystemOf({ type: 'database' }, context), context.env);
}

/** Returns the URL of the platform's own tables. It opens no pool, and does not load the engine. */
export async function findPlatformUrl(context: CommandContext): Promise<string> {
  if (uses.has(context)) return withOneDatabase(context, async ({ url }) => url);
  const { edition, env } = context;
  const { findServedSystem } = await import('@tradewind/run/running-system/one-database/served-system.ts');
  const system = await loadSystemAt(systemFileOf(undefined, edition), edition, { checksRoutes: false });
  return (await findServedSystem(system, env)).url;
}
