import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Manifest } from '@tradewind/declaration/manifest.ts';
import type { Edition } from './edition.ts';
import type { Extension } from './extension.ts';
import { readLocalPlatform } from './local-platform.ts';
import { findCommandsFile, loadSystemAt, systemFileOf } from './system-file.ts';
import { UserError } from './terminal.ts';

const text = { type: 'string' } as const;

/** The system that a command line is about. It is known before the line is parsed, since it decides which commands there are. */
export class MeantSystem {
  /** The first word of the line that is no option; `help` if there is none. */
  readonly command: string;
  /** Whether it is the system of the edition. */
  readonly isDefault: boolean;
  readonly #edition: Edition;
  readonly #file: string;

  /** It is the system that runs on the data folder, or else that of the current folder, or else the edition's. */
  constructor(edition: Edition, args: string[], env: NodeJS.ProcessEnv) {
    const options = { data: text, topology: text, context: text, namespace: text };
    const { values, positionals } = parseArgs({ args, options, strict: false });
    const topology = values.topology ?? (env.TOPOLOGY || 'embedded');
    const isLocal = topology === 'embedded' || topology === 'compose';
    const data = typeof values.data === 'string' ? values.data : undefined;
    this.command = positionals[0] ?? 'help';
    this.#edition = edition;
    this.#file = systemFileOf(isLocal ? readIfAllowed(data, env) : undefined, edition);
    this.isDefault = this.#file === edition.system.file;
  }

  /** @throws Error in one line */
  async manifest(): Promise<Manifest> {
    const known = this.isDefault ? this.#edition.system.manifest?.() : undefined;
    if (known) return known;
    const system = await loadSystemAt(this.#file, this.#edition);
    return (await import('@tradewind/declaration/manifest.ts')).manifestOf(system);
  }

  /** What the system adds to the command line, if anything. @throws UserError with file and line */
  async extension(): Promise<Extension | undefined> {
    if (this.isDefault && this.#edition.system.extension) return this.#edition.system.extension;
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

/** An error of the user's code in one line, after its file and line. */
export async function toUsersFault(cause: unknown): Promise<UserError> {
  return new UserError((await import('@tradewind/access/describe-fault.ts')).describeFault(cause), { cause });
}

/** An announcement that is another user's must not keep the help from being shown. A command that needs it says why it cannot be read. */
function readIfAllowed(data: string | undefined, env: NodeJS.ProcessEnv) {
  try {
    return readLocalPlatform(data, env);
  } catch {
    return undefined;
  }
}
