import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseAllDocuments } from 'yaml';
import { oncePerRun } from '../../test/harness/once-per-run.ts';
import type { Manifest } from './manifest.ts';

const CHARTS = path.resolve(import.meta.dirname, '..');
/** The Kubernetes version that the charts are tested for, whatever helm's default is. */
export const KUBERNETES = ['--kube-version', '1.34.0'];
/** The sets of values files that are tested on top of the chart's own. The empty set is for kind. */
export const valuesFiles = [
  [],
  ['values-failures.yaml'],
  ['values-production.yaml'],
  ['values-traces.yaml', 'values-scaling.yaml'],
];

/** The values that install no service and no server. What holds for `valuesFiles` does not apply to them. */
export const ONE_DATABASE = 'values-one-database.yaml';

/**
 * Returns a chart's folder within a temporary copy of charts/, which all tests share and whose dependencies are built.
 */
export function chartFolder(name: 'platform' | 'service' | 'operator'): string {
  const copy = oncePerRun('charts', (folder) => {
    cpSync(CHARTS, folder, { recursive: true, filter: (source) => !/\/(test|charts\/[^/]+\/charts)$/.test(source) });
    execFileSync('helm', ['dependency', 'build', path.join(folder, 'platform')], { stdio: 'pipe' });
  });
  return path.join(copy, name);
}

/** Runs helm, and returns its output or its complaint. */
export function runHelm(
  command: 'template' | 'lint',
  files: string[] = [],
  ...more: string[]
): { ok: boolean; out: string; complaint: string } {
  const folder = chartFolder('platform');
  const values = files.flatMap((file) => ['--values', path.join(folder, file)]);
  // An installation has no Jobs of `helm test`.
  const args =
    command === 'template' ? ['tradewind', folder, '--namespace', 'tradewind', '--skip-tests'] : [folder, '--strict'];
  const { status, stdout, stderr } = spawnSync('helm', [command, ...args, ...KUBERNETES, ...values, ...more], {
    encoding: 'utf8',
    maxBuffer: 64_000_000,
  });
  return { ok: status === 0, out: stdout, complaint: stderr };
}

/**
 * Renders one chart alone, with its default values.
 * @throws Error with helm's complaint
 */
export function renderChart(name: 'platform' | 'service' | 'operator', ...more: string[]): string {
  return execFileSync('helm', ['template', name, chartFolder(name), ...KUBERNETES, ...more], {
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: 64_000_000,
  });
}

/** Arguments of helm for values of any shape, by their path. */
export function valueArguments(given: Record<string, unknown>): string[] {
  return Object.entries(given).flatMap(([name, value]) => ['--set-json', `${name}=${JSON.stringify(value)}`]);
}

/**
 * Renders everything that an installation with these values would make, as text.
 * @throws Error with helm's complaint
 */
export function renderText(files: string[] = [], ...more: string[]): string {
  return remember(['text', files, more], () => {
    const { ok, out, complaint } = runHelm('template', files, ...more);
    if (!ok) throw new Error(complaint);
    return out;
  });
}

/** Renders an installation as `renderText` does, and parses it into manifests. */
export function renderManifests(files: string[] = [], ...more: string[]): Manifest[] {
  const json = remember(['manifests', files, more], () => JSON.stringify(parseManifests(renderText(files, ...more))));
  return JSON.parse(json) as Manifest[];
}

/** Caches a rendered text for all test files: helm needs most of a second, and parsing its YAML a third of one. */
function remember(key: unknown, make: () => string): string {
  const folder = oncePerRun(JSON.stringify(key), (empty) => writeFileSync(path.join(empty, 'text'), make()));
  return readFileSync(path.join(folder, 'text'), 'utf8');
}

/** Parses YAML 1.1, as Kubernetes does: there, a mode such as 0440 is octal. */
export function parseManifests(out: string): Manifest[] {
  return parseAllDocuments(out, { version: '1.1' })
    .map((document) => document.toJS() as Manifest | null)
    .filter((manifest) => manifest !== null);
}
