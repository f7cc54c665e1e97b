import { engine, type EngineEvent } from '@tradewind/core/sagas/domain/events.ts';
import { isNudge, type TimerData } from '@tradewind/core/sagas/timer.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Timer } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { findSaga } from '../checks/find-saga.ts';
import { listTimers } from '../checks/timers.ts';
import { Clients } from '../client/clients.ts';
import { Operators } from '../client/operators.ts';
import { Drain, LIVENESS_TIMEOUT_MS, runUntil, timeLimit } from '../runtime/drain.ts';
import { Simulation, type PreparedSystem } from '../runtime/simulation.ts';
import { Supervisor } from '../runtime/supervisor.ts';
import { firstLineOf } from '../story/format.ts';
import { Fetching } from './fetching-store.ts';
import type { RealData } from './real-data.ts';

/** A saga that has not ended, as its timer shows it. */
export interface OpenSaga {
  service: string;
  /** The name of the saga in the old version, and the stream that it has in both. */
  saga: string;
  stream: string;
  id: string;
  timer: Timer;
}

/** How a saga has ended, such as `ends confirmed`, or where it stands at the end. `error` is the first that its service has logged. */
export interface Ending {
  what: string;
  error?: string | undefined;
}

/** The longest timeout of a command that is sent again and again. */
const MAX_ANSWER_WAIT_MS = 300_000;
const engineEvents = new Decoder(Object.values<EventType>(engine.events));

/** Lists up to `most` open sagas. They are taken in turns from each step at which some wait. */
export async function chooseOpenSagas({ services }: PreparedSystem, data: RealData, most: number) {
  const byStep = new Map<string, OpenSaga[]>();
  let open = 0;
  for (const service of services)
    for await (const timer of data.get(service.name)?.timers() ?? []) {
      const found = toOpenSaga(service, timer);
      if (!found) continue;
      const own = byStep.get(found.step) ?? [];
      if (own.length < most) own.push(found);
      byStep.set(found.step, own);
      open += 1;
    }
  const ranked = [...byStep.values()].flatMap((own) => own.map((saga, rank) => ({ saga, rank })));
  return {
    open,
    chosen: ranked
      .sort((a, b) => a.rank - b.rank)
      .slice(0, most)
      .map(({ saga }) => saga),
  };
}

/** Returns the saga that a timer belongs to, if any, with a text that is equal for those that wait at one step. */
function toOpenSaga(
  { name: service, parts }: DeclaredService,
  timer: Timer,
): (OpenSaga & { step: string }) | undefined {
  const { saga: name = '', id = timer.id, needs, awaited = [] } = asRecord(timer.data) as TimerData;
  const saga = findSaga(parts, name);
  if (!saga || isNudge(timer)) return undefined;
  return {
    service,
    saga: saga.name,
    stream: `${saga.storedAs}-${id}`,
    id,
    timer,
    step: `${service} ${needs} ${awaited[0]?.step}`,
  };
}

/** Plays open sagas to their end with one version of a system, from `now` on, without faults and on simulated ports. */
export async function playSagas(
  system: PreparedSystem,
  data: RealData,
  sagas: OpenSaga[],
  now: number,
): Promise<Ending[]> {
  const replicas = Object.fromEntries(system.targets.services.map(({ name }) => [name, 1]));
  const plan = { seed: 1, replicas, stepTimeoutMs: 10_000, steps: [], faults: [] };
  const simulation = new Simulation(plan, { ...system, driver: { ...system.driver, beginsAt: now } }, true);
  const fetching = new Fetching(simulation, data);
  simulation.aroundStore = (store, service) => fetching.around(store, service);
  for (const [service, own] of Map.groupBy(sagas, (each) => each.service)) {
    await fetching.fetch(
      service,
      own.map(({ stream }) => stream),
      [],
    );
    for (const { timer } of own) simulation.durable.of(service).store.timers.set(timer.id, timer);
  }
  // A rehearsal plays only what the stored sagas do by themselves, and no provider's webhook.
  simulation.providers = { deliverAs: () => () => undefined };
  const supervisor = new Supervisor(simulation);
  for (const replica of simulation.replicas) supervisor.start(replica);
  const areUp = () => simulation.replicasDown.length === 0;
  await runUntil(simulation, areUp, timeLimit(simulation, LIVENESS_TIMEOUT_MS));
  fetching.isStarting = false;
  // What was in the real queues and log is not here, so a saga that waits for an answer must send its command again.
  if (listTimers(simulation).some((timer) => timer.for === 'answer')) skipToTimeouts(simulation, sagas);
  const clients = new Clients(simulation);
  await new Drain(simulation, clients, new Operators(clients)).run();
  return sagas.map((saga) => endingOf(simulation, saga));
}

function skipToTimeouts({ scheduler, clock }: Simulation, sagas: OpenSaga[]): void {
  const waits = sagas.map(({ timer }) => timer.dueAt - clock.now()).filter((ms) => ms <= MAX_ANSWER_WAIT_MS);
  scheduler.skip(1_000 * waits.reduce((longest, ms) => Math.max(longest, ms), 0));
}

function endingOf(simulation: Simulation, { service, stream, timer }: OpenSaga): Ending {
  const { streams, timers } = simulation.durable.of(service).store;
  const events = (streams.get(stream) ?? []).filter((event) => engineEvents.find(event));
  const told = events.map((event) => engineEvents.decode(event) as EngineEvent);
  const reason = told.findLast((event) => event.type === 'SagaCompensating')?.data.reason;
  const left = timers.get(timer.id);
  if (!left) return { what: reason === undefined ? 'ends confirmed' : `ends cancelled (${reason})` };
  const { awaited = [], parked } = left.data as TimerData;
  return {
    what: parked ? `needs an operator at ${parked.step}` : `still waits at ${awaited[0]?.step}`,
    error: describeFirstError(simulation, service),
  };
}

function describeFirstError({ trace }: Simulation, service: string): string | undefined {
  const first = trace.moments?.filter((each) => each.kind === 'error').find(({ who }) => who === service);
  return first && `${service} has logged: ${firstLineOf(first.error)}`;
}
