import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import type { PartContext } from '../../parts/part.ts';
import type { KeyStore } from '../../privacy/keys/port.ts';
import { tenantErasedBy } from '../../privacy/tenant-erasure.ts';
import { isDeletion, type Closure, type Closures } from '../closures.ts';
import { ownerOf } from '../deletion-events.ts';
import { firstOf, type Tenants } from '../tenants.ts';

/** A process that has work reads the closures this often. Its work waits only for a reading that is twice as late. */
const READ_EVERY_MS = 1_000;
/** If the database is slower than this, the work goes on with the last reading. */
const MAX_WAIT_MS = 1_000;
/** Each process whose database answers acts on a new closure within this time. */
export const CLOSED_WITHIN_MS = 2 * READ_EVERY_MS + 500;

/** Reads the deletions that the key store has on record. It is in no backup of the data. */
export async function readJournal(keys: KeyStore | undefined, tenants: Tenants | undefined): Promise<Closure[]> {
  return ((await keys?.erasures()) ?? []).flatMap(({ subject, by, at }) => {
    const tenant = tenantErasedBy(subject, firstOf(tenants));
    return tenant === undefined ? [] : { tenant, state: 'deleting', by, at };
  });
}

/** Returns what the parts of a service may ask its gate. */
export function tenantChecksOf(
  gate: TenantGate | undefined,
): Pick<PartContext, 'isTenantDeleted' | 'isTenantSuspended'> {
  return {
    isTenantDeleted: gate && ((tenant) => gate.refresh().then(() => gate.isDeleted(tenant))),
    isTenantSuspended: gate && ((tenant) => gate.refresh().then(() => gate.isSuspended(tenant))),
  };
}

interface GatePorts {
  closures: Closures;
  keys?: KeyStore | undefined;
}

/** Knows which tenants are closed, for one process of a service. It reads nothing while the process has no work. */
export class TenantGate {
  readonly #tenants: Tenants;
  readonly #ports: GatePorts;
  readonly #runtime: Pick<ServiceRuntime, 'clock' | 'logger'>;
  /** A deletion is never forgotten, so that a database which is restored under this process cannot undo one. */
  readonly #deleted = new Map<string, Closure>();
  #suspended = new Set<string>();
  #readAt = -Infinity;
  #reading: Promise<void> | undefined;
  #hasJournal = false;

  constructor(tenants: Tenants, ports: GatePorts, runtime: Pick<ServiceRuntime, 'clock' | 'logger'>) {
    this.#tenants = tenants;
    this.#ports = ports;
    this.#runtime = runtime;
  }

  /** Makes the first reading. A key store that is down keeps no service from starting. @throws as `Closures` */
  async start(): Promise<void> {
    await this.#readJournal();
    await this.#read();
  }

  /** Resolves when the other methods give recent answers. It never rejects. */
  async refresh(): Promise<void> {
    await this.#pendingReading();
  }

  /** Does some work once the other methods give recent answers, which is usually at once. */
  whenRecent<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#pendingReading()?.then(work) ?? work();
  }

  #pendingReading(): Promise<void> | undefined {
    const ageMs = this.#runtime.clock.elapsed() - this.#readAt;
    if (ageMs >= READ_EVERY_MS) this.#reading ??= this.#readWithinLimit();
    return ageMs >= 2 * READ_EVERY_MS ? this.#reading : undefined;
  }

  get hasDeletions(): boolean {
    return this.#deleted.size > 0;
  }

  /** @param tenant is undefined for the first tenant, as in messages */
  isSuspended(tenant = firstOf(this.#tenants)): boolean {
    return tenant !== undefined && this.#suspended.has(tenant);
  }

  /** @param tenant is undefined for the first tenant, as in messages */
  isDeleted(tenant = firstOf(this.#tenants)): boolean {
    return tenant !== undefined && this.#deleted.has(tenant);
  }

  /** Whether a message belongs to a deleted tenant. */
  hides(message: NewEvent): boolean {
    return this.#deleted.size > 0 && this.#deleted.has(ownerOf(message, this.#tenants) ?? '');
  }

  #readWithinLimit(): Promise<void> {
    const { clock, logger } = this.#runtime;
    if (!this.#hasJournal) void this.#readJournal();
    return new Promise((resolve) => {
      const cancel = clock.after(MAX_WAIT_MS, resolve);
      void this.#read()
        .catch((err: unknown) => logger.debug({ err }, 'the closed tenants cannot be read'))
        .finally(() => {
          this.#reading = undefined;
          cancel();
          resolve();
        });
    });
  }

  async #read(): Promise<void> {
    const { clock, logger } = this.#runtime;
    const began = clock.elapsed();
    const stored = await this.#ports.closures.list();
    const deletions = new Map(stored.filter(isDeletion).map((each) => [each.tenant, each]));
    for (const [tenant, closure] of deletions) this.#deleted.set(tenant, closure);
    this.#suspended = new Set(stored.flatMap((each) => (isDeletion(each) ? [] : each.tenant)));
    for (const lost of [...this.#deleted.values()].filter(({ tenant }) => !deletions.has(tenant))) {
      await this.#ports.closures.advance({ ...lost, state: 'deleting' });
      logger.error({ tenant: lost.tenant }, 'this database may have data of a deleted tenant: run tradewind recover');
    }
    this.#readAt = began;
  }

  /** One reading is enough: a later deletion is noted in the service's database too. */
  async #readJournal(): Promise<void> {
    this.#hasJournal = true;
    try {
      for (const each of await readJournal(this.#ports.keys, this.#tenants)) this.#deleted.set(each.tenant, each);
    } catch (err) {
      this.#hasJournal = false;
      this.#runtime.logger.warn({ err }, 'the key store cannot tell which tenants are deleted');
    }
  }
}
