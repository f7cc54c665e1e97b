import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { formatJson } from '@tradewind/evolution/json.ts';
import { kinds, type Part, type Surface } from './surface.ts';

const RECORDED = path.join(import.meta.dirname, '../recorded');

/**
 * Reads a release's recorded surface.
 * @throws Error if it has none
 */
export function readRecorded(version: string): Surface {
  const folder = path.join(RECORDED, version);
  if (!existsSync(folder)) throw new Error(`Release ${version} is listed but not recorded: run \`make compat-add\`.`);
  return Object.fromEntries(
    kinds.flatMap((kind) => {
      const file = path.join(folder, `${kind}.json`);
      return existsSync(file) ? [[kind, JSON.parse(readFileSync(file, 'utf8')) as Part]] : [];
    }),
  );
}

/** Replaces what is recorded of a release. */
export function writeRecorded(version: string, surface: Surface): void {
  const folder = path.join(RECORDED, version);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const [kind, part] of Object.entries(surface))
    writeFileSync(path.join(folder, `${kind}.json`), `${formatJson(part)}\n`);
}
