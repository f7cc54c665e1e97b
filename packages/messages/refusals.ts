import { declarationErrors } from './declaration-error.ts';
import { CodedError } from './errors.ts';

/** Several reasons why a system cannot start. It has the code of the first, and a line for each. */
export class Refusals extends CodedError {
  readonly all: readonly Error[];

  constructor(all: readonly [CodedError, ...Error[]]) {
    super(
      all[0].code,
      { title: 'The start is refused', canRetry: false },
      all.map(({ message }) => message).join('\n'),
    );
    this.all = all;
  }
}

/** Joins refusals into one error. A single one stays as it is. */
export function joinRefusals(first: CodedError, others: readonly Error[]): Error {
  const all = [first, ...others].flatMap((each) => (each instanceof Refusals ? each.all : each));
  return all.length > 1 ? new Refusals(all as [CodedError, ...Error[]]) : first;
}

/** Writes the lines of several refusals under a heading. */
export const toRefusalList = (lines: string[]): string =>
  [`${lines.length} things must change:`, ...lines].join('\n  ');

/** Whether a text is such a list. Only its text tells that once it has come from another thread. */
export const isRefusalList = (text: string): boolean => /^.*\d things must change:\n/.test(text);

/** The lists of the gatherings under way. A declaration runs while its module is imported, so none can be passed to it. */
const gatherings = new Set<CodedError[]>();

/**
 * Runs what declares and checks a system, and lets it go on after each `refuseAndGoOn`.
 * @throws all that was refused, followed by what `work` has thrown
 */
export async function gatherRefusals<Result>(work: () => Promise<Result>): Promise<Result> {
  const noted: CodedError[] = [];
  const thrown: Error[] = [];
  gatherings.add(noted);
  try {
    const result = await work();
    if (!noted[0]) return result;
  } catch (error) {
    if (!noted[0]) throw error;
    thrown.push(error instanceof Error ? error : new Error(String(error)));
  } finally {
    gatherings.delete(noted);
  }
  throw joinRefusals(noted[0], [...noted.slice(1), ...thrown]);
}

/**
 * Refuses a fault that does not keep the rest of a declaration from being checked. Within `gatherRefusals` it returns.
 * @param fault an error, or a line as for `refuseDeclaration`.
 */
export function refuseAndGoOn(fault: string | CodedError): void {
  const error = typeof fault === 'string' ? declarationErrors.error('declaration-invalid', fault) : fault;
  if (gatherings.size === 0) throw error;
  for (const noted of gatherings) noted.push(error);
}

/** Runs each check, and treats its refusal as `refuseAndGoOn` does. */
export function checkEach(...checks: (() => unknown)[]): void {
  for (const check of checks) {
    try {
      check();
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      refuseAndGoOn(error);
    }
  }
}
