import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { memoryContinuity, MemoryIdentity } from '@tradewind/event-store/memory/continuity.ts';
import { MemoryTopic } from '@tradewind/log/memory/durable.ts';
import { decodeMessage } from '@tradewind/log/message.ts';
import { logErrors, type Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { formatReport } from '@tradewind/upkeep/recovery/system/format.ts';
import { recoverSystem, type SystemRecoveryOptions } from '@tradewind/upkeep/recovery/system/recover.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { SystemTestBed, type Replica } from '../../harness/system-test-bed.ts';
import { insurer, Outside, type Release } from './system.ts';

export const PAYING = 'claims.on.accepted-pay';

export interface Dump {
  service: string;
  at: number;
  store: object;
  lot: object;
}

/** What `tradewind recover` has printed, and its report unless it was refused. */
export type Recovered = { text: string; report?: SystemReport };

/** One installation of the insurer, with the acts of its operator. Its services keep running through a restore. */
export class Installation extends SystemTestBed {
  readonly outside = new Outside();
  /** The services whose events do not reach the log. */
  readonly cutOff = new Set<string>();
  readonly replicas = new Map<string, Replica>();
  release: Release = { minimum: 10 };
  #system: System = insurer(this.outside, this.release);
  readonly #identities = new Map(this.#system.services.map(({ name }) => [name, new MemoryIdentity()]));

  /** @param beside another installation, whose time this one shares. Their ids and their databases' names differ. */
  constructor(beside?: Installation) {
    super();
    if (!beside) return;
    Object.assign(this, { clock: beside.clock, random: beside.random });
    for (const identity of this.#identities.values()) for (let count = 0; count < 1_000; count += 1) identity.replace();
  }

  async deploy(release = this.release): Promise<this> {
    await this.stop();
    [this.release, this.#system] = [release, insurer(this.outside, release)];
    for (const declared of this.#system.services) {
      const { name } = declared;
      const ports = (real: ServicePorts) => {
        const publish: Log['publish'] = (...all) =>
          this.cutOff.has(name) ? Promise.reject(logErrors.error('log-unavailable')) : real.log!.publish(...all);
        return { ...this.#checked(name, real), log: { ...real.log!, publish } };
      };
      this.replicas.set(name, await this.start(declared, { ports }));
    }
    return this;
  }

  /** Lets time pass, at no cost while the services are stopped. */
  async rest(ms: number): Promise<void> {
    await this.stop();
    await this.clock.sleep(ms);
    await this.deploy();
  }

  call(service: string, line: string, body?: object) {
    return this.request(this.replicas.get(service)!, line, { body });
  }

  /** @returns whether the claim was accepted */
  async claim(claimId: string, cents: number, policyId = claimId): Promise<boolean> {
    const { status } = await this.call('claims', 'POST /claims', { claimId, cents, policyId });
    await this.clock.sleep(4_000);
    return status < 300;
  }

  /** Lets the services write their checkpoints, or notice a restore. */
  settle(): Promise<void> {
    return this.clock.sleep(12_000);
  }

  dump(service: string): Dump {
    const { store, lot } = this.memory.of(service);
    return { service, at: this.clock.now(), ...copyOf({ store, lot }) };
  }

  async restore({ service, ...dump }: Dump): Promise<void> {
    const { store, lot } = copyOf(dump);
    Object.assign(this.memory.of(service).store, store);
    Object.assign(this.memory.of(service).lot, lot);
    this.#identities.get(service)!.replace();
    await this.settle();
    this.cutOff.delete(service);
  }

  /** Starts another installation: a new one, or one that begins as a copy of these databases. */
  async startStaging(isCopy: boolean): Promise<Installation> {
    const staging = new Installation(this);
    if (!isCopy) return staging.deploy(this.release);
    for (const [name, { partitions }] of this.memory.log.topics)
      staging.memory.log.topics.set(name, new MemoryTopic({ name, partitions: partitions.length }));
    for (const name of ['claims', 'bank']) await staging.restore(this.dump(name));
    await staging.deploy(this.release);
    await staging.recover();
    return staging;
  }

  async loseLog(): Promise<void> {
    await this.stop();
    for (const { partitions } of this.memory.log.topics.values())
      for (const each of partitions) Object.assign(each, { first: 0, records: [] });
    this.memory.log.groups.clear();
    await this.deploy();
  }

  /** Returns the events in the topic of a service. */
  published(service: string): Envelope[] {
    const { partitions = [] } = this.memory.log.topics.get(`tradewind.${service}`) ?? {};
    const all = partitions.flatMap(({ records }) => records.map(({ line }) => decodeMessage(line).envelope));
    return all.filter(({ streamversion }) => streamversion !== undefined);
  }

  async isHeld(service: string): Promise<boolean> {
    return (await this.replicas.get(service)!.service.unreadyReasons()).some((each) => each.includes('recover'));
  }

  async recover(flags: Partial<SystemRecoveryOptions> = {}): Promise<Recovered> {
    const runtime = { clock: this.clock, random: this.random, logger: pino({ level: 'silent' }) };
    const opened: ServicePorts[] = [];
    const portsOf = (declared: DeclaredService) => {
      const real = this.memory.portsOf(declared, { ...runtime, metrics: new Registry() }, { settings: {} });
      opened.push(real);
      return { ...real, ...this.#checked(declared.name, real) };
    };
    const progress = { hasStopped: false, hasBegun: false };
    const stopServices = () => ((progress.hasStopped = true), this.stop());
    const onRepair = () => void (progress.hasBegun = true);
    try {
      const report = await recoverSystem({ system: this.#system, runtime, portsOf, stopServices, onRepair, ...flags });
      return { text: formatReport(report).join('\n'), report };
    } catch (error) {
      if (progress.hasBegun || progress.hasStopped) throw error;
      return { text: (error as Error).message };
    } finally {
      for (const { tasks } of opened) await tasks?.close();
      if (progress.hasStopped) await this.deploy();
      await this.settle();
    }
  }

  /** Lists the claims whose payment waits for a person. */
  async parked(): Promise<string[]> {
    const records = await this.replicas.get('claims')!.ports.lot!.list(PAYING, { state: 'parked', limit: 100 });
    return records.map(({ envelope }) => (envelope.data as { claimId: string }).claimId);
  }

  /** @returns the first breach of each invariant that the ledger finds broken, and the number of cancelled sagas */
  async audit(): Promise<{ breaches: string[]; cancelled: number }> {
    await this.clock.sleep(70_000);
    const sources = memorySources(this.#system, this.memory, this.clock);
    const { invariants } = await check(this.#system, sources, { now: Infinity });
    return {
      breaches: invariants.flatMap(({ name, holds, breaches }) =>
        holds ? [] : `${name}: ${breaches.first[0]?.detail}`,
      ),
      cancelled: this.stored('claims').filter(({ type }) => type.includes('saga-compensating')).length,
    };
  }

  #checked(name: string, { store }: ServicePorts) {
    return { continuity: memoryContinuity(store!, this.#identities.get(name)!) };
  }
}

/** Copies in-memory data with its classes. Frozen values never change, and are shared. */
function copyOf<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  if (value instanceof Map) return new Map([...value].map(([key, each]) => [key, copyOf(each)])) as Value;
  if (value instanceof Set) return new Set(value) as Value;
  if (Array.isArray(value)) return value.map(copyOf) as Value;
  const fields = Object.entries(value).map(([key, each]) => [key, copyOf(each)]);
  return Object.assign(Object.create(Object.getPrototypeOf(value)), Object.fromEntries(fields));
}
