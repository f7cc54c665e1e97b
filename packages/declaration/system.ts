import { nameOf, type Contract } from '@tradewind/messages/contract.ts';
import { checkName, findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { accessOf } from './access.ts';
import { hasOwnQueue, type DeclaredService } from './service.ts';
import type { Workload } from './workload.ts';

/** Something that must be true of a whole system. The ledger defines and checks them. */
export interface SystemInvariant {
  readonly kind: string;
  /** The services whose events it reads. */
  readonly from: readonly Contract[];
}

export interface SystemDefinition {
  /** Each a service, or the path of the file whose default export it is, relative to the system's file. */
  services: readonly (string | DeclaredService)[];
  invariants?: readonly SystemInvariant[];
  /** What users do in the simulation, or the path of the file whose default export that is. Default: requests that are made from the routes' schemas. */
  workload?: string | Workload;
  /** For the public API's document. Default: the system's name. */
  title?: string;
  /** Of the public API, for its document. */
  version?: string;
  /** For the public API's document. */
  description?: string;
  /** The path of a public `GET` that counts things by state, as `{ "bookings": { "open": 3 } }`. `tradewind status` shows them. */
  counts?: string;
  /** The file whose default export adds pages to the console, relative to the system's file. */
  console?: string;
  /** The services that get several processes with `REPLICAS`. Default: all. */
  replicated?: readonly string[];
}

/** What the file of a system exports. */
export interface SystemDeclaration extends SystemDefinition {
  readonly kind: 'system';
  readonly name: string;
}

/** A system whose services are loaded, and fit together. */
export interface System extends Omit<SystemDeclaration, 'services'> {
  /** In start order: a service comes after those that it sends commands to, where that is possible. */
  services: readonly DeclaredService[];
}

/** Declares a system: a list of services. */
export function system(name: string, definition: SystemDefinition): SystemDeclaration {
  checkName('a system', name);
  if (!Array.isArray(definition?.services) || definition.services.length === 0)
    refuseDeclaration(`the system ${name} needs a list of services`);
  return { ...definition, kind: 'system', name };
}

/** Names that the platform has for processes and databases of its own. */
const RESERVED = ['gateway', 'console', 'brokers', 'platform', 'operator', 'ledger', 'engine'];

/**
 * Checks that services fit together. `manifestOf` checks their routes.
 * @throws CodedError `declaration-invalid`
 */
export function assembleSystem(declaration: SystemDeclaration, services: readonly DeclaredService[]): System {
  const names = services.map(({ name }) => name);
  const repeated = findRepeated(names);
  if (repeated) refuseDeclaration(`${declaration.name} has two services that are called ${repeated}`);
  const databases = services.flatMap((each) => Object.values(accessOf(each).databases));
  const reserved = [...names, ...databases].find((name) => RESERVED.includes(name));
  if (reserved) refuseDeclaration(`the platform needs the name ${reserved} for itself: choose another`);
  const shared = findRepeated(databases);
  if (shared) refuseDeclaration(`two services or ports would share the database ${shared}: rename one`);
  const unknown = declaration.replicated?.find((name) => !names.includes(name));
  if (unknown) refuseDeclaration(`${declaration.name} lists ${unknown} as replicated, which is none of its services`);
  const byName = new Map(services.map((each) => [each.name, each]));
  for (const each of services) checkPartners(each, byName);
  checkInvariants(declaration, byName);
  return { ...declaration, services: inStartOrder(byName) };
}

function checkPartners({ name, needs }: DeclaredService, all: Map<string, DeclaredService>): void {
  const isHandled = (command: string) =>
    [...all.values()].some((each) => each.needs.handles.some((handled) => nameOf(handled) === command));
  const unhandled = needs.sends.find((command) => hasOwnQueue(command) && !isHandled(nameOf(command)));
  if (unhandled)
    refuseDeclaration(`${name} sends ${nameOf(unhandled)}, which nobody handles: add its service to the system`);
  const unsent = needs.reads.find(({ service, type }) => !all.get(service)?.contract.events[type]);
  if (unsent)
    refuseDeclaration(`${name} reads ${nameOf(unsent)}, which nobody publishes: add its service to the system`);
  const stray = needs.awaits.find(({ command, answer }) => command.service !== answer.service);
  if (stray)
    refuseDeclaration(
      `${name} waits for ${nameOf(stray.answer)} in answer to ${nameOf(stray.command)}, which ${stray.command.service} cannot send`,
    );
  const absent = needs.calls.find(({ service }) => !all.has(service));
  if (absent) refuseDeclaration(`${name} calls ${absent.service}, which is not in the system`);
}

function checkInvariants({ name, invariants = [] }: SystemDeclaration, all: Map<string, DeclaredService>): void {
  if (!Array.isArray(invariants) || invariants.some((each: SystemInvariant) => !Array.isArray(each?.from)))
    refuseDeclaration(`the invariants of ${name} must be a list, each made by invariant(…) or audit(…)`);
  const absent = invariants.flatMap(({ from }: SystemInvariant) => from).find(({ service }) => !all.has(service));
  if (absent) refuseDeclaration(`an invariant of ${name} reads ${absent.service}, which is not in the system`);
}

function inStartOrder(all: Map<string, DeclaredService>): DeclaredService[] {
  const seen = new Set<DeclaredService>();
  const ordered: DeclaredService[] = [];
  const visit = (each: DeclaredService | undefined): void => {
    if (!each || seen.has(each)) return;
    seen.add(each);
    for (const { service } of each.needs.sends) visit(all.get(service));
    ordered.push(each);
  };
  all.forEach(visit);
  return ordered;
}
