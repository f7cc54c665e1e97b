import type { KeyStore } from '@tradewind/core/privacy/keys/port.ts';
import type { UnservedSearch } from '@tradewind/run/running-system/undeclared/person.ts';
import type { Command } from 'commander';
import { findInstallation } from '../../installation/find.ts';
import { firstLine, type CommandContext } from '../../terminal.ts';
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
  await using cleanup = new AsyncDisposableStack();
  return await work(await open(command, context, person, cleanup));
}

async function open(
  command: Command,
  context: CommandContext,
  person: Person,
  cleanup: AsyncDisposableStack,
): Promise<Unserved> {
  const servers = await findDatabases(command, context, cleanup);
  if (typeof servers === 'string')
    return {
      unreached: [],
      outOfReach: [
        'what programs and upstreams keep',
        `what removed services, views and tables have stored (${servers})`,
      ],
    };
  // These modules are slow to load, so they are imported lazily to keep `--help` fast.
  const { findUndeclared } = await import('@tradewind/run/running-system/undeclared/find.ts');
  const { describeUnreached, listOutOfReach } =
    await import('@tradewind/run/running-system/undeclared/out-of-reach.ts');
  const { UnservedSearch } = await import('@tradewind/run/running-system/undeclared/person.ts');
  const { openKeyStore } = await import('@tradewind/core/privacy/keys/open.ts');
  const found = await findUndeclared(servers.system, servers.access);
  const keys = servers.personalKeys ? await openKeyStore(servers.personalKeys) : undefined;
  cleanup.defer(() => keys?.close());
  const doubtful = [...found.doubtful, ...found.others.map(({ database }) => database)];
  return {
    search: new UnservedSearch({ ...servers, keys }, found, person),
    keys,
    unreached: found.unreached.map(describeUnreached),
    outOfReach: listOutOfReach(servers.system, { services: found.services.map(({ name }) => name), doubtful }),
  };
}

/** @returns why the command has no credentials for the databases, if it has none */
async function findDatabases(command: Command, context: CommandContext, cleanup: AsyncDisposableStack) {
  try {
    // A command that asks for the signal of Ctrl-C must end by itself, and this one pauses no service.
    const interrupted = () => new AbortController().signal;
    const installation = cleanup.use(findInstallation(command, { ...context, interrupted }, { mayBeStopped: true }));
    const servers = cleanup.use(await installation.openAsOwner());
    const { personalKeys = servers.personalKeys } = servers.access(servers.system.services[0]?.name ?? '');
    return { ...servers, personalKeys };
  } catch (error) {
    return firstLine(error);
  }
}
