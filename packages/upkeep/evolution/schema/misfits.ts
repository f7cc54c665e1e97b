import { lengthExcess, numberExcess, textExcess, type Excess } from './bounds.ts';
import type { Schema } from './describe.ts';
import { resolve, typeOf, variantsOf } from './variants.ts';

/** A way in which what a writer may write does not fit a reader. `field` is a path such as `lines[].price`. */
export type Misfit = { field: string } &
  /** The reader needs the field, and the writer does not have it, or may leave it out. */
  (
    | { kind: 'missing' | 'optional' }
    /** The writer has a field that the reader does not know. Only `ignored` does no harm to the reader. */
    | { kind: 'refused' | 'ignored' }
    | { kind: 'value'; allows: string }
    | { kind: 'unknown'; why: string }
  );

/**
 * Lists the ways in which a writer's output may not fit a reader. It errs only on the safe side: an empty list, or one
 * of ignored fields, proves compatibility.
 * @param parses whether the reader parses, and so fills in defaults. Readers of events and upcasters do not.
 */
export function findMisfits(writer: Schema, reader: Schema, { parses }: { parses: boolean }): Misfit[] {
  if (JSON.stringify(writer) === JSON.stringify(reader)) return [];
  return new Comparison(writer, reader, parses).compare(writer, reader, '');
}

const KNOWN_KEYWORD = new RegExp(
  '^(type|const|enum|anyOf|oneOf|properties|required|additionalProperties|propertyNames|items|prefixItems|(min|max)(Items|Length|imum)' +
    '|exclusive(Min|Max)imum|multipleOf|pattern|format|content(Encoding|MediaType)|deprecated|id|\\$defs|x-.*)$',
);
const TYPE_NAMES: Record<string, string> = {
  string: 'any text',
  number: 'a number',
  object: 'an object',
  array: 'a list',
  any: 'any value',
};

type Node = Schema | boolean;

class Comparison {
  readonly #writerDocument: Schema;
  readonly #readerDocument: Schema;
  readonly #parses: boolean;
  /** The pairs of schemas that are being compared. A recursive schema reaches the same pair again, which is skipped. */
  readonly #open = new Set<string>();

  constructor(writer: Schema, reader: Schema, parses: boolean) {
    this.#writerDocument = writer;
    this.#readerDocument = reader;
    this.#parses = parses;
  }

