export interface VariableRead {
  name: string;
  /** The variable's default, if a literal stands beside the read. */
  fallback?: string;
}

const NAME = '(?<name>[A-Z][A-Z0-9_]+)';
const LITERAL = String.raw`(?:'(?<text>[^']+)'|(?<number>\d[\d_]*))`;

/** Patterns for the ways in which the project's code reads an environment variable. */
const READS = [
  // This matches `env.DATA || '.tradewind'` and `env['PORT'] ?? 9090`.
  String.raw`\benv(?:\.|\[')${NAME}\b(?:'\])?(?: (?:\|\||\?\?) ${LITERAL})?`,
  // This matches `readWholeNumber(env, 'PORT', { fallback: 8080 })`.
  String.raw`\benv, '${NAME}'(?:, \{\s*fallback: ${LITERAL})?`,
  // This matches `number('SEEDS', 1000)` and `value('OTEL_SERVICE_NAME')`, by a function that has the environment.
  String.raw`\b(?:number|value)\('${NAME}'(?:, (?<number>\d[\d_]*))?[,)]`,
  // This matches `readNumber('LOAD', 5)` and `readChoice('TOPOLOGY', 'serve', 'compose')` in an experiment.
  String.raw`\bread(?:Number|Choice)\('${NAME}'(?:, ${LITERAL})?`,
  // This matches `kafka: 'KAFKA_PORT'` in a table of names.
  String.raw`\w: '(?<name>[A-Z][A-Z0-9]*_[A-Z0-9_]+)'`,
  // This matches `RUN: z.string()` in a schema.
  String.raw`^ +${NAME}: (?:z\b|\w+\s*\.(?:default|optional|describe)\()`,
  // This matches `const { SEED, ONLY: only } = process.env`.
  String.raw`(?<=[{,]\s*)${NAME}\b(?=[^{};]*\} = (?:process\.)?env\b)`,
  // This matches a substitution in compose.yaml.
  String.raw`\$\{${NAME}:[-?]`,
].map((pattern) => new RegExp(pattern, 'gm'));

/** Finds the places where a source file reads an environment variable. */
export function findVariableReads(source: string): VariableRead[] {
  return READS.flatMap((pattern) => [...source.matchAll(pattern)]).map(({ groups = {} }) => {
    const fallback = groups.text ?? groups.number?.replaceAll('_', '');
    return { name: groups.name ?? '', ...(fallback !== undefined && { fallback }) };
  });
}
