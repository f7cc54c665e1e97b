import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import type { Edition } from './edition.ts';
import type { Extension } from './extension.ts';
import { readLocalPlatform } from './installation/local-platform.ts';
import { findCommandsFile, loadSystemAt, systemFileOf } from './system-file.ts';
import { UserError } from './terminal.ts';

const text = { type: 'string' } as const;

/**
 * The system that a command line applies to. It is determined before parsing, since it decides which commands exist.
 */
export class MeantSystem {
  /** The first argument that is not an option; `help` if there is none. */
  readonly command: string;
  /** Whether the arguments name no command, or only `help`. */
  readonly asksForOverview: boolean;
  /** Whether this is the entry point's default system. */
  readonly isDefault: boolean;
  readonly #edition: Edition;
  readonly #file: string;

  /**
   * Chooses the system that runs on the data folder, or else the one that the current folder declares, or else the
   * default system.
   */
  constructor(edition: Edition, args: string[], env: NodeJS.ProcessEnv) {
    const options = { data: text, topology: text, context: text, namespace: text };
    const { values, positionals } = parseArgs({ args, options, strict: false });
    const topology = values.topology ?? (env.TOPOLOGY || 'embedded');
    const isLocal = topology === 'embedded' || topology === 'compose';
    const data = typeof values.data === 'string' ? values.data : undefined;
    this.command = positionals[0] ?? 'help';
    this.asksForOverview = this.command === 'help' && positionals.length <= 1;
    this.#edition = edition;
    this.#file = systemFileOf(isLocal ? readIfAllowed(data, env) : undefined, edition);
    this.isDefault = this.#file === edition.system.file;
  }

  /**
   * Returns the system's manifest, loading its files if necessary.
   * @throws Error in one line
   */
  async manifest(): Promise<Manifest> {
    const known = this.isDefault ? this.#edition.system.manifest?.() : undefined;
    if (known) return known;
    const system = await loadSystemAt(this.#file, this.#edition);
    return (await import('@tradewind/core/systems/runtime/manifest.ts')).manifestOf(system);
  }

  /**
   * Loads the system's command line extension, if it has one.
   * @throws UserError with file and line
   */
  async extension(): Promise<Extension | undefined> {
    if (this.isDefault && this.#edition.system.extension) return this.#edition.system.extension();
    const file = findCommandsFile(this.#file);
    if (file === undefined) return undefined;
    const loading = import(pathToFileURL(file).href) as Promise<{ default?: Extension }>;
    const { default: declared } = await loading.catch(async (cause: unknown) => {
      throw await toUsersFault(cause);
    });
    if (declared?.kind === 'extension') return declared;
    throw new UserError(`${path.relative('.', file)} must end with: export default extension(…)`);
  }
}

/** Turns an error of the user's code into a one-line message that starts with its file and line. */
export async function toUsersFault(cause: unknown): Promise<UserError> {
  return new UserError((await import('@tradewind/run/loader/faults/describe-fault.ts')).describeFault(cause), {
    cause,
  });
}

/**
 * Reads the platform's announcement, and ignores one that belongs to another user, so that help still works. A command
 * that needs it says why it cannot be read.
 */
function readIfAllowed(data: string | undefined, env: NodeJS.ProcessEnv) {
  try {
    return readLocalPlatform(data, env);
  } catch {
    return undefined;
  }
}
