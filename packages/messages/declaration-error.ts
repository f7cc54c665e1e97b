import { errorCatalogue } from './errors.ts';

export const declarationErrors = errorCatalogue('declaration', {
  'declaration-invalid': { title: 'The declaration cannot work', canRetry: false },
});

/**
 * Throws the error for an invalid declaration.
 * @param fault one line that names the subject and, if there is one, the fix.
 */
export function refuseDeclaration(fault: string): never {
  throw declarationErrors.error('declaration-invalid', fault);
}

/** Validates a declared name. Names become parts of topics, queues, databases and ids, which all have limits. */
export function checkName(what: string, name: string, maxLength = 30): void {
  if (typeof name !== 'string' || !/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name) || name.length > maxLength)
    refuseDeclaration(
      `${JSON.stringify(name)} cannot name ${what}: use up to ${maxLength} lower-case letters, digits and hyphens, a letter first`,
    );
}

/** Returns the first value that occurs twice. */
export function findRepeated<T>(values: Iterable<T>): T | undefined {
  const seen = new Set<T>();
  for (const value of values) {
    if (seen.has(value)) return value;
    seen.add(value);
  }
  return undefined;
}
