import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import Ajv from 'ajv-draft-04';
import addFormats from 'ajv-formats';
import { parse } from 'yaml';

interface Definition {
  spec: { group: string; names: { kind: string }; versions: [{ name: string; schema: { openAPIV3Schema: object } }] };
}

const root = path.resolve(import.meta.dirname, '../..');
const read = (file: string) => readFileSync(path.join(root, file), 'utf8');
const examples = globSync('k8s/examples/*.yaml', { cwd: root });

/** Closes each object schema that has known fields, since kubectl refuses unknown ones. */
const closeObjects = (_: string, value: unknown) =>
  value instanceof Object && 'properties' in value ? { ...value, additionalProperties: false } : value;
const { spec: crd } = JSON.parse(read('charts/operator/crds/resilientservices.json'), closeObjects) as Definition;
const [version] = crd.versions;
// Kubernetes writes its schemas in the fourth draft of JSON Schema.
const ajv = addFormats.default(new Ajv.default({ validateSchema: false, strict: false }));
const validate = ajv.compile({
  ...version.schema.openAPIV3Schema,
  additionalProperties: true,
});

// The CRD's CEL rules need an API server: e2e/kind/admitted.test.ts applies the same files.
test.each(examples)('%s is valid by the schema of the CRD', (file) => {
  const example: unknown = parse(read(file));
  expect(example).toMatchObject({ apiVersion: `${crd.group}/${version.name}`, kind: crd.names.kind });
  expect(validate(example) || validate.errors).toBe(true);
});

test.each([
  ['maxReplicas', 'maxReplica'],
  ['targetDelay: 10s', 'targetDelay: soon'],
])('an example with %s as %s is invalid', (right, wrong) => {
  expect(validate(parse(read('k8s/examples/scaling.yaml').replace(right, wrong)))).toBe(false);
});

test.each(examples)("the operator's guide links to %s", (file) => {
  expect(read('docs/operate/operator.md')).toContain(`(../../${file})`);
});
