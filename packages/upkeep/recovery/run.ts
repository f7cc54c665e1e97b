import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { CreatedPart, Part } from '@tradewind/core/parts/part.ts';
import type { PartRecovery } from '@tradewind/core/parts/recovery.ts';
import { createParts } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { defaultsOf, type ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { Registry } from 'prom-client';
import { dryRunStore } from './dry-run-store.ts';
import { Findings } from './findings.ts';
import { positionBefore } from './log/by-time.ts';
import { lastPosition } from './log/pages.ts';
import type { RecoveryOptions } from './options.ts';
import type { Start } from './short/scope.ts';

const PAGE = 1_000;

/** A service whose parts are created for a recovery. None of them is started. */
export interface OpenService {
  name: string;
  declared: DeclaredService;
  /** The ports that the caller has given. In a dry run, the store writes nothing. */
  ports: ServicePorts;
  /** The store without the events that a dry run keeps in memory. */
  real: EventStore | undefined;
  parts: ReadonlyMap<Part, CreatedPart | undefined>;
  hooks: PartRecovery[];
}

export interface StoringService extends OpenService {
  store: EventStore & Outbox;
}

/** The services and the findings of one recovery. */
export class Run {
  readonly options: RecoveryOptions;
  readonly findings = new Findings();
  readonly services: OpenService[];
  readonly storing: StoringService[];

  constructor(options: RecoveryOptions) {
    this.options = options;
    this.services = options.system.services.map((declared) => openService(declared, options));
    this.storing = this.services.filter(({ declared }) => declared.needs.store).map(withStore);
  }

  get dryRun(): boolean {
    return this.options.dryRun === true;
  }

  /** @throws the signal's reason if the recovery has been interrupted. */
  checkSignal(): void {
    this.options.signal?.throwIfAborted();
  }

  storeOf(service: string): StoringService | undefined {
    return this.storing.find(({ name }) => name === service);
  }

  /** Whether a service is on a list of the scope. A recovery that compares everything has each service on each list. */
  has(list: 'held' | 'doubted' | 'databases' | 'sagas' | 'reviews', service: string): boolean {
    return this.options.scope?.[list].includes(service) ?? true;
  }

  /** Returns from where the log is read for a service; undefined if from its beginning. */
  startOf(service: string): Start | undefined {
    return this.options.scope?.starts.get(service);
  }

  /** Yields the stored events of a service, oldest first, in pages. Most of those before `since` are left out. */
  async *events(service: string, since = 0): AsyncIterable<Envelope[]> {
    const found = this.storeOf(service);
    if (!found) return;
    const { store, real } = found;
    const first = await positionBefore(store, since);
    const total = this.options.onProgress && (await lastPosition(real ?? store)) - first;
    for (let after = first, done = 0; ;) {
      this.checkSignal();
      const page = await store.readAll(after, PAGE);
      const last = page.at(-1);
      if (!last) return;
      yield page.map(({ event }) => event);
      after = last.position;
      done += page.length;
      this.options.onProgress?.({ phase: 'sagas', service, done, ...(total && { total }) });
      if (!isFullPage(page, PAGE)) return;
    }
  }
}

function openService(declared: DeclaredService, options: RecoveryOptions): OpenService {
  const given = options.portsOf(declared);
  const ports = { ...given, store: given.store && options.dryRun ? dryRunStore(given.store) : given.store };
  const { clock, random, logger } = options.runtime;
  const runtime = { clock, random, logger, metrics: new Registry() };
  const settings = { ...defaultsOf(declared), ...options.settingsOf?.(declared) };
  // Parts need all their ports when they are created, so those that a recovery does not use get in-memory adapters.
  const http = createInProcessHttpClient(() => undefined, clock);
  const unused = new SystemMemory().portsOf(declared, runtime, { http, settings });
  const adapters = new Map([...(unused.adapters ?? []), ...(given.adapters ?? [])]);
  const created = createParts(
    declared,
    { ...unused, store: ports.store, keys: ports.keys, adapters },
    runtime,
    settings,
  );
  return {
    name: declared.name,
    declared,
    ports,
    real: given.store,
    parts: new Map(declared.parts.map((part, at) => [part, created[at]])),
    hooks: created.flatMap(({ recovery }) => recovery ?? []),
  };
}

function withStore(service: OpenService): StoringService {
  const store = service.ports.store ?? refuseDeclaration(`the recovery needs the event store of ${service.name}`);
  return { ...service, store };
}