  compare(written: Node, read: Node, field: string): Misfit[] {
    const [writer, reader] = [resolve(written, this.#writerDocument), resolve(read, this.#readerDocument)];
    const [left, right] = [JSON.stringify(writer), JSON.stringify(reader)];
    const pair = `${left} ${right}`;
    if ((left === right && this.#hasEqualReferences(left)) || this.#open.has(pair)) return [];
    this.#open.add(pair);
    const misfits = this.#compareVariants(writer, reader, field);
    this.#open.delete(pair);
    const why = findObstacle(writer, reader);
    return why ? [...misfits, { field, kind: 'unknown', why }] : misfits;
  }

  /** Whether the references in the JSON of a schema mean the same in both documents. `#` is the document itself. */
  #hasEqualReferences(json: string): boolean {
    if (!json.includes('"$ref"')) return true;
    const [left, right] = [this.#writerDocument, this.#readerDocument].map(({ $defs = {} }) => JSON.stringify($defs));
    return left === right && !`${json}${left}`.includes('"$ref":"#"');
  }

  /** Compares unions: each alternative of the writer must fit one of the reader's. */
  #compareVariants(writer: Schema, reader: Schema, field: string): Misfit[] {
    const written = variantsOf(writer);
    if (written) return written.flatMap((each) => this.compare(each, reader, field));
    const accepted = variantsOf(reader);
    if (!accepted) return this.#compareSingle(writer, reader, field);
    const tag = tagOf(writer);
    const results = accepted.map((each) => this.compare(writer, each, field));
    const isOtherVariant = (misfit: Misfit) => misfit.kind === 'value' && misfit.field === join(field, tag?.name ?? '');
    const isOtherType = (misfit: Misfit) =>
      misfit.kind === 'value' && misfit.field === field && misfit.allows === nameOf(writer);
    const [closest] = results
      .filter((misfits) => !misfits.some((each) => isOtherType(each) || (tag && isOtherVariant(each))))
      .sort((a, b) => weightOf(a) - weightOf(b));
    const allows = tag ? `an object whose ${tag.name} is ${JSON.stringify(tag.value)}` : nameOf(writer);
    return closest ?? [{ field, kind: 'value', allows }];
  }

  #compareSingle(writer: Schema, reader: Schema, field: string): Misfit[] {
    const type = typeOf(reader);
    if (type === 'any') return [];
    if (type !== typeOf(writer) || ('const' in reader && reader.const !== writer.const))
      return [{ field, kind: 'value', allows: nameOf(writer) }];
    if (type === 'object') return this.#compareObjects(writer, reader, field);
    if (type === 'array') return this.#compareArrays(writer, reader, field);
    if ('const' in reader) return [];
    return toMisfits(field, type === 'string' ? textExcess(writer, reader) : numberExcess(writer, reader));
  }

  #compareArrays(writer: Schema, reader: Schema, field: string): Misfit[] {
    const fixed = Math.max(...[writer, reader].map(({ prefixItems = [] }) => prefixItems.length));
    const itemAt = ({ prefixItems = [], items = true }: Schema, index: number) => prefixItems[index] ?? items;
    const items = Array.from({ length: fixed + 1 }, (_, index) =>
      this.compare(itemAt(writer, index), itemAt(reader, index), `${field}[${index < fixed ? index : ''}]`),
    );
    return [...toMisfits(field, lengthExcess(writer, reader, 'Items')), ...items.flat()];
  }

  #compareObjects(writer: Schema, reader: Schema, field: string): Misfit[] {
    const [written, read] = [fieldsOf(writer), fieldsOf(reader)];
    const always = new Set([...(writer.required ?? []), ...(writer['x-defaults'] ?? [])]);
    const needed = new Set([...(reader.required ?? []), ...(this.#parses ? [] : (reader['x-defaults'] ?? []))]);
    const known = [...read].flatMap(([name, schema]): Misfit[] => {
      const [at, own] = [join(field, name), written.get(name)];
      if (own === undefined && needed.has(name)) return [{ field: at, kind: 'missing' }];
      const values = this.compare(own ?? writer.additionalProperties ?? false, schema, at);
      return needed.has(name) && !always.has(name) ? [{ field: at, kind: 'optional' }, ...values] : values;
    });
    const further = [...written]
      .filter(([name]) => !read.has(name))
      .flatMap(([name, schema]) => this.#compareFurther({ const: name }, schema, reader, join(field, name)));
    const { additionalProperties: rest, propertyNames: names = { type: 'string' } } = writer;
    return [...known, ...further, ...(rest ? this.#compareFurther(names, rest, reader, join(field, '*')) : [])];
  }

  /** Compares the writer's fields that the reader does not list. */
  #compareFurther(names: Schema, values: Node, reader: Schema, field: string): Misfit[] {
    const { additionalProperties: rest, propertyNames = true } = reader;
    if (!rest) return [{ field, kind: rest === false ? 'refused' : 'ignored' }];
    return [...this.compare(names, propertyNames, `${field} (its name)`), ...this.compare(values, rest, field)];
  }
}

/**
 * Returns why two different schemas cannot be compared by their keywords, if so. A refinement in the writer's schema is
 * no obstacle, since it only narrows what is written.
 */
function findObstacle(writer: Schema, reader: Schema): string | undefined {
  const writerTransforms = writer['x-code']?.some((each) => each.startsWith('transform'));
  if (reader['x-code'] || writerTransforms) return 'what its code, such as a refinement or a transform, accepts';
  const keyword = unknownKeywordOf(reader) ?? unknownKeywordOf(writer);
  return keyword && `what the keyword ${keyword} of its JSON Schema accepts`;
}

function unknownKeywordOf(schema: Schema): string | undefined {
  const isPatterns = schema.type === 'string' && schema.allOf?.every((each) => each.pattern !== undefined);
  const understood = [isPatterns && 'allOf', variantsOf(schema)?.length === 0 && 'not'];
  return Object.keys(schema).find((keyword) => !KNOWN_KEYWORD.test(keyword) && !understood.includes(keyword));
}

/** Lists an object schema's fields. A record whose keys are an enumeration lists them only as required. */
function fieldsOf({ properties = {}, required = [], additionalProperties = true }: Schema): Map<string, Node> {
  return new Map([
    ...required.map((name): [string, Node] => [name, additionalProperties]),
    ...Object.entries(properties),
  ]);
}

/** Returns the field by which an object of a discriminated union is told from the others. */
function tagOf({ properties = {} }: Schema): { name: string; value: unknown } | undefined {
  const [name, schema] = Object.entries(properties).find(([, each]) => 'const' in each) ?? [];
  return name === undefined ? undefined : { name, value: schema?.const };
}

function nameOf(schema: Schema): string {
  return 'const' in schema ? JSON.stringify(schema.const) : (TYPE_NAMES[typeOf(schema)] ?? typeOf(schema));
}

/**
 * Scores a list of misfits for ranking. A definite misfit outweighs all `unknown` ones, and an `unknown` one outweighs
 * all ignored fields.
 */
function weightOf(misfits: Misfit[]): number {
  return misfits.reduce((sum, { kind }) => sum + (kind === 'ignored' ? 1 : kind === 'unknown' ? 1e4 : 1e8), 0);
}

function toMisfits(field: string, excess: Excess[]): Misfit[] {
  return excess.map((each) =>
    'allows' in each ? { field, kind: 'value', allows: each.allows } : { field, kind: 'unknown', why: each.unknown },
  );
}

function join(field: string, name: string): string {
  return field ? `${field}.${name}` : name;
}
