import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { SystemTestBed, type Replica } from '../../../../test/harness/system-test-bed.ts';
import type { CheckResult } from '../check-result.ts';
import { check, type CheckOptions } from '../check.ts';
import { memorySources } from '../memory/sources.ts';
import type { LedgerSources } from '../sources.ts';
import { inn, onlyConfirmedHold, services } from './inn.ts';

/** Runs the sample system `inn` on memory ports and virtual time, with its ledger. */
export class InnTestBed extends SystemTestBed {
  system: System = inn(onlyConfirmedHold);
  readonly #replicas = new Map<string, Replica>();

  async open(declared: DeclaredService[] = services): Promise<void> {
    for (const each of declared) this.#replicas.set(each.name, await this.start(each));
  }

  replica(name: string): Replica {
    return this.#replicas.get(name)!;
  }

  book(bookingId: string, roomId = `room-of-${bookingId}`) {
    return this.request(this.replica('bookings'), 'POST /bookings', { body: { bookingId, roomId } });
  }

  clean(roomId: string) {
    return this.request(this.replica('rooms'), `POST /rooms/${roomId}/cleanings`, { body: {} });
  }

  get sources(): LedgerSources {
    return memorySources(this.system, this.memory, this.clock);
  }

  check(options: Partial<CheckOptions> = {}, sources = this.sources): Promise<CheckResult> {
    return check(this.system, sources, { now: this.clock.now(), ...options });
  }

  async settle(): Promise<CheckResult> {
    for (let round = 0; round < 200; round += 1) {
      await this.clock.sleep(100);
      const result = await this.check();
      if (result.inFlight === 0) return result;
    }
    throw new Error(`something stays in flight: ${JSON.stringify(await this.check())}`);
  }
}

/** Returns the first breach of each broken invariant, as `subject: detail`. */
export function broken({ invariants }: CheckResult): Record<string, string> {
  return Object.fromEntries(
    invariants.flatMap(({ name, breaches }) =>
      breaches.first.slice(0, 1).map((each) => [name, `${each.subject}: ${each.detail}`]),
    ),
  );
}

export function lineOf({ invariants }: CheckResult, name: string) {
  return invariants.find((each) => each.name === name);
}
