import { asRecord } from './as-record.ts';
import { refuseDeclaration } from './declaration-error.ts';
import { differByOneSlip } from './near-names.ts';

/**
 * All options of a declaration. A `guard` is an option whose absence allows more, or checks less. The compiler keeps
 * such a table complete.
 */
export type KnownOptions<Options> = Readonly<Record<keyof Options, 'guard' | 'plain'>>;

/**
 * Looks for options that a declaration does not have. Node.js runs a file whatever its types say, and the compiler
 * accepts further fields in a constant.
 * @param subject names the declaration, such as `the view status`.
 * @returns a warning for each unknown option
 * @throws CodedError `declaration-invalid` if an unknown option looks like a guard that is not given
 */
export function reviewOptions(
  subject: string,
  options: unknown,
  known: KnownOptions<Record<string, unknown>>,
): string[] {
  const given = asRecord(options);
  const names = Object.keys(known);
  const unknown = Object.keys(given).filter((name) => !Object.hasOwn(known, name) && given[name] !== undefined);
  return unknown.map((name) => {
    const alike = names.filter((each) => given[each] === undefined && looksLike(name, each));
    const guard = alike.find((each) => known[each] === 'guard');
    if (guard) refuseDeclaration(`${subject} has the option ${name}, which guards nothing: did you mean ${guard}?`);
    const hint = alike[0] ? `did you mean ${alike[0]}?` : `there are ${names.join(', ')}`;
    return `${subject} has the option ${name}, which is ignored: ${hint}`;
  });
}

/** Words that add nothing to the meaning of an option, as in `ownerId` or `multiTenant`. */
const FILLER = /^multi|(id|field|key|by|if|ms)$/;

/** Whether a name is another one with a slip of the keyboard, in another case or form, or with a filler. */
function looksLike(name: string, meant: string): boolean {
  const [whole, right] = [name.toLowerCase().replaceAll(/[_-]/g, ''), meant.toLowerCase()];
  if (right.length < 4) return whole === right;
  return [whole, whole.replace(FILLER, '')].some((each) => each === `${right}ed` || differByOneSlip(each, right));
}
