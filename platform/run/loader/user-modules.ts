import { subscribe } from 'node:diagnostics_channel';
import { readFileSync, statSync } from 'node:fs';
import module from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

const ROOT = new URL('../../../', import.meta.url).href;
const TOOLKIT = [`${ROOT}packages/`, `${ROOT}platform/`];
const MODULE_SYNTAX = /^\s*(import|export)\s/m;

/** The user's files that this process has imported or tried to import, each with its `stampOf` at that time. */
export const importedFiles = new Map<string, string>();

/** An import in a user's file. */
export interface Import {
  specifier: string;
  /** The URL of the file. */
  importer: string;
}

const failedImports = new WeakMap<object, Import>();

/** Returns the import that failed with an error, if what it names cannot be found or is of a kind that cannot be loaded. */
export function failedImportOf(error: unknown): Import | undefined {
  return failedImports.get(error as object);
}

/** Whether a file URL is of the user's code, and neither of a dependency nor of the toolkit. */
export function isUsersFile(url: string): boolean {
  return url.startsWith('file:') && !url.includes('/node_modules/') && !TOOLKIT.some((each) => url.startsWith(each));
}

/**
 * Returns a file's stamp (inode, size and mtime), which changes whenever it is written, replaced, created or removed.
 */
export function stampOf(file: string): string {
  try {
    const { ino, size, mtimeMs } = statSync(file);
    return `${ino} ${size} ${mtimeMs}`;
  } catch {
    return 'absent';
  }
}

export function noteImport(file: string): void {
  if (!importedFiles.has(file)) importedFiles.set(file, stampOf(file));
}

/**
 * Installs hooks that load a user's file with `import` or `export` as an ES module, whatever `type` their package.json
 * has: `npm init` writes none, or `commonjs`. Each such file is noted in `importedFiles`, and so are the files of
 * their pages for the console.
 */
export function acceptUserModules(): void {
  const imports = new Map<string, Import>();
  subscribe('tradewind.file-bundled', (file) => {
    if (isUsersFile(pathToFileURL(String(file)).href)) noteImport(String(file));
  });
  module.registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = '' } = context;
      if (!isUsersFile(parentURL)) return nextResolve(specifier, context);
      // A missing file is recorded too, so that a watcher notices when it is created.
      if (specifier.startsWith('.')) noteImport(fileURLToPath(new URL(specifier, parentURL)));
      const own = { specifier, importer: parentURL };
      const resolved = blaming(own, () => nextResolve(specifier, context));
      imports.set(resolved.url, own);
      return resolved;
    },
    load(url, context, nextLoad) {
      if (!isUsersFile(url)) return nextLoad(url, context);
      const file = fileURLToPath(url);
      noteImport(file);
      const source = /\.[jt]s$/.test(file) ? readFileSync(file, 'utf8') : '';
      if (!MODULE_SYNTAX.test(source)) return blaming(imports.get(url), () => nextLoad(url, context));
      return { format: file.endsWith('.ts') ? 'module-typescript' : 'module', source, shortCircuit: true };
    },
  });
}

function blaming<T>(own: Import | undefined, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (own && error instanceof Error) failedImports.set(error, own);
    throw error;
  }
}
