import { isAggregate, type Aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import type { Served } from '@tradewind/core/http/served.ts';
import { decodeWrite } from '@tradewind/core/http/write-token.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { findStep } from '@tradewind/core/sagas/find-step.ts';
import { qualifiedName } from '@tradewind/core/sagas/needs.ts';
import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import type { Plan } from '../plan/plan.ts';
import type { Breach } from './breach.ts';
import { foldStored } from './fold-stored.ts';
import type { SagaCommandRecord } from './saga-commands.ts';

/** The parts of a simulation that the watch uses. */
interface Simulation {
  plan: Plan;
  system: { services: readonly DeclaredService[] };
  durable: SystemMemory;
  sagaCommands: SagaCommandRecord;
  declarationOf(service: string): DeclaredService | undefined;
}

/** A customer's request through a declared route with `owner`, which was answered with a success. */
interface OwnedRequest {
  subject: string;
  customer: string;
  tenant: string | undefined;
  /** The field that holds the owner's id. */
  field: string;
  served: Served;
  body: Record<string, unknown>;
}

/** Checks that a request through a route with `owner` neither shows nor changes what another customer owns. */
export class OwnerWatch {
  readonly #simulation: Simulation;
  readonly #requests: OwnedRequest[] = [];

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  noteExchange(
    { method, path, as = '' }: { method: string; path: string; as?: string },
    route: PublicRoute | undefined,
    { status, body }: { status: number; body: unknown },
  ): void {
    const caller = readCustomer(as);
    if (!caller || status >= 300) return;
    const served = route && this.#findServed(route);
    const field = served?.route.owner;
    if (!served || field === undefined) return;
    this.#requests.push({ subject: `${method} ${path}`, ...caller, field, served, body: asRecord(body) });
  }

  /** After a restore, a stream may have other events than those which an answer has named, so such a run is not judged. */
  *findBreaches(): Iterable<Breach> {
    if (this.#simulation.plan.restorable) return;
    for (const request of this.#requests) {
      const detail = describeShown(request) ?? this.#describeChanged(request);
      if (detail) yield { invariant: 'owners-stay-apart', subject: request.subject, detail };
    }
  }

  #findServed({ service, method, path }: PublicRoute): Served | undefined {
    const isWrite = ({ action }: Served) => ['start', 'cancel', 'send'].includes(action);
    return (this.#simulation.declarationOf(service)?.parts ?? [])
      .flatMap(({ serves }) => serves ?? [])
      .find((served) => served.route.path === path && isWrite(served) === (method !== 'GET'));
  }

  #describeChanged(request: OwnedRequest): string | undefined {
    const { action } = request.served;
    const causes = action === 'start' ? this.#listCommands(request) : action === 'send' ? this.#findWrite(request) : [];
    if (causes.length === 0) return undefined;
    const { system, durable } = this.#simulation;
    for (const { name, parts } of system.services)
      for (const [stream, events] of durable.of(name).store.streams) {
        const aggregate = listOwned(parts, request.field).find((each) => stream.startsWith(`${storedNameOf(each)}-`));
        const stateAfter = (length: number) => aggregate && foldStored(aggregate, events.slice(0, length));
        const owner = findOtherOwner(request, events, causes, stateAfter);
        if (owner !== undefined)
          return `the customer ${request.customer} has changed ${stream}, which belongs to ${owner}`;
      }
    return undefined;
  }

  /** Lists the commands of the started saga that name the customer as the owner. A transfer to somebody else does not. */
  #listCommands({ served, body, tenant, field, customer }: OwnedRequest): string[] {
    const { definition } = served.target as Saga;
    const saga = qualifiedName(definition);
    const isShared = (instance: string) => {
      const step = findStep(definition.steps, instance);
      const forward = step?.undoes === undefined ? step : definition.steps.get(step.undoes);
      return forward?.kind === 'command' && forward.shared === true;
    };
    const ids = [String(body['id']), scopedId(tenant, String(body['id']))];
    return [...this.#simulation.sagaCommands.copies].flatMap(([commandId, [first]]) => {
      const name = parseCommandId(commandId);
      const isOwn = name?.saga === saga && ids.includes(name.id) && (first?.tenant ?? tenant) === tenant;
      return isOwn && !isShared(name.step) && asRecord(first?.data)[field] === customer ? commandId : [];
    });
  }

  /** Returns the cause of the write that an answer names. */
  #findWrite({ body }: OwnedRequest): string[] {
    const write = decodeWrite(String(body['after']));
    const event =
      write && this.#simulation.durable.of(write.service).store.streams.get(write.stream)?.[write.version - 1];
    return event ? [event.causationid] : [];
  }
}

/** Lists the aggregates for which a route of one of their commands says that a field has their owner. Another may use that name for something else. */
function listOwned(parts: DeclaredService['parts'], field: string): Aggregate[] {
  const targets = parts.flatMap(({ serves }) => (serves?.route.owner === field ? [serves.target] : []));
  return parts.filter(isAggregate).filter((each) => each.commands.some((target) => targets.includes(target)));
}

/** Reads the token of a simulated caller. @returns undefined for an operator, whom `owner` does not bind */
function readCustomer(as: string): Pick<OwnedRequest, 'customer' | 'tenant'> | undefined {
  const [, customer] = /^customer:([^;]+)/.exec(as) ?? [];
  const [, tenant] = /;tenant=([^;]+)/.exec(as) ?? [];
  return customer === undefined || /;roles=[^;]*\boperator\b/.test(as) ? undefined : { customer, tenant };
}

/** Returns another customer who has owned a stream both before and after one of these causes has changed its state. */
function findOtherOwner(
  { field, customer }: OwnedRequest,
  events: Envelope[],
  causes: string[],
  stateAfter: (length: number) => unknown,
): string | undefined {
  for (const [index, { causationid }] of events.entries()) {
    if (!causes.includes(causationid)) continue;
    const before = stateAfter(events.findIndex((event) => event.causationid === causationid));
    const after = stateAfter(index + 1);
    const isLast = events[index + 1]?.causationid !== causationid;
    const owner = asRecord(before)[field];
    const isOthers = typeof owner === 'string' && ![customer, ''].includes(owner) && asRecord(after)[field] === owner;
    if (isLast && isOthers && JSON.stringify(before) !== JSON.stringify(after)) return owner;
  }
  return undefined;
}

/** Looks at the owner of the row, of each row of a list, of the state and of the input that an answer has. */
function describeShown({ body, field, customer }: OwnedRequest): string | undefined {
  const things = [body, body['state'], body['input'], body['items']].flat();
  const other = things
    .map((thing) => asRecord(thing)[field])
    .find((owner) => typeof owner === 'string' && owner !== customer);
  return other === undefined ? undefined : `the customer ${customer} is shown what belongs to ${String(other)}`;
}
