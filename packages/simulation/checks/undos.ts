import type { UndoAttributes } from '@tradewind/core/commands/engine-events.ts';
import type { CommandStep } from '@tradewind/core/sagas/definition.ts';
import { findStep } from '@tradewind/core/sagas/find-step.ts';
import { parseCommandId, type CommandName } from '@tradewind/core/sagas/runtime/commands.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { z } from 'zod';
import type { PreparedSystem, Simulation } from '../runtime/simulation.ts';
import { formatValue } from '../story/format.ts';
import type { Breach } from './breach.ts';
import { findSaga } from './find-saga.ts';

interface Pair {
  done: CommandStep;
  undo: CommandStep;
}

/** Checks that an undo which shares the `data` function of its step has the data that the step was sent with. */
export function* checkUndos({ system, sagaCommands: { copies } }: Simulation): Iterable<Breach> {
  const versions = system.versions ? Object.values(system.versions) : [system];
  for (const undo of [...copies.values()].flatMap((each) => each.at(-1) ?? [])) {
    const { undoes = '' } = undo as UndoAttributes;
    const name = parseCommandId(undo.id);
    if (!name) continue;
    const pairs = versions.flatMap((version) => findSharingSteps(version, name) ?? []);
    if (pairs.length < versions.length) continue;
    const fields = (copies.get(undoes) ?? []).map((sent) => findOtherField(sent, undo, pairs));
    const [field] = fields;
    if (!field || fields.includes(undefined)) continue;
    const detail = `${name.step} of ${name.saga} has ${field.name} ${field.undone}, but its step was sent with ${field.sent}`;
    yield { invariant: 'undos-match-their-steps', subject: name.id, detail };
  }
}

/**
 * Returns an undo with its step, if they share their `data` function. A function that reads the answers may be meant to give the
 * undo more than the step had, so it does not count.
 */
function findSharingSteps(system: PreparedSystem, { saga, step }: CommandName): Pair | undefined {
  const steps = findStepsOf(system, saga);
  const undo = findStep(steps, step);
  const done = findStep(steps, undo?.undoes ?? '');
  if (undo?.kind !== 'command' || done?.kind !== 'command') return undefined;
  return undo.data === done.data && undo.data.length <= 1 ? { done, undo } : undefined;
}

/** @param saga its name, after that of its service and a dot. */
function findStepsOf({ services }: PreparedSystem, saga: string) {
  const [service, name = ''] = saga.split('.');
  return findSaga(services.find((each) => each.name === service)?.parts ?? [], name)?.definition.steps;
}

/** Finds a field that both commands have, with other values. */
function findOtherField(sent: Envelope, undo: Envelope, pairs: Pair[]) {
  const before = asRecord(sent.data);
  const other = Object.entries(asRecord(undo.data)).find(
    ([name, value]) =>
      name in before &&
      isSimple(value) &&
      isSimple(before[name]) &&
      value !== before[name] &&
      !pairs.some((pair) => differsBySchema(pair, name, before[name], value)),
  );
  return other && { name: other[0], undone: formatValue(other[1]), sent: formatValue(before[other[0]]) };
}

/** Whether the two schemas make these values of one, as they do if each has a default of its own, or one trims a text. */
function differsBySchema({ done, undo }: Pair, field: string, sent: unknown, undone: unknown): boolean {
  return [undefined, sent, undone].some(
    (given) => parseField(done, field, given) === sent && parseField(undo, field, given) === undone,
  );
}

function parseField({ send: { definition } }: CommandStep, field: string, value: unknown): unknown {
  const { schema } = definition;
  const ofField = schema instanceof z.ZodObject ? asRecord(schema.shape)[field] : undefined;
  return ofField instanceof z.ZodType ? ofField.safeParse(value).data : value;
}

/** Objects are not compared, since the schemas of two commands may keep other parts of them, and sealing changes them. */
function isSimple(value: unknown): boolean {
  return typeof value !== 'object';
}
