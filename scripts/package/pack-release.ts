import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { toPublished, toPublishedWorkspace, type Manifest } from './manifests.ts';
import { writeRuntime } from './runtime.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

const readManifest = (folder: string) =>
  JSON.parse(readFileSync(path.join(folder, 'package.json'), 'utf8')) as Manifest;

function rewriteManifest(folder: string, change: (manifest: Manifest) => Manifest): void {
  writeFileSync(path.join(folder, 'package.json'), `${JSON.stringify(change(readManifest(folder)), null, 2)}\n`);
}

/** Packs the clone as `npm pack` does, and unpacks that into the folder `package` of `staging`. */
function unpackClone(staging: string): void {
  const flags = ['--silent', '--ignore-scripts=false', '--dry-run=false', '--pack-destination', staging];
  const tarball = execFileSync('npm', ['pack', ...flags], { cwd: ROOT, encoding: 'utf8' }).trim();
  execFileSync('tar', ['-xzf', tarball], { cwd: staging });
}

/** Archives all files of a folder `package`. @returns the tarball's path */
function archive(folder: string, into: string): string {
  const { name, version } = readManifest(folder);
  const tarball = path.join(into, `${name}-${version}.tgz`);
  // As in npm's own tarballs, folders get no entries. Without the variable, macOS adds a file of attributes for each file.
  const cwd = path.dirname(folder);
  const input = execFileSync('find', ['package', '-type', 'f'], { cwd });
  execFileSync('tar', ['-czf', tarball, '-T', '-'], { cwd, input, env: { ...process.env, COPYFILE_DISABLE: '1' } });
  return tarball;
}

/**
 * Packs `tradewind` and `tradewind-runtime` as a registry gets them.
 * @param into an absolute path
 * @returns the paths of the tarballs
 */
export function packRelease(into: string): { full: string; runtime: string } {
  const staging = mkdtempSync(path.join(tmpdir(), 'tradewind-release-'));
  const [full, runtime] = [path.join(staging, 'package'), path.join(staging, 'runtime/package')];
  try {
    unpackClone(staging);
    rewriteManifest(full, toPublished);
    for (const file of globSync('{*/*,operator}/package.json', { cwd: full }))
      rewriteManifest(path.join(full, path.dirname(file)), toPublishedWorkspace);
    writeRuntime(full, runtime);
    mkdirSync(into, { recursive: true });
    return { full: archive(full, into), runtime: archive(runtime, into) };
  } finally {
    rmSync(staging, { recursive: true });
  }
}
