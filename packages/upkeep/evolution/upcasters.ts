import { asRecord } from '@tradewind/messages/as-record.ts';
import { isUnwritable, toWritten } from '@tradewind/messages/codec.ts';
import { withoutConversions } from '@tradewind/messages/conversions.ts';
import type { MessageDefinition } from '@tradewind/messages/define-message.ts';
import type { z } from 'zod';
import type { Finding } from './finding.ts';
import { candidatesOf } from './schema/arbitrary.ts';
import { draw } from './schema/draw.ts';

const SAMPLES = 500;
const MAX_SHOWN = 300;

type Outcome = Omit<Finding, 'message' | 'services'>;

/** Runs each upcaster of a message on samples of the version before it, and parses the results by the version after it. */
export function tryUpcasters(definition: MessageDefinition, kind: 'event' | 'command'): Outcome[] {
  const { versions, upcasters } = definition;
  const outcomes = upcasters.flatMap((upcast, index): Outcome[] => {
    const [from, to, version] = [versions[index], versions[index + 1], index + 2];
    if (!from || !to) return [];
    const samples = samplesOf(from);
    if (samples.length === 0) {
      const detail = `The upcaster was not tried: the check cannot make data that version ${version - 1} accepts.`;
      return [{ level: 'note', code: 'upcaster-untried', version, detail }];
    }
    for (const sample of samples) {
      // Only the newest version of a command is parsed before it is used, so only it gets defaults.
      const getsDefaults = kind === 'command' && index === upcasters.length - 1;
      const fault = findFault(() => upcast(JSON.parse(sample) as never), withoutConversions(to), getsDefaults);
      if (!fault) continue;
      const detail = `The upcaster ${fault.problem}, given ${sample.length > MAX_SHOWN ? `${sample.slice(0, MAX_SHOWN)}…` : sample}.`;
      const cure = `It must turn everything that version ${version - 1} allows into version ${version}.`;
      return [
        { level: 'break', code: 'upcaster-fails', version, ...(fault.field && { field: fault.field }), detail, cure },
      ];
    }
    return [];
  });
  return outcomes.length > 0 ? outcomes : tryWriteOld(definition);
}

/** Checks that `writeOld` can write again whatever the old version can say. */
function tryWriteOld(definition: MessageDefinition): Outcome[] {
  const { versions, upcasters, version, writeOld } = definition;
  const [from, upcast] = [versions.at(-2), upcasters.at(-1)];
  for (const sample of writeOld && from ? samplesOf(from) : []) {
    try {
      toWritten(definition, upcast?.(JSON.parse(sample) as never));
    } catch (error) {
      const why = isUnwritable(error)
        ? 'gives other data'
        : `fails (${String(error).replaceAll(/\s+/g, ' ').slice(0, MAX_SHOWN)})`;
      const detail = `writeOld ${why} after the upcaster, given ${sample.slice(0, MAX_SHOWN)}.`;
      return [
        { level: 'break', code: 'upcaster-fails', version, detail, cure: 'It must undo what the upcaster does.' },
      ];
    }
  }
  return [];
}

/** Generates sample messages as a writer would store them, the shortest first. */
function samplesOf(schema: z.ZodType): string[] {
  try {
    return draw(candidatesOf(schema), SAMPLES)
      .map((candidate) => schema.safeParse(candidate))
      .flatMap(({ success, data }) => (success ? [JSON.stringify(data)] : []))
      .sort((a, b) => a.length - b.length);
  } catch {
    return [];
  }
}

function findFault(
  upcast: () => unknown,
  schema: z.ZodType,
  getsDefaults: boolean,
): { problem: string; field?: string } | undefined {
  try {
    const result = upcast();
    const { data, error } = schema.safeParse(result);
    const [issue] = error?.issues ?? [];
    if (!issue) return getsDefaults ? undefined : findDefaulted(data, result, []);
    const field = toField(issue.path);
    return {
      problem: `returns data ${field ? `whose field ${field}` : 'that'} does not fit (${issue.message})`,
      field,
    };
  } catch (error) {
    return { problem: `throws ${JSON.stringify(String(error))}` };
  }
}

/** Finds a field that only parsing would have filled in. */
function findDefaulted(
  parsed: unknown,
  given: unknown,
  path: PropertyKey[],
): { problem: string; field: string } | undefined {
  if (given === undefined && parsed !== undefined)
    return { problem: `leaves out ${toField(path)}, whose default no reader fills in`, field: toField(path) };
  if (typeof parsed !== 'object' || parsed === null) return undefined;
  return Object.entries(parsed)
    .map(([key, value]) =>
      findDefaulted(value, asRecord(given)[key], [...path, Array.isArray(parsed) ? Number(key) : key]),
    )
    .find(Boolean);
}

function toField(path: readonly PropertyKey[]): string {
  return path
    .map((step) => (typeof step === 'number' ? '[]' : `.${String(step)}`))
    .join('')
    .replace(/^\./, '');
}
