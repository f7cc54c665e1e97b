import { errorMessage, isErrorLike } from './error-message.ts';

export { isErrorLike };

/** The placeholder for redacted text in logs and traces. */
export const HIDDEN = '[hidden]';

/** Matches the field names whose values are not redacted: ids, by which logs are searched, and currency codes. */
const PUBLIC_KEY = /(^id|Ids?|^currency)$/;
/** If the data has more strings than this, in all their spellings, an error's message is hidden as a whole. */
const MAX_TEXTS = 5_000;
/** If an error's message quotes a longer string, it is hidden as a whole. V8 compiles no literal of 32,768 characters. */
const MAX_TEXT_LENGTH = 10_000;
/** Strings shorter than this are redacted only as whole words, since they are often part of other words. */
const MIN_PART_LENGTH = 5;

/**
 * Patterns for credentials in URLs and their queries, bearer tokens, JSON Web Tokens and e-mail addresses. None may start in the middle
 * of a long word, which would take quadratic time.
 */
const CREDENTIALS: [RegExp, string][] = [
  [/:\/\/[^\s/@:]*:\S{0,1000}@/g, `://${HIDDEN}@`],
  [/([?&][\w.-]{0,40}(?:key|token|secret|signature|sig|credential)=|password=)[^\s&#"')]+/gi, `$1${HIDDEN}`],
  [/\bbearer\s+[\w.~+/-]+=*/gi, `Bearer ${HIDDEN}`],
  [/\beyJ[\w-]+\.[\w-]+(\.[\w-]*)?/g, HIDDEN],
  [/(?<![\w.+-])[\w.+-]+@[\w-]+(\.[\w-]+)+/g, HIDDEN],
];
/** Matches the input that an error of `JSON.parse` quotes. */
const QUOTED_JSON = /(\.\.\.)?".*"(\.\.\.)? is not valid JSON/gs;
const NOT_JSON = ' is not valid JSON';
/** Limit on following an error's causes, since they may form a cycle. */
const MAX_CAUSES = 8;

/** Redacts everything in a text that looks like a credential or an e-mail address. */
export function hideCredentials(text: string): string {
  const hidden = CREDENTIALS.reduce((left, [form, instead]) => left.replace(form, instead), text);
  return hidden.includes(NOT_JSON) ? hidden.replace(QUOTED_JSON, HIDDEN + NOT_JSON) : hidden;
}

/** Redacts from a text every string that occurs in `given`, such as the data of a message. Ids stay. */
export function hideTexts(text: string, given: unknown): string {
  const texts = new Set<string>();
  collectTexts(given, texts);
  if (texts.size > MAX_TEXTS) return HIDDEN;
  const quoted = [...texts].filter((each) => text.includes(each));
  if (quoted.length === 0) return text;
  if (quoted.some((each) => each.length > MAX_TEXT_LENGTH)) return HIDDEN;
  const longestFirst = quoted.sort((a, b) => b.length - a.length).map(toPattern);
  return text.replace(new RegExp(longestFirst.join('|'), 'gu'), HIDDEN);
}

/**
 * Returns a redacted copy of an error for logs and traces, since it may quote what a client or another service sent.
 * Type, code and stack stay. A value that is no error becomes a text.
 */
export function withoutTexts(error: unknown, given: unknown, causes = MAX_CAUSES): unknown {
  if (!isErrorLike(error)) return hideTexts(errorMessage(error), given);
  const { name, message, stack, cause } = error;
  const hidden = hideTexts(message, given);
  const hide = (each: unknown) => (causes > 0 ? withoutTexts(each, given, causes - 1) : HIDDEN);
  return Object.create(Object.getPrototypeOf(error) as object, {
    ...Object.getOwnPropertyDescriptors(error),
    // The getters of a `DOMException` refuse a copy.
    ...(isDomException(error) && {
      name: { value: name, configurable: true },
      code: { value: error.code, configurable: true },
    }),
    message: { value: hidden, configurable: true, writable: true },
    stack: { value: stack?.replace(message, () => hidden), configurable: true, writable: true },
    ...(cause !== undefined && { cause: { value: hide(cause), configurable: true } }),
    ...('errors' in error &&
      Array.isArray(error.errors) && { errors: { value: error.errors.map(hide), configurable: true } }),
  }) as Error;
}

function isDomException(error: Error): error is DOMException {
  return Object.prototype.toString.call(error) === '[object DOMException]';
}

/** Redacts the causes of an error in place, since a library's error may quote what the user's own message leaves out. */
export function hideInCauses(error: unknown, given: unknown): void {
  if (isErrorLike(error) && error.cause !== undefined)
    Reflect.defineProperty(error, 'cause', {
      value: withoutTexts(error.cause, given),
      configurable: true,
      writable: true,
    });
}

/** Collects all strings in a value, also as JSON and as a URL write them, since a message may quote those. */
function collectTexts(value: unknown, texts: Set<string>): void {
  if (typeof value === 'string') {
    if (value.trim() === '') return;
    const whole = value.toWellFormed();
    texts.add(value).add(JSON.stringify(value).slice(1, -1));
    texts
      .add(encodeURIComponent(whole))
      .add(encodeURI(whole))
      .add(new URLSearchParams([['', whole]]).toString().slice(1));
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, each] of Object.entries(value)) if (!PUBLIC_KEY.test(key)) collectTexts(each, texts);
  }
}

/**
 * Builds the pattern that finds a string. A short one matches only as a word, so that little of the message is lost.
 */
function toPattern(text: string): string {
  const escaped = RegExp.escape(text);
  return text.length < MIN_PART_LENGTH ? `(?<![\\p{L}\\p{N}])${escaped}(?![\\p{L}\\p{N}])` : escaped;
}
