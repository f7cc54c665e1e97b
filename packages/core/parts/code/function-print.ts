import { hash } from 'node:crypto';
import { analyze } from 'eslint-scope';
import { Normaliser } from './normaliser.ts';
import { parseFunction, type Code } from './syntax.ts';

/** What a function does, without what a formatter, a compiler or a bundler may change. */
export interface Print {
  /** The digest of the syntax tree. */
  shape: string;
  /** For each use of something from outside the function, the fields that are read of it, such as `.low` for `RATES.low`. */
  members: string[];
}

const prints = new WeakMap<object, Print>();

/** Computes the print of a function. All functions without source, such as bound ones, have the same print. */
export function printOfFunction(code: Code): Print {
  const print = prints.get(code) ?? printOfSource(Function.prototype.toString.call(code));
  prints.set(code, print);
  return print;
}

/** Computes the print of a function's or a method's source. */
export function printOfSource(source: string): Print {
  const parsed = parseFunction(source);
  if (!parsed) return printOfData('no source');
  const { scopes } = analyze(parsed.program, { ecmaVersion: 2022, sourceType: 'module' });
  const references = scopes.flatMap((scope) => scope.references);
  const declared = scopes.flatMap(({ variables }) => variables);
  const normaliser = new Normaliser(
    new Map<unknown, unknown>([
      ...references.map(({ identifier, resolved }) => [identifier, resolved] as const),
      ...declared.flatMap((variable) => variable.identifiers.map((each) => [each, variable] as const)),
    ]),
  );
  const tree = normaliser.normalise(parsed.node);
  return { ...printOfData(tree), members: normaliser.members };
}

/** Computes the print of a JSON value. */
export function printOfData(data: unknown): Print {
  return { shape: hash('sha256', JSON.stringify([data]), 'base64url').slice(0, 16), members: [] };
}

/** A bundler turns `prices.RATES.low` into `RATES.low`, and a compiler does the reverse, so only the ends of members count. */
export function isSamePrint(one: Print, other: Print): boolean {
  const agrees = (member: string, rival = '') => member.endsWith(rival) || rival.endsWith(member);
  return one.shape === other.shape && one.members.every((member, at) => agrees(member, other.members[at]));
}
