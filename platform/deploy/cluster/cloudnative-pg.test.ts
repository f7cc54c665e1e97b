import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { useProjectFolder } from '../conformance/sample-project.ts';
import { readOwnValues } from '../rollout/own-values.ts';
import { TOOLKIT } from '../toolkit.ts';
import { installCloudNativePG, requireCloudNativePG } from './cloudnative-pg.ts';

const folder = useProjectFolder();
const cluster = { context: 'kind-sample', kind: 'sample', namespace: 'hotel' };
const ON = 'global: { postgres: { cloudNativePG: true } }';
const WITH_BUCKET = `${ON}\npostgres: { backups: { bucket: "s3://b" } }`;

function valuesOf(text: string) {
  folder.write('values.yaml', text);
  return readOwnValues([folder.at('values.yaml')]);
}

test.each([
  ['databaseroles', ON, /has no CloudNativePG 1.31.*cluster up --cloudnative-pg/],
  ['databaseroles', 'global: { postgres: { cloudNativePG: true, host: mine } }', /^accepted$/],
  ['objectstores', ON, /^accepted$/],
  ['objectstores', WITH_BUCKET, /has no Barman Cloud plugin/],
])('a cluster without %s, and %j', async (kind, values, said) => {
  folder.standIn(
    'kubectl',
    `case "$*" in *${kind}*) echo "error: the server doesn't have a resource type" >&2; exit 1 ;; esac`,
  );
  const checked = requireCloudNativePG(cluster, valuesOf(values), () => undefined);
  expect(await checked.then(() => 'accepted', String)).toMatch(said);
});

/** Checks a cluster in which the shell command `answer` lists the operator's images. @returns the refusal, or what was said */
function checkOperator(answer: string, { namespace = 'cnpg-system', values = ON } = {}): Promise<string> {
  folder.standIn('kubectl', `case "$*" in *"--namespace ${namespace} get deployments"*) ${answer} ;; esac`);
  const lines: string[] = [];
  const checked = requireCloudNativePG(cluster, valuesOf(values), (line) => lines.push(line));
  return checked.then(() => lines.join('\n'), String);
}

test.each([
  ['ghcr.io/cloudnative-pg/cloudnative-pg:1.30.2', /has CloudNativePG 1.30.2, .* upgrade it to 1.31.0/],
  ['mirror.example:5000/cloudnative-pg:1.30.0-ubi9@sha256:0a1b', /has CloudNativePG 1.30.0, /],
  ['ghcr.io/cloudnative-pg/cloudnative-pg:1.30.10', /has CloudNativePG 1.30.10, /],
  ['ghcr.io/cloudnative-pg/cloudnative-pg:1.31.0', /^$/],
  ['ghcr.io/cloudnative-pg/cloudnative-pg:1.100.0', /^$/],
  ['ghcr.io/cloudnative-pg/cloudnative-pg@sha256:0a1b', /cannot be read. Check that it is at least 1.31.0/],
])('an operator with the image %s', async (image, said) => {
  expect(await checkOperator(`echo ${image}`)).toMatch(said);
});

test('the operator is looked for in the namespace that the values name', async () => {
  const values = `${ON}\npostgres: { cloudNativePG: { operatorNamespace: databases } }`;
  const said = await checkOperator('echo cloudnative-pg:1.30.2', { namespace: 'databases', values });
  expect(said).toContain('has CloudNativePG 1.30.2');
});

test("a user without rights in the operator's namespace is told to check its version", async () => {
  expect(await checkOperator('echo Forbidden >&2; exit 1')).toMatch(/^The version .* cannot be read/);
});

test('`cluster up` and the manual install the same operator, which a deployment accepts', async () => {
  const versionsIn = (file: string) => readFileSync(file, 'utf8').match(/(?<=cnpg-)[\d.]+(?=\.yaml)/g) ?? [];
  folder.standIn('kubectl', `echo "$@" >>'${folder.at('calls')}'`);
  await installCloudNativePG(cluster, {}, () => undefined);
  const installed = versionsIn(folder.at('calls'));
  expect(installed).toHaveLength(1);
  expect(versionsIn(path.join(TOOLKIT, 'docs/operate/postgresql.md'))).toEqual(installed);
  expect(await checkOperator(`echo cloudnative-pg:${installed.join()}`)).toBe('');
});
