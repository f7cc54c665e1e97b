import { inspect, isDeepStrictEqual } from 'node:util';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Contract, EventType, Named } from '@tradewind/messages/contract.ts';
import { safeParseOnce } from '@tradewind/messages/conversions.ts';
import type { MessageDefinition } from '@tradewind/messages/define-message.ts';
import { describeIssues } from '@tradewind/messages/describe-issues.ts';

type Line = readonly [label: string, text: string];

/** The error of a failed scenario assertion. Its message lists all steps of the scenario. */
class ScenarioFailure extends Error {
  override readonly name = 'ScenarioFailure';
}

/** The steps of a scenario so far, recorded for the message of a failed assertion. */
export class Story {
  readonly #subject: string;
  readonly #lines: readonly Line[];

  /** @param subject the thing under test, such as `the aggregate room`. */
  constructor(subject: string, lines: readonly Line[] = []) {
    this.#subject = subject;
    this.#lines = lines;
  }

  /** Returns the story with a line added for each text. Only the first line gets the label. */
  with(label: string, texts: readonly string[]): Story {
    return new Story(this.#subject, [...this.#lines, ...texts.map((text, at): Line => [at === 0 ? label : '', text])]);
  }

  /**
   * Throws a `ScenarioFailure` with the story so far.
   * @param fault the rest of a sentence that begins with the subject.
   */
  fail(fault: string): never {
    const lines = this.#lines.map(([label, text]) => `  ${label.padEnd(9)} ${text}`);
    throw withoutOwnFrames(new ScenarioFailure([`${this.#subject} ${fault}`, '', ...lines, ''].join('\n')));
  }

  /** Throws a `ScenarioFailure` that shows the expected and the actual values. */
  mismatch(fault: string, expected: readonly string[], actual: readonly string[]): never {
    return this.with('expected', orNothing(expected)).with('but got', orNothing(actual)).fail(fault);
  }

  /**
   * Compares messages. The expected ones are parsed by their schemas first, as real ones are. A converted value may be
   * written as it is stored, or as the user's code has given it.
   */
  expectMessages(fault: string, expected: readonly Named[], actual: readonly DefinedMessage[]): void {
    const wanted = expected.map((message, at) => {
      const { schema, passed = [] } = actual.find(({ type }) => type === message.type)?.definition ?? {};
      const readings = (schema ? [[schema], passed] : [])
        .map((done) => schema && safeParseOnce(schema, message.data, () => done))
        .flatMap((parsed) => (parsed?.success ? [{ type: message.type, data: parsed.data }] : []));
      const isActual = (each: Named) => listDifferences([each], actual.slice(at, at + 1)).length === 0;
      return readings.find(isActual) ?? readings[0] ?? message;
    });
    const differences = listDifferences(wanted, actual);
    if (differences.length === 0) return;
    const compared = this.with('expected', orNothing(wanted.map(show))).with('but got', orNothing(actual.map(show)));
    compared.with('differs', differences).fail(fault);
  }

  /**
   * Compares two values deeply.
   * @param name of the value, with which the path of each difference begins.
   */
  expectValue(fault: string, name: string, expected: unknown, actual: unknown): void {
    const differences = differencesAt(name, expected, actual);
    if (differences.length === 0) return;
    const compared = this.with('expected', [showValue(expected)]).with('but got', [showValue(actual)]);
    compared.with('differs', differences).fail(fault);
  }

  /** Finds a test's event among those that a part handles. It fails if that takes `from`, which is not given. */
  findEvent(handled: readonly EventType[], event: Named, from: Contract | undefined): EventType | undefined {
    const [known, other] = handled.filter(
      ({ type, service }) => type === event.type && service === (from?.service ?? service),
    );
    if (known && other) this.fail(`reads ${event.type} of two services: write when(…, { from: ${known.service} })`);
    return known;
  }

  /** Parses the data of a message from a test: a command as a request gives it, an event as the user's code does. */
  parse({ type, data }: Named, { schema, passed = [] }: MessageDefinition): Named {
    const parsed = safeParseOnce(schema, data, () => passed);
    if (parsed.success) return { type, data: parsed.data };
    return this.with('invalid', [show({ type, data }), ...describeIssues(parsed.error)]).fail(
      `got data that does not fit ${type}`,
    );
  }
}

export interface DefinedMessage extends Named {
  definition: MessageDefinition;
}

export function show({ type, data }: Named): string {
  return `${type} ${showValue(data)}`;
}

export function showValue(value: unknown): string {
  return inspect(value, { depth: null, breakLength: Infinity, compact: true });
}

function orNothing(texts: readonly string[]): readonly string[] {
  return texts.length > 0 ? texts : ['nothing'];
}

function listDifferences(expected: readonly Named[], actual: readonly Named[]): string[] {
  if (expected.length !== actual.length) return [`in number: expected ${expected.length}, got ${actual.length}`];
  return expected.flatMap(({ type, data }, at) => {
    const other = actual[at];
    if (type !== other?.type) return [`in type: expected ${type}, got ${other?.type}`];
    return differencesAt(type, asStored(data), asStored(other.data));
  });
}

/**
 * Returns a line for each path at which two values differ. Classes are ignored: a test runner may have its own
 * `Object`.
 */
function differencesAt(place: string, expected: unknown, actual: unknown): string[] {
  if (isDeepStrictEqual(structuredClone(expected), structuredClone(actual))) return [];
  const [one, other] = [asRecord(expected), asRecord(actual)] as [Record<string, unknown>, Record<string, unknown>];
  const fields = one === expected && other === actual ? Object.keys({ ...one, ...other }) : [];
  const inner = fields.flatMap((field) => differencesAt(`${place}.${field}`, one[field], other[field]));
  return inner.length > 0 ? inner : [`at ${place}: expected ${showValue(expected)}, got ${showValue(actual)}`];
}

function asStored(data: unknown): unknown {
  return JSON.parse(JSON.stringify(data) ?? 'null');
}

/** Removes this package's frames from an error's stack, so that a test runner points at the line of the test. */
function withoutOwnFrames(error: Error): Error {
  const isOwn = (line: string) => /^\s+at .*packages[\\/]simulation[\\/]given[\\/][\w-]+\.[jt]s\b/.test(line);
  const lines = (error.stack ?? '').split('\n');
  return Object.assign(error, { stack: lines.filter((line) => !isOwn(line)).join('\n') });
}
