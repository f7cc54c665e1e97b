import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { systemFileOf, loadSystemAt } from '../system-file.ts';
import { UserError, type CommandContext } from '../terminal.ts';
import { importsFolderOf } from './imports-folder.ts';
import type { Installation, AskProcess, AcknowledgementStore } from './installation.ts';
import { type ClusterCommand, runCommandInCluster } from './job.ts';
import { refuseKeyStore } from './refusals.ts';

const GATEWAY_PORT = 8080;
const OUT_OF_REACH =
  'the servers of a cluster are out of reach: use --topology environment with the credentials of the services';

/** An installation in a cluster, reached through kubectl. The credentials of its servers stay there, in Jobs. */
export class ClusterInstallation implements Installation {
  readonly cluster: Cluster;
  readonly #context: CommandContext;

  constructor(cluster: Cluster, context: CommandContext) {
    this.cluster = cluster;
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

  async listRunning() {
    const { readReleases } = await import('@tradewind/kubernetes/releases.ts');
    // A user who may not list Deployments can still check the ledger.
    const workloads = await readReleases(this.cluster).catch(() => []);
    return workloads.map(({ name }) => ({ service: name }));
  }

  async openGateway() {
    const { openPortForward } = await import('@tradewind/kubernetes/kubectl/port-forward.ts');
    return openPortForward(this.cluster, 'gateway', GATEWAY_PORT);
  }

  async openIssuer() {
    const { openIssuerFromSecret } = await import('@tradewind/kubernetes/kubectl/token-issuer.ts');
    return openIssuerFromSecret(this.cluster);
  }

  async mapAdminPorts<Result>(work: (process: string, ask: AskProcess) => Promise<Result>) {
    const { mapAdminPorts } = await import('@tradewind/kubernetes/kubectl/admin-ports.ts');
    return mapAdminPorts(this.cluster, (process, origin) => work(process, (path, init) => fetch(origin + path, init)));
  }

  async runAtServers(_work: unknown, job: () => Promise<ClusterCommand>) {
    await runCommandInCluster(this.cluster, await job(), this.#context);
  }

  async connectionInfo(): Promise<never> {
    throw new UserError(OUT_OF_REACH);
  }

  async openAsOwner(): Promise<never> {
    throw new UserError(OUT_OF_REACH);
  }

  locateDatabases(): never {
    throw new UserError(
      'rehearse needs addresses that it can reach: restore a backup or forward a port, and use --topology environment',
    );
  }

  locateKeyStore() {
    return refuseKeyStore();
  }

  async locateImports() {
    const { kubectl } = await import('@tradewind/kubernetes/kubectl.ts');
    const context = this.cluster.context ?? (await kubectl(this.cluster, ['config', 'current-context']));
    return importsFolderOf([context, this.cluster.namespace], this.#context.env);
  }

  async openAcknowledgements(): Promise<AcknowledgementStore> {
    const stored = await import('@tradewind/kubernetes/kubectl/acknowledgements.ts');
    return {
      read: () => stored.readAcknowledgementsIn(this.cluster),
      change: (change) => stored.changeAcknowledgementsIn(this.cluster, change),
    };
  }

  async [Symbol.asyncDispose]() {
    // The adapter holds no connection.
  }
}
