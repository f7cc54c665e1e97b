import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createEmitter, emit, OWN_IMPORT, resolveImport, ROOT } from './emitter.ts';

/**
 * Packs the packages that are of use elsewhere into the folder that the argument names. They are compiled, since Node.js
 * strips no types beneath node_modules. services/shop/released/README.md says why `events` carries the code of `messages`.
 */
const BLOCKS = ['chassis', 'event-store', 'log', 'resilience', 'tasks'];
const RELEASED = 'services/shop/released';
const FOR_TESTS = ['**/*.test.ts', '**/*.conformance.ts', '**/conformance/**', '**/{dist,node_modules}'];

/** A file's package, and its path in that package's `dist`. */
interface PackedFile {
  block: string;
  file: string;
}

interface Manifest {
  version: string;
  license: string;
  dependencies: Record<string, string>;
}

const staging = mkdtempSync(path.join(tmpdir(), 'tradewind-packing-'));
const read = (...names: string[]) => readFileSync(path.resolve(ROOT, ...names), 'utf8');
const find = (pattern: string) =>
  globSync(pattern, { cwd: ROOT, exclude: FOR_TESTS }).map((file) => path.join(ROOT, file));

function write(block: string, file: string, text: string): void {
  const target = path.join(staging, block, file);
  mkdirSync(path.dirname(target), { recursive: true });
  writeFileSync(target, text);
}

/**
 * Returns a source file's package and path. A file of no packed package, such as the shop's contracts, goes into a
 * folder of `events`.
 */
function placeOf(source: string): PackedFile {
  const relative = path.relative(ROOT, source).replace(/\.ts$/, '.js');
  const isFacade = relative.startsWith(RELEASED);
  const [name = '', ...rest] = relative.split('/').slice(isFacade ? RELEASED.split('/').length : 1);
  return isFacade || BLOCKS.includes(name)
    ? { block: name, file: rest.join('/') }
    : { block: 'events', file: [name, ...rest].join('/') };
}

function toSpecifier(from: PackedFile, to: PackedFile): string {
  if (from.block === to.block) return `./${path.relative(path.dirname(from.file), to.file)}`.replace('./../', '../');
  if (from.block === 'events') throw new Error(`${from.file} is packed with events, and cannot import ${to.block}`);
  return `@tradewind/${to.block}/${to.file}`;
}

/** Compiles the sources, and all that they import. */
function compile(roots: string[]): void {
  const program = createEmitter(roots);
  const sources = new Set(roots);
  for (const source of sources) {
    const place = placeOf(source);
    const relink = (text: string) =>
      text.replaceAll(OWN_IMPORT, (specifier) => {
        const imported = resolveImport(specifier, source);
        sources.add(imported);
        return toSpecifier(place, placeOf(imported));
      });
    write(place.block, `dist/${place.file}`, relink(emit(program, source, 'code')));
    write(place.block, `dist/${place.file.replace(/\.js$/, '.d.ts')}`, relink(emit(program, source, 'declaration')));
  }
}

function writeManifest(block: string, readme: string, { version, license, dependencies }: Manifest): void {
  const packed = Object.entries(dependencies).map(([name, wanted]) => [name.replace('/messages', '/events'), wanted]);
  const manifest = {
    name: `@tradewind/${block}`,
    version,
    private: true,
    license,
    type: 'module',
    exports: { './*.js': './dist/*.js' },
    dependencies: Object.fromEntries(packed) as Manifest['dependencies'],
  };
  write(block, 'package.json', `${JSON.stringify(manifest, null, 2)}\n`);
  write(block, 'README.md', read(readme, 'README.md'));
  write(block, 'LICENSE', read('LICENSE'));
}

function stage(): void {
  const manifestOf = (name: string) => JSON.parse(read('packages', name, 'package.json')) as Manifest;
  const ofMessages = find('packages/messages/**/*.ts');
  compile([...find(`packages/{${BLOCKS.join()}}/**/*.ts`), ...ofMessages, ...find(`${RELEASED}/**/*.ts`)]);
  for (const migration of find(`packages/{${BLOCKS.join()}}/**/migrations/*.sql`)) {
    const { block, file } = placeOf(migration);
    write(block, `dist/${file}`, read(migration));
  }
  for (const { file } of ofMessages.map(placeOf))
    for (const ending of ['.js', '.d.ts'])
      write(
        'messages',
        file.replace(/^messages(.*)\.js$/, `dist$1${ending}`),
        `export * from '@tradewind/events/${file}';\n`,
      );

  for (const block of BLOCKS) writeManifest(block, `packages/${block}`, manifestOf(block));
  const messages = manifestOf('messages');
  writeManifest('events', `${RELEASED}/events`, messages);
  writeManifest('messages', 'packages/messages', {
    ...messages,
    dependencies: { '@tradewind/events': messages.version },
  });
}

try {
  const destination = path.resolve(process.argv[2] ?? '.');
  stage();
  mkdirSync(destination, { recursive: true });
  const folders = ['messages', 'events', ...BLOCKS].map((block) => `./${block}`);
  execFileSync('npm', ['pack', '--silent', '--pack-destination', destination, ...folders], {
    cwd: staging,
    stdio: 'inherit',
  });
} finally {
  rmSync(staging, { recursive: true });
}
