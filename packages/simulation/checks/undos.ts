import type { UndoAttributes } from '@tradewind/core/commands/engine-events.ts';
import type { StepDefinition } from '@tradewind/core/sagas/definition.ts';
import { findStep } from '@tradewind/core/sagas/find-step.ts';
import { parseCommandId, type CommandName } from '@tradewind/core/sagas/runtime/commands.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PreparedSystem, Simulation } from '../runtime/simulation.ts';
import { formatValue } from '../story/format.ts';
import type { Breach } from './breach.ts';
import { findSaga } from './find-saga.ts';

/** Checks that an undo which shares the `data` function of its step has the data that the step was sent with. */
export function* checkUndos({ system, sagaCommands: { copies } }: Simulation): Iterable<Breach> {
  const versions = system.versions ? Object.values(system.versions) : [system];
  for (const undo of [...copies.values()].flatMap((each) => each.at(-1) ?? [])) {
    const { undoes = '' } = undo as UndoAttributes;
    const name = parseCommandId(undo.id);
    const fields = (copies.get(undoes) ?? []).map((sent) => findOtherField(sent, undo));
    const [field] = fields;
    if (!name || !field || fields.includes(undefined)) continue;
    if (!versions.every((version) => sharesData(version, name))) continue;
    const detail = `${name.step} of ${name.saga} has ${field.name} ${field.undone}, but its step was sent with ${field.sent}`;
    yield { invariant: 'undos-match-their-steps', subject: name.id, detail };
  }
}

/** A function that reads the answers may be meant to give the undo more than the step had, so it does not count. */
function sharesData({ services }: PreparedSystem, { saga, step }: CommandName): boolean {
  const [service, name = ''] = saga.split('.');
  const steps = findSaga(services.find((each) => each.name === service)?.parts ?? [], name)?.definition.steps;
  const undo = findStep(steps, step);
  return isSameFunction(undo, findStep(steps, undo?.undoes ?? ''));
}

function isSameFunction(undo: StepDefinition | undefined, done: StepDefinition | undefined): boolean {
  return undo?.kind === 'command' && done?.kind === 'command' && undo.data === done.data && undo.data.length <= 1;
}

/** Finds a field that both commands have, with other values. */
function findOtherField(sent: Envelope, undo: Envelope) {
  const before = asRecord(sent.data);
  const other = Object.entries(asRecord(undo.data)).find(
    ([name, value]) => name in before && isSimple(value) && isSimple(before[name]) && value !== before[name],
  );
  return other && { name: other[0], undone: formatValue(other[1]), sent: formatValue(before[other[0]]) };
}

/** Objects are not compared, since the schemas of two commands may keep other parts of them, and sealing changes them. */
function isSimple(value: unknown): boolean {
  return typeof value !== 'object';
}
