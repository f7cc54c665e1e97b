import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseAllDocuments, stringify } from 'yaml';

// Writes k8s/cloudnative-pg from the shop's chart. With --check, it only reports stale files.

interface Resource {
  kind: string;
  metadata: { name: string; labels?: Record<string, string> };
}

const ROOT = path.resolve(import.meta.dirname, '..');
const HEAD =
  '# `make docs` renders this file from charts/platform, for a PostgreSQL that is applied apart from the release: k8s/README.md.\n';
const FILES: Record<string, string> = {
  Cluster: 'cluster.yaml',
  DatabaseRole: 'cluster.yaml',
  Database: 'databases.yaml',
  NetworkPolicy: 'network-policy.yaml',
};

function render(): Resource[] {
  const cwd = mkdtempSync(path.join(tmpdir(), 'tradewind-charts-'));
  const helm = (...args: string[]) => execFileSync('helm', args, { cwd, encoding: 'utf8', maxBuffer: 64_000_000 });
  const values = ['--values=platform/values-production.yaml', '--set=global.postgres.cloudNativePG=true'];
  try {
    cpSync(path.join(ROOT, 'charts'), cwd, { recursive: true });
    helm('dependency', 'build', '--skip-refresh', 'platform');
    const text = helm(
      'template',
      'tradewind',
      'platform',
      '--kube-version=1.34.0',
      '--show-only=templates/system.yaml',
      ...values,
    );
    return parseAllDocuments(text).map((each) => each.toJS() as Resource);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function fileOf({ kind, metadata }: Resource): string | undefined {
  const cluster = metadata.labels?.['app.kubernetes.io/name'];
  if (cluster === 'personal-keys') return FILES[kind] && 'personal-keys/cluster.yaml';
  return cluster === 'database' ? FILES[kind] : undefined;
}

function update(file: string, resources: Resource[]): void {
  const documents = resources.map((each) =>
    stringify({ ...each, metadata: { name: each.metadata.name, namespace: 'tradewind' } }),
  );
  const text = HEAD + documents.join('---\n');
  if (text === readFileSync(path.join(ROOT, file), 'utf8')) return;
  if (!process.argv.includes('--check')) return writeFileSync(path.join(ROOT, file), text);
  console.error(`${file} is stale: run \`make docs\``);
  process.exitCode = 1;
}

if (spawnSync('helm', ['version']).error) console.error('helm is not on the PATH: k8s/cloudnative-pg is left as it is');
else
  for (const [file, resources] of Map.groupBy(render(), fileOf))
    if (file) update(`k8s/cloudnative-pg/${file}`, resources);
