import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { OWN_IMPORT, resolveImport, ROOT } from './emitter.ts';

const LIST = 'platform/library/public-modules.txt';
/** The modules whose names are not their paths. */
const ENTRIES = new Map([
  ['tradewind', 'platform/library/index.ts'],
  ['tradewind/testing', 'platform/library/testing.ts'],
  ['tradewind/client', 'platform/library/client.ts'],
  ['tradewind/cli', 'platform/cli/index.ts'],
  ['tradewind/shop', 'services/shop/index.ts'],
  ['tradewind/shop/commands', 'services/shop/commands.ts'],
]);
/** The files that join the shop with the platform, or test it. They are not what a user writes. */
const NO_PART = [
  'services/{shop,importer,gateway}/**',
  'services/*/{main.ts,migrate/**}',
  '**/{*.test.ts,*.conformance.ts,conformance/**,node_modules/**}',
];

/** An import of a module of packages/ by a file of the shop. */
interface ShopImport {
  importer: string;
  module: string;
}

const read = (file: string) => readFileSync(path.join(ROOT, file), 'utf8');

export function readPublicModules(): string[] {
  return read(LIST).match(/^[^#\s]+/gm) ?? [];
}

export function readShopImports(): ShopImport[] {
  return globSync('services/**/*.ts', { cwd: ROOT, exclude: NO_PART }).flatMap((importer) =>
    (read(importer).match(OWN_IMPORT) ?? [])
      .map((specifier) => resolveImport(specifier, path.join(ROOT, importer)))
      .filter((file) => file.startsWith(path.join(ROOT, 'packages')))
      .map((file) => ({ importer, module: toModuleName(file) })),
  );
}

/** Returns a line for each listed module that is gone, and for each import of the shop that a user could not write. */
export function findListFaults(listed: string[], imports: ShopImport[]): string[] {
  return [
    ...listed.filter((name) => !existsSync(toFile(name))).map((name) => `${LIST} names ${name}, which does not exist`),
    ...imports
      .filter(({ module }) => !listed.includes(module))
      .map(({ importer, module }) => `${importer} imports ${module}, which is not in ${LIST}`),
  ];
}

/** Returns the name by which a user imports a source file. */
export function toModuleName(file: string): string {
  const relative = path.relative(ROOT, file);
  const [entry] = [...ENTRIES].find(([, each]) => each === relative) ?? [];
  return entry ?? `tradewind/${relative.replace(/^packages\//, '')}`;
}

export function toFile(moduleName: string): string {
  const relative = moduleName.replace(/^tradewind\//, '').replace(/^(?!platform\/|services\/)/, 'packages/');
  return path.join(ROOT, ENTRIES.get(moduleName) ?? relative);
}
