import path from 'node:path';
import { buildSync } from 'esbuild';
import { SEMI_SPACE } from '../../embedded/measured-program.ts';

/** Builds a peer's program, since Node's stripping of types would cost it memory, and ours runs built code. @returns its command */
export function buildProgram(file: string, name: string): [string, ...string[]] {
  const outfile = path.join(import.meta.dirname, `../../node_modules/.cache/peers/${name}.mjs`);
  buildSync({ entryPoints: [file], outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  return [process.execPath, SEMI_SPACE, outfile];
}

/** Builds a peer of the hotel. @returns its command */
export function buildPeer(name: 'dbos' | 'restate'): [string, ...string[]] {
  return buildProgram(path.join(import.meta.dirname, `${name}.ts`), `hotel-on-${name}`);
}

/** Returns the command of the hotel on DBOS. Each process has an executor id of its own, as DBOS asks of several that share a database. */
export function buildDbos(): [string, ...string[]] {
  return ['sh', '-c', 'DBOS__VMID=$PORT exec "$@"', 'sh', ...buildPeer('dbos')];
}
