import { types } from 'node:util';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { is, keyOf, literal, mapChildren, pathOf } from './canonical/nodes.ts';
import type { Node } from './syntax.ts';

const MUTATORS = ['set', 'add', 'delete', 'clear', 'push', 'pop', 'shift', 'unshift', 'splice'];
const UNKNOWN: Node = { type: 'Unknown' };

/** A value that a function takes from outside, with the name under which it does. */
export interface Helper {
  name: string;
  value: object;
  /** Set for a table in which only one key is looked up, so that the order of its keys does not count. */
  isLookedUp?: boolean;
}

/** What a chain such as `RATES.low` stands for. */
interface Found {
  value: unknown;
  owner?: unknown;
}

/** Puts the values that a function takes from outside in place of their names. */
export class OuterNames {
  readonly #isOuter: (name: Node) => boolean;
  readonly #scopes: object[];
  readonly #state: Set<unknown>;

  /** @param state collects the names of the variables and the objects that the code changes, such as caches. Their values do not count. */
  constructor(isOuter: (name: Node) => boolean, scopes: object[], state: Set<unknown>) {
    this.#isOuter = isOuter;
    this.#scopes = scopes;
    this.#state = state;
  }

  /** A simple value becomes a literal, and any other a node of the type `Helper`. */
  replace(node: Node): Node {
    this.#noteChange(node);
    const found = this.#find(node);
    if (found) return this.#toNode(pathOf(node) ?? '', found);
    if (!this.#isOuter(node)) return this.#replaceWithin(node);
    const name = String(node['name']);
    return name in globalThis && !this.#state.has(name) ? { type: 'Identifier', name } : UNKNOWN;
  }

  #replaceWithin(node: Node): Node {
    const replaced = mapChildren(node, (child) => this.replace(child));
    // The name of a base class is in no closure, so the walk takes that class from the prototype.
    if (replaced['superClass']) return { ...replaced, superClass: UNKNOWN };
    const table = asRecord(replaced['object']);
    if (!replaced['computed'] || !is(table, 'Helper')) return replaced;
    return { ...replaced, object: { ...table, helper: { ...asRecord(table['helper']), isLookedUp: true } } };
  }

  #toNode(name: string, { value, owner }: Found): Node {
    if (this.#state.has(value) && typeof value === 'object') return UNKNOWN;
    if (typeof value === 'symbol') return literal(String(value));
    if (!isObject(value)) return literal(value);
    // A method may read the other fields of its object.
    const needsOwner = isPlain(owner) && typeof value === 'function' && /\bthis\b/.test(String(value));
    const helper = { name, value: needsOwner ? owner : value };
    return { type: 'Helper', helper, method: needsOwner && name.split('.').at(-1) };
  }

  #find(node: Node): Found | undefined {
    if (this.#isOuter(node)) return this.#variable(String(node['name']));
    const key = is(node, 'MemberExpression') && !node['optional'] ? keyOf(node) : undefined;
    if (key === undefined) return undefined;
    const owner = this.#find(asRecord(node['object']))?.value;
    if (!isPlain(owner) || this.#state.has(owner)) return undefined;
    return Object.hasOwn(owner, key) ? read(owner, key) : undefined;
  }

  #variable(name: string): Found | undefined {
    const scope = this.#scopes.find((each) => Object.hasOwn(each, name));
    const found = scope && !this.#state.has(name) ? read(scope, name) : undefined;
    return found && { value: found.value };
  }

  #noteChange(node: Node): void {
    const target = asRecord(targetOf(node));
    if (this.#isOuter(target)) this.#state.add(target['name']);
    for (let member = target; is(member, 'MemberExpression'); member = asRecord(member['object'])) {
      const changed = this.#find(asRecord(member['object']))?.value;
      if (typeof changed !== 'object') continue;
      // Only a collection is known to change by such a method.
      if (!is(node, 'CallExpression') || Symbol.iterator in asRecord(changed)) this.#state.add(changed);
      return;
    }
  }
}

/** Returns what a node assigns to, or the method by which it may change a collection. */
function targetOf(node: Node): unknown {
  if (is(node, 'AssignmentExpression')) return node['left'];
  if (is(node, 'UpdateExpression') || is(node, 'UnaryExpression', 'delete')) return node['argument'];
  const callee = asRecord(node['callee']);
  return is(callee, 'MemberExpression') && MUTATORS.includes(keyOf(callee) ?? '') ? callee : undefined;
}

export function isObject(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null);
}

/** Whether a value is an object literal or a module. The test holds for objects of another context too. */
export function isPlain(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** A bundler exports through getters. Reading a variable throws before its declaration has run. */
export function read(owner: object, key: string): Found | undefined {
  try {
    return { owner, value: Reflect.get(owner, key) };
  } catch {
    return undefined;
  }
}
