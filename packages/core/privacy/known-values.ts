import { unescape } from 'node:querystring';
import { errorStack, isErrorLike } from '@tradewind/chassis/error-message.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { hideTexts, withoutTexts } from '@tradewind/chassis/private-texts.ts';
import type { Keyring } from './keyring.ts';
import { textsIn } from './mentions.ts';
import { MIN_LENGTH, TextIndex } from './text-index.ts';

/** At either limit a new epoch begins, so that no cache holds a value that is no longer known here. */
const MOST = { values: 50_000, characters: 8_000_000 };
const MAX_CAUSES = 8;
const LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;

/**
 * Remembers the personal values that a process has had in clear, to take them out of error texts. An error may quote
 * any of them: one of its message, of a cached state, or of a row that a worker has read.
 */
export class KnownValues {
  readonly #keyring: Pick<Keyring, 'epoch' | 'forget'>;
  /** The values of this epoch of the keyring. */
  readonly #current = new Set<string>();
  /** The latest values of earlier epochs, which work in flight may still hold. */
  readonly #earlier = new Set<string>();
  /** The index of all these values. It is built when the first error of an epoch is searched. */
  #index: TextIndex | undefined;
  #characters = 0;
  #earlierCharacters = 0;
  #epoch = 0;

  constructor(keyring: Pick<Keyring, 'epoch' | 'forget'>) {
    this.#keyring = keyring;
  }

  /** Remembers the texts and numbers in a value. */
  add(value: unknown): void {
    if (this.#current.size >= MOST.values || this.#characters >= MOST.characters) this.#keyring.forget();
    const epoch = this.#keyring.epoch();
    if (epoch !== this.#epoch) this.#begin(epoch);
    for (const text of textsIn(value)) {
      if (text.length < MIN_LENGTH || this.#current.has(text)) continue;
      this.#current.add(text);
      this.#index?.add(text);
      this.#characters += text.length;
    }
  }

  hideIn(text: string): string {
    return hideTexts(text, this.#quotedIn(text));
  }

  /** Returns a redacted copy of an error, or the error itself if it quotes nothing. */
  hideInError(error: unknown): unknown {
    const quoted = this.#quotedIn(textOf(error, MAX_CAUSES));
    return quoted.length > 0 ? withoutTexts(error, quoted) : error;
  }

  /** Decorates a logger, so that the fields `err`, `reason` and `detail` of its lines are redacted. */
  hideInLog(logger: Logger): Logger {
    const hiding = (level: (typeof LEVELS)[number]) => {
      return (first: unknown, ...rest: []) => {
        if (logger.isLevelEnabled(level)) logger[level](this.#hideInFields(first), ...rest);
      };
    };
    const child = (bindings: object) => this.hideInLog(logger.child(bindings));
    return Object.assign(Object.create(logger) as Logger, Object.fromEntries(LEVELS.map((at) => [at, hiding(at)])), {
      child,
    });
  }

  #begin(epoch: number): void {
    for (const value of this.#current) {
      if (!this.#earlier.delete(value)) this.#earlierCharacters += value.length;
      this.#earlier.add(value);
    }
    for (const value of this.#earlier) {
      if (this.#earlier.size <= MOST.values && this.#earlierCharacters <= MOST.characters) break;
      this.#earlier.delete(value);
      this.#earlierCharacters -= value.length;
    }
    this.#current.clear();
    [this.#epoch, this.#characters, this.#index] = [epoch, 0, undefined];
  }

  #hideInFields(fields: unknown): unknown {
    if (isErrorLike(fields) && 'stack' in fields) return this.hideInError(fields);
    if (typeof fields !== 'object' || fields === null) return fields;
    const { err, reason, detail } = fields as Record<string, unknown>;
    return {
      ...fields,
      ...(err !== undefined && { err: this.hideInError(err) }),
      ...(typeof reason === 'string' && { reason: this.hideIn(reason) }),
      ...(typeof detail === 'string' && { detail: this.hideIn(detail) }),
    };
  }

  /** Lists the known values that a text may quote, each also in lower and in upper case. */
  #quotedIn(text: string): string[] {
    const decoded = [text, unescape(text), unescape(text.replaceAll('+', ' ')), withoutJsonEscapes(text)];
    this.#index ??= new TextIndex([...this.#current, ...this.#earlier]);
    const found = this.#index.findIn([...new Set(decoded)].join('\n'));
    return found.flatMap((value) => [value, value.toLowerCase(), value.toUpperCase()]);
  }
}

function textOf(error: unknown, causes: number): string {
  if (!isErrorLike(error) || causes === 0) return errorStack(error);
  const inner = [error.cause ?? [], 'errors' in error && Array.isArray(error.errors) ? error.errors : []].flat();
  return [error.message, ...inner.map((each) => textOf(each, causes - 1))].join('\n');
}

function withoutJsonEscapes(text: string): string {
  return text.replaceAll(/\\(?:["\\bfnrt]|u[0-9a-f]{4})/g, (escape) => JSON.parse(`"${escape}"`) as string);
}
