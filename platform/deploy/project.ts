import { existsSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { manifestOf, type Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { loadSystemFile } from '@tradewind/run/loader/load-system.ts';
import type { z } from 'zod';
import { checkNames } from './chart/names.ts';
import { deployOptions } from './options.ts';

const OPTIONS_FILE = 'deploy.config.ts';

/** A system, and where the files of its deployment are. */
export interface Project extends z.output<typeof deployOptions> {
  system: LoadedSystem;
  declared: Manifest;
  /** The absolute path of the project's root. */
  root: string;
  release: string;
}

/** Loads a system and the options beside it. @throws Error in one line */
export async function loadProject(systemFile: string): Promise<Project> {
  const system = await loadSystemFile(systemFile);
  const folder = path.dirname(system.file);
  const options = await loadOptions(path.join(folder, OPTIONS_FILE));
  const root = options.root === undefined ? findRoot(folder) : path.resolve(folder, options.root);
  const outside = [...system.serviceFiles.values()].find((file) => path.relative(root, file).startsWith('..'));
  if (outside)
    throw new Error(`${outside} is outside of ${root}, which images are built from: set root in ${OPTIONS_FILE}`);
  checkNames(system);
  return { ...options, system, declared: manifestOf(system), root, release: options.release ?? system.name };
}

async function loadOptions(file: string): Promise<z.output<typeof deployOptions>> {
  const given = existsSync(file) ? ((await import(pathToFileURL(file).href)) as { default?: unknown }).default : {};
  const { data, error } = deployOptions.safeParse(given);
  if (data) return data;
  const [{ path: at = [], message = '' } = {}] = error.issues;
  throw new Error(`${file}: ${at.length > 0 ? at.join('.') : 'its default export'}: ${message}`);
}

function findRoot(start: string): string {
  for (let folder = start; ; folder = path.dirname(folder)) {
    if (existsSync(path.join(folder, 'package.json'))) return folder;
    if (folder === path.dirname(folder))
      throw new Error(
        `an image needs a package.json, and ${start} has none: run \`npm init\` and install Tradewind there`,
      );
  }
}

/** Returns the path of a file from the project's root, as images and generated files name it. */
export function pathInProject({ root }: Pick<Project, 'root'>, file: string): string {
  return path.relative(root, file).split(path.sep).join('/');
}
