import { isObject, type Json, type JsonObject } from '@tradewind/evolution/json.ts';

/** The kinds of interfaces that a release guarantees. Each has a file in `compat/recorded/VERSION`. */
export const kinds = [
  'openapi',
  'asyncapi',
  'messages',
  'errors',
  'commands',
  'output',
  'variables',
  'metrics',
  'alerts',
  'make',
  'charts',
  'crd',
  'exports',
] as const;
export type Kind = (typeof kinds)[number];

/**
 * The recorded attributes of one flag, variable, metric or the like. An attribute that is not named here must stay as
 * it is.
 */
export interface Fact extends JsonObject {
  /** Set for an input that must be given: the subject that needs it, such as the command of a flag. */
  requiredBy?: string;
  /**
   * Set for a value that a chart sets for a dependency. `value` names the dependency's own value that is overridden,
   * and `within` the chart's key that holds all values for that dependency.
   */
  overrides?: { value: string; within: string };
  /** The values that an input accepts; absent if it accepts any. The list may grow. */
  choices?: string[];
  /** Defaults that were found in the source. They are compared only if today's source shows some too. */
  defaults?: string[];
  /** The JSON types that an output was seen with. The list may shrink. */
  types?: string[];
  /** The lists of an item, such as a metric's labels, which may grow but not shrink. */
  labels?: string[];
  buckets?: number[];
  exits?: number[];
  statuses?: number[];
  problems?: string[];
  aliases?: string[];
  meanings?: string[];
}

/** Facts by their subject, such as `orders place --watch`. */
export type Facts = Record<string, Fact>;

/** A JSON Schema with the direction of its values: users send them, receive them, or both. */
export interface DirectedSchema extends JsonObject {
  direction: 'sent' | 'received' | 'both';
  schema: JsonObject;
}

/** A release's recorded interfaces of one kind. */
export interface Part extends JsonObject {
  facts?: Facts;
  schemas?: Record<string, DirectedSchema>;
  /** OpenAPI documents by the service that serves them; `gateway` has the public one. */
  apis?: Record<string, JsonObject>;
}

export type Surface = Partial<Record<Kind, Part>>;

/** One way in which today's code is incompatible with a release. */
export interface Difference {
  what: string;
  how: string;
}

export interface Break extends Difference {
  release: string;
  kind: Kind;
}

/** Returns the members of an object that are objects themselves; none for any other value. */
export function objectsIn(value: Json | undefined): [string, JsonObject][] {
  const members = isObject(value) ? Object.entries(value) : [];
  return members.flatMap(([name, member]) => (isObject(member) ? [[name, member]] : []));
}
