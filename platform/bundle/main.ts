import { existsSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { bundlePrograms } from './bundle.ts';
import { findProjectImports } from './project-imports.ts';

// A step of an image's build: `main.ts NAME PROGRAM… [--project FOLDER] [-- MODULE…]` writes platform/.bundles/NAME.
// The modules are those that a program imports by a computed path. The code of a project stays as it is, and its
// imports of Tradewind lead into the bundle; platform/node/hooks.js must be loaded to resolve them.
const words = process.argv.slice(2);
const modules = words.includes('--') ? words.splice(words.indexOf('--')).slice(1) : [];
const { values, positionals } = parseArgs({
  args: words,
  allowPositionals: true,
  options: { project: { type: 'string' } },
});
const [name = '', ...programs] = positionals;
const { toolkit = [], packages = [] } = values.project ? findProjectImports(path.resolve(values.project)) : {};

await bundlePrograms({
  folder: path.resolve(import.meta.dirname, '../.bundles', name),
  programs: programs.map((file) => path.resolve(file)),
  shared: [...modules.map((file) => path.resolve(file)), ...toolkit.flatMap(toModule)],
  packages,
});

/** Returns the module that a specifier names. There is none for a comment, or for an import that has only types. */
function toModule(specifier: string): string[] {
  try {
    const file = fileURLToPath(import.meta.resolve(specifier));
    return file.endsWith('.ts') && existsSync(file) ? [file] : [];
  } catch {
    return [];
  }
}
