import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';

const CODE = '**/*.{ts,mts,cts,js,mjs,cjs}';
const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"`]([\w@][\w@./-]*)['"`]/g;

export interface ProjectImports {
  /** The specifiers by which the project imports Tradewind, such as `tradewind/shop`. */
  toolkit: string[];
  /** The other packages that the project imports. */
  packages: string[];
}

/** Finds what a project imports, and what those of its dependencies import that depend on Tradewind themselves. */
export function findProjectImports(project: string): ProjectImports {
  const extensions = globSync('node_modules/{*,@*/*}/package.json', { cwd: project })
    .map((manifest) => path.join(project, manifest))
    .filter((manifest) => /"tradewind"\s*:\s*"[^.]/.test(readFileSync(manifest, 'utf8')))
    .map((manifest) => path.dirname(manifest));
  const specifiers = [...new Set([project, ...extensions].flatMap(importsIn))].sort();
  const packageOf = (specifier: string) => specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
  return {
    toolkit: specifiers.filter((specifier) => packageOf(specifier) === 'tradewind'),
    packages: [...new Set(specifiers.map(packageOf))].filter((name) => name !== 'tradewind'),
  };
}

function importsIn(folder: string): string[] {
  return globSync(CODE, { cwd: folder, withFileTypes: true, exclude: ({ name }) => name === 'node_modules' })
    .filter((entry) => entry.isFile())
    .flatMap(({ parentPath, name }) => [
      ...readFileSync(path.resolve(folder, parentPath, name), 'utf8').matchAll(IMPORT),
    ])
    .map(([, specifier = '']) => specifier);
}
