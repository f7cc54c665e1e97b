import { dispatcher } from '@tradewind/core/commands/dispatcher.ts';
import { BY_HANDLER, replacesHandler } from '@tradewind/core/commands/handling.ts';
import { abandonPart, storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import { kebabCase, pascalCase } from '@tradewind/messages/names.ts';
import { aggregateOf, findMoves } from '../moves.ts';
import { findIgnoredEvents, findMovedEvents, findPart, keepEvolving, type PartRecord } from '../part-record.ts';
import type { ServiceRecord } from '../record.ts';
import { judgeEvents } from './events.ts';
import { isOfEngine, ownerOf, type Evidence, type Orphan, type SampledEvent } from './orphan.ts';
import { judgeStreams, judgeUnwrittenStreams } from './streams.ts';

/** Finds what a service has stored, and would miss or misread as it is declared now. */
export function judgeStore(evidence: Evidence): Orphan[] {
  return [
    judgeStreams,
    judgeUnwrittenStreams,
    judgeEvents,
    judgeMovedEvents,
    judgeIgnoredEvents,
    judgeCommands,
    judgeHandlers,
    judgePorts,
  ].flatMap((judge) => judge(evidence));
}

function judgeMovedEvents({ last, current, events, hasRun }: Evidence): Orphan[] {
  return findMovedEvents(last?.parts ?? [], current.parts ?? [])
    .filter(({ type, from }) => events.some((each) => ownerOf(each) === from && parseWireType(each.type).type === type))
    .map(({ type, from, to }) => ({
      harms: !hasRun,
      text: `the aggregate ${to} evolves by ${type}, but would not find the events that are stored in the streams ${from}-ID: leave the event and its commands with ${from}`,
    }));
}

function judgeIgnoredEvents({ declared, last, events, isComplete, hasRun }: Evidence): Orphan[] {
  return findIgnoredEvents(last?.parts ?? [], declared).flatMap(({ aggregate, event }) => {
    const isStored = (each: SampledEvent) =>
      ownerOf(each) === storedNameOf(aggregate) && parseWireType(each.type).type === event.definition.type;
    const text = `the aggregate ${aggregate.name} would fold its states without the stored ${event.type}: ${keepEvolving(event)}`;
    return isComplete && !events.some(isStored) ? [] : [{ harms: !hasRun, text }];
  });
}

/** Finds commands that are gone: by the last declaration, and by the streams of workers. Their queues may have messages. */
function judgeCommands({ declared, last, current, events }: Evidence): Orphan[] {
  const commandsIn = (record: ServiceRecord | undefined) =>
    (record?.messages ?? []).flatMap(({ kind, owner, name, formerly = name }) =>
      kind === 'command' && owner === declared.name ? [formerly] : [],
    );
  const ofWorkers = events.flatMap((event) => (isOfEngine(event) ? [] : (ownerOf(event, ':') ?? []))).map(pascalCase);
  // A webhook or a source names its streams as a worker does.
  const webhooks = declared.parts.flatMap(({ kind, storedAs }) =>
    ['webhook', 'source'].includes(kind) && storedAs ? [storedAs] : [],
  );
  const kept = [...commandsIn(current), ...webhooks, ...(declared.abandoned ?? [])].map(kebabCase);
  const hasReceipts = declared.parts.some(({ kind }) => kind === dispatcher.kind);
  const gone = new Map([...(hasReceipts ? ofWorkers : []), ...commandsIn(last)].map((name) => [kebabCase(name), name]));
  return [...gone].flatMap(([stored, name]) => {
    const reaction = findReactionOf(stored, last);
    if (kept.includes(stored) || (reaction && declared.abandoned?.includes(reaction))) return [];
    const [what, cure] = reaction
      ? [`reaction ${reaction}`, `give on the option name: '${reaction}'`]
      : [
          `command${commandsIn(last).includes(name) ? '' : ' or webhook'} ${name}`,
          `give it { schema, formerly: '${name}' }`,
        ];
    const text = `the ${what} is gone, and nothing takes the commands or dead letters of the queue ${declared.name}.${stored}: if it was renamed, ${cure}; if nobody needs them, ${abandonPart(reaction ?? name)}`;
    return { harms: false, text };
  });
}

/** The command of a reaction that runs a function has the reaction's name, and is in no contract. */
function findReactionOf(command: string, last: ServiceRecord | undefined): string | undefined {
  const isInContract = Object.keys(last?.handling ?? {}).some((type) => type.endsWith(`.${command}`));
  return isInContract ? undefined : /^on-(.+)/.exec(command)?.[1];
}

/** Finds the commands that have gone from a handler to a part which would look only for receipts. */
function judgeHandlers({ last, current, events, hasRun, hasRunExactly }: Evidence): Orphan[] {
  return (last ? findMoves(last, current) : []).flatMap(({ command, from, to }) => {
    // A history of 0.7.0 or earlier names no parts, but only hand-written code can have filled a new aggregate's streams.
    const wasHandler = from
      ? from.part === BY_HANDLER.part
      : !hasRun && events.some((each) => each.stream.startsWith(`${aggregateOf(to)}-`));
    const text = `the ${to.part} would repeat the command ${command.name} that a handler has done, and would not undo that handler's steps: if the handler commits its inbox, give the ${to.part} replaces: 'handler'`;
    return wasHandler && !replacesHandler(to) ? [{ harms: !hasRunExactly, text }] : [];
  });
}

function judgePorts({ declared, last, current, hasRun }: Evidence): Orphan[] {
  const withDatabase = (parts: PartRecord[] = []) =>
    parts.filter((part) => part.kind === 'port' && part.database === 'own');
  const [before, after] = [withDatabase(last?.parts), withDatabase(current.parts)];
  const heir = after.find(({ name }) => !findPart(before, 'port', name) && !last?.abandoned?.includes(name));
  return before
    .filter(({ name }) => !findPart(after, 'port', name) && !declared.abandoned?.includes(name))
    .map(({ name }) => ({
      harms: heir !== undefined && !hasRun,
      text: `the database of the port ${name} is no longer used: if the port is ${heir ? `${heir.name} now` : 'renamed'}, give it formerly: '${name}'; if nobody needs the data, ${abandonPart(name)}`,
    }));
}
