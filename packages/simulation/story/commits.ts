import { CommandAnswered, CommandKept } from '@tradewind/core/commands/engine-events.ts';
import { PartAdded } from '@tradewind/core/parts/part-added.ts';
import { endedByHand, engine, type Decision, type EngineEvent } from '@tradewind/core/sagas/domain/events.ts';
import { scheduleEvents, type ScheduleEvent } from '@tradewind/core/schedules/events.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { CommandType, DataOf, EventType } from '@tradewind/messages/contract.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import type { Version } from '../plan/plan.ts';
import { formatValue } from './format.ts';
import type { CommitMoment, RequestMoment } from './moment.ts';

export interface ToldCommit {
  /** The saga or aggregate that the commit belongs to. */
  about: string;
  /** The command that the commit answers, and the service that sent it. */
  answers?: { name: string; from: string };
  /** The commit's events, each with the fields that the report has not shown yet. */
  happened: string[];
  /** Whether any of the events belong to the service's contract, rather than to the runtime. */
  hasOwnEvents: boolean;
  sends: { name: string; to: string }[];
}

/** A system, and during a release both of its versions. */
export type Versioned = System & { versions?: Record<Version, System> };

const engineEvents = new Decoder<EventType>([...Object.values(engine.events), CommandAnswered, CommandKept, PartAdded]);
const ofSchedules = new Decoder<EventType>(Object.values(scheduleEvents.events));

/** Describes commits for the failure report, with the declared names. It remembers which values it has shown. */
export class CommitTeller {
  readonly #decoders: Decoder<CommandType | EventType>[];
  /** The name and sender of each command, by its id. */
  readonly #sent = new Map<string, { name: string; from: string }>();
  readonly #requests: { ids: unknown[]; body: object }[] = [];
  /** The last shown value of each field, as JSON, keyed by saga or aggregate and field name. */
  readonly #shown = new Map<string, string>();

  constructor(system: Versioned) {
    this.#decoders = Object.values(system.versions ?? { system }).map(
      ({ services }) =>
        new Decoder(
          services.flatMap(({ contract }) => [...Object.values(contract.commands), ...Object.values(contract.events)]),
        ),
    );
  }

  noteRequest({ path, body }: RequestMoment): void {
    this.#requests.push({ ids: [...path.split('/').map(decodeIfValid), ...Object.values(body)], body });
  }

  tell({ service, events, commands }: CommitMoment): ToldCommit {
    const [first] = [...events, ...commands];
    const answers = this.#sent.get(first?.causationid ?? '');
    const sends = commands.flatMap((command) => {
      const known = this.#find(command);
      if (known) this.#sent.set(command.id, { name: known.type, from: service });
      return known ? [{ name: known.type, to: known.service }] : [];
    });
    const happened = events.flatMap((event) => this.#describe(event) ?? []);
    return {
      about: first?.correlationid ?? '',
      ...(answers && { answers }),
      happened,
      hasOwnEvents: events.some((each) => !engineEvents.find(each)),
      sends,
    };
  }

  /**
   * Returns the fields of an event that are new to the reader: not in the last request for its saga or aggregate, and
   * not already shown with that value.
   */
  #takeNews({ data, correlationid: id }: NewEvent): Record<string, unknown> {
    const asked = asRecord(this.#requests.findLast(({ ids }) => ids.includes(id))?.body);
    const news = Object.entries(asRecord(data)).filter(([name, value]) => {
      const [json, before] = [JSON.stringify(value), this.#shown.get(`${id} ${name}`)];
      this.#shown.set(`${id} ${name}`, json);
      return value !== id && json !== before && json !== JSON.stringify(asked[name]);
    });
    return Object.fromEntries(news);
  }

  #find(message: NewEvent): CommandType | EventType | undefined {
    return this.#decoders.map((each) => each.find(message)).find(Boolean);
  }

  #describe(event: NewEvent): string | undefined {
    const ofEngine = engineEvents.find(event);
    if (ofEngine === CommandAnswered) return describeAnswer(event.data as DataOf<typeof CommandAnswered>);
    if (ofEngine === CommandKept) return 'the command waits';
    if (ofEngine) return describeEngineEvent(engineEvents.decode(event) as EngineEvent);
    if (ofSchedules.find(event)) return describeSchedule(ofSchedules.decode(event) as ScheduleEvent);
    const name = this.#find(event)?.type ?? event.type;
    const news = this.#takeNews(event);
    return Object.keys(news).length === 0 ? name : `${name} ${formatValue(news)}`;
  }
}

function describeSchedule({ type, data }: ScheduleEvent): string {
  if (type === 'ScheduleTicked')
    return `the tick of ${new Date(data.at).toISOString()}${data.ran ? '' : ' is skipped'}`;
  return `the schedule ${{ ScheduleBegan: 'begins', ScheduleChanged: 'changes', ScheduleEnded: 'ends' }[type]}`;
}

function decodeIfValid(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

function describeAnswer(answer: DataOf<typeof CommandAnswered>): string {
  if (answer.outcome === 'rejected') return `refused (${answer.detail})`;
  return { done: 'nothing to do', accepted: 'no event', events: 'the same answer again' }[answer.outcome];
}

/**
 * Describes why a saga was cancelled. A rejection's detail is its event, which is already shown; a timeout's names the
 * step.
 */
function describeReason({ reason, detail }: { reason: string; detail?: string | undefined }): string {
  return reason === 'step-timed-out' && detail ? `${reason}: ${detail}` : reason;
}

function describeEngineEvent(event: EngineEvent): string | undefined {
  const byHand = endedByHand(event);
  return byHand
    ? `${byHand.by} has ${byHand.action} ${byHand.step} by hand (${byHand.reason})`
    : describeProgress(event);
}

function describeProgress(event: EngineEvent): string | undefined {
  switch (event.type) {
    case 'SagaStepResent':
      return `no answer to ${event.data.step} in time`;
    case 'SagaCompensating':
      return `the saga is cancelled (${describeReason(event.data)})${event.data.steps.length === 0 ? ' and undoes nothing' : ''}`;
    case 'SagaCompensationFailed':
      return `the saga needs an operator: ${event.data.step} failed (${event.data.detail})`;
    case 'SagaResumed':
      return 'an operator resumes the saga';
    case 'SagaEnded':
      return `the saga ends ${event.data.outcome}`;
    case 'SagaStepDecided':
      return describeDecision(event.data);
    case 'SagaStepTolerated':
      return `the saga goes on, although ${event.data.step} failed`;
    default:
      return undefined;
  }
}

function describeDecision({ step, holds, items, children, dueAt }: Decision & { step: string }): string {
  if (dueAt !== undefined) return `${step} lasts until ${new Date(dueAt).toISOString()}`;
  if (items)
    return `${step} runs for ${items.slice(0, 5).join(', ') || 'no item'}${items.length > 5 ? ' and more' : ''}`;
  return children ? `${step} starts the saga ${children.join()}` : `the condition of ${step} is ${holds}`;
}
