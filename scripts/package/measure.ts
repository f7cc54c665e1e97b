import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';

/** Returns the space on disk of what npm has installed in a project, as `du -m` counts it, and the number of its packages. */
export function measureInstallation(project: string): { megabytes: number; packages: number } {
  const kibibytes = parseInt(execFileSync('du', ['-sk', 'node_modules'], { cwd: project, encoding: 'utf8' }));
  const manifests = globSync('**/node_modules/{*,@*/*}/package.json', { cwd: project });
  return { megabytes: kibibytes / 1024, packages: manifests.length };
}
