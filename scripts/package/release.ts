import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { packRelease } from './pack-release.ts';

// `make release`: packs both packages into the folder that the argument names, and checks them. It publishes nothing.
const TOOLS = path.join(import.meta.dirname, 'tools/node_modules/.bin');

const ATTW_FLAGS = [
  // The package has only ES modules, which each Node.js that it runs on can also require.
  ['--profile', 'esm-only'],
  // The checker looks for a file where types.d.ts imports a module that it declares itself. `make test-packages` has the
  // compiler check that file.
  ['--ignore-rules', 'internal-resolution-error'],
  // Jest loads its preset by itself, so that needs no types.
  ['--exclude-entrypoints', 'jest-preset'],
].flat();

function check(tool: string, ...args: string[]): void {
  const { status } = spawnSync(process.execPath, [path.join(TOOLS, tool), ...args], { stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}

const tarballs = Object.values(packRelease(path.resolve(process.argv[2] ?? '.')));
for (const tarball of tarballs) {
  check('publint', 'run', tarball, '--strict');
  check('attw', tarball, '--format', 'ascii', ...ATTW_FLAGS);
}
console.log(`${process.exitCode ? 'These do not pass' : 'Packed and checked'}:\n${tarballs.join('\n')}`);
