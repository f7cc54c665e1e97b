import { CommandAnswered } from '@tradewind/declaration/commands/engine-events.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { CommandType, DataOf, EventType } from '@tradewind/messages/contract.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import { engine, type SagaEvent } from '@tradewind/sagas/domain/events.ts';
import { formatValue } from './format.ts';
import type { CommitMoment } from './moment.ts';

export interface ToldCommit {
  /** The saga or aggregate that it belongs to. */
  about: string;
  /** The command that it answers, and the service that sent that. */
  answers?: { name: string; from: string };
  /** Its events, each with the fields that the story has not shown yet. */
  happened: string[];
  sends: { name: string; to: string }[];
}

const engineEvents = new Decoder<EventType>([...Object.values(engine.events), CommandAnswered]);

/** Puts commits into the system's own words. It remembers what it has told. */
export class CommitTeller {
  readonly #messages: Decoder<CommandType | EventType>;
  /** By the id of each command. */
  readonly #sent = new Map<string, { name: string; from: string }>();
  readonly #shown = new Set<string>();

  constructor({ services }: System) {
    this.#messages = new Decoder(
      services.flatMap(({ contract }) => [...Object.values(contract.commands), ...Object.values(contract.events)]),
    );
  }

  /** Returns the fields of some data that were not shown yet, and notes them as shown. */
  takeNews(data: unknown): Record<string, unknown> {
    const news = Object.entries(Object(data)).filter((field) => !this.#shown.has(JSON.stringify(field)));
    for (const field of news) this.#shown.add(JSON.stringify(field));
    return Object.fromEntries(news);
  }

  tell({ service, events, commands }: CommitMoment): ToldCommit {
    const [first] = [...events, ...commands];
    const answers = this.#sent.get(first?.causationid ?? '');
    const sends = commands.flatMap((command) => {
      const known = this.#messages.find(command);
      if (known) this.#sent.set(command.id, { name: known.type, from: service });
      return known ? [{ name: known.type, to: known.service }] : [];
    });
    const happened = events.flatMap((event) => this.#describe(event) ?? []);
    return { about: first?.correlationid ?? '', ...(answers && { answers }), happened, sends };
  }

  #describe(event: NewEvent): string | undefined {
    const ofEngine = engineEvents.find(event);
    if (ofEngine === CommandAnswered) return describeAnswer(event.data as DataOf<typeof CommandAnswered>);
    if (ofEngine) return describeProgress(engineEvents.decode(event) as SagaEvent);
    const name = this.#messages.find(event)?.type ?? event.type;
    const news = this.takeNews(event.data);
    return Object.keys(news).length === 0 ? name : `${name} ${formatValue(news)}`;
  }
}

function describeAnswer(answer: DataOf<typeof CommandAnswered>): string {
  if (answer.outcome === 'rejected') return `refused (${answer.detail})`;
  return { done: 'nothing to do', accepted: 'no event', events: 'the same answer again' }[answer.outcome];
}

function describeProgress(event: SagaEvent): string | undefined {
  switch (event.type) {
    case 'SagaStepResent':
      return `no answer to ${event.data.step} in time`;
    case 'SagaCompensating':
      return `the saga is cancelled (${event.data.reason})${event.data.steps.length === 0 ? ' and undoes nothing' : ''}`;
    case 'SagaCompensationFailed':
      return `the saga needs an operator: ${event.data.step} failed (${event.data.detail})`;
    case 'SagaResumed':
      return 'an operator resumes the saga';
    case 'SagaEnded':
      return `the saga ends ${event.data.outcome}`;
    default:
      return undefined;
  }
}
