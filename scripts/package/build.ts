import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { compileModule } from './compile-module.ts';

// Writes the package's JavaScript into dist/. It needs no installed package, since `npm pack` must work in a fresh clone.
const ROOT = path.resolve(import.meta.dirname, '../..');
const DIST = path.join(ROOT, 'dist');
const LOCATIONS = path.join(ROOT, 'platform/node/locations.js');
const UNBUNDLED = path.join(ROOT, 'platform/node/unbundled.js');
const PUBLIC_MODULES = JSON.parse(readFileSync(path.join(ROOT, 'platform/library/public-modules.json'), 'utf8')) as {
  tradewind: string;
} & Record<string, string>;
const ENTRY = path.join(ROOT, PUBLIC_MODULES.tradewind);
/** What Node.js never loads from an installed package. An image's build and the console's bundler read the sources. */
const NOT_RUN = [
  '**/{*.test.ts,*.conformance.ts,*.d.ts,conformance,node_modules,dist}',
  'platform/{bundle,deploy/new-project/template,deploy/pod}',
  'platform/kubernetes/{images,schemas}',
  'services/shop/{deploy,deploy.config.ts,tour,demo/crash}',
];

const find = (pattern: string) =>
  globSync(pattern, { cwd: ROOT, exclude: NOT_RUN }).map((file) => path.join(ROOT, file));
const workspaces = new Map(
  find('{packages,services,platform}/*/package.json').map((file) => [
    (JSON.parse(readFileSync(file, 'utf8')) as { name: string }).name,
    path.dirname(file),
  ]),
);

const toBuilt = (source: string) => path.join(DIST, path.relative(ROOT, source)).replace(/\.ts$/, '.js');

/** Returns the file that one of our own specifiers names. */
function findImported(specifier: string, importer: string): string | undefined {
  const listed = specifier.startsWith('tradewind') && PUBLIC_MODULES[specifier];
  if (listed) return path.join(ROOT, listed);
  const [scope, name, ...rest] = specifier.split('/');
  const folder = workspaces.get(`${scope}/${name}`);
  if (folder) return path.join(folder, ...rest);
  return specifier.startsWith('.') ? path.resolve(path.dirname(importer), specifier) : undefined;
}

function build(source: string): void {
  const built = toBuilt(source);
  const pathTo = (file: string) => path.relative(path.dirname(built), file).replace(/^(?!\.\.\/)/, './');
  const relink = (specifier: string) => {
    const imported = findImported(specifier, source);
    if (!imported || !existsSync(imported)) return specifier;
    return pathTo(imported.endsWith('.ts') ? toBuilt(imported) : imported);
  };
  const links = { relink, locations: pathTo(LOCATIONS), source: pathTo(source) };
  const { code, map } = compileModule(readFileSync(source, 'utf8'), links);
  mkdirSync(path.dirname(built), { recursive: true });
  writeFileSync(built, source === ENTRY ? `import '${pathTo(UNBUNDLED)}'; ${code}` : code);
  writeFileSync(`${built}.map`, map);
}

rmSync(DIST, { recursive: true, force: true });
find('{packages,services,platform}/**/*.ts').forEach(build);

// Node.js parses the nearest package.json for each import, and that of the root is large.
writeFileSync(path.join(DIST, 'packages/package.json'), '{ "type": "module" }\n');
