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
