import path from 'node:path';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { ACKNOWLEDGEMENTS_FILE } from '@tradewind/run/running-system/data-folder.ts';
import type { LedgerConnection } from '@tradewind/run/running-system/ledger.ts';
import type { Acknowledgement } from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import { withConnectionInfo } from '../../connection-info.ts';
import { withOneDatabase } from '../../one-database.ts';
import { loadSystemOf } from '../../system-file.ts';
import type { PlatformTarget } from '../../target.ts';
import type { CommandContext } from '../../terminal.ts';

type Reachable = Exclude<PlatformTarget, { type: 'kubernetes' }>;

/** Reads and changes a platform's acknowledged breaches, which are in a local file, a cluster's ConfigMap or the one database. */
interface AcknowledgementStore {
  read(): Acknowledgement[] | Promise<Acknowledgement[]>;
  change(change: (list: Acknowledgement[]) => Acknowledgement[]): Acknowledgement[] | Promise<Acknowledgement[]>;
}

// The modules that these functions import are slow to load, so they are imported lazily to keep `--help` fast.

/** Calls `use` with the ledger of a platform that this process can reach. */
export async function withLedger<Result>(
  place: Reachable,
  context: CommandContext,
  use: (ledger: LedgerConnection, system: LoadedSystem) => Promise<Result>,
): Promise<Result> {
  const { openLedger } = await import('@tradewind/run/running-system/ledger.ts');
  const { databasesOf } = await import('@tradewind/run/running-system/databases.ts');
  const system = await loadSystemOf(place, context);
  return withConnectionInfo(place, context, databasesOf(system), async (reach) => {
    const opened = await openLedger(system, { ...reach, acknowledgementsFile: await fileOf(place, context) });
    return use(opened, system).finally(() => opened.close());
  });
}

export async function acknowledgementsOf(
  place: PlatformTarget,
  context: CommandContext,
): Promise<AcknowledgementStore> {
  if (place.type === 'kubernetes') {
    const inCluster = await import('@tradewind/kubernetes/kubectl/acknowledgements.ts');
    return {
      read: () => inCluster.readAcknowledgementsIn(place.cluster),
      change: (change) => inCluster.changeAcknowledgementsIn(place.cluster, change),
    };
  }
  if (place.type === 'database') {
    const stored = await import('@tradewind/run/running-system/one-database/acknowledgements.ts');
    return {
      read: () => withOneDatabase(context, ({ url }) => stored.readAcknowledgementsAt(url)),
      change: (change) => withOneDatabase(context, ({ url }) => stored.changeAcknowledgementsAt(url, change)),
    };
  }
  const { readAcknowledgements, changeAcknowledgements } =
    await import('@tradewind/run/running-system/acknowledgements-file.ts');
  const file = await fileOf(place, context);
  return { read: () => readAcknowledgements(file), change: (change) => changeAcknowledgements(file, change) };
}

async function fileOf(place: Reachable, { env }: CommandContext): Promise<string> {
  return place.type === 'folder'
    ? path.join(place.platform.folder, ACKNOWLEDGEMENTS_FILE)
    : (await import('@tradewind/kubernetes/connection-info.ts')).readAcknowledgementsFile(env);
}
