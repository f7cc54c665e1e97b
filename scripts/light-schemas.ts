const MODULE = 'tradewind/internal/schema.ts';
const [SCHEMA, OBJECT] = ['Schema', 'ObjectSchema'].map((name) => `import('${MODULE}').${name}`);

const DECLARATION = `declare module '${MODULE}' {
  /** Any schema of zod. */
  export interface Schema {
    _zod: { output: unknown; input: unknown };
    refine: unknown;
  }
  /** Any \`z.object\`. */
  export interface ObjectSchema extends Schema {
    shape: object;
  }
}
`;

/** The places, other than constraints, at which a user's schema is compared with zod's types. */
const REPLACEMENTS: [string, string][] = [
  [
    'type Specs = Record<string, MessageSpec>;',
    `type LightSpec = Omit<DetailedSpec, 'schema' | 'earlier'> & { schema: ${SCHEMA}; earlier?: unknown };
  type Specs = Record<string, ${SCHEMA} | LightSpec>;`,
  ],
  ["Spec extends DetailedSpec ? Spec['schema']", "Spec extends LightSpec ? Spec['schema']"],
  ['    question: z.ZodType;', `    question: ${SCHEMA};`],
  ['    answer: z.ZodType;', `    answer: ${SCHEMA};`],
];

/**
 * Replaces `z.ZodType` by a small interface wherever it constrains a user's schema. To see that a schema is a `ZodType`, the
 * compiler would compare all methods of all of zod's classes, which takes most of its time in a small project.
 * @throws Error if a declaration that it expects has changed
 */
export function withLightSchemas(types: string): string {
  // The parameter `Comparison` is passed on to `z.ZodOptional`, which takes only zod's own type.
  const constrained = types
    .replaceAll(/(?<!<Comparison )(extends \[?)z\.ZodType\b(?!<)/g, `$1${SCHEMA}`)
    .replaceAll(/extends z\.ZodObject\b(?!<)/g, `extends ${OBJECT}`);
  const replaced = REPLACEMENTS.reduce((text, [heavy, light]) => {
    if (!text.includes(heavy)) throw new Error(`the declarations no longer have ${heavy}: adapt light-schemas.ts`);
    return text.replace(heavy, light);
  }, constrained);
  return `${replaced}\n${DECLARATION}`;
}
