import type { LoadedStream } from '@tradewind/event-store/port.ts';
import { wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SagaDefinition } from '@tradewind/sagas/definition.ts';
import { engine } from '@tradewind/sagas/domain/events.ts';
import { pendingSteps, parentOf, underway, childOf, type SagaState } from '@tradewind/sagas/domain/state.ts';
import { findStep } from '@tradewind/sagas/find-step.ts';
import { sagaFold } from '@tradewind/sagas/journal.ts';
import { qualifiedName } from '@tradewind/sagas/needs.ts';
import { toCommandId } from '@tradewind/sagas/runtime/commands.ts';
import { isSaga } from '@tradewind/sagas/saga.ts';
import type { Pass, Keeper } from './job.ts';
import { doom, type Doomed } from './remove.ts';

/** A saga as retention sees it. */
export interface SagaLife {
  id: string;
  /** Is undefined unless the saga has ended, and all its events are old. */
  doomed: Doomed | undefined;
  /** The streams of its parent and its children. */
  kin: string[];
  /** The commands that it may have sent. */
  commands: { service: string; id: string }[];
}

const ENDED = wireType(engine.events.SagaEnded.definition);
const LOADED_AT_ONCE = 50;

/** Finds the sagas that these events end, with their families. A family goes once its last member is old, since they read each other. */
export async function findEndedSagas(pass: Pass, keeper: Keeper, events: Envelope[]): Promise<SagaLife[]> {
  const lives = new Map<string, SagaLife | undefined>();
  for (let wanted = events.filter(({ type }) => type === ENDED).map(({ subject }) => subject); wanted.length > 0;) {
    const loaded = await keeper.store.load(wanted.splice(0, LOADED_AT_ONCE).map((stream) => ({ stream })));
    for (const each of loaded) lives.set(each.stream, toLife(pass, keeper, each));
    const kin = loaded.flatMap(({ stream }) => (lives.get(stream)?.doomed ? (lives.get(stream)?.kin ?? []) : []));
    wanted = [...new Set([...wanted, ...kin])].filter((stream) => !lives.has(stream));
  }
  const staying = new Set([...lives].flatMap(([stream, life]) => (life && !life.doomed ? stream : [])));
  for (const stream of staying) lives.get(stream)?.kin.forEach((each) => staying.add(each));
  return [...lives].flatMap(([stream, life]) => (life && !staying.has(stream) ? life : []));
}

/** @returns undefined for a saga that is gone, or that the service no longer declares */
function toLife({ isOld }: Pass, { declared }: Keeper, { stream, events }: LoadedStream): SagaLife | undefined {
  const saga = declared.parts.filter(isSaga).find(({ storedAs }) => stream.startsWith(`${storedAs}-`));
  const last = events.at(-1);
  if (!saga || !last) return undefined;
  const id = stream.slice(saga.storedAs.length + 1);
  const life: SagaLife = { id, doomed: undefined, kin: [], commands: [] };
  const fold = sagaFold(saga);
  const noted = new Set<string>();
  let state = fold.initial;
  // The other events only announce the saga, and their types may be retired.
  for (const event of events.filter(({ type }) => type.startsWith('tradewind.engine.'))) {
    state = fold.evolve(state, event);
    for (const pending of pendingSteps(state)) {
      const commandId = toCommandId({ saga: qualifiedName(saga.definition), id, ...pending });
      if (noted.size < noted.add(commandId).size)
        noteStep(life, saga.definition, { state, instance: pending.step, commandId });
    }
  }
  const parent = parentOf(state);
  if (parent) life.kin.push(`${parent.saga}-${parent.id}`);
  return saga.expires && state.status === 'ended' && events.every(isOld) ? { ...life, doomed: doom(last) } : life;
}

function noteStep(
  life: SagaLife,
  { steps }: SagaDefinition,
  sent: { state: SagaState; instance: string; commandId: string },
): void {
  const [step, saga] = [findStep(steps, sent.instance), underway(sent.state)];
  if (step?.kind === 'command') life.commands.push({ service: step.send.service, id: sent.commandId });
  if (step?.kind === 'child' && saga) life.kin.push(`${step.saga.definition.name}-${childOf(saga, sent.instance)}`);
}
