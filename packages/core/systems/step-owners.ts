import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type CommandType } from '@tradewind/messages/contract.ts';
import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import { ownedFieldsOf } from '../aggregates/aggregate-routes.ts';
import { isAggregate, type Aggregate } from '../aggregates/aggregate.ts';
import type { Part } from '../parts/part.ts';
import { isOwnRoute, isSharedIn } from '../routes/own-route.ts';
import type { CommandStep, SagaDefinition } from '../sagas/definition.ts';
import { isSaga } from '../sagas/saga.ts';
import type { DeclaredService } from '../services/service.ts';

/** A route by which customers start a saga as its owners. */
interface OwnedStart {
  path: string;
  field: string;
  saga: SagaDefinition;
}

/**
 * Refuses a step of a customer's saga if it is not clear whether the step may reach another customer's aggregate.
 * @throws CodedError `declaration-invalid`
 */
export function checkStepOwners(services: readonly DeclaredService[]): void {
  const parts = services.flatMap((each) => each.parts);
  const aggregates = parts.filter(isAggregate);
  for (const start of parts.flatMap(ownedStartsOf))
    for (const step of forwardStepsOf(start.saga)) {
      const aggregate = aggregates.find(({ commands }) => commands.some((each) => isSame(each, step.send)));
      const fault = aggregate && findFault(start, step, aggregate, parts);
      if (fault) throw declarationErrors.error('declaration-invalid', fault, { cause: step.declaredAt });
    }
}

function findFault({ path, field }: OwnedStart, step: CommandStep, aggregate: Aggregate, parts: readonly Part[]) {
  const [fields, what] = ownedFieldsOf(aggregate.rules);
  if (step.owner !== undefined)
    return fields.includes(step.owner)
      ? undefined
      : `the step ${step.name} has the owner ${step.owner}, which is not a field of ${what}`;
  const { name, id } = aggregate.rules;
  const guarded = parts.flatMap((part) => ownerOfWrites(part, aggregate) ?? []);
  const isNamed = field in asRecord(asRecord(step.send.definition.schema)['shape']);
  if (step.shared || (isNamed && (field === id || guarded.includes(field)))) return undefined;
  const candidate = fields.includes(field) ? field : guarded[0];
  return (
    candidate &&
    `${path} has the owner ${field}, and its step ${step.name} sends ${nameOf(step.send)} to any ${name}: give the step owner: '${candidate}' if it must be the caller's own, or shared: true if it may be anybody's`
  );
}

function ownedStartsOf(part: Part): OwnedStart[] {
  const writes = ownedWritesOf(part);
  if (!writes) return [];
  const sagas = (writes.targets as Part[]).filter(isSaga);
  return sagas.map(({ definition }) => ({ path: writes.path, field: writes.field, saga: definition }));
}

/** Returns the field by which a route keeps customers from changing another's aggregate. */
function ownerOfWrites(part: Part, aggregate: Aggregate): string | undefined {
  const writes = ownedWritesOf(part);
  const reaches = (target: object) => target === aggregate || aggregate.commands.some((each) => each === target);
  return writes?.targets.some(reaches) ? writes.field : undefined;
}

/** Lists what a route with `owner` may start or change. */
function ownedWritesOf(part: Part): { path: string; field: string; targets: readonly object[] } | undefined {
  if (isOwnRoute(part)) {
    const { path, method, owner: field, uses } = part.route;
    const targets = uses.filter((each) => !isSharedIn(part.route, each));
    return field === undefined || method === 'GET' ? undefined : { path, field, targets };
  }
  const { action, route, target } = part.serves ?? {};
  if (route?.owner === undefined || !target || (action !== 'start' && action !== 'send')) return undefined;
  return { path: route.path, field: route.owner, targets: [target] };
}

/** Lists the commands of a saga and of its children, without their undos. A custom format stores no owner. */
function forwardStepsOf({ steps, format }: SagaDefinition): CommandStep[] {
  const forward = format ? [] : [...steps.values()].filter(({ undoes }) => undoes === undefined);
  return forward.flatMap((step) => {
    if (step.kind === 'child') return forwardStepsOf(step.saga.definition);
    return step.kind === 'command' ? step : [];
  });
}

function isSame(one: CommandType, other: CommandType): boolean {
  return one.definition.type === other.definition.type;
}
