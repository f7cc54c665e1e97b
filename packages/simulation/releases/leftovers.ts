import { unreadableTypeIn } from '@tradewind/messages/codec.ts';
import { decodeTask } from '@tradewind/tasks/message.ts';
import type { Breach } from '../checks/breach.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** How long the processes may need to take a message up, with some time to spare. */
const MAX_WAIT_MS = { parked: 5_000, dead: 15_000, ofUnknownType: 45_000, claimed: Infinity };

/** A message that is set aside, as the breach that it is if it stays. */
interface Leftover extends Breach {
  maxWaitMs: number;
}

/** Watches what the processes of a release have set aside. No operator helps them, so they get time to take it up. */
export class Leftovers {
  /** Whether a message has stayed. The run need not go on then. */
  hasFailed = false;
  readonly #simulation: Simulation;
  #last = { state: '', since: 0 };

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Whether there is a parked event or an unreadable command. Once its time is over, it is a breach. */
  hasAny(): boolean {
    const { clock, breaches } = this.#simulation;
    const left = [...this.#parked(), ...this.#dead()];
    const state = JSON.stringify(left);
    if (state !== this.#last.state) this.#last = { state, since: clock.now() };
    if (left.some(({ maxWaitMs }) => clock.now() - this.#last.since < maxWaitMs)) return true;
    breaches.push(...left.map(({ invariant, subject, detail }) => ({ invariant, subject, detail })));
    return (this.hasFailed = left.length > 0);
  }

  /** Looks only at the groups of the version that stays. Nothing reads what a group of the other version has parked. */
  *#parked(): Generator<Leftover> {
    const { system, durable } = this.#simulation;
    for (const { name, service } of system.targets.groups.filter(({ parks }) => parks)) {
      const lot = durable.of(service).lot.group(name);
      for (const [key, { wanted }] of lot.keys) {
        const [{ code, envelope } = {}] = lot.parked(key);
        const timeout = wanted ? 'claimed' : code === 'message-type-unknown' ? 'ofUnknownType' : 'parked';
        const detail = `stays parked after the release: ${code} (${envelope?.type})`;
        yield {
          invariant: 'only-poison-is-parked',
          subject: `${name} ${key}`,
          detail,
          maxWaitMs: MAX_WAIT_MS[timeout],
        };
      }
    }
  }

  *#dead(): Generator<Leftover> {
    for (const { name, dead } of this.#simulation.durable.tasks.queues.values())
      for (const { task, reason } of dead.filter((each) => unreadableTypeIn(each.reason))) {
        const detail = `its command in ${name} stays a dead letter after the release: ${reason}`;
        const subject = decodeTask(task.line).envelope.correlationid;
        yield { invariant: 'no-dead-letters', subject, detail, maxWaitMs: MAX_WAIT_MS.dead };
      }
  }
}
