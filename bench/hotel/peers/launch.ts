import path from 'node:path';
import { Launched } from '@tradewind/host/launch.ts';
import { buildSync } from 'esbuild';
import { SEMI_SPACE } from '../../embedded/measured-program.ts';

/** Starts a process of a peer. It runs built code as ours does, since Node's stripping of types would cost it memory. */
export function launchPeer(name: 'dbos' | 'restate', env: Record<string, string>): Launched {
  const cwd = import.meta.dirname;
  const outfile = path.join(cwd, `../../node_modules/.cache/hotel/${name}.mjs`);
  const entryPoints = [path.join(cwd, `${name}.ts`)];
  buildSync({ entryPoints, outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  return new Launched(process.execPath, [SEMI_SPACE, outfile], { cwd, env: { ...process.env, ...env } });
}
