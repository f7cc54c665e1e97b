import path from 'node:path';
import type { Project } from './project.ts';

/** Puts a `python3` with these requirements on a project's PATH. It installs only what the machine's Python lacks. */
export function installPython(project: Project, requirements: string): void {
  project.runSync('python3', '-m', 'venv', '--system-site-packages', '--without-pip', '.venv');
  project.env.PATH = project.path('.venv/bin') + path.delimiter + project.env.PATH;
  project.runSync('python3', '-m', 'pip', 'install', '--quiet', '--requirement', requirements);
}
