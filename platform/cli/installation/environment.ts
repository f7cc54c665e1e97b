import { readGatewayUrl } from '@tradewind/kubernetes/gateway-url.ts';
import { systemFileOf, loadSystemAt } from '../system-file.ts';
import { UserError, type CommandContext } from '../terminal.ts';
import { openAcknowledgementsFile } from './acknowledgements-file.ts';
import { importsFolderOf } from './imports-folder.ts';
import type { Installation, OwnerOptions, OwnedServers } from './installation.ts';
import { ServicesRun, refuseSystemFile, refuseKeyStore } from './refusals.ts';

const loadVariables = () => import('@tradewind/kubernetes/connection-info.ts');

/** An installation whose addresses and credentials are in environment variables, as they are in a Job of its cluster. */
export class EnvironmentInstallation implements Installation {
  readonly #context: CommandContext;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  get systemFile() {
    return systemFileOf(undefined, this.#context.edition);
  }

  async describe() {
    const { name, counts } = await this.#context.system.manifest();
    return { name, counts };
  }

  loadSystem() {
    return loadSystemAt(this.systemFile, this.#context.edition);
  }

  /** A Job may not ask Kubernetes, so the command that creates the Job sets this variable. */
  async listRunning() {
    const names = this.#context.env.RUNNING_SERVICES?.match(/[^,]+/g) ?? [];
    return names.map((service) => ({ service }));
  }

  async openGateway() {
    return { origin: readGatewayUrl(this.#context.env), close: () => Promise.resolve() };
  }

  async openIssuer() {
    const { openIssuerFromFile } = await import('@tradewind/kubernetes/token-issuer.ts');
    return openIssuerFromFile(this.#context.env);
  }

  async mapAdminPorts(): Promise<never> {
    throw new UserError('admin ports are reached from outside of the cluster, by kubectl: --topology kubernetes');
  }

  runAtServers(work: () => Promise<void>) {
    return work();
  }

  async connectionInfo(databases: { name: string }[]) {
    return (await loadVariables()).readConnectionInfo(databases, this.#context.env);
  }

  async openAsOwner({ file, servicesStopped }: OwnerOptions = {}): Promise<OwnedServers> {
    refuseSystemFile(file);
    const system = await this.loadSystem();
    const { readOwnerAccess } = await loadVariables();
    const { databasesOf } = await import('@tradewind/run/running-system/databases.ts');
    const pause = () =>
      Promise.reject(new ServicesRun('there is something to recover: stop all services, then add --services-stopped'));
    return {
      system,
      access: readOwnerAccess(databasesOf(system), this.#context.env),
      services: servicesStopped ? undefined : { pause, resume: () => Promise.resolve() },
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
  }

  locateDatabases() {
    return async (name: string) => {
      const { requireDatabaseUrl } = await import('@tradewind/run/running-system/brokers.ts');
      const { readDatabaseUrls } = await loadVariables();
      return requireDatabaseUrl(readDatabaseUrls([{ name }], this.#context.env), name);
    };
  }

  locateKeyStore() {
    return refuseKeyStore();
  }

  async locateImports() {
    return importsFolderOf(readGatewayUrl(this.#context.env), this.#context.env);
  }

  async openAcknowledgements() {
    const { readAcknowledgementsFile } = await loadVariables();
    return openAcknowledgementsFile(readAcknowledgementsFile(this.#context.env));
  }

  async [Symbol.asyncDispose]() {
    // The adapter holds no connection.
  }
}
