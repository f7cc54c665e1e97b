import type { z } from 'zod';

/**
 * How a parameter is written in a query string: `tag=a&tag=b`, `filter[status]=lent`, or as one text of JSON. OpenAPI
 * defines the first style for single values and their lists, and the second for flat objects.
 */
export type QueryStyle = 'form' | 'deepObject' | 'json';

type Schema = z.core.$ZodType;
type Definition = z.core.$ZodTypes['_zod']['def'];

export function queryStyleOf(schema: Schema): QueryStyle {
  const alternatives = alternativesOf(schema);
  if (!alternatives.some((each) => isObject(each) || itemsOf(each).some(isContainer))) return 'form';
  const isFlat = alternatives.every((each) => isObject(each) && !fieldsOf(each).some(isContainer));
  return isFlat && alternatives.length === 1 ? 'deepObject' : 'json';
}

/** Whether a schema takes an object. */
export function takesObject(schema: Schema): boolean {
  return alternativesOf(schema).some(isObject);
}

/** Whether one of a schema's alternatives is a text. */
export function listsText(schema: Schema): boolean {
  return alternativesOf(schema).some(({ type }) => type === 'string');
}

/** Lists the schemas that a field has in the objects that a schema takes. */
export function schemasOfField(schema: Schema, name: string): Schema[] {
  return alternativesOf(schema).flatMap((each) => {
    if (each.type === 'record') return [each.valueType];
    if (each.type !== 'object') return [];
    return (Object.hasOwn(each.shape, name) ? each.shape[name] : each.catchall) ?? [];
  });
}

/** Lists the kinds of input that a schema takes, without wrappers such as `optional`, and without `null`. */
function alternativesOf(schema: Schema): Definition[] {
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ('innerType' in def) return alternativesOf(def.innerType);
  switch (def.type) {
    case 'pipe':
      return alternativesOf(def.in._zod.def.type === 'transform' ? def.out : def.in);
    case 'lazy':
      return alternativesOf(def.getter());
    case 'union':
      return def.options.flatMap(alternativesOf);
    case 'intersection':
      return [def.left, def.right].flatMap(alternativesOf);
    default:
      return ['null', 'undefined'].includes(def.type) ? [] : [def];
  }
}

function isObject({ type }: Definition): boolean {
  return type === 'object' || type === 'record';
}

function isContainer(schema: Schema): boolean {
  return alternativesOf(schema).some((each) => isObject(each) || itemsOf(each).length > 0);
}

function itemsOf(definition: Definition): readonly Schema[] {
  if (definition.type === 'tuple') return definition.items;
  return definition.type === 'array' ? [definition.element] : [];
}

function fieldsOf(definition: Definition): Schema[] {
  if (definition.type === 'record') return [definition.valueType];
  return definition.type === 'object' ? Object.values(definition.shape).concat(definition.catchall ?? []) : [];
}
