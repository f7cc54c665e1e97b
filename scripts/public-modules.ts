import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, toWorkspaceImport } from './emitter.ts';

const LIST = 'platform/library/public-modules.json';
const TYPES = './platform/library/generated/types.d.ts';

/** The file of each name that users can import, from the root. Names in `@tradewind/` belong to `make packages`. */
export const publicModules = new Map(
  Object.entries(JSON.parse(readFileSync(path.join(ROOT, LIST), 'utf8')) as Record<string, string>),
);

/** Returns the public modules of a package, each as its subpath, such as `./testing`, and its file. */
export function modulesOf(name: string): [subpath: string, file: string][] {
  return [...publicModules]
    .filter(([each]) => `${each}/`.startsWith(`${name}/`))
    .map(([each, file]) => [`.${each.slice(name.length)}`, file]);
}

/** Returns the absolute path of a public module's file. @throws Error if the name or its file does not exist */
export function fileOf(name: string): string {
  const file = publicModules.get(name);
  if (file === undefined) throw new Error(`${LIST} does not have ${name}`);
  if (!existsSync(path.join(ROOT, file))) throw new Error(`${LIST} maps ${name} to ${file}, which does not exist`);
  return path.join(ROOT, file);
}

/** Whether a file is TypeScript code, and neither JavaScript nor a declaration file. */
export const isSource = (file: string): boolean => /(?<!\.d)\.ts$/.test(file);

const toBuilt = (file: string) => `./dist/${file.replace(/\.ts$/, '.js')}`;

/** Returns the name of the file in platform/library/entries that leads to a subpath, if there is one. */
function entryOf(subpath: string): string | undefined {
  const entry = subpath === '.' ? 'index' : subpath.slice('./'.length).replaceAll('/', '-');
  return existsSync(path.join(ROOT, `platform/library/entries/${entry}.js`)) ? entry : undefined;
}

function toTarget(subpath: string, file: string): string | Record<string, string> {
  if (!isSource(file)) return file.endsWith('.d.ts') ? { types: `./${file}` } : `./${file}`;
  const entry = entryOf(subpath);
  const code = entry ? `./platform/library/entries/${entry}.js` : toBuilt(file);
  return subpath === './client'
    ? { types: TYPES, node: code, default: './platform/library/generated/client.js' }
    : { types: TYPES, default: code };
}

function toImports(toValue: (file: string, entry: string) => string): Record<string, string> {
  return Object.fromEntries(
    modulesOf('tradewind').flatMap(([subpath, file]) => {
      const entry = entryOf(subpath);
      return entry ? [[`#${entry}`, toValue(file, entry)]] : [];
    }),
  );
}

/** Returns the fields of the root's package.json that lead to the public modules in an installed package. */
export function toPackageFields(): Record<'exports' | 'imports', object> {
  const targets = modulesOf('tradewind').map(([subpath, file]) => [subpath, toTarget(subpath, file)] as const);
  return {
    exports: { ...Object.fromEntries(targets), './package.json': './package.json' },
    imports: toImports(toBuilt),
  };
}

/** Returns the `imports` by which the entries lead to the sources, in a clone and in an image. */
export function toSourceImports(): Record<string, string> {
  return toImports((file, entry) =>
    entry === 'index' ? './entries/source.js' : toWorkspaceImport(file).replace('@tradewind/library/', './'),
  );
}

/** Returns the compiler's `paths` for the repository's own code, from platform/library/generated. */
export function toCompilerPaths(): Record<string, string[]> {
  return Object.fromEntries(
    modulesOf('tradewind')
      .filter(([, file]) => isSource(file))
      .map(([subpath, file]) => [`tradewind${subpath.slice(1)}`, [`../../../${file}`]]),
  );
}
