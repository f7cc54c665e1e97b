import { existsSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { isObject, type Json, type JsonObject } from '@tradewind/evolution/json.ts';
import { withoutProse } from '@tradewind/evolution/schema/prose.ts';
import type { DirectedSchema, Facts, Part } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

/** Reads each chart's schema, and each value of its values.yaml with its default. */
export function readCharts(tree: Tree): Part {
  const facts: Facts = {};
  const schemas: Record<string, DirectedSchema> = {};
  for (const folder of tree.find('charts/*/Chart.yaml').map((file) => path.dirname(file))) {
    const chart = path.basename(folder);
    // A library chart has no values.
    const values = (parse(tree.read(`${folder}/values.yaml`), { merge: true }) ?? {}) as JsonObject;
    facts[chart] = {};
    for (const [name, value] of Object.entries(values)) Object.assign(facts, describeValue(`${chart} ${name}`, value));
    markOverrides(facts, chart, parse(tree.read(`${folder}/Chart.yaml`)) as ChartFile);
    for (const file of tree.find(`${folder}/values-*.yaml`)) facts[`${chart} file ${path.basename(file)}`] = {};
    if (existsSync(tree.path(folder, 'values.schema.json'))) {
      const schema = withoutProse(JSON.parse(tree.read(`${folder}/values.schema.json`)) as JsonObject);
      schemas[chart] = { direction: 'sent', schema: withoutRequiredDefaults(schema, values) };
    }
  }
  return { facts, schemas };
}

interface ChartFile {
  dependencies?: { name: string; alias?: string }[];
}

/**
 * Marks the values that a chart sets for its dependencies. A new such value is not a harmless addition, since it
 * replaces the dependency's default.
 */
function markOverrides(facts: Facts, chart: string, { dependencies = [] }: ChartFile): void {
  for (const { name, alias = name } of dependencies) {
    const within = `${chart} ${alias}`;
    for (const [subject, fact] of Object.entries(facts))
      if (subject.startsWith(`${within}.`) && 'default' in fact)
        fact.overrides = { value: `${name} ${subject.slice(within.length + 1)}`, within };
  }
}

function describeValue(subject: string, value: Json | undefined): Facts {
  if (!isObject(value)) return { [subject]: { default: value } };
  const members = Object.entries(value).map(([name, member]) => describeValue(`${subject}.${name}`, member));
  return Object.assign({ [subject]: {} }, ...members) as Facts;
}

/**
 * Drops `required` for values that have a default, since Helm validates a user's values after adding the chart's own.
 */
function withoutRequiredDefaults(schema: JsonObject, defaults: Json | undefined): JsonObject {
  const { properties, required } = schema;
  if (!isObject(defaults) || !isObject(properties)) return schema;
  const members = Object.entries(properties).map(([name, member]) => [
    name,
    isObject(member) ? withoutRequiredDefaults(member, defaults[name]) : member,
  ]);
  return {
    ...schema,
    properties: Object.fromEntries(members) as JsonObject,
    required: Array.isArray(required) ? required.filter((name) => !(String(name) in defaults)) : undefined,
  };
}
