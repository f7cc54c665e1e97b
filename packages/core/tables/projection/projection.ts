import { nameOf, type Contract } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { handledEvents, type EventName } from '../../parts/handled-events.ts';
import { expiringOf, readExpiresWith, type Folds } from '../../retention/expires-with.ts';
import { findFaultOfFold } from '../../views/check-definition.ts';
import { groupOf } from '../../views/declared-view.ts';
import { viewMetrics, viewSettings } from '../../views/shared-parts.ts';
import { isTables } from '../definition.ts';
import type { AnyDefinition, Projection, ProjectionDefinition } from './definition.ts';

const OPTIONS: KnownOptions<AnyDefinition> = {
  from: 'plain',
  into: 'plain',
  fills: 'plain',
  version: 'plain',
  revision: 'plain',
  on: 'plain',
  erase: 'guard',
  expiresWith: 'guard',
};

/**
 * Declares a projection: handlers that write events into the service's own tables, each event once.
 * @throws CodedError `declaration-invalid`
 */
export function projection<Db, C extends Contract, Name extends EventName<C>>(
  name: string,
  definition: ProjectionDefinition<Db, C, Name>,
): Projection<Db>;
export function projection(name: string, definition: AnyDefinition): Projection {
  checkName('a projection', name);
  const subject = `the projection ${name}`;
  const doubts = reviewOptions(subject, definition, OPTIONS);
  const fault = findFaultOfFold(definition ?? {}) ?? findFaultOfTables(definition);
  if (fault) refuseDeclaration(`${subject} ${fault}`);
  const { from, into, fills, on, erase, version = 1, revision = 0 } = definition;
  const handlers = handledEvents(subject, from, on);
  const reads = handlers.map(({ event }) => event);
  const folds = { subject, events: reads, expiresWith: readRemovals(subject, definition) };
  const declared: Projection = {
    kind: 'projection',
    name,
    version,
    revision,
    declaredAt: new Error(`${subject} is declared here`),
    definition,
    handlers,
    folds,
    topics: topicsOfEvents([...reads, ...expiringOf(folds)]),
    uses: [viewSettings, viewMetrics, into],
    needs: ({ service }) => ({
      reads,
      leavesSealed: !erase,
      groups: [{ name: groupOf(service, declared), parks: true, topics: declared.topics }],
    }),
    warnings: () => doubts,
    unplayed: subject,
    outline: ({ service }) => ({
      kind: 'view',
      service,
      name,
      version,
      group: groupOf(service, declared),
      fields: [],
      by: [],
      reads: reads.map(nameOf),
      tables: [...fills],
    }),
  };
  return declared;
}

function readRemovals(subject: string, { expiresWith = {} }: AnyDefinition): Folds['expiresWith'] {
  if (expiresWith === 'never') return expiresWith;
  return Object.entries(expiresWith).flatMap(([kind, each]) => {
    if (typeof each?.key !== 'string' || typeof each.remove !== 'function')
      refuseDeclaration(`expiresWith of ${subject} must be 'never', or { 'SERVICE.NAME': { key, remove(db, id) } }`);
    return expiringOf({ expiresWith: readExpiresWith(subject, kind, each.key) });
  });
}

function findFaultOfTables({ into, fills, erase }: AnyDefinition): string | undefined {
  if (!isTables(into)) return 'needs "into": what tables(…) has returned';
  if (!Array.isArray(fills) || fills.length === 0 || fills.some((each) => typeof each !== 'string'))
    return `needs "fills": the names of the tables that it writes, such as ['orders']`;
  return erase === undefined || typeof erase === 'function' ? undefined : 'needs a function as "erase"';
}
