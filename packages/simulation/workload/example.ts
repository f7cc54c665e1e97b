import type { Choices } from '@tradewind/core/systems/workload.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { z } from 'zod';

type Schema = z.core.JSONSchema.JSONSchema;

export interface ExampleOptions {
  random: Choices;
  /**
   * Picks which of a field's few possible string values to use, counted from 1. Having few values makes requests hit
   * the same entities.
   */
  numberOf(field: string): number;
}

const ATTEMPTS = 12;
const MAX_DEPTH = 6;

const FORMATS: Record<string, (number: number) => string> = {
  uuid: (number) => `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`,
  email: (number) => `user-${number}@example.com`,
  uri: (number) => `https://example.com/${number}`,
  date: (number) => `2026-02-${String((number % 28) + 1).padStart(2, '0')}`,
  'date-time': (number) => `2026-02-${String((number % 28) + 1).padStart(2, '0')}T12:00:00Z`,
  time: () => '12:00:00',
  ipv4: (number) => `192.0.2.${number % 256}`,
};

/**
 * Creates a generator of small, ordinary values that fit a schema. Unlike usual test data, the values should collide,
 * so that requests hit the same entities. If no attempt fits, as for a pattern without `examples`, the last one is
 * returned.
 */
export function examplesOf(schema: z.ZodType): (options: ExampleOptions) => unknown {
  const root = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  return (options) => {
    for (let attempt = 1; ; attempt += 1) {
      const value = new Example(root, options).of(root, '', 0);
      if (attempt === ATTEMPTS || schema.safeParse(value).success) return value;
    }
  };
}

class Example {
  readonly #root: Schema;
  readonly #options: ExampleOptions;

  constructor(root: Schema, options: ExampleOptions) {
    this.#root = root;
    this.#options = options;
  }

  of(given: unknown, field: string, depth: number): unknown {
    const schema: Schema = asRecord(given);
    const { random } = this.#options;
    const listed = 'const' in schema ? [schema.const] : (schema.examples ?? schema.enum);
    const alternatives = schema.anyOf ?? schema.oneOf;
    if (listed?.length) return random.pick<unknown>(listed);
    if (alternatives) return this.of(random.pick(alternatives), field, depth);
    if (schema.$ref) return depth > MAX_DEPTH ? null : this.of(this.#resolve(schema.$ref), field, depth + 1);
    if (schema.allOf) return Object.assign({}, ...schema.allOf.map((each) => this.of(each, field, depth)));
    return this.#ofType(schema, field, depth);
  }

  #ofType(schema: Schema, field: string, depth: number): unknown {
    switch ([schema.type].flat()[0]) {
      case 'object':
        return this.#object(schema, depth);
      case 'array':
        return this.#array(schema, field, depth);
      case 'integer':
      case 'number':
        return this.#number(schema);
      case 'boolean':
        return this.#options.random.chance(0.5);
      case 'null':
        return null;
      default:
        return this.#text(schema, field);
    }
  }

  #resolve(ref: string): unknown {
    return ref === '#' ? this.#root : this.#root.$defs?.[ref.replace('#/$defs/', '')];
  }

  /**
   * Generates an object. An optional field that looks like an id is always included, so that requests share entities.
   */
  #object({ properties = {}, required = [] }: Schema, depth: number): object {
    const isWanted = (name: string) =>
      required.includes(name) || (depth === 0 && isId(name)) || (depth < MAX_DEPTH && this.#options.random.chance(0.5));
    const fields = Object.entries(properties).filter(([name]) => isWanted(name));
    return Object.fromEntries(fields.map(([name, each]) => [name, this.of(each, name, depth + 1)]));
  }

  #array({ prefixItems, items, minItems = 0, maxItems = Infinity }: Schema, field: string, depth: number): unknown[] {
    if (prefixItems) return prefixItems.map((each) => this.of(each, field, depth + 1));
    const wanted = depth < MAX_DEPTH ? this.#options.random.int(1, 2) : 0;
    const length = Math.min(maxItems, Math.max(minItems, wanted));
    return Array.from({ length }, () => this.of(items, field.replace(/s$/, ''), depth + 1));
  }

  #number({ minimum = -Infinity, maximum = Infinity, exclusiveMinimum, exclusiveMaximum, multipleOf }: Schema): number {
    const low = typeof exclusiveMinimum === 'number' ? Math.floor(exclusiveMinimum) + 1 : Math.ceil(minimum);
    const high = typeof exclusiveMaximum === 'number' ? Math.ceil(exclusiveMaximum) - 1 : Math.floor(maximum);
    if (low > high) return (Number(exclusiveMinimum ?? minimum) + Number(exclusiveMaximum ?? maximum)) / 2;
    const least = Math.min(Math.max(low, 1), high);
    const drawn = this.#options.random.int(least, Math.min(high, least + 4));
    return multipleOf ? Math.ceil(drawn / multipleOf) * multipleOf : drawn;
  }

  #text({ format = '', pattern, minLength = 0, maxLength = Infinity }: Schema, field: string): string {
    const number = this.#options.numberOf(field);
    const formatted = FORMATS[format]?.(number);
    if (formatted !== undefined) return formatted;
    const stem = field.replace(/_?id$/i, '') || 'id';
    const candidates = [`${stem}-${number}`, `${stem}${number}`, String(number), 'EUR', 'en', stem.toUpperCase()].map(
      (each) => each.padStart(minLength, each[0]).slice(-maxLength),
    );
    return candidates.find((each) => fits(each, pattern)) ?? String(candidates[0]);
  }
}

export function isId(field: string): boolean {
  return /^id$|Id$|_id$/.test(field);
}

function fits(text: string, pattern: string | undefined): boolean {
  try {
    return pattern === undefined || new RegExp(pattern, pattern.includes('\\p{') ? 'u' : '').test(text);
  } catch {
    return true;
  }
}
