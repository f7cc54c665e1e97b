import path from 'node:path';
import { isObject, type Json, type JsonObject } from '@tradewind/evolution/json.ts';
import { withoutProse } from '@tradewind/evolution/schema/prose.ts';
import { objectsIn, type Facts, type Part } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

/**
 * Reads the message schemas. They must stay compatible both ways: programs read today's, and today's services read
 * older ones.
 */
export function readMessages(tree: Tree): Part {
  const schemas = tree.find('docs/schemas/*.json').map((file) => {
    const schema = withoutProse(JSON.parse(tree.read(file)) as JsonObject);
    return [path.basename(file, '.json'), { direction: 'both', schema }] as const;
  });
  return { schemas: Object.fromEntries(schemas) };
}

export function readAsyncApi(tree: Tree): Part {
  return { facts: describeAsyncApi(JSON.parse(tree.read('docs/asyncapi.json')) as JsonObject) };
}

/**
 * Records which message travels on which channel, and who sends or receives it. The payloads are recorded separately,
 * by `readMessages`.
 */
function describeAsyncApi(document: JsonObject): Facts {
  const facts: Facts = {};
  for (const [name, { address, bindings, messages }] of objectsIn(document.channels)) {
    facts[`channel ${name}`] = { address, ...flatten(bindings) };
    for (const [message] of objectsIn(messages)) facts[`channel ${name} carries ${message}`] = {};
  }
  for (const [name, { action, channel, messages, bindings }] of objectsIn(document.operations)) {
    facts[`operation ${name}`] = { action, channel: targetOf(channel), ...flatten(bindings) };
    for (const message of Array.isArray(messages) ? messages : [])
      facts[`operation ${name} has ${targetOf(message)}`] = {};
  }
  const { messages } = isObject(document.components) ? document.components : {};
  for (const [name, message] of objectsIn(messages))
    facts[`message ${name}`] = { type: message.name, contentType: message.contentType ?? document.defaultContentType };
  return facts;
}

function targetOf(reference: Json | undefined): string {
  return path.posix.basename(String(isObject(reference) && reference.$ref));
}

/** Flattens bindings to one setting for each path, so that further ones count as additions. */
function flatten(bindings: Json | undefined, prefix = ''): JsonObject {
  const settings = Object.entries(isObject(bindings) ? withoutProse(bindings) : {})
    .filter(([name]) => name !== 'bindingVersion')
    .flatMap(([name, value]): [string, Json | undefined][] =>
      isObject(value) ? Object.entries(flatten(value, `${prefix}${name}.`)) : [[prefix + name, value]],
    );
  return Object.fromEntries(settings);
}
