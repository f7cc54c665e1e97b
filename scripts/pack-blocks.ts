import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createEmitter, emit, OWN_IMPORT, resolveImport, ROOT } from './emitter.ts';
import { fileOf, modulesOf, publicModules } from './public-modules.ts';

// Packs the packages that are of use elsewhere into the folder that the argument names. They are compiled, since Node.js
// strips no types beneath node_modules.
const names = [...publicModules.keys()].filter((name) => name.startsWith('@tradewind/'));
const blocks = [...new Set(names.map((name) => name.split('/')[1] ?? ''))];

const staging = mkdtempSync(path.join(tmpdir(), 'tradewind-packing-'));
const read = (...parts: string[]) => readFileSync(path.resolve(ROOT, ...parts), 'utf8');

function write(file: string, text: string): void {
  const target = path.join(staging, file);
  mkdirSync(path.dirname(target), { recursive: true });
  writeFileSync(target, text);
}

/** Returns the path of a packed file, which begins with the folder of its package. */
function placeOf(source: string): string {
  const [group, block = '', ...rest] = path.relative(ROOT, path.resolve(ROOT, source)).split('/');
  if (group !== 'packages' || !blocks.includes(block)) throw new Error(`${source} is in none of the packed packages`);
  return path.join(block, 'dist', ...rest).replace(/\.ts$/, '.js');
}

/**
 * Compiles the sources, and all that they import. The packages import each other by relative paths, since `exports`
 * has only the public modules. They are installed together, and so lie side by side in node_modules/@tradewind.
 */
function compile(roots: string[]): void {
  const program = createEmitter(roots);
  const sources = new Set(roots);
  for (const source of sources) {
    const place = placeOf(source);
    const relink = (text: string) =>
      text.replaceAll(OWN_IMPORT, (specifier) => {
        const imported = resolveImport(specifier, source);
        sources.add(imported);
        return path.relative(path.dirname(place), placeOf(imported)).replace(/^(?!\.\.\/)/, './');
      });
    write(place, relink(emit(program, source, 'code')));
    write(place.replace(/\.js$/, '.d.ts'), relink(emit(program, source, 'declaration')));
  }
}

function writeManifest(block: string): void {
  const source = JSON.parse(read('packages', block, 'package.json')) as Record<string, unknown>;
  const { name, version, license, type, dependencies } = source;
  const targets = modulesOf(`@tradewind/${block}`).map(
    ([subpath, file]) => [subpath, `./${path.relative(block, placeOf(file))}`] as const,
  );
  const manifest = { name, version, private: true, license, type, exports: Object.fromEntries(targets), dependencies };
  write(`${block}/package.json`, `${JSON.stringify(manifest, null, 2)}\n`);
  write(`${block}/README.md`, read('packages', block, 'README.md'));
  write(`${block}/LICENSE`, read('LICENSE'));
}

try {
  const destination = path.resolve(process.argv[2] ?? '.');
  compile(names.map(fileOf));
  const migrations = `packages/{${blocks.join()}}/**/migrations/*.sql`;
  for (const file of globSync(migrations, { cwd: ROOT, exclude: ['**/{dist,node_modules}'] }))
    write(placeOf(file), read(file));
  blocks.forEach(writeManifest);
  mkdirSync(destination, { recursive: true });
  execFileSync('npm', ['pack', '--silent', '--pack-destination', destination, ...blocks.map((block) => `./${block}`)], {
    cwd: staging,
    stdio: 'inherit',
  });
} finally {
  rmSync(staging, { recursive: true });
}
