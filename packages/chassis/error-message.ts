const MAX_VALUE_LENGTH = 500;

/** Whether a value is an error, including one from another JavaScript realm. */
export function isErrorLike(error: unknown): error is Error {
  return typeof error === 'object' && error !== null && 'message' in error && typeof error.message === 'string';
}

/** Returns the message of a thrown value. An object that is no error is shown as JSON. It never throws. */
export function errorMessage(error: unknown): string {
  if (isErrorLike(error)) return error.message;
  return typeof error === 'object' && error !== null ? describeObject(error) : String(error);
}

/** Returns a thrown value as text, with its stack trace if it has one. */
export function errorStack(error: unknown): string {
  return (isErrorLike(error) && error.stack) || errorMessage(error);
}

function describeObject(value: object): string {
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  const seen = new Set<unknown>();
  const replace = (_key: string, each: unknown) => {
    if (typeof each === 'bigint') return String(each);
    if (typeof each !== 'object' || each === null) return each;
    return seen.has(each) ? '[repeated]' : (seen.add(each), each);
  };
  try {
    const json = JSON.stringify(value, replace);
    // An instance such as a `Response` or a `Promise` has no fields of its own, so its kind says more.
    if (json === '{}' && kind !== 'Object') return `a ${kind}`;
    return json.length > MAX_VALUE_LENGTH ? `${json.slice(0, MAX_VALUE_LENGTH).toWellFormed()}…` : json;
  } catch {
    return 'an object that cannot be shown';
  }
}
