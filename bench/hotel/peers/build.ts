import path from 'node:path';
import { buildSync } from 'esbuild';
import { SEMI_SPACE } from '../../embedded/measured-program.ts';

/** Builds a peer, since Node's stripping of types would cost it memory, and ours runs built code. @returns its command */
export function buildPeer(name: 'dbos' | 'restate'): [string, ...string[]] {
  const cwd = import.meta.dirname;
  const outfile = path.join(cwd, `../../node_modules/.cache/hotel/${name}.mjs`);
  const entryPoints = [path.join(cwd, `${name}.ts`)];
  buildSync({ entryPoints, outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  return [process.execPath, SEMI_SPACE, outfile];
}

/** Returns the command of the hotel on DBOS. Each process has an executor id of its own, as DBOS asks of several that share a database. */
export function buildDbos(): [string, ...string[]] {
  return ['sh', '-c', 'DBOS__VMID=$PORT exec "$@"', 'sh', ...buildPeer('dbos')];
}
