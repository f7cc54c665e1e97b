import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import path from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { renderResultsPage } from './results-page.ts';
import type { FaultResults, FaultRow } from './row.ts';

const FOLDER = path.join(import.meta.dirname, '../results');
export const PAGE = path.join(import.meta.dirname, '../../docs/evidence/e2e.md');

/** Saves the results of a file, and writes docs/evidence/e2e.md. */
export function saveResult(name: string, load: number, rows: FaultRow[]): void {
  mkdirSync(FOLDER, { recursive: true });
  const result: FaultResults = { name, machine: machine(), at: today(), load, rows };
  writeFileSync(path.join(FOLDER, `${name}.json`), `${JSON.stringify(result, null, 2)}\n`);
  writeFileSync(PAGE, renderResultsPage(readResults()));
}

/**
 * Saves one row of a result that several files share. It replaces the row of the same fault. The other rows keep their
 * dates, and are dropped if they are of another load, release, machine or version of Node.js.
 */
export function saveRow(name: string, load: number, row: FaultRow): void {
  const saved = readResults().find((each) => each.name === name && each.load === load && each.machine === machine());
  const before = saved?.rows.map((each) => (saved.at === today() ? each : { at: saved.at, ...each })) ?? [];
  const at = before.findIndex(({ victim, how }) => victim === row.victim && how === row.how);
  saveResult(name, load, at < 0 ? [...before, row] : before.with(at, row));
}

/** Reads all saved results. */
export function readResults(): FaultResults[] {
  return !existsSync(FOLDER)
    ? []
    : readdirSync(FOLDER)
        .filter((file) => file.endsWith('.json'))
        .sort()
        .map((file) => JSON.parse(readFileSync(path.join(FOLDER, file), 'utf8')) as FaultResults);
}

/** Names the release and the machine that it runs on, for a table's caption. */
export function machine(): string {
  const processors = cpus();
  return `Tradewind ${manifest.version} on ${processors.length} × ${processors[0]?.model ?? 'unknown'}, ${Math.round(totalmem() / 1e9)} GB, ${process.platform} ${process.arch}, Node ${process.versions.node}`;
}

export function today(): string {
  return new Date().toISOString().slice(0, 10);
}
