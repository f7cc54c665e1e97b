import type { Node } from '../syntax.ts';
import { EXPRESSIONS } from './expressions.ts';
import { mapChildren } from './nodes.ts';
import { STATEMENTS } from './statements.ts';

const RULES = { ...EXPRESSIONS, ...STATEMENTS };

/**
 * Rewrites a syntax tree so that it is the same before and after the fixes of a linter.
 * @param isUnused says whether a node declares a variable that nothing reads.
 */
export function canonical(tree: Node, isUnused: (name: Node) => boolean): Node {
  const node = mapChildren(tree, (child) => canonical(child, isUnused));
  return RULES[String(node['type'])]?.(node, isUnused) ?? node;
}
