import { asRecord } from '@tradewind/messages/as-record.ts';
import { listOf, type Node } from '../syntax.ts';
import { asTest, conditional, withPositiveTest } from './expressions.ts';
import { is, isUndefined, keyOf, literal, type Rule } from './nodes.ts';

const JUMPS = ['ReturnStatement', 'ThrowStatement', 'ContinueStatement', 'BreakStatement'];

export const STATEMENTS: Record<string, Rule> = {
  ArrowFunctionExpression: ofFunction,
  FunctionExpression: ofFunction,
  FunctionDeclaration: (node, isUnused) =>
    declaration([{ type: 'VariableDeclarator', id: node['id'], init: ofFunction(node, isUnused) }]),
  VariableDeclaration: (node) => (String(node['kind']).includes('using') ? node : declaration(node['declarations'])),
  VariableDeclarator: declarator,
  ReturnStatement: (node) => ({ ...node, argument: node['argument'] ?? literal(undefined) }),
  ExpressionStatement({ expression }) {
    const { operator, argument: left } = asRecord(expression);
    if (!is(expression, 'UpdateExpression')) return undefined;
    const step = { type: 'AssignmentExpression', operator: operator === '++' ? '+=' : '-=', left, right: literal(1) };
    return { type: 'ExpressionStatement', expression: step };
  },
  WhileStatement: (node) => ({ ...node, test: asTest(node['test']) }),
  CatchClause: (node, isUnused) => (isUnused(asRecord(node['param'])) ? { ...node, param: null } : node),
  IfStatement: (node) => block([node]),
  BlockStatement: (node) => block(listOf(node['body'])),
};

function ofFunction(node: Node, isUnused: (name: Node) => boolean): Node {
  const { async, generator, expression, body } = node;
  const params = listOf(node['params']);
  const statements = expression ? [returning(body)] : statementsOf(body);
  const ending = endsWithJump(statements) ? [] : [returning(literal(undefined))];
  return {
    type: 'FunctionExpression',
    async,
    generator,
    params: params.slice(0, params.findLastIndex((each) => !isUnused(each)) + 1),
    body: block([...statements, ...ending]),
  };
}

function declaration(declarations: unknown): Node {
  return { type: 'VariableDeclaration', declarations };
}

/** Writes `const { cents } = data` as `const cents = data.cents`. */
function declarator(node: Node): Node {
  const { id, init } = node;
  if (isUndefined(init)) return { ...node, init: null };
  const [only, ...others] = listOf(asRecord(id)['properties']);
  const key = only && keyOf(only);
  if (!init || key === undefined || others.length > 0 || !is(only?.['value'], 'Identifier')) return node;
  const member = { type: 'MemberExpression', object: init, property: literal(key), computed: true };
  return { ...node, id: only?.['value'], init: member };
}

/** Joins statements into one block. Variables are numbered, so inner blocks make no difference. */
function block(statements: Node[]): Node {
  const body = statements.flatMap(statementsOf).reduceRight<Node[]>((rest, each) => withRest(each, rest), []);
  return { type: 'BlockStatement', body };
}

function statementsOf(tree: unknown): Node[] {
  const node = asRecord(tree);
  if (!tree || is(node, 'EmptyStatement')) return [];
  if (is(node, 'BlockStatement')) return listOf(node['body']);
  if (!is(node, 'VariableDeclaration') || node['kind']) return [node];
  return listOf(node['declarations']).map((each) => declaration([each]));
}

/** Puts a statement before the rest of its block. If only one branch of an `if` goes on, the rest moves into that branch. */
function withRest(statement: Node, rest: Node[]): Node[] {
  if (!is(statement, 'IfStatement')) return [statement, ...rest];
  const branches = [statementsOf(statement['consequent']), statementsOf(statement['alternate'])];
  if (branches.filter(endsWithJump).length !== 1) return [choice(statement['test'], branches), ...rest];
  const whole = branches.map((each) => (endsWithJump(each) ? each : [...each, ...rest]));
  return [choice(statement['test'], whole)];
}

function choice(test: unknown, branches: Node[][]): Node {
  const [consequent, alternate] = branches.map(block);
  const [one, other] = [consequent, alternate].map(onlyResultOf);
  if (one && other) return returning(conditional({ test, consequent: one, alternate: other }));
  return withPositiveTest({ type: 'IfStatement', test, consequent, alternate });
}

function onlyResultOf(branch: Node | undefined): unknown {
  const [first, ...others] = statementsOf(branch);
  return is(first, 'ReturnStatement') && others.length === 0 ? first?.['argument'] : undefined;
}

function returning(argument: unknown): Node {
  return { type: 'ReturnStatement', argument };
}

function endsWithJump(statements: Node[]): boolean {
  const last = asRecord(statements.at(-1));
  if (!is(last, 'IfStatement')) return JUMPS.includes(String(last['type']));
  return endsWithJump(statementsOf(last['consequent'])) && endsWithJump(statementsOf(last['alternate']));
}
