import { inTenant } from '@tradewind/chassis/tenant.ts';
import { part as handWritten } from '@tradewind/core/parts/custom.ts';
import { checkEvents, checkMadeData } from '@tradewind/core/parts/own-events.ts';
import type { Part, PartContext } from '@tradewind/core/parts/part.ts';
import { isReaction, type ReactionDefinition } from '@tradewind/core/reactions/reaction.ts';
import { perform } from '@tradewind/core/workers/runtime/create.ts';
import { readReport } from '@tradewind/core/workers/runtime/reports.ts';
import type { WorkerPart } from '@tradewind/core/workers/worker.ts';
import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { contractOf, type CommandType, type EventType, type Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { show, Story } from '@tradewind/simulation/given/story.ts';
import { BEGINNING } from '@tradewind/simulation/given/time.ts';
import { withMemoryService, type Surroundings } from '../memory-service.ts';
import { Effects } from './effects.ts';

/** How a test calls a worker, or the function of a reaction. */
export interface CallOptions {
  /** Default: `'given'`. */
  key?: string;
  /** For a compensation: the key of the command that it undoes. */
  undoes?: string;
  tenant?: string;
  /** Calls it this many times with the same key, as happens after a crash. The last result counts. Default 1. */
  times?: number;
}

/** The worker of a reaction gets the name of its queue from a service. */
const SERVICE = 'given';

/** Gives a worker its command, or a reaction its event. */
export function playMessage(
  part: Part,
  around: Surroundings,
  message: Named,
  options: CallOptions,
): Promise<Effects> | Effects {
  const story = new Story(`the ${part.kind} ${part.name}`)
    .with('given', around.history.map(show))
    .with('when', [show(message)]);
  const parse = (type: CommandType | EventType) =>
    type.type === message.type ? story.parse(message, type.definition).data : story.fail(`takes ${type.type} only`);
  if (part.kind === 'schedule')
    return story.fail('takes no message: pass its events to given, and call whenTimePasses');
  if (!isReaction(part)) {
    const worker = part as WorkerPart;
    return callWorker(worker, parse(worker.declaredIn(SERVICE).command), { story, around, options });
  }
  const { event, worker } = part.definition;
  if (worker) return callWorker(worker as WorkerPart, parse(event), { story, around, options });
  return new Effects(story, { sent: sendFor(part.definition, parse(event)) });
}

function sendFor({ event, commandIn, toData }: ReactionDefinition, data: unknown) {
  const made = toData(data, { time: new Date(BEGINNING).toISOString() });
  const command = commandIn(SERVICE);
  if (made === undefined) return [];
  return [{ type: command.type, definition: command.definition, data: checkMadeData(command, made, [event]) }];
}

/** Runs a worker's code once, without its retries and limits, in a service that has the parts which it uses. */
async function callWorker(
  worker: WorkerPart,
  data: unknown,
  { story, around, options }: { story: Story; around: Surroundings; options: CallOptions },
): Promise<Effects> {
  const { name, definition, command } = worker.declaredIn(SERVICE);
  const { key = 'given', undoes, tenant, times = 1 } = options;
  const uses = [...(definition.uses ?? []), ...(definition.transaction ? [definition.transaction] : [])];
  const created = Promise.withResolvers<PartContext>();
  const host = handWritten({
    uses,
    create(context) {
      created.resolve(context);
      return {};
    },
  });
  return withMemoryService({ part: host, uses, title: `the worker ${name}`, ...around }, async () => {
    const { use, runtime, http } = await created.promise;
    const context = { key, undoes, tenant, use, runtime, http, signal: new AbortController().signal };
    let result: unknown;
    try {
      for (let time = 0; time < times; time += 1) {
        const worked = await inTenant(tenant, () => perform(definition, data as never, () => undefined, context));
        await worked.transaction?.commit();
        await worked.transaction?.end();
        ({ result } = worked);
      }
    } catch (refusal) {
      if (refusal instanceof Refusal) return new Effects(story, { refusal, use });
      throw refusal;
    }
    const report = readReport(name, definition, result)?.command;
    if (!report) return new Effects(story, { events: checkedEvents(command, result), use });
    const commands = uses.filter(isAggregate).flatMap((each) => each.commands);
    const sent = commands
      .filter(({ type }) => type === report.type)
      .map((each) => ({ ...report, definition: each.definition }));
    return new Effects(story, { sent: sent.slice(0, 1), use });
  });
}

/** The runtime makes a dead letter of a command whose answer breaks its schema, so a test must not pass with one. */
function checkedEvents(command: CommandType, result: unknown): Named[] {
  const events = [result ?? []].flat() as Named[];
  const contract = contractOf(command);
  return contract ? checkEvents(contract, events) : events;
}
