import { isObject, type Json, type JsonObject } from '@tradewind/evolution/json.ts';

/** The kinds of things that a release promises. Each has a file in `compat/recorded/VERSION`. */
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
  /** Set for a chart's value for one of its dependencies: that dependency's own value, and the value that holds all of them. */
  overrides?: { value: string; within: string };
  /** The values that an input accepts; absent if it accepts any. The list may grow. */
  choices?: string[];
  /** Defaults that were found in the source. They are compared only if some are found today. */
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

/** A JSON Schema, under the name of the way that its values take: a user sends them, receives them, or both. */
export interface DirectedSchema extends JsonObject {
  direction: 'sent' | 'received' | 'both';
  schema: JsonObject;
}

/** A release's promises of one kind. */
export interface Part extends JsonObject {
  facts?: Facts;
  schemas?: Record<string, DirectedSchema>;
  /** OpenAPI documents by the service that serves them; `gateway` has the public one. */
  apis?: Record<string, JsonObject>;
}

export type Surface = Partial<Record<Kind, Part>>;

/** One way in which today's code falls short of a promise. */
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
