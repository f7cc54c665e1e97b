import type { Contract } from '@tradewind/messages/contract.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { isViewGroup } from '@tradewind/log/view-groups.ts';
import type { AuditContext, Handlers } from '../audit.ts';
import type { CheckResult } from '../check-result.ts';

/** A reason to think that a partner has not published its reactions to the events since a time, in epoch milliseconds. */
interface Backlog {
  service: string;
  since: number;
  why: string;
}

/**
 * Estimates how far external services have caught up. Their outboxes cannot be seen, so it goes by what waits for them in
 * the brokers and in our own outboxes, and allows them the ledger's margin for the rest.
 */
export class PartnerProgress {
  readonly #reasons = new Set<string>();
  readonly #partners: string[];
  readonly #context: AuditContext;
  readonly #backlogs: Backlog[] = [];
  /** The services of ours that have events in their outboxes, each with the time of its newest event in the log. */
  readonly #publishedUntil = new Map<string, number>();

  readonly on: Handlers = {
    unpublished: ({ service }) => void this.#publishedUntil.set(service, 0),
    record: ({ service, record }) => {
      const until = this.#publishedUntil.get(service);
      if (until !== undefined) this.#publishedUntil.set(service, Math.max(until, Date.parse(record.envelope.time)));
    },
  };

  constructor(partners: Contract[], context: AuditContext) {
    this.#partners = partners.map(({ service }) => service);
    this.#context = context;
  }

  /** Looks at the partners' consumer groups and then at their queues, in the order in which work flows. */
  async beforeStores(): Promise<void> {
    if (this.#partners.length === 0) return;
    const { log, tasks } = this.#context;
    for (const group of (await log.groups?.()) ?? []) await this.#noteUnread(group);
    for (const { queue, ready, retrying } of await tasks.depths()) {
      const service = this.#ownerOf(queue);
      if (service && (ready !== 0 || retrying !== 0))
        this.#backlogs.push({ service, since: 0, why: `commands wait in ${queue}` });
    }
  }

  /** Notes that a partner has events which our copy of its contract cannot decode, so that any key may lack one. */
  noteUnreadable(service: string, type: string): void {
    this.#backlogs.push({ service, since: 0, why: `your contract of ${service} cannot read ${type}` });
  }

  /** Whether the partners among these services have published all that follows from an event of this time. */
  haveCaughtUp(services: readonly string[], at: number): boolean {
    const partner = services.find((service) => this.#partners.includes(service));
    if (partner === undefined) return true;
    const why = this.#context.predatesCheck(at)
      ? this.#findBacklog(services, at)
      : `${partner} may not have published its newest events`;
    if (why !== undefined) this.#reasons.add(why);
    return why === undefined;
  }

  /** Returns the reasons for which `haveCaughtUp` has said no. */
  report(): Pick<CheckResult, 'notCaughtUp'> {
    return this.#reasons.size > 0 ? { notCaughtUp: [...this.#reasons] } : {};
  }

  #findBacklog(services: readonly string[], at: number): string | undefined {
    const late = services.find((service) => (this.#publishedUntil.get(service) ?? Infinity) <= at);
    if (late !== undefined) return `events wait in the outbox of ${late}`;
    return this.#backlogs.find(({ service, since }) => services.includes(service) && since <= at)?.why;
  }

  async #noteUnread(group: string): Promise<void> {
    const { log } = this.#context;
    const service = this.#ownerOf(group);
    // A view publishes nothing, and the group of its old version stays behind for good.
    if (service === undefined || isViewGroup(group)) return;
    for (const { topic, partition, committed, next } of await log.lag(group)) {
      if (committed >= next || !topic.startsWith(topicOf(''))) continue;
      for (const { envelope } of await log.read(topic, partition, committed, 1))
        this.#backlogs.push({
          service,
          since: Date.parse(envelope.time),
          why: `${group} has not read all of ${topic}`,
        });
    }
  }

  #ownerOf(groupOrQueue: string): string | undefined {
    return this.#partners.find((service) => groupOrQueue.split('.')[0] === service);
  }
}
