import { readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from './config.ts';

const rules = readFileSync(path.join(ROOT, '.dockerignore'), 'utf8')
  .split('\n')
  .filter((line) => line && !line.startsWith('#'));

/**
 * Whether .dockerignore lets a file into the images: the last rule that matches it, or a folder above it, decides.
 * skaffold watches only such files.
 */
export function isInBuildContext(file: string): boolean {
  const places = file.split('/').map((_, at, names) => names.slice(0, at + 1).join('/'));
  const matches = (rule: string) => rule === '*' || places.some((place) => path.posix.matchesGlob(place, rule));
  return rules.findLast((rule) => matches(rule.replace(/^!/, '')))?.startsWith('!') ?? true;
}
