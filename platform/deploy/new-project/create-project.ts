import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { checkName } from '@tradewind/messages/declaration-error.ts';
import { permissionFor, type Dependency } from './dependency.ts';
import { imageStepsFor } from './image.ts';
import { findManager, type Manager } from './manager.ts';

const TEMPLATE = path.join(import.meta.dirname, 'template');
/** The name that the template has for the project and its system. */
const PLACEHOLDER = 'my-system';
/** Entries that a folder may contain and still count as empty. */
const HARMLESS = ['.git', '.DS_Store'];
/**
 * Names that a project may not have: a package cannot depend on its own name, and the command line would mistake a
 * system named `tradewind-shop` for the example shop.
 */
const TAKEN = ['tradewind', 'tradewind-shop'];

export interface Project {
  folder: string;
  name: string;
  /** The dependency on Tradewind, as written in package.json. */
  tradewind: string;
  files: string[];
}

/**
 * Writes a project into a folder that is empty or does not exist.
 * @param name of the package and the system. Default: that of the folder.
 * @throws Error in one line. Nothing is left behind then.
 */
export function createProject(given: string, dependency: Dependency, name?: string, manager = findManager()): Project {
  if (given === '') throw new Error('say which folder to write the project into');
  const folder = path.resolve(given);
  const shown = JSON.stringify(given);
  let made: string | undefined;
  try {
    checkEmpty(folder, shown);
    const chosen = chooseName(folder, name);
    made = mkdirSync(folder, { recursive: true });
    return fill(folder, chosen, dependency, manager);
  } catch (cause) {
    if (made) rmSync(made, { recursive: true, force: true });
    const { syscall, message } = cause as NodeJS.ErrnoException;
    throw syscall ? new Error(`${shown} cannot be written: ${message.split(',')[0]}`, { cause }) : cause;
  }
}

function checkEmpty(folder: string, shown: string): void {
  const found = statSync(folder, { throwIfNoEntry: false });
  if (!found) return;
  if (!found.isDirectory()) throw new Error(`${shown} is a file: name a new or empty folder`);
  const [first] = contentOf(folder);
  if (first) throw new Error(`${shown} is not empty, it has ${JSON.stringify(first)}: name a new or empty folder`);
}

function chooseName(folder: string, given: string | undefined): string {
  const name = given ?? path.basename(folder);
  const cure = given === undefined ? '; or keep the folder, and add --name' : '';
  try {
    checkName('a system', name);
  } catch (cause) {
    throw new Error(`${(cause as Error).message}${cure}`, { cause });
  }
  if (TAKEN.includes(name)) throw new Error(`Tradewind needs the name ${name} for itself: choose another${cure}`);
  return name;
}

function fill(folder: string, name: string, dependency: Dependency, manager: Manager): Project {
  try {
    const tradewind = provide(folder, dependency);
    const { prepare, install } = imageStepsFor(tradewind, manager);
    for (const file of readdirSync(TEMPLATE)) {
      const text = readFileSync(path.join(TEMPLATE, file), 'utf8')
        .replaceAll(PLACEHOLDER, name)
        .replace('{{prepare}}', prepare)
        .replace('{{ci}}', manager.ci)
        .replace('{{install}}', install)
        .replace('"tradewind": "*"', () => `"tradewind": ${JSON.stringify(tradewind)}`);
      const target = path.join(folder, toProjectName(file));
      mkdirSync(path.dirname(target), { recursive: true });
      writeFileSync(target, text);
    }
    for (const [file, text] of Object.entries(manager.files)) writeFileSync(path.join(folder, file), text);
    const permission = permissionFor(tradewind);
    if (permission) writeFileSync(path.join(folder, '.npmrc'), `${permission}\n`);
    return { folder, name, tradewind, files: contentOf(folder) };
  } catch (error) {
    for (const file of contentOf(folder)) rmSync(path.join(folder, file), { recursive: true, force: true });
    throw error;
  }
}

function toProjectName(file: string): string {
  return file
    .replace(/\.template$/, '')
    .replace(/^(git|docker)ignore$/, '.$&')
    .replace(/^workflow-/, '.github/workflows/');
}

/**
 * Makes Tradewind available to the new project.
 * @returns the dependency, as package.json needs it
 */
function provide(folder: string, dependency: Dependency): string {
  if (dependency.type === 'spec') return dependency.spec;
  const vendor = path.join(folder, 'vendor');
  mkdirSync(vendor);
  if (dependency.type === 'tarball') copyFileSync(dependency.file, path.join(vendor, path.basename(dependency.file)));
  else pack(dependency.folder, vendor);
  return `file:vendor/${readdirSync(vendor).join()}`;
}

function pack(installed: string, into: string): void {
  const options = ['--ignore-scripts', '--dry-run=false', '--loglevel=error', '--pack-destination', into];
  const { status, stderr, error } = spawnSync('npm', ['pack', ...options], { cwd: installed, encoding: 'utf8' });
  if (status !== 0)
    throw new Error(
      `name Tradewind's tarball or URL with --from, since npm cannot pack it: ${error?.message ?? stderr}`,
    );
}

function contentOf(folder: string): string[] {
  return readdirSync(folder)
    .filter((file) => !HARMLESS.includes(file))
    .sort();
}
