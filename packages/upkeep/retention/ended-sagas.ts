import type { SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { engine, isKeptEvent, type EngineEvent } from '@tradewind/core/sagas/domain/events.ts';
import {
  absent,
  evolve,
  pendingSteps,
  parentOf,
  underway,
  childOf,
  type SagaState,
} from '@tradewind/core/sagas/domain/state.ts';
import { findStep } from '@tradewind/core/sagas/find-step.ts';
import { toCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { LoadedStream } from '@tradewind/event-store/port.ts';
import { loadEach } from '@tradewind/event-store/stream-pages.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Pass, Keeper } from './job.ts';
import { doom, loadIfOld, type Doomed } from './remove.ts';
import { isStillFolded } from './removed-parts.ts';

/** A saga as retention sees it. */
export interface SagaLife {
  id: string;
  /** Is undefined unless the saga has ended, and all its events are old. */
  doomed: Doomed | undefined;
  /** The streams of its parent and its children. */
  kin: string[];
  /** The commands that it may have sent. The receiver of a step that is no longer declared is unknown. */
  commands: { service: string | undefined; id: string }[];
}

const ENDED = wireType(engine.events.SagaEnded.definition);
const decoder = new Decoder(Object.values<EventType>(engine.events));

/** Returns the streams of the sagas that these events end. */
export function sagasEndedBy(events: Envelope[]): string[] {
  return events.filter(({ type }) => type === ENDED).map(({ subject }) => subject);
}

/** Finds the streams in which some of these events have waited in vain for their saga's start, and that have only old events. */
export async function findNeverStarted(pass: Pass, keeper: Keeper, events: Envelope[]): Promise<Doomed[]> {
  const doomed: Doomed[] = [];
  for (const stream of new Set(events.filter(isKeptBeforeStart).map(({ subject }) => subject))) {
    const all = await loadIfOld(pass, keeper, stream);
    const last = all?.every(isKeptEvent) ? all.at(-1) : undefined;
    if (last) doomed.push(doom(last));
  }
  return doomed;
}

function isKeptBeforeStart(event: Envelope): boolean {
  return isKeptEvent(event) && asRecord(event.data).beforeStart !== undefined;
}

/** Finds those of these sagas that can go, with their families. A family goes once its last member is old, since they read each other. */
export async function findEndedSagas(pass: Pass, keeper: Keeper, streams: string[]): Promise<SagaLife[]> {
  const lives = new Map<string, SagaLife | undefined>();
  for (let wanted = [...new Set(streams)]; wanted.length > 0;) {
    for await (const each of loadEach(keeper.store, wanted)) lives.set(each.stream, toLife(pass, keeper, each));
    const kin = wanted.flatMap((stream) => (lives.get(stream)?.doomed ? (lives.get(stream)?.kin ?? []) : []));
    wanted = [...new Set(kin)].filter((stream) => !lives.has(stream));
  }
  const staying = new Set([...lives].flatMap(([stream, life]) => (life && !life.doomed ? stream : [])));
  for (const stream of staying) lives.get(stream)?.kin.forEach((each) => staying.add(each));
  return [...lives].flatMap(([stream, life]) => (life && !staying.has(stream) ? life : []));
}

/** @returns undefined for a saga that is gone, or whose kind is neither declared nor given up */
function toLife(pass: Pass, keeper: Keeper, { stream, events }: LoadedStream): SagaLife | undefined {
  const sagas = keeper.declared.parts.filter(isSaga);
  const names = [...sagas.map(({ storedAs }) => storedAs), ...keeper.givenUp];
  // The other events only announce the saga, and their types may be retired.
  const own = events.filter(({ type }) => type.startsWith('tradewind.engine.'));
  const [last, name] = [events.at(-1), names.find((each) => stream === `${each}-${own[0]?.partitionkey}`)];
  if (!name || !last) return undefined;
  const saga = sagas.find(({ storedAs }) => storedAs === name);
  const { state, life } = replay(own, {
    saga: `${keeper.service}.${name}`,
    id: stream.slice(name.length + 1),
    steps: saga?.definition.steps,
    names,
  });
  if (state.status !== 'ended' || !events.every(pass.isOld) || keeper.lasting.includes(name)) return life;
  const mayGo = saga ? saga.expires : !isStillFolded(pass, keeper, events);
  return mayGo ? { ...life, doomed: doom(last) } : life;
}

interface StoredSaga {
  saga: string;
  id: string;
  steps: SagaDefinition['steps'] | undefined;
  /** The names of the service's sagas. A step that is no longer declared may have started any of them. */
  names: string[];
}

function replay(events: Envelope[], stored: StoredSaga): { state: SagaState; life: SagaLife } {
  const { saga, id } = stored;
  const life: SagaLife = { id, doomed: undefined, kin: [], commands: [] };
  const noted = new Set<string>();
  let state: SagaState = absent;
  for (const event of events) {
    state = evolve(state, decoder.decode(event) as EngineEvent);
    for (const pending of pendingSteps(state)) {
      const commandId = toCommandId({ saga, id, ...pending });
      if (noted.size < noted.add(commandId).size) noteStep(life, stored, { state, instance: pending.step, commandId });
    }
  }
  const parent = parentOf(state);
  if (parent) life.kin.push(`${parent.saga}-${parent.id}`);
  return { state, life };
}

function noteStep(
  life: SagaLife,
  { steps, names }: StoredSaga,
  sent: { state: SagaState; instance: string; commandId: string },
): void {
  const [step, saga] = [steps && findStep(steps, sent.instance), underway(sent.state)];
  const child = saga && childOf(saga, sent.instance);
  if (!step || step.kind === 'command') life.commands.push({ service: step?.send.service, id: sent.commandId });
  if (child)
    life.kin.push(...(step?.kind === 'child' ? [step.saga.definition.name] : names).map((name) => `${name}-${child}`));
}
