import { readFileSync, statSync } from 'node:fs';
import module from 'node:module';
import { fileURLToPath } from 'node:url';

const ROOT = new URL('../../', import.meta.url).href;
const TOOLKIT = [`${ROOT}packages/`, `${ROOT}platform/`];
const MODULE_SYNTAX = /^\s*(import|export)\s/m;

/** The user's files that this process has imported or tried to import, each with its `stampOf` at that time. */
export const importedFiles = new Map<string, string>();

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
 * has: `npm init` writes none, or `commonjs`. Each such file is noted in `importedFiles`.
 */
export function acceptUserModules(): void {
  module.registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = '' } = context;
      // A missing file is recorded too, so that a watcher notices when it is created.
      if (specifier.startsWith('.') && isUsersFile(parentURL)) noteImport(fileURLToPath(new URL(specifier, parentURL)));
      return nextResolve(specifier, context);
    },
    load(url, context, nextLoad) {
      if (!isUsersFile(url)) return nextLoad(url, context);
      const file = fileURLToPath(url);
      noteImport(file);
      const source = /\.[jt]s$/.test(file) ? readFileSync(file, 'utf8') : '';
      if (!MODULE_SYNTAX.test(source)) return nextLoad(url, context);
      return { format: file.endsWith('.ts') ? 'module-typescript' : 'module', source, shortCircuit: true };
    },
  });
}
