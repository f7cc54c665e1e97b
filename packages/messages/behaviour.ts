/** The user's function in a conversion. zod gives it a context to report issues to. */
export type Convert = (value: never, context: never) => unknown;

/** What a function that converts values does to some samples. Source text alone does not tell two closures apart. */
export interface Behaviour {
  /** The results for all samples as one text; empty if they differ from run to run. */
  results: string;
  /** Whether the samples say something of the function: it changes one of them, and its results are not all equal. */
  isTelling: boolean;
  /** Whether the samples tell that a second run changes nothing, as with rounding or lower case. */
  isIdempotent: boolean;
}

const NUMBERS = [0.07, 3, 12.5, 1234.567, -8];
const TEXTS = [' Ab cD ', '12.50', '0151 4111-1111,22', 'Ada@X.org', '%2541 & <ü> "\\', '2030-01-02T03:04:05Z'];
const SAMPLES = [...NUMBERS, ...TEXTS, ['b', 'a', 'b'], [3, 1.5, 3]].map((each) => JSON.stringify(each));

/** A fee or a cap may begin far above the samples, so a function must also leave its results for these as they are. */
const LARGE = [1e4, 1e5, 1e6, 1e7, 1e9, 1e12].flatMap((each) => [each + 0.25, 5 * each]).map(String);

const behaviours = new WeakMap<object, Behaviour>();

export function behaviourOf(convert: Convert): Behaviour {
  const known = behaviours.get(convert);
  if (known) return known;
  const run = (json: string | undefined): string | undefined => {
    try {
      const result = convert(JSON.parse(json ?? '') as never, { issues: [], addIssue: () => undefined } as never);
      if (result instanceof Promise) return void result.catch(() => undefined);
      return Number.isNaN(result) ? undefined : JSON.stringify(result);
    } catch {
      return undefined;
    }
  };
  const results = SAMPLES.map(run);
  const given = results.filter((each) => each !== undefined);
  const isStable = SAMPLES.every((sample, at) => run(sample) === results[at]);
  const changes = results.some((each, at) => each !== undefined && each !== SAMPLES[at]);
  const isTelling = isStable && changes && new Set(given).size > 1;
  const isIdempotent =
    isTelling && [...given, ...LARGE.flatMap((each) => run(each) ?? [])].every((each) => run(each) === each);
  const behaviour = { results: isStable ? results.join('\n') : '', isTelling, isIdempotent };
  behaviours.set(convert, behaviour);
  return behaviour;
}
