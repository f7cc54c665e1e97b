import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Node } from '../syntax.ts';

/** Gives the one form of a node that has several spellings, or undefined to take the node as it is. Its children have that form already. */
export type Rule = (node: Node, isUnused: (name: Node) => boolean) => Node | undefined;

/** Copies a node with other children. An identifier stays the same object, since the analysis of scopes knows it by that. */
export function mapChildren(node: Node, change: (child: Node) => Node): Node {
  if (node['type'] === 'Identifier' || node['type'] === 'Literal') return node;
  const convert = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(convert);
    return typeof asRecord(value)['type'] === 'string' ? change(asRecord(value)) : value;
  };
  return Object.fromEntries(Object.entries(node).map(([name, value]) => [name, convert(value)]));
}

export function is(node: unknown, type: string, operator?: string): boolean {
  return asRecord(node)['type'] === type && (operator === undefined || asRecord(node)['operator'] === operator);
}

export function literal(value: unknown): Node {
  if (value === undefined) return { type: 'Identifier', name: 'undefined' };
  return typeof value === 'bigint' ? { type: 'Literal', value, bigint: String(value) } : { type: 'Literal', value };
}

export function not(argument: unknown): Node {
  return { type: 'UnaryExpression', operator: '!', prefix: true, argument };
}

export function isUndefined(node: unknown): boolean {
  return asRecord(node)['name'] === 'undefined';
}

/** Returns the name of a property or of a member, unless it is computed at run time. */
export function keyOf({ key, property, computed }: Node): string | undefined {
  const { name, type, value } = asRecord(key ?? property);
  if (type === 'Literal') return String(value);
  return type === 'Identifier' && !computed ? String(name) : undefined;
}

/** Writes a name or a chain of members, such as `Math.pow`. Any other node gives undefined. */
export function pathOf(tree: unknown): string | undefined {
  const node = asRecord(tree);
  if (is(node, 'Identifier')) return String(node['name']);
  if (!is(node, 'MemberExpression') || node['optional']) return undefined;
  const object = pathOf(node['object']);
  const key = keyOf(node);
  return object === undefined || key === undefined ? undefined : `${object}.${key}`;
}

export function isSamePath(one: unknown, other: unknown): boolean {
  return pathOf(one) !== undefined && pathOf(one) === pathOf(other);
}
