import { devNull } from 'node:os';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger, type LogEntry } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { hasOwnQueue } from '@tradewind/core/commands/queues.ts';
import { describePart } from '@tradewind/core/parts/describe-part.ts';
import { EventWriter } from '@tradewind/core/parts/own-events.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import { isSettings } from '@tradewind/core/parts/settings.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { createService, declareBrokers } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { ServicePorts, SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import { service, withUsedParts, type DeclaredService } from '@tradewind/core/services/service.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { contract, type Contract, type Named } from '@tradewind/messages/contract.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { Registry } from 'prom-client';
import type { StandIns } from './stand-ins.ts';

const LINEAGE = { correlationid: 'given', causationid: 'given' };
const CAUGHT_UP_WITHIN_MS = 5_000;

/** The events that the aggregates and views of a test have had, and what replaces other parts. */
export interface Surroundings {
  history: readonly Named[];
  standIns: StandIns;
}

interface Tested extends Surroundings {
  part: Part;
  /** Names the part in messages. */
  title: string;
  uses: readonly { kind: string }[];
}

interface Bed {
  declared: DeclaredService;
  ports: ServicePorts;
  runtime: ServiceRuntime;
}

export interface MemoryService extends Bed {
  running: Service;
  memory: SystemMemory;
  /** The errors that were logged, and those in the user's code that no answer has shown. */
  errors: unknown[];
  bugs: unknown[];
}

/** Runs a service of one part and those that it uses, on the adapters in memory, while `work` lasts. */
export async function withMemoryService<Result>(
  tested: Tested,
  work: (service: MemoryService) => Promise<Result>,
): Promise<Result> {
  const declared = service(contractOf(tested), [tested.part]);
  const errors: unknown[] = [];
  const observe = ({ fields }: LogEntry) => void errors.push(fields['err']);
  const logger = systemLogger({ level: 'error', file: devNull, observe });
  const runtime = { clock, random, logger, metrics: new Registry() };
  const bugs: unknown[] = [];
  const memory = new SystemMemory();
  const { settings, standIns } = completeStandIns(declared, tested);
  const reportBug = (_: string, error: unknown) => void bugs.push(error);
  const ports = { ...memory.portsOf(declared, runtime, { settings }), standIns, reportBug };
  const running = createService(declared, ports, runtime, settings);
  try {
    await declareBrokers(declared, ports, (_, step) => step());
    for (const event of tested.history) await store(event, tested, { declared, ports, runtime });
    await running.start();
    await untilCaughtUp(declared, ports);
    return await work({ declared, ports, runtime, running, memory, errors, bugs });
  } finally {
    await running.stop();
    await Promise.all([ports.log?.close(), ports.tasks?.close()]);
  }
}

/** Settings go to the ports too. A question without a stand-in has nobody to answer it, and says so. */
function completeStandIns({ parts }: DeclaredService, { standIns: given, title }: Tested) {
  const unused = [...given.keys()].find((part) => !parts.includes(part));
  if (unused) throw new TypeError(`${title} does not use ${describePart(unused)}`);
  const settings: SettingValues = {};
  const standIns = new Map<Part, unknown>();
  for (const part of parts.filter(({ kind }) => kind === 'ask')) {
    const fault = `${describePart(part)} needs a stand-in: given(…).using(question, async () => answer)`;
    standIns.set(part, () => Promise.reject(new TypeError(fault)));
  }
  for (const [part, standIn] of given) {
    if (isSettings(part)) Object.assign(settings, standIn);
    else standIns.set(part, standIn);
  }
  return { settings, standIns };
}

/**
 * A part does not know its service, but its aggregates and sagas do. The contract keeps only the commands that this part reaches, since
 * a service needs a handler for each command and an answer to each question.
 */
function contractOf({ part, uses }: Tested): Contract {
  const whole = uses.find(isAggregate)?.contract ?? uses.find(isSaga)?.definition.contract ?? contract('given');
  const handled = withUsedParts(whole.service, [part]).flatMap((each) => each.needs?.(whole).handles ?? []);
  const commands = Object.entries(whole.commands).filter(
    ([, command]) => !hasOwnQueue(command) || handled.includes(command),
  );
  return { ...whole, commands: Object.fromEntries(commands), questions: {} };
}

/** Appends an event to the stream of its aggregate. If the part uses none for it, the event goes to the views alone. */
async function store(event: Named, { title, uses }: Tested, { declared, ports, runtime }: Bed): Promise<void> {
  const idIn = (field: string) => asRecord(event.data)[field];
  const owners = uses
    .filter(isAggregate)
    .filter(({ contract: own, rules }) => own.events[event.type] && idIn(rules.id));
  const aggregate = owners.find(({ rules }) => Object.hasOwn(rules.evolve, event.type)) ?? owners[0];
  if (aggregate) {
    const id = String(idIn(aggregate.rules.id));
    const events = new EventWriter({ ...declared, runtime }, id, LINEAGE).events([event]);
    await ports.store?.append([{ stream: `${aggregate.storedAs}-${id}`, expected: 'any', events }]);
    return;
  }
  const read = uses.filter(isView).flatMap(({ fold }) => fold.events);
  const known = read.find(({ type }) => type === event.type);
  if (!known) throw new TypeError(`no aggregate or view in the "uses" of ${title} has the event ${event.type}`);
  const writer = new EventWriter({ contract: contract(known.service), runtime }, 'given', LINEAGE);
  const envelope = { ...writer.message(known, event.data), subject: random.id(), streamversion: 1 };
  await ports.log?.ensureTopics([{ name: topicOf(known.service), partitions: PARTITIONS }]);
  await ports.log?.publish(topicOf(known.service), [{ key: 'given', envelope }]);
}

async function untilCaughtUp({ needs }: DeclaredService, { store: own, log }: ServicePorts): Promise<void> {
  const isBehind = async () => {
    if (own && (await own.backlog('log')).rows > 0) return true;
    const lags = await Promise.all(needs.groups.map(({ name }) => log?.lag(name) ?? Promise.resolve([])));
    return lags.some((lag) => lag.length === 0 || lag.some(({ committed, next }) => committed < next));
  };
  for (const end = clock.elapsed() + CAUGHT_UP_WITHIN_MS; await isBehind(); await clock.sleep(2))
    if (clock.elapsed() > end) throw new Error('a view has not folded the given events');
}
