import { settleAll } from '@tradewind/chassis/settle-all.ts';
import { openKeyStore } from '@tradewind/core/privacy/keys/open.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { changeAcknowledgements } from '../running-system/acknowledgements-file.ts';
import { checkDeletions } from './check-deletions.ts';
import { copyKeys } from './copy-keys.ts';
import type { OldDatabase } from './ends.ts';
import { describeHomeless, findHomeless, topicNamesOf } from './inventory.ts';
import { copyLog } from './log/copy-log.ts';
import type { NewServers } from './new-servers.ts';
import { copyDatabase } from './tables/copy-database.ts';

export interface CopierOptions {
  system: System;
  old: OldDatabase;
  servers: NewServers;
  signal: AbortSignal;
  /** Called with the number of rows or records that were copied since its last call. */
  onCopied(count: number): void;
}

/** Copies from the old database to the new servers. Its calls must not overlap. */
export class Copier {
  readonly #options: CopierOptions;
  #keysSince: string | undefined;

  constructor(options: CopierOptions) {
    this.#options = options;
  }

  /** Copies what has changed in tables, log and keys since the last round, or since an earlier run. */
  async copyRound(): Promise<void> {
    const { system, old, servers, signal, onCopied } = this.#options;
    signal.throwIfAborted();
    await this.#checkDeletions();
    await settleAll([
      this.#copyDatabases(),
      copyLog({ from: old.log, to: servers.log, signal, onRecords: onCopied }, topicNamesOf(system)),
    ]);
  }

  /** Says why the queues cannot be moved as they are; undefined if they can. */
  async findObstacle(): Promise<string | undefined> {
    const { system, old } = this.#options;
    const [homeless] = findHomeless(system, await old.queues.counts());
    return homeless && describeHomeless(homeless);
  }

  /** Deletes the tasks that a switch which did not finish has left on the new servers. */
  async clearQueues(): Promise<void> {
    for (const { intake } of this.#options.servers.queues) await intake.clear();
  }

  /** Copies what is copied only once, while nothing writes: the tasks and the ledger's acknowledgements. */
  async copyRest(): Promise<void> {
    const { old, servers } = this.#options;
    await old.queues.readAll(async (tasks) => {
      for (const { topology, intake } of servers.queues)
        await intake.put(tasks.filter(({ queue }) => topology.queues.some(({ name }) => name === queue)));
    });
    await this.#checkDeletions();
    const acknowledgements = await old.readAcknowledgements();
    if (acknowledgements.length > 0) changeAcknowledgements(servers.acknowledgementsFile, () => acknowledgements);
  }

  async #checkDeletions(): Promise<void> {
    const { system, old, servers } = this.#options;
    for (const { session } of servers.databases.slice(0, 1)) await checkDeletions(system, old, session);
  }

  async #copyDatabases(): Promise<void> {
    const { old, servers, onCopied } = this.#options;
    for (const [name, place] of old.places)
      for (const { session: target } of servers.databases.filter((each) => each.name === name))
        await copyDatabase({ source: old.session, target, onRows: onCopied }, name, place);
    if (old.keysTable === undefined || servers.personalKeys === undefined) return;
    const store = await openKeyStore(servers.personalKeys);
    this.#keysSince = await copyKeys(old.session, old.keysTable, store, this.#keysSince).finally(() => store.close());
  }
}
