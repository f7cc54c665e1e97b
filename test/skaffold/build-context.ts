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

/** Whether skaffold takes a file to belong to an image: it is in the build context, and a COPY of the Dockerfile names it. */
export function isSourceOf(dockerfile: string, file: string): boolean {
  const copies = readFileSync(path.join(ROOT, dockerfile), 'utf8').matchAll(/^COPY (?!--from)(.*) \S+$/gm);
  const sources = [...copies].flatMap(([, names = '']) => names.split(' '));
  return isInBuildContext(file) && sources.some((source) => source === '.' || `${file}/`.startsWith(`${source}/`));
}
