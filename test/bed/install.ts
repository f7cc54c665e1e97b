import { cpSync, existsSync } from 'node:fs';
import path from 'node:path';
import type { Bed } from './bed.ts';
import { Project } from './project.ts';
import { today, type Version } from './versions.ts';

interface InstallOptions {
  /** The project's folder in the bed. Default: the example's name, or `project`. */
  name?: string;
  /** The folder of examples/ whose files the project gets. */
  example?: string;
  /** A file that becomes the project's `system.ts`. */
  system?: URL;
  /** The version whose package and example are taken. Default: the working copy. */
  version?: Version;
  env?: NodeJS.ProcessEnv;
  /** The folder whose installation several beds share, unless INSTALLATIONS names one. */
  installations?: string;
}

/** Packs a version into a project's folder. @returns the tarball's path */
export async function packTradewind(into: Project, { root } = today): Promise<string> {
  return into.path(await into.run('npm', 'pack', '--silent', '--ignore-scripts=false', root));
}

/**
 * Makes a user's project with Tradewind installed from its tarball. Each version is packed and installed once for a bed,
 * or once for all runs that name the same folder in INSTALLATIONS. A project gets a copy of that installation.
 */
export async function installProject(bed: Bed, options: InstallOptions = {}): Promise<Project> {
  const {
    example,
    name = example ?? 'project',
    system,
    version = today,
    env,
    installations: own = 'installations',
  } = options;
  const installations = process.env.INSTALLATIONS ? path.resolve(process.env.INSTALLATIONS) : own;
  const original = new Project(bed, path.join(installations, path.basename(version.root)));
  if (!existsSync(original.path('package-lock.json'))) {
    process.stderr.write(`Packing and installing Tradewind (${version.name})\n`);
    original.write('package.json', '{}');
    original.install(await packTradewind(original, version));
  }
  const project = new Project(bed, name, { env });
  cpSync(original.folder, project.folder, { recursive: true, verbatimSymlinks: true });
  if (example) project.copyExample(example, version.root);
  if (system) cpSync(system, project.path('system.ts'));
  return project;
}
