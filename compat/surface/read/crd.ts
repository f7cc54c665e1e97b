import { parse } from 'yaml';
import { isObject, type JsonObject } from '@tradewind/evolution/json.ts';
import { withoutProse } from '@tradewind/evolution/schema/prose.ts';
import { objectsIn, type DirectedSchema, type Facts, type Part } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

interface Version {
  name: string;
  served: boolean;
  subresources?: JsonObject;
  additionalPrinterColumns?: { name: string; jsonPath: string }[];
  schema: { openAPIV3Schema: { properties: Record<string, JsonObject> } };
}

interface Definition {
  metadata: { name: string };
  spec: { scope: string; names: { kind: string; singular: string; shortNames?: string[] }; versions: Version[] };
}

/** Reads the custom resources of the charts. Users write a resource's `spec` and read its `status`. */
export function readCrds(tree: Tree): Part {
  const facts: Facts = {};
  const schemas: Record<string, DirectedSchema> = {};
  for (const file of tree.find('charts/*/crds/*')) {
    const { metadata, spec } = parse(tree.read(file)) as Definition;
    const { kind, singular, shortNames = [] } = spec.names;
    facts[kind] = { name: metadata.name, scope: spec.scope, aliases: [singular, ...shortNames] };
    for (const version of spec.versions) {
      const subject = `${kind} ${version.name}`;
      Object.assign(facts, describeVersion(subject, version));
      for (const [name, schema] of Object.entries(version.schema.openAPIV3Schema.properties))
        schemas[`${kind}.${version.name}.${name}`] = {
          direction: name === 'status' ? 'received' : 'sent',
          schema: withoutProse(schema),
        };
    }
  }
  return { facts, schemas };
}

function describeVersion(subject: string, version: Version): Facts {
  const facts: Facts = { [subject]: { served: version.served } };
  for (const [name, settings] of objectsIn(version.subresources)) facts[`${subject} subresource ${name}`] = settings;
  for (const { name, jsonPath } of version.additionalPrinterColumns ?? [])
    facts[`${subject} column ${name}`] = { jsonPath };
  return { ...facts, ...describeRules(`${subject} spec`, version.schema.openAPIV3Schema.properties.spec ?? {}) };
}

/** Records a CRD's CEL rules, since a new rule on an existing part may refuse a resource that the release accepted. */
function describeRules(subject: string, schema: JsonObject): Facts {
  const rules = schema['x-kubernetes-validations'];
  const own = (Array.isArray(rules) ? rules : []).filter(isObject).map(({ rule }) => String(rule));
  const parts = [...objectsIn(schema.properties), ...objectsIn({ items: schema.items })];
  const below = parts.map(([name, part]) => describeRules(`${subject}.${name}`, part));
  return Object.assign(schema.type === 'object' ? { [subject]: { rules: own } } : {}, ...below) as Facts;
}
