import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { asRecord } from '@tradewind/messages/as-record.ts';

/** How a new project gets Tradewind. */
export type Dependency =
  /**
   * A specifier that npm can fetch or link itself: a git URL, the URL of a tarball, a version, or the folder of a
   * clone.
   */
  | { type: 'spec'; spec: string }
  /** A tarball on this machine. The project gets a copy, so that it also installs elsewhere. */
  | { type: 'tarball'; file: string }
  /** The installed files, if their source is unknown or gone. The project gets them as a tarball. */
  | { type: 'installed'; folder: string };

const GIT = /^(git[+:@]|github:|gitlab:|bitbucket:)|\.git(#.*)?$/;
const PNPM_STORE = '/node_modules/.pnpm/';

/**
 * Works out how the running copy of Tradewind was installed.
 * @param root its real path.
 */
export function findDependency(root: string): Dependency {
  // pnpm keeps each package in a node_modules of its own, beneath that of the project.
  const at = root.includes(PNPM_STORE) ? root.indexOf(PNPM_STORE) : root.lastIndexOf('/node_modules/');
  if (at < 0) return { type: 'spec', spec: `file:${root}` };
  const owner = root.slice(0, at);
  const { declared, resolved } = readInstallation(owner, root.slice(at + 1));
  if (GIT.test(resolved)) return { type: 'spec', spec: pinToCommit(declared, resolved) };
  if (/^https?:/.test(declared)) return { type: 'spec', spec: declared };
  const { version, private: isPrivate } = readJson(path.join(root, 'package.json'));
  // A package that `npm pack` made of a clone is private, so no registry has it.
  if (!isPrivate && !isTarball(declared) && !resolved.startsWith('file:'))
    return { type: 'spec', spec: String(version) };
  const file = path.resolve(owner, resolved.replace(/^file:/, ''));
  return isTarball(resolved) && existsSync(file) ? { type: 'tarball', file } : { type: 'installed', folder: root };
}

/**
 * Parses the value of `--from`: a tarball or a clone on this machine, or a URL.
 * @throws Error in one line
 */
export function parseDependency(given: string): Dependency {
  if (GIT.test(given) && !existsSync(given)) return { type: 'spec', spec: given };
  if (/^https?:\/\//.test(given)) return { type: 'spec', spec: given };
  const file = path.resolve(given.replace(/^file:/, ''));
  if (isTarball(file) && existsSync(file)) return { type: 'tarball', file };
  if (readJson(path.join(file, 'package.json')).name === 'tradewind') return { type: 'spec', spec: `file:${file}` };
  throw new Error(`${JSON.stringify(given)} is neither a tarball nor a clone of Tradewind, nor a git or https URL`);
}

/** Returns the line of `.npmrc` without which npm 12 refuses a dependency, if it needs one. */
export function permissionFor(spec: string): string | undefined {
  if (spec.startsWith('file:')) return undefined;
  if (GIT.test(spec)) return 'allow-git=root';
  return /^https?:/.test(spec) ? 'allow-remote=root' : undefined;
}

/**
 * Reads what is recorded about Tradewind in the project that it is installed in, which for `npx` is a cache folder. Only npm
 * records where it came from, so with another manager that is taken to be what was declared.
 */
function readInstallation(owner: string, place: string): { declared: string; resolved: string } {
  const { dependencies, devDependencies } = readJson(path.join(owner, 'package.json'));
  const { packages } = readJson(path.join(owner, 'node_modules/.package-lock.json'));
  const { tradewind: declared = '' } = { ...asRecord(devDependencies), ...asRecord(dependencies) };
  const { resolved = declared } = asRecord(asRecord(packages)[place]);
  return { declared: String(declared), resolved: String(resolved) };
}

/**
 * Pins a git dependency to its installed commit. The declared URL is preferred, since for some hosts npm records an ssh
 * URL whatever it was given.
 */
function pinToCommit(declared: string, resolved: string): string {
  const [noted, commit] = resolved.split('#');
  const [url] = GIT.test(declared) ? declared.split('#') : [noted];
  return commit ? `${url}#${commit}` : `${url}`;
}

function isTarball(file: string): boolean {
  return /\.(tgz|tar\.gz)$/.test(file);
}

function readJson(file: string): Record<string, unknown> {
  try {
    return asRecord(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    return {};
  }
}
