import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, realpathSync, rmSync, statSync } from 'node:fs';
import module from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { isUsersFile } from '@tradewind/run/loader/user-modules.ts';

/** An earlier version of a system. A file under `root` is the old form of the file at the same place under `newRoot`. */
export interface OldVersion {
  /** The file that declares the system. */
  file: string;
  root: string;
  newRoot: string;
}

/**
 * Calls `use` with an earlier version of the system that a file declares.
 * @param against the old file, its folder, or a git ref of the repository that has the new file.
 * @throws Error in one line
 */
export async function withOldVersion<Result>(
  newFile: string,
  against: string,
  use: (old: OldVersion) => Promise<Result>,
): Promise<Result> {
  if (!existsSync(newFile)) throw new Error(`there is no file ${newFile}`);
  if (existsSync(against)) return use(findInFolder(realpathSync(newFile), against));
  const folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'tradewind-')));
  try {
    return await use(checkOut(realpathSync(newFile), against, folder));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Lets the old version import the packages that are installed for the new one, if it has none of its own. Both always
 * share one `tradewind`. A package of the user's own workspace is taken in its old form.
 */
export function acceptOldVersion(old: OldVersion): void {
  const [root = '', newRoot = ''] = [old.root, old.newRoot].map((folder) => `${pathToFileURL(folder).href}/`);
  if (root === newRoot) return;
  const isOld = (url: string) =>
    url.startsWith(root) && !(newRoot.startsWith(root) && url.startsWith(newRoot)) && isUsersFile(url);
  module.registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = '' } = context;
      if (!isOld(parentURL) || /^[./#]|:/.test(specifier)) return nextResolve(specifier, context);
      try {
        if (!/^(tradewind($|\/)|@tradewind\/)/.test(specifier)) return nextResolve(specifier, context);
      } catch {
        // The old version has not installed this package.
      }
      const found = nextResolve(specifier, { ...context, parentURL: newRoot + parentURL.slice(root.length) });
      const own = new URL(root + found.url.slice(newRoot.length));
      return found.url.startsWith(newRoot) && isUsersFile(found.url) && existsSync(own)
        ? { ...found, url: own.href }
        : found;
    },
  });
}

/** Rewrites the paths of the old version's files in a text to where the user knows them, since a checkout is temporary. */
export function withNewPaths(text: string, { root, newRoot }: OldVersion): string {
  return text.replaceAll(`${root}/`, `${newRoot}/`).replaceAll(`${process.cwd()}/`, '');
}

function findInFolder(newFile: string, given: string): OldVersion {
  const file = statSync(given).isDirectory() ? path.resolve(given, path.basename(newFile)) : given;
  if (!existsSync(file)) throw new Error(`the folder ${given} has no ${path.basename(newFile)}`);
  const real = realpathSync(file);
  if (real === newFile)
    throw new Error(`${given} is the new version itself: name the old one, such as HEAD for the last commit`);
  return { file: real, root: path.dirname(real), newRoot: path.dirname(newFile) };
}

/** Writes the files of a ref into a folder, by an index of its own, so that nothing in the repository changes. */
function checkOut(newFile: string, ref: string, folder: string): OldVersion {
  const git = (cwd: string, ...args: string[]) => {
    const env = { ...process.env, GIT_INDEX_FILE: path.join(folder, 'index') };
    return execFileSync('git', args, { cwd, env, encoding: 'utf8', stdio: 'pipe' }).trim();
  };
  let newRoot: string, tree: string;
  try {
    newRoot = git(path.dirname(newFile), 'rev-parse', '--show-toplevel');
    tree = git(newRoot, 'rev-parse', '--verify', '--end-of-options', `${ref}^{tree}`);
  } catch (cause) {
    throw new Error(`${ref} is neither a folder nor a ref of a git repository that has ${path.basename(newFile)}`, {
      cause,
    });
  }
  const [root, own] = [path.join(folder, 'old'), path.relative(newRoot, newFile)];
  git(newRoot, 'read-tree', '--no-sparse-checkout', tree);
  git(newRoot, 'checkout-index', '--all', `--prefix=${root}/`);
  if (!existsSync(path.join(root, own))) throw new Error(`${ref} has no file ${own}`);
  return { file: path.join(root, own), root, newRoot };
}
