import { existsSync } from 'node:fs';
import path from 'node:path';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { ACKNOWLEDGEMENTS_FILE, IMPORTS_FOLDER, systemOf } from '@tradewind/run/running-system/data-folder.ts';
import { KEYS_FOLDER, localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { systemFileOf, loadSystemAt } from '../system-file.ts';
import { UserError, type CommandContext } from '../terminal.ts';
import { openAcknowledgementsFile } from './acknowledgements-file.ts';
import type { Installation, AskProcess, OwnerOptions, OwnedServers } from './installation.ts';
import { type DataFolder, readLocalPlatform, findLocalPlatform, type LocalPlatform } from './local-platform.ts';
import { refuseSystemFile } from './refusals.ts';

/** The installation of `tradewind start` or of compose, which announces itself in its data folder while it runs. */
export class FolderInstallation implements Installation {
  readonly #place: DataFolder;
  readonly #context: CommandContext;
  #announced: LocalPlatform | undefined;

  constructor(place: DataFolder, context: CommandContext) {
    this.#place = place;
    this.#context = context;
  }

  /** @throws UserError if no platform runs on the folder */
  requireRunning(): LocalPlatform {
    return (this.#announced ??= findLocalPlatform(this.#place.folder, this.#context.env));
  }

  get publishers() {
    return this.requireRunning().publishers;
  }

  get systemFile() {
    return systemFileOf(this.requireRunning(), this.#context.edition);
  }

  async describe() {
    const { systemName: name, counts, pid, stoodInFor, missing } = this.requireRunning();
    return { name, counts, pid, stoodInFor, missing };
  }

  loadSystem() {
    const withStandIns = this.requireRunning().stoodInFor !== undefined;
    return loadSystemAt(this.systemFile, this.#context.edition, { withStandIns });
  }

  /** The platform announces its system's file, so a check leaves nothing out. */
  async listRunning() {
    return [];
  }

  async openGateway() {
    return { origin: this.requireRunning().gateway, close: () => Promise.resolve() };
  }

  async openIssuer() {
    const { openLocalIssuer } = await import('@tradewind/chassis/jose/issuer.ts');
    return openLocalIssuer({ folder: this.#place.folder, ...tokenIdentity, clock: systemClock });
  }

  mapAdminPorts<Result>(work: (process: string, ask: AskProcess) => Promise<Result>) {
    const ports = Object.entries(this.requireRunning().admin);
    return Promise.all(ports.map(([process, origin]) => work(process, (route, init) => fetch(origin + route, init))));
  }

  runAtServers(work: () => Promise<void>) {
    return work();
  }

  async connectionInfo() {
    return { ...this.requireRunning(), acknowledgementsFile: this.#acknowledgementsFile };
  }

  async openAsOwner({ file }: OwnerOptions = {}): Promise<OwnedServers> {
    const platform = readLocalPlatform(this.#place.folder, this.#context.env);
    if (!platform) return (await import('./stopped-folder.ts')).openStoppedFolder(this.#place, file, this.#context);
    refuseSystemFile(file);
    const system = await this.loadSystem();
    const { requestPauses } = await import('@tradewind/run/running-system/pause.ts');
    const running = {
      system,
      personalKeys: platform.personalKeys,
      services: requestPauses(platform.folder, platform.pid, this.#context.interrupted()),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
    if (platform.topology === 'embedded') return { ...running, access: () => platform };
    const { announcedPorts, composeOwnerAccess } = await import('@tradewind/run/compose/servers/owner-access.ts');
    return { ...running, access: composeOwnerAccess(system, platform.folder, announcedPorts(platform)) };
  }

  locateDatabases() {
    return async (name: string) => {
      const { requireDatabaseUrl } = await import('@tradewind/run/running-system/brokers.ts');
      return requireDatabaseUrl(this.requireRunning().databases, name);
    };
  }

  async locateKeyStore(purpose: 'read' | 'write') {
    const { folder } = this.#place;
    if (systemOf(folder) === undefined) throw new UserError(`${folder} is not a data folder; name one with --data`);
    if (purpose === 'read' && !existsSync(path.join(folder, KEYS_FOLDER)))
      throw new UserError(`${folder} has no personal keys`);
    return localKeysUrl(folder);
  }

  async locateImports() {
    return path.join(this.#place.folder, IMPORTS_FOLDER);
  }

  openAcknowledgements() {
    return openAcknowledgementsFile(this.#acknowledgementsFile);
  }

  get #acknowledgementsFile(): string {
    return path.join(this.#place.folder, ACKNOWLEDGEMENTS_FILE);
  }

  async [Symbol.asyncDispose]() {
    // The adapter holds no connection.
  }
}
