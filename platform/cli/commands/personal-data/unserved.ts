import type { KeyStore } from '@tradewind/core/privacy/keys/port.ts';
import type { UnservedSearch } from '@tradewind/run/running-system/undeclared/person.ts';
import { throwFirstError } from '@tradewind/chassis/disposal.ts';
import type { Command } from 'commander';
import { firstLine, type CommandContext } from '../../terminal.ts';
import { findSite } from '../recover/site.ts';
import type { Person } from './search.ts';

/** What a command knows of the data that no route serves, such as that of removed services. */
export interface Unserved {
  /** Both are absent if the command reaches only the gateway. */
  search?: UnservedSearch;
  keys?: KeyStore | undefined;
  /** Why some of the system's own databases cannot be searched. */
  unreached: string[];
  /** The other places that may have data of the person. */
  outOfReach: string[];
}

/** Opens the platform's databases for as long as `work` runs. An operator who has only the gateway is told what that leaves out. */
export async function withUnserved<Result>(
  command: Command,
  context: CommandContext,
  person: Person,
  work: (unserved: Unserved) => Promise<Result>,
): Promise<Result> {
  const cleanup = new AsyncDisposableStack();
  try {
    return await work(await open(command, context, person, cleanup));
  } finally {
    await cleanup.disposeAsync().catch(throwFirstError);
  }
}

async function open(
  command: Command,
  context: CommandContext,
  person: Person,
  cleanup: AsyncDisposableStack,
): Promise<Unserved> {
  const site = await findDatabases(command, context);
  if (typeof site === 'string')
    return {
      unreached: [],
      outOfReach: ['what programs and upstreams keep', `what removed services, views and tables have stored (${site})`],
    };
  cleanup.defer(site.close);
  // These modules are slow to load, so they are imported lazily to keep `--help` fast.
  const { findUndeclared } = await import('@tradewind/run/running-system/undeclared/find.ts');
  const { describeUnreached, listOutOfReach } =
    await import('@tradewind/run/running-system/undeclared/out-of-reach.ts');
  const { UnservedSearch } = await import('@tradewind/run/running-system/undeclared/person.ts');
  const { openKeyStore } = await import('@tradewind/core/privacy/keys/open.ts');
  const found = await findUndeclared(site.system, site.access);
  const keys = site.personalKeys ? await openKeyStore(site.personalKeys) : undefined;
  cleanup.defer(() => keys?.close());
  const doubtful = [...found.doubtful, ...found.others.map(({ database }) => database)];
  return {
    search: new UnservedSearch({ ...site, keys }, found, person),
    keys,
    unreached: found.unreached.map(describeUnreached),
    outOfReach: listOutOfReach(site.system, { services: found.services.map(({ name }) => name), doubtful }),
  };
}

/** @returns why the command has no credentials for the databases, if it has none */
async function findDatabases(command: Command, context: CommandContext) {
  try {
    // A command that asks for the signal of Ctrl-C must end by itself, and this one pauses no service.
    const interrupted = () => new AbortController().signal;
    const site = await findSite(command, { ...context, interrupted }, { file: undefined, servicesStopped: undefined });
    if ('cluster' in site) return 'to search that, use --topology environment with the credentials of the services';
    const { personalKeys = site.personalKeys } = site.access(site.system.services[0]?.name ?? '');
    return { ...site, personalKeys };
  } catch (error) {
    return firstLine(error);
  }
}
