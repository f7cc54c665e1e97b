import { Ajv } from 'ajv';
import addFormats from 'ajv-formats';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { parse, parseAllDocuments } from 'yaml';

// Checks what the chart renders for CloudNativePG against the CRDs in its makers' Go modules. It needs go and helm.

// The package cache lacks the plugin's 0.16.0, which Tradewind installs. Only the schemas are read here, and no operator runs.
const OPERATOR = 'github.com/cloudnative-pg/cloudnative-pg@v1.31.0';
const PLUGIN = 'github.com/cloudnative-pg/plugin-barman-cloud@v0.15.0';
const KINDS = {
  Cluster: OPERATOR,
  Database: OPERATOR,
  DatabaseRole: OPERATOR,
  ScheduledBackup: OPERATOR,
  ObjectStore: PLUGIN,
};
const VALUES = [
  'global.postgres.ownClusters={orders},global.nodeSelector.pool=data,global.priorityClassName=high,postgres.backups.bucket=s3://b,postgres.backups.endpoint=http://s3:9000,postgres.backups.secret=s,postgres.backups.keys.bucket=gs://k',
  'runAs.oneDatabase=true,postgres.storage.className=fast,postgres.backups.bucket=https://a.example.org/b,postgres.backups.keys.bucket=s3://k,postgres.backups.generations.database=2',
];

const cwd = mkdtempSync(`${tmpdir()}/tradewind-schemas-`);
process.once('exit', () => rmSync(cwd, { recursive: true }));
const run = (program, ...args) => execFileSync(program, args, { cwd, encoding: 'utf8', maxBuffer: 64_000_000 });
const ajv = addFormats(new Ajv({ allErrors: true, strict: false }));

/** kubectl refuses unknown fields, so each object with known fields is closed. */
const closeObjects = (_, value) =>
  value?.type === 'object' && value.properties ? { ...value, additionalProperties: false } : value;

/** Returns the schema violations of a resource, one line each. */
function faults(resource) {
  const { kind, apiVersion, metadata } = resource;
  if (!ajv.getSchema(kind)) {
    const { Dir } = JSON.parse(run('go', 'mod', 'download', '-json', KINDS[kind]));
    const file = `${Dir}/config/crd/bases/${apiVersion.split('/')[0]}_${kind.toLowerCase()}s.yaml`;
    ajv.addSchema(parse(readFileSync(file, 'utf8'), closeObjects).spec.versions[0].schema.openAPIV3Schema, kind);
  }
  return ajv.validate(kind, resource)
    ? []
    : ajv.errors.map(
        ({ instancePath, message, params }) =>
          `${kind} ${metadata.name}${instancePath} ${message} ${JSON.stringify(params)}`,
      );
}

cpSync('charts', cwd, { recursive: true });
run('helm', 'dependency', 'build', '--skip-refresh', 'platform');
const template = [
  ...[
    'template',
    'platform',
    '--kube-version=1.34.0',
    '--show-only=templates/system.yaml',
    '--set=global.postgres.cloudNativePG=true',
  ],
  '--values=platform/values-production.yaml',
];
const resources = VALUES.flatMap((values) => parseAllDocuments(run('helm', ...template, '--set', values)))
  .map((document) => document.toJS())
  .filter(({ apiVersion }) => apiVersion.includes('.cnpg.io/'));

// Self-test: a schema that accepts a deliberate typo would also miss mistakes in the rendering.
for (const kind of Object.keys(KINDS)) {
  const typo = structuredClone(resources.find((each) => each.kind === kind));
  typo.spec.numbers = 1;
  if (!faults(typo).some((line) => line.includes('numbers')))
    throw new Error(`the schema of ${kind} does not see a typo`);
}

const found = resources.flatMap(faults);
for (const line of found) console.error(line);
process.exitCode = found.length ? 1 : 0;
