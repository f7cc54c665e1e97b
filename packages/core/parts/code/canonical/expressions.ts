import { asRecord } from '@tradewind/messages/as-record.ts';
import { listOf, type Node } from '../syntax.ts';
import { is, isSamePath, keyOf, literal, not, pathOf, type Rule } from './nodes.ts';

const EQUALITIES: Record<string, string> = { '!==': '===', '!=': '==' };
const MIRRORED: Record<string, string> = { '>': '<', '>=': '<=' };
const ARITHMETIC: Record<string, (left: number, right: number) => number> = {
  '+': (left, right) => left + right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
};
const ALSO_GLOBAL = ['Number.parseInt', 'Number.parseFloat', 'Number.NaN'];

export const EXPRESSIONS: Record<string, Rule> = {
  UnaryExpression: unary,
  BinaryExpression: (node) => computed(node) ?? comparison(node),
  ConditionalExpression: conditional,
  AssignmentExpression: assignment,
  CallExpression: call,
  LogicalExpression: optionalChain,
  MemberExpression: (node) =>
    ALSO_GLOBAL.includes(pathOf(node) ?? '') ? { type: 'Identifier', name: keyOf(node) } : undefined,
  ObjectExpression: (node) => ({ ...node, properties: sorted(listOf(node['properties'])) }),
  ObjectPattern(node, isUnused) {
    const properties = listOf(node['properties']);
    // An unused name still keeps its field out of the rest.
    const hasRest = properties.some((each) => is(each, 'RestElement'));
    return { ...node, properties: sorted(properties.filter(({ value }) => hasRest || !isUnused(asRecord(value)))) };
  },
};

/** Returns a condition without the conversions to a boolean that make no difference there. */
export function asTest(test: unknown): Node {
  const { argument } = asRecord(test);
  const isTwice = is(test, 'UnaryExpression', '!') && is(argument, 'UnaryExpression', '!');
  return asRecord(isTwice ? asRecord(argument)['argument'] : test);
}

/** Turns a negated choice round. */
export function withPositiveTest(node: Node): Node {
  const test = asTest(node['test']);
  if (!is(test, 'UnaryExpression', '!') || !node['alternate']) return { ...node, test };
  return { ...node, test: test['argument'], consequent: node['alternate'], alternate: node['consequent'] };
}

export function conditional(node: Node): Node {
  const positive = withPositiveTest({ ...node, type: 'ConditionalExpression' });
  const { test, consequent, alternate } = positive;
  if (isSamePath(test, consequent)) return { type: 'LogicalExpression', operator: '||', left: test, right: alternate };
  const values = [consequent, alternate].map((each) => asRecord(each)['value']);
  if (values[0] === true && values[1] === false) return negated(negated(test));
  return values[0] === false && values[1] === true ? negated(test) : positive;
}

export function assignment(node: Node): Node {
  const { operator, left, right } = node;
  const operation = asRecord(right);
  const isOperation = is(right, 'BinaryExpression') || is(right, 'LogicalExpression');
  if (operator !== '=' || !isOperation || !isSamePath(left, operation['left'])) return node;
  return { ...node, operator: `${String(operation['operator'])}=`, right: operation['right'] };
}

/** Writes `row && row.first` as `row?.first`. */
function optionalChain({ operator, left, right }: Node): Node | undefined {
  const member = asRecord(right);
  if (operator !== '&&' || !is(member, 'MemberExpression') || !isSamePath(left, member['object'])) return undefined;
  return { type: 'ChainExpression', expression: { ...member, optional: true } };
}

function unary({ operator, argument }: Node): Node | undefined {
  if (operator === '!') return negated(argument);
  if (!is(argument, 'Literal')) return undefined;
  const { value } = asRecord(argument);
  if (operator === 'void') return literal(undefined);
  return operator === '-' && typeof value === 'number' ? literal(-value) : undefined;
}

function negated(tree: unknown): Node {
  const argument = asTest(tree);
  if (is(argument, 'Literal')) return literal(!argument['value']);
  const inner = asRecord(argument['argument']);
  return is(argument, 'UnaryExpression', '!') && isBoolean(inner) ? inner : not(argument);
}

function isBoolean({ type, operator, callee }: Node): boolean {
  if (type === 'CallExpression') return keyOf(asRecord(callee)) === 'includes';
  return type === 'BinaryExpression' && ['===', '==', '<', '<='].includes(String(operator));
}

function computed({ operator, left, right }: Node): Node | undefined {
  const [one, other] = [left, right].map((each) => is(each, 'Literal') && asRecord(each)['value']);
  const operate = ARITHMETIC[String(operator)];
  return operate && typeof one === 'number' && typeof other === 'number' ? literal(operate(one, other)) : undefined;
}

function comparison(node: Node): Node {
  const { left, right } = node;
  const operator = String(node['operator']);
  if (operator in MIRRORED) return { ...node, operator: MIRRORED[operator], left: right, right: left };
  if (operator in EQUALITIES) return negated(comparison({ ...node, operator: EQUALITIES[operator] }));
  if (operator !== '==' && operator !== '===') return node;
  return is(left, 'Literal') && !is(right, 'Literal')
    ? equality({ ...node, left: right, right: left })
    : equality(node);
}

function equality(node: Node): Node {
  const { left, right } = node;
  const callee = asRecord(asRecord(left)['callee']);
  if (keyOf(callee) === 'indexOf' && asRecord(right)['value'] === -1)
    return not({ ...asRecord(left), callee: { ...callee, property: literal('includes'), computed: true } });
  const comparesType = is(left, 'UnaryExpression', 'typeof') && typeof asRecord(right)['value'] === 'string';
  return comparesType ? { ...node, operator: '===' } : node;
}

function call(node: Node): Node | undefined {
  const [first, second, ...more] = listOf(node['arguments']);
  const name = pathOf(node['callee']) ?? '';
  if (!first || is(first, 'SpreadElement')) return undefined;
  if (name === 'Boolean') return negated(negated(first));
  if (name === 'Math.pow') return { type: 'BinaryExpression', operator: '**', left: first, right: second };
  // With `keepNames`, esbuild wraps each inner function.
  if (/^__name\d*$/.test(name)) return first;
  return name === 'Object.assign' && second ? merged([first, second, ...more]) : undefined;
}

function merged(objects: Node[]): Node | undefined {
  if (!is(objects[0], 'ObjectExpression') || objects.some((each) => is(each, 'SpreadElement'))) return undefined;
  const properties = objects.flatMap((argument) =>
    is(argument, 'ObjectExpression') ? listOf(argument['properties']) : { type: 'SpreadElement', argument },
  );
  return { type: 'ObjectExpression', properties: sorted(properties) };
}

/** Sorts properties by name. None passes a spread or a computed name, which may set the same field. */
function sorted(properties: Node[]): Node[] {
  const runs: Node[][] = [[]];
  for (const each of properties) {
    if (keyOf(each) === undefined) runs.push([each], []);
    else runs.at(-1)?.push(each);
  }
  const compare = (one = '', other = '') => Number(one > other) - Number(one < other);
  return runs.flatMap((run) => run.sort((one, other) => compare(keyOf(one), keyOf(other))));
}
