import { asRecord } from '@tradewind/messages/as-record.ts';
import { parse, type Options } from 'acorn';
import { analyze, type Variable } from 'eslint-scope';
import type { Program } from 'estree';

export type Code = (...args: never[]) => unknown;
export type Node = Record<string, unknown>;

const SYNTAX: Options = {
  ecmaVersion: 'latest',
  ranges: true,
  allowImportExportEverywhere: true,
  allowSuperOutsideMethod: true,
  checkPrivateFields: false,
};

/**
 * Parses the source of a function or a method.
 * @returns the function's node and a program around it, or undefined for a function without source, such as a bound one
 */
export function parseFunction(source: string): { program: Program; node: Node } | undefined {
  const program = tryParse(`(${source})`) ?? tryParse(`({${source}})`);
  const expression = asRecord(asRecord(program?.body[0])['expression']);
  const [method] = listOf(expression['properties']);
  return program && { program, node: method ? asRecord(method['value']) : expression };
}

export interface Analysed {
  node: Node;
  /** Has the variable of each identifier that names one, and null for one from outside. */
  variables: ReadonlyMap<unknown, unknown>;
  /** Whether a node declares a variable that nothing uses. */
  isUnused: (name: Node) => boolean;
}

/** Parses a function as `parseFunction` does, and resolves its names. */
export function analyseFunction(source: string): Analysed | undefined {
  const parsed = parseFunction(source);
  if (!parsed) return undefined;
  const { scopes } = analyze(parsed.program, { ecmaVersion: 2022, sourceType: 'module' });
  const references = scopes.flatMap((scope) => scope.references);
  const declared = scopes.flatMap((scope) => scope.variables);
  const variables = new Map<unknown, Variable | null>([
    ...references.map(({ identifier, resolved }) => [identifier, resolved] as const),
    ...declared.flatMap((variable) => variable.identifiers.map((each) => [each, variable] as const)),
  ]);
  const isUnused = (name: Node) => variables.get(name)?.references.every(({ init }) => init) ?? false;
  return { node: parsed.node, variables, isUnused };
}

export function listOf(nodes: unknown): Node[] {
  return Array.isArray(nodes) ? nodes.map((each) => asRecord(each)) : [];
}

function tryParse(text: string): Program | undefined {
  try {
    const tree: unknown = parse(text, SYNTAX);
    return isProgram(tree) ? tree : undefined;
  } catch {
    return undefined;
  }
}

/** The trees of acorn are those of ESTree, but it declares types of its own for them. */
function isProgram(tree: unknown): tree is Program {
  return asRecord(tree)['type'] === 'Program';
}
