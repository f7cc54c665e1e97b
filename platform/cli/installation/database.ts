import { readGatewayUrl } from '@tradewind/kubernetes/gateway-url.ts';
import type { OneDatabase } from '@tradewind/run/running-system/one-database/open.ts';
import { systemFileOf, loadSystemAt, chooseSystemFile } from '../system-file.ts';
import { UserError, type CommandContext } from '../terminal.ts';
import { importsFolderOf } from './imports-folder.ts';
import type { Installation, AskProcess, OwnerOptions, OwnedServers, AcknowledgementStore } from './installation.ts';

/** A database keeps the time of its first migration under any address, and a database that is made anew has another. */
const CREATED = 'select extract(epoch from min(run_on))::numeric(20, 3)::text as at from platform_migrations';

/** The installation of `tradewind serve`, on the database of `DATABASE_URL`. Its system is that of the current folder. */
export class DatabaseInstallation implements Installation {
  readonly #context: CommandContext;
  #opening: Promise<OneDatabase> | undefined;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  get systemFile() {
    return systemFileOf(undefined, this.#context.edition);
  }

  async describe() {
    const { system } = await this.#open();
    const { partnersOf } = await import('@tradewind/core/systems/partners.ts');
    return { name: system.name, counts: system.counts, ...partnersOf(system) };
  }

  loadSystem() {
    return loadSystemAt(this.systemFile, this.#context.edition);
  }

  async listRunning() {
    const { readProcessReports } = await import('../process-reports.ts');
    // The ledger is also checked while no process serves.
    const reports = await readProcessReports(this).catch(() => []);
    return reports.flatMap((report) => ('error' in report ? [] : [report]));
  }

  async openGateway() {
    const { GATEWAY_URL, PORT } = this.#context.env;
    return {
      origin: readGatewayUrl({ GATEWAY_URL: GATEWAY_URL || `http://localhost:${PORT || 8080}` }),
      ...(!GATEWAY_URL && { advice: 'set GATEWAY_URL to its address' }),
      close: () => Promise.resolve(),
    };
  }

  async openIssuer() {
    const { openDatabaseIssuer } = await import('@tradewind/run/running-system/one-database/issuer.ts');
    return openDatabaseIssuer(await this.#findPlatformUrl());
  }

  async mapAdminPorts<Result>(work: (process: string, ask: AskProcess) => Promise<Result>) {
    const database = await this.#open();
    const { findProcesses } = await import('@tradewind/run/running-system/one-database/admin-calls.ts');
    const processes = await findProcesses(database);
    if (processes.length === 0) throw new UserError('no process serves on this database');
    return Promise.all(processes.map(({ name, ask }) => work(name, ask)));
  }

  runAtServers(work: () => Promise<void>) {
    return work();
  }

  async connectionInfo() {
    return (await this.#open()).reach;
  }

  /** The connections are apart from the shared ones, since `file` may name another system's file. */
  async openAsOwner({ file }: OwnerOptions = {}): Promise<OwnedServers> {
    const { edition, env } = this.#context;
    const { openOneDatabase } = await import('@tradewind/run/running-system/one-database/open.ts');
    const { requestPauses } = await import('@tradewind/run/running-system/one-database/pause.ts');
    const chosen = chooseSystemFile(file ?? (env.TRADEWIND_SYSTEM || undefined));
    const system = await loadSystemAt(chosen ?? edition.system.file, edition);
    const database = await openOneDatabase(system, env);
    return {
      system,
      access: () => database.reach,
      personalKeys: database.reach.personalKeys,
      services: requestPauses(database),
      [Symbol.asyncDispose]: database.close,
    };
  }

  locateDatabases() {
    return async (name: string) => {
      const { readSchemaUrl } = await import('@tradewind/run/running-system/one-database/config.ts');
      return readSchemaUrl(this.#context.env, name);
    };
  }

  async locateKeyStore() {
    const { personalKeys } = await this.connectionInfo();
    if (!personalKeys) throw new UserError('the database has no personal keys; set PERSONAL_KEYS_URL to their store');
    return personalKeys;
  }

  async locateImports() {
    const { session } = await this.#open();
    return importsFolderOf(await session.query(CREATED), this.#context.env);
  }

  async openAcknowledgements(): Promise<AcknowledgementStore> {
    const stored = await import('@tradewind/run/running-system/one-database/acknowledgements.ts');
    const { url } = await this.#open();
    return {
      read: () => stored.readAcknowledgementsAt(url),
      change: (change) => stored.changeAcknowledgementsAt(url, change),
    };
  }

  async [Symbol.asyncDispose]() {
    const database = await this.#opening?.catch(() => undefined);
    await database?.close();
  }

  /** All parts of a command share one pool, since a small server has no connections to spare. */
  #open(): Promise<OneDatabase> {
    this.#opening ??= import('@tradewind/run/running-system/one-database/open.ts').then(async ({ openOneDatabase }) =>
      openOneDatabase(await this.loadSystem(), this.#context.env),
    );
    return this.#opening;
  }

  /** Returns the URL of the platform's own tables. It opens no pool, and does not load the engine. */
  async #findPlatformUrl(): Promise<string> {
    if (this.#opening) return (await this.#opening).url;
    const { findServedSystem } = await import('@tradewind/run/running-system/one-database/served-system.ts');
    const system = await loadSystemAt(this.systemFile, this.#context.edition, { checksRoutes: false });
    return (await findServedSystem(system, this.#context.env)).url;
  }
}
