import { asRecord } from '@tradewind/messages/as-record.ts';
import { parse, type Options } from 'acorn';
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
