import type { JsonSchema } from '@tradewind/chassis/http/openapi/document.ts';
import type { ProblemDetails } from '@tradewind/chassis/http/problem.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';

/**
 * The body of a system's errors, as JSON with placeholders such as `{detail}`. It is data, since the gateway loads no code of
 * the system.
 */
export type ErrorShape =
  string | number | boolean | null | readonly ErrorShape[] | { readonly [field: string]: ErrorShape };

const TEXT = { type: 'string' };
const TEXTS = { type: 'array', items: TEXT };
const PLACEHOLDER = /\{(\w+)\}/g;

const PLACEHOLDERS: Record<string, { schema: JsonSchema; of(problem: ProblemDetails): unknown }> = {
  status: { schema: { type: 'integer' }, of: ({ status }) => status },
  code: { schema: TEXT, of: ({ code }) => code },
  title: { schema: TEXT, of: ({ title }) => title },
  detail: { schema: TEXT, of: detailOf },
  instance: { schema: TEXT, of: ({ instance = '' }) => instance },
  messages: {
    schema: TEXTS,
    of: (problem) => problem.errors?.map((each) => `${fieldOf(each)}: ${each.detail}`) ?? [detailOf(problem)],
  },
  fields: {
    schema: { type: 'object', additionalProperties: TEXTS },
    of: ({ errors = [] }) =>
      Object.fromEntries(
        [...Map.groupBy(errors, fieldOf)].map(([name, all]) => [name, all.map((each) => each.detail)]),
      ),
  },
};

function detailOf({ title, detail = title }: ProblemDetails): string {
  return detail;
}

/** Turns a pointer such as `/body/lines/0/price` into `lines.0.price`. */
function fieldOf({ pointer }: { pointer: string }): string {
  const [, place = '', ...steps] = pointer.split('/');
  return steps.join('.').replaceAll('~1', '/').replaceAll('~0', '~') || place;
}

/** @throws CodedError `declaration-invalid` unless the shape is JSON whose placeholders exist */
export function checkErrorShape(system: string, shape: ErrorShape | undefined): void {
  if (shape === undefined) return;
  if (typeof shape !== 'object' || shape === null)
    refuseDeclaration(`the errors of ${system} must be JSON with placeholders, such as { message: '{detail}' }`);
  const unknown = [...JSON.stringify(shape).matchAll(PLACEHOLDER)].find(
    ([, name = '']) => !Object.hasOwn(PLACEHOLDERS, name),
  );
  if (unknown)
    refuseDeclaration(
      `the errors of ${system} have the placeholder ${unknown[0]}, and there are ${Object.keys(PLACEHOLDERS).join(', ')}`,
    );
}

/** Fills a shape in. A placeholder that is a whole text keeps the type of its value. */
export function toErrorBody(shape: ErrorShape, problem: ProblemDetails): unknown {
  if (Array.isArray(shape)) return shape.map((each: ErrorShape) => toErrorBody(each, problem));
  if (typeof shape === 'object' && shape !== null) return mapFields(shape, (each) => toErrorBody(each, problem));
  if (typeof shape !== 'string') return shape;
  const asText = (value: unknown) => (typeof value === 'object' ? JSON.stringify(value) : String(value));
  return (
    wholePlaceholderOf(shape)?.of(problem) ??
    shape.replaceAll(PLACEHOLDER, (_, name: string) => asText(PLACEHOLDERS[name]?.of(problem)))
  );
}

/** Returns the JSON Schema of the bodies that `toErrorBody` makes. */
export function describeErrorShape(shape: ErrorShape): JsonSchema {
  if (Array.isArray(shape))
    return { type: 'array', ...(shape.length > 0 && { prefixItems: shape.map(describeErrorShape) }) };
  if (typeof shape === 'object' && shape !== null)
    return { type: 'object', required: Object.keys(shape), properties: mapFields(shape, describeErrorShape) };
  return typeof shape === 'string' ? (wholePlaceholderOf(shape)?.schema ?? TEXT) : { const: shape };
}

function wholePlaceholderOf(text: string): (typeof PLACEHOLDERS)[string] | undefined {
  return PLACEHOLDERS[/^\{(\w+)\}$/.exec(text)?.[1] ?? ''];
}

function mapFields(shape: object, map: (each: ErrorShape) => unknown): object {
  return Object.fromEntries(Object.entries(shape).map(([name, each]: [string, ErrorShape]) => [name, map(each)]));
}
