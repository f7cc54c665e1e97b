import { isDeepStrictEqual } from 'node:util';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { ScheduleOutline } from '@tradewind/declaration/outline-types.ts';
import type { CreatedPart, Needs, Part, PartContext } from '@tradewind/declaration/part.ts';
import { createEventConsumer } from '@tradewind/declaration/reactions/consumer.ts';
import { findFirstStart, PartAdded } from '@tradewind/declaration/reactions/first-start.ts';
import type { Implied } from '@tradewind/declaration/recovery.ts';
import { nameOf, type Contract, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import { sagaHost } from '../runtime/host.ts';
import { findOverruled, readingOf } from './changed-reading.ts';
import type { ScheduleDefinition } from './definition.ts';
import { scheduleEvents } from './events.ts';
import { streamOf, toScheduleTimer, type ScheduleTimer } from './names.ts';
import { ReadProgress } from './read-progress.ts';
import { ScheduleRuns } from './runs.ts';
import { describeNextTicks, describeRule, doubtsOf } from './ticks.ts';

const PAGE = 200;
/** The wait after the first review of the stored rules, and after one that could not change them all. */
const FIRST_REVIEW_MS = 15_000;

/** The part that runs a schedule. */
export class Schedule<Emits extends string = string> implements Part<undefined, Emits> {
  readonly kind = 'schedule';
  readonly name: string;
  readonly uses: readonly Part[];
  readonly definition: ScheduleDefinition;
  declare readonly emits?: Emits;

  constructor(definition: ScheduleDefinition) {
    this.name = definition.name;
    this.uses = 'start' in definition.target ? [sagaHost, definition.target.start] : [sagaHost];
    this.definition = definition;
  }

  needs({ service }: Contract): Needs {
    const { target, each } = this.definition;
    return {
      store: true,
      publishes: [...Object.values(scheduleEvents.events), ...(each ? [PartAdded] : [])],
      sends: 'send' in target ? [target.send] : [],
      reads: this.#triggers,
      groups: each ? [{ name: this.#groupIn(service), parks: true, topics: topicsOfEvents(this.#triggers) }] : [],
    };
  }

  warnings(): string[] {
    return doubtsOf(`the schedule ${this.name}`, this.definition.rule);
  }

  outline({ service }: Contract): ScheduleOutline {
    const { name, rule, missed, target, each, retired } = this.definition;
    return {
      kind: 'schedule',
      service,
      name,
      when: describeRule(rule),
      zone: rule.zone,
      missed,
      ...(retired && { retired }),
      ...('send' in target ? { sends: nameOf(target.send) } : { starts: target.start.name }),
      ...(each && { each: { key: each.key, startsOn: nameOf(each.startOn), endsOn: each.endOn.map(nameOf) } }),
    };
  }

  create(context: PartContext): CreatedPart<undefined> {
    const { name, each, retired } = this.definition;
    if (context.tenants && !each && !retired)
      refuseDeclaration(
        `the schedule ${name} would run for no tenant: give it key and startOn, so that an event of each tenant starts it`,
      );
    const runs = new ScheduleRuns(this.definition, context);
    const { readUntil, start, ...served } = each ? this.#forEachId(context, runs) : this.#forSystem(context, runs);
    context.use(sagaHost).addSchedule(name, async (id) => {
      await (retired ? runs.retire(id) : runs.handleTimer(id, await readUntil()));
    });
    return {
      ...served,
      start: async () => {
        const started = await start();
        if (!retired) this.#announce(context);
        return [...started, this.#startReviews(context, runs)];
      },
      recovery: { implied: (event) => this.#impliedBy(event) },
    };
  }

  /** Logs when the schedule ticks, so that a reader sees how its rule is understood. */
  #announce({ runtime: { clock, logger } }: PartContext): void {
    const { name, rule } = this.definition;
    const when =
      'cron' in rule
        ? `next at ${describeNextTicks(rule, clock.now()).join(', ')}`
        : `every ${rule.every} from the moment at which it began`;
    logger.info({ schedule: name }, `the schedule ${name} ticks ${when} (${rule.zone})`);
  }

  get #triggers(): EventType[] {
    const { each } = this.definition;
    return each ? [each.startOn, ...each.endOn] : [];
  }

  #groupIn(service: string): string {
    return `${service}.schedule.${this.name}`;
  }

  #forSystem({ runtime }: PartContext, runs: ScheduleRuns) {
    return {
      readUntil: async () => runtime.clock.now(),
      start: async (): Promise<Stoppable[]> => {
        if (!this.definition.retired) await runs.begin();
        return [];
      },
    };
  }

  #forEachId(context: PartContext, runs: ScheduleRuns) {
    const group = this.#groupIn(context.contract.service);
    const topics = topicsOfEvents(this.#triggers);
    const progress = new ReadProgress({ log: context.log, clock: context.runtime.clock, group, topics });
    const [name, reads] = [this.name, readingOf(this.definition)];
    let since = 0;
    const handle = (envelope: Envelope) => runs.handleEvent(envelope, since);
    const wants = () => !this.definition.retired;
    const consumer = createEventConsumer(context, { group, events: this.#triggers, wants, handle });
    return {
      ...consumer,
      readUntil: () => progress.readUntil(),
      async start() {
        const { at, former } = await findFirstStart(context, group, reads);
        const overruled = former && findOverruled(name, former, reads);
        if (overruled) context.runtime.logger.warn({ code: 'declaration-doubtful' }, overruled);
        since = at;
        return consumer.start();
      },
    };
  }

  /**
   * Gives the stored schedules the declared rule, at the start and then ever more rarely. In a rolling deployment, old
   * processes still begin some with the former rule.
   */
  #startReviews(context: PartContext, runs: ScheduleRuns): Stoppable {
    const { clock, logger } = context.runtime;
    const stopping = new AbortController();
    const loop = async () => {
      for (let waitMs = FIRST_REVIEW_MS; !stopping.signal.aborted; waitMs = Math.min(4 * waitMs, 7 * 86_400_000)) {
        const isDone = await this.#review(context, runs, stopping.signal).catch((error: unknown) =>
          logger.warn({ err: error, schedule: this.name }, 'the stored rules of a schedule cannot be reviewed'),
        );
        if (!isDone) waitMs = FIRST_REVIEW_MS;
        await clock.sleep(waitMs, stopping.signal);
      }
    };
    const ended = loop();
    return { stop: () => (stopping.abort(), ended) };
  }

  /** @returns whether all stored schedules have the declared rule now. */
  async #review(context: PartContext, runs: ScheduleRuns, signal: AbortSignal): Promise<boolean> {
    const { name, rule, retired, each } = this.definition;
    const update = async ({ id, rule: stored }: ScheduleTimer) => {
      if (retired || (each && id === name && (await runs.isOfSystem(id)))) return runs.retire(id).then(() => true);
      return isDeepStrictEqual(stored, rule) || runs.adoptRule(id);
    };
    let stray: string | undefined;
    let isDone = true;
    runs.beginAdoption();
    for (let after = streamOf(name, ''); !signal.aborted;) {
      const page = await context.store.listTimers(after, PAGE);
      const own = page.flatMap((timer) => toScheduleTimer(timer) ?? []).filter(({ schedule }) => schedule === name);
      isDone = (await Promise.all(own.map(update))).every(Boolean) && isDone;
      stray ??= own.find(({ id }) => id !== name)?.id;
      if (own.length < PAGE) break;
      after = page.at(-1)?.id ?? '';
    }
    this.#warnOfStray(context, stray);
    if (isDone) runs.endAdoption();
    return isDone;
  }

  /** @param id has a timer, although the schedule may be for the whole system. */
  #warnOfStray({ runtime }: PartContext, id: string | undefined): void {
    const { name, each, retired } = this.definition;
    if (id === undefined || each || retired) return;
    runtime.logger.warn(
      { code: 'declaration-doubtful' },
      `the schedule ${name} is for the whole system, but still ticks for ids such as ${id}: retire it, and give the new schedule another name`,
    );
  }

  /** Gives each recovered stream a timer that is due. Handling it sets the real timer, or clears it. */
  #impliedBy({ subject, time }: Envelope): Implied {
    const prefix = streamOf(this.name, '');
    if (!subject.startsWith(prefix)) return {};
    const data: ScheduleTimer = { saga: '', schedule: this.name, id: subject.slice(prefix.length) };
    return { timers: [{ id: subject, dueAt: Date.parse(time), data }] };
  }
}

export function isSchedule(part: { kind: string }): part is Schedule {
  return part.kind === 'schedule';
}
