import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import type { JsonObject } from '@tradewind/evolution/json.ts';
import type { Finding } from './differ-findings.ts';

const OASDIFF = path.join(import.meta.dirname, '../../node_modules/.bin/oasdiff');

/** Finds all changes between two OpenAPI documents, as oasdiff finds them. */
export async function runOasdiff(before: JsonObject, after: JsonObject): Promise<Finding[]> {
  const cwd = await mkdtemp(path.join(tmpdir(), 'tradewind-oasdiff-'));
  try {
    await writeFile(path.join(cwd, 'before.json'), JSON.stringify(before));
    await writeFile(path.join(cwd, 'after.json'), JSON.stringify(after));
    const flags = ['--format=json', '--allow-external-refs=false', '--case-insensitive-headers'];
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [OASDIFF, 'changelog', 'before.json', 'after.json', ...flags],
      { cwd, maxBuffer: 64_000_000 },
    );
    return JSON.parse(stdout) as Finding[];
  } finally {
    await rm(cwd, { recursive: true });
  }
}
