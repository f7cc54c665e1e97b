import { expect, test } from '@jest/globals';
import { useProjectFolder } from '../conformance/sample-project.ts';
import { readOwnValues } from '../rollout/own-values.ts';
import { requireCloudNativePG } from './cloudnative-pg.ts';

const folder = useProjectFolder();
const ON = 'global: { postgres: { cloudNativePG: true } }';
const WITH_BUCKET = `${ON}\npostgres: { backups: { bucket: "s3://b" } }`;

function valuesOf(text: string) {
  folder.write('values.yaml', text);
  return readOwnValues([folder.at('values.yaml')]);
}

test.each([
  ['databaseroles', ON, /has no CloudNativePG 1.30.*cluster up --cloudnative-pg/],
  ['databaseroles', 'global: { postgres: { cloudNativePG: true, host: mine } }', /^accepted$/],
  ['objectstores', ON, /^accepted$/],
  ['objectstores', WITH_BUCKET, /has no Barman Cloud plugin/],
])('a cluster without %s, and %j', async (kind, values, said) => {
  folder.standIn(
    'kubectl',
    `case "$*" in *${kind}*) echo "error: the server doesn't have a resource type" >&2; exit 1 ;; esac`,
  );
  const checked = requireCloudNativePG(
    { context: 'kind-sample', kind: 'sample', namespace: 'hotel' },
    valuesOf(values),
  );
  expect(await checked.then(() => 'accepted', String)).toMatch(said);
});
