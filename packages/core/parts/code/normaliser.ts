import { hash } from 'node:crypto';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Helper } from './outer-names.ts';
import { listOf, type Node } from './syntax.ts';

/** The fields of a node that only say how it was written. */
const SPELLING = new Set(['start', 'end', 'range', 'raw', 'shorthand', 'method', 'directive']);

/** No tool renames these globals. The list is fixed, since a print must not depend on the version of Node.js. */
const GLOBALS = new Set(
  `Array BigInt Boolean Date Infinity Intl JSON Map Math NaN Number Object Promise RegExp Set String
  isFinite isNaN parseFloat parseInt structuredClone undefined`.split(/\s+/),
);

/** A string, a template, or a sum of those: pieces of text and the trees between them. */
class Text {
  readonly pieces: unknown[] = [];

  constructor(pieces: unknown[]) {
    for (const piece of pieces.flatMap((each) => (each instanceof Text ? each.pieces : [each]))) {
      const last = this.pieces.at(-1);
      if (typeof piece === 'string' && typeof last === 'string') this.pieces.splice(-1, 1, last + piece);
      else if (piece !== '') this.pieces.push(piece);
    }
  }
}

/**
 * Turns the syntax tree of one function into JSON that is the same however the function was formatted, compiled or bundled.
 * Its own variables are numbered. Names from outside it are left out, since a bundler renames them.
 */
export class Normaliser {
  /** The fields that are read of each thing from outside, in the order of the source. */
  readonly members: string[] = [];
  /** The values of the nodes of the type `Helper`, in the order of the result. */
  readonly helpers: Helper[] = [];
  readonly #variables: ReadonlyMap<unknown, unknown>;
  readonly #numbers = new Map<unknown, number>();

  /** @param variables has the variable of each identifier that names one, and null for one from outside. */
  constructor(variables: ReadonlyMap<unknown, unknown>) {
    this.#variables = variables;
  }

  normalise(tree: unknown): unknown {
    if (Array.isArray(tree))
      return tree.filter((each) => asRecord(each)['type'] !== 'EmptyStatement').map((each) => this.normalise(each));
    if (typeof tree !== 'object' || tree === null) return tree;
    const node = asRecord(tree);
    const outer = this.#membersOfOuter(node);
    if (outer === undefined) return this.#rules[String(node['type'])]?.(node) ?? this.#fields(node);
    this.members.push(outer);
    return ['outer'];
  }

  /** Each rule gives the one form of a node that has several spellings, or undefined to take the node as it is. */
  readonly #rules: Record<string, (node: Node) => unknown> = {
    Identifier: (node) => this.#identifier(node),
    Literal: ({ value, regex, bigint }) =>
      typeof value === 'string' ? new Text([value]) : ['value', regex ?? bigint ?? String(value), typeof value],
    TemplateLiteral: ({ quasis, expressions }) =>
      new Text(
        listOf(quasis).flatMap(({ value }, at) => [
          asRecord(value)['cooked'],
          ...listOf(expressions)
            .slice(at, at + 1)
            .map((each) => this.normalise(each)),
        ]),
      ),
    BinaryExpression: ({ operator, left, right }) => {
      const sides = [this.normalise(left), this.normalise(right)];
      return operator === '+' && sides.some((each) => each instanceof Text) ? new Text(sides) : [operator, ...sides];
    },
    LogicalExpression: (node) => [node['operator'], this.normalise(operandsOf(node, node['operator']))],
    UnaryExpression: ({ operator, argument }) =>
      operator === 'void' && asRecord(argument)['type'] === 'Literal' ? ['name', 'undefined'] : undefined,
    // A compiler to CommonJS calls an imported function as `(0, module.name)(…)`.
    SequenceExpression: ({ expressions }) => {
      const [first, second, third] = listOf(expressions);
      return first?.['value'] === 0 && !third ? this.normalise(second) : undefined;
    },
    MemberExpression: ({ object, property, computed, optional }) => [
      optional ? '?.' : '.',
      this.normalise(object),
      this.#key(property, computed),
    ],
    Property: ({ kind, key, computed, value }) => [kind, this.#key(key, computed), this.normalise(value)],
    BlockStatement: ({ body }) => {
      const statements = listOf(body).filter(({ type }) => type !== 'EmptyStatement');
      return this.normalise(statements.length === 1 ? statements[0] : statements);
    },
    EmptyStatement: () => [],
    Helper: ({ helper, method }) => {
      this.helpers.push(helper as Helper);
      return ['helper', method];
    },
    ArrowFunctionExpression: (node) => this.#function(node),
    FunctionExpression: (node) => this.#function(node),
  };

  #fields(node: Node): unknown {
    const names = Object.keys(node).filter((name) => !SPELLING.has(name) && !isAbsent(node[name]));
    return names.sort().map((name) => [name, this.normalise(node[name])]);
  }

  #function({ async, generator, params, body, expression }: Node): unknown {
    const block = expression ? { type: 'ReturnStatement', argument: body } : body;
    return ['function', async, generator, this.normalise(params), this.normalise(block)];
  }

  #identifier(node: Node): unknown {
    const variable = this.#variables.get(node);
    if (!variable) return ['name', node['name']];
    this.#numbers.set(variable, this.#numbers.get(variable) ?? this.#numbers.size);
    return ['variable', this.#numbers.get(variable)];
  }

  #key(key: unknown, computed: unknown): unknown {
    const { name, value } = asRecord(key);
    return computed ? this.normalise(key) : new Text([String(name ?? value)]);
  }

  /** Returns the fields that a node reads of something from outside the function, or undefined for any other node. */
  #membersOfOuter(node: Node): string | undefined {
    const { type, name, object, property, computed, optional } = node;
    if (type === 'Identifier') return this.#variables.get(node) === null && !GLOBALS.has(String(name)) ? '' : undefined;
    if (type !== 'MemberExpression' || computed || optional) return undefined;
    const before = this.#membersOfOuter(asRecord(object));
    return before === undefined ? undefined : `${before}.${String(asRecord(property)['name'])}`;
  }
}

export function digestOfData(data: unknown): string {
  return hash('sha256', JSON.stringify([data]), 'base64url').slice(0, 16);
}

/** A later parser may give each node a further field for new syntax, which must not change the prints of old code. */
function isAbsent(value: unknown): boolean {
  return value === null || value === undefined || value === false || (Array.isArray(value) && value.length === 0);
}

/** Flattens `a && (b && c)`, whose brackets a tool may drop. */
function operandsOf(node: Node, operator: unknown): Node[] {
  return node['type'] === 'LogicalExpression' && node['operator'] === operator
    ? [node['left'], node['right']].flatMap((each) => operandsOf(asRecord(each), operator))
    : [node];
}
