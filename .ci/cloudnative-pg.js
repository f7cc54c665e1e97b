import Ajv from 'ajv';
import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';

/** Checks k8s/cloudnative-pg against the schemas of CloudNativePG's kinds: `node .ci/cloudnative-pg.js FOLDER`. */
const [folder = ''] = process.argv.slice(2);
const ajv = new Ajv({ allErrors: true, format: false });

/** kubectl refuses unknown fields, so each object with known fields is closed. */
const closeObjects = (_, value) =>
  value?.type === 'object' && value.properties ? { ...value, additionalProperties: false } : value;

/** Returns the schema violations of a resource, one line each. */
function faults(resource) {
  const { kind, apiVersion, metadata } = resource;
  const schema = readFileSync(`${folder}/${kind.toLowerCase()}-${apiVersion.split('/')[1]}.json`, 'utf8');
  const check = ajv.compile(JSON.parse(schema, closeObjects));
  return check(resource)
    ? []
    : check.errors.map(
        ({ dataPath, message, params }) => `${kind} ${metadata.name}${dataPath} ${message} ${JSON.stringify(params)}`,
      );
}

const resources = ['cluster', 'databases']
  .flatMap((name) => parseAllDocuments(readFileSync(`k8s/cloudnative-pg/${name}.yaml`, 'utf8')))
  .map((document) => document.toJS());

// Self-test: a schema that accepts a deliberate typo would also miss mistakes in the real files.
const typo = structuredClone(resources[0]);
typo.spec.postgresql.synchronous.numbers = 1;
if (!faults(typo).some((line) => line.includes('numbers'))) throw new Error('the schema does not see a typo');

const found = resources.flatMap(faults);
for (const line of found) console.error(line);
process.exitCode = found.length ? 1 : 0;
