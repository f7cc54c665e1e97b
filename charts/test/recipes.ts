import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';

const DOCS = path.resolve(import.meta.dirname, '../../docs');

/** Returns the blocks of YAML in these pages of the manual that are Helm values, and no resources or parts of one. */
export function readRecipes(...pages: string[]): { place: string; values: string }[] {
  return globSync(pages, { cwd: DOCS }).flatMap((page) => {
    const text = readFileSync(path.join(DOCS, page), 'utf8');
    return [...text.matchAll(/^```yaml\n(.*?)^```/gms)]
      .map(({ 1: values = '', index }) => ({ place: `${page}:${text.slice(0, index).split('\n').length}`, values }))
      .filter(({ values }) => !/^(apiVersion|spec|status|ignoreDifferences):/m.test(values) && /^\w/m.test(values));
  });
}

/** Leaves out the Secrets that a recipe names, as a value or in its comment "Required". */
export function withoutNamed(secrets: string[], recipe: string, services: string[]): string[] {
  const required = /# Required: .*/.exec(recipe)?.[0].replace('each service', services.join()) ?? '';
  const words = new Set(`${recipe.replaceAll(/#.*|[\w-]+:/g, '')} ${required}`.match(/[\w-]+/g));
  return secrets.filter((name) => !words.has(name));
}
