import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type CommandType } from '@tradewind/messages/contract.ts';
import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import { ownedFieldsOf } from '../aggregates/aggregate-routes.ts';
import { isAggregate, type Aggregate } from '../aggregates/aggregate.ts';
import type { Part } from '../parts/part.ts';
import { isOwnRoute, isSharedIn } from '../routes/own-route.ts';
import type { CommandStep, SagaDefinition } from '../sagas/definition.ts';
import { isSaga } from '../sagas/saga.ts';
import { defaultData } from '../sagas/step-flow.ts';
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
  const check = (saga: SagaDefinition, find: (step: CommandStep, aggregate: Aggregate) => string | undefined) => {
    for (const step of forwardStepsOf(saga)) {
      const aggregate = aggregates.find(({ commands }) => commands.some((each) => isSame(each, step.send)));
      const fault =
        aggregate && !step.shared && (step.owner === undefined ? find(step, aggregate) : findUnknown(step, aggregate));
      if (fault) throw declarationErrors.error('declaration-invalid', fault, { cause: step.declaredAt });
    }
  };
  const scheduled = parts.flatMap(({ kind, uses = [] }) => (kind === 'schedule' ? uses : []));
  for (const start of parts.flatMap(ownedStartsOf))
    check(start.saga, (step, aggregate) => findUnbound(start, step, aggregate, parts));
  for (const saga of parts.filter(isSaga))
    if (scheduled.includes(saga) || saga.definition.triggers.some(({ type }) => type === 'start'))
      check(saga.definition, (step, aggregate) =>
        findUnboundAfterEvent(saga.definition, step, aggregate, guardsOf(aggregate, parts)),
      );
}

/** Lists the fields by which routes keep customers from changing another's aggregate. */
function guardsOf(aggregate: Aggregate, parts: readonly Part[]): string[] {
  return parts.flatMap((part) => ownerOfWrites(part, aggregate) ?? []);
}

function findUnknown({ name, owner = '' }: CommandStep, aggregate: Aggregate): string | undefined {
  const [fields, what] = ownedFieldsOf(aggregate.rules);
  return fields.includes(owner)
    ? undefined
    : `the step ${name} has the owner ${owner}, which is not a field of ${what}`;
}

function findUnbound({ path, field }: OwnedStart, step: CommandStep, aggregate: Aggregate, parts: readonly Part[]) {
  const [fields] = ownedFieldsOf(aggregate.rules);
  const guards = guardsOf(aggregate, parts);
  // The function of a list may name others on purpose, or pass on what the caller has sent.
  const isClear = hasField(step, field) && (step.list === undefined || step.data === defaultData);
  if (isClear && [aggregate.rules.id, ...guards].includes(field)) return undefined;
  const ofReads = parts.flatMap(({ readsOwned, uses }) => (readsOwned && uses?.includes(aggregate) ? readsOwned : []));
  const candidate = fields.includes(field) ? field : [...guards, ...ofReads][0];
  return candidate && `${path} has the owner ${field}, and its ${describeChoice(step, aggregate, candidate)}`;
}

/** An event does not say for whom it acts, but a customer's request may have chosen its ids. */
function findUnboundAfterEvent(saga: SagaDefinition, step: CommandStep, aggregate: Aggregate, guards: string[]) {
  const field = guards.find((each) => each !== aggregate.rules.id && hasField(step, each));
  return (
    field &&
    `the saga ${saga.title} starts on an event or a schedule, and its ${describeChoice(step, aggregate, field)}`
  );
}

function describeChoice({ name, send }: CommandStep, { rules }: Aggregate, field: string): string {
  return `step ${name} sends ${nameOf(send)} to any ${rules.name}: give the step owner: '${field}' if that must be the customer's own, or shared: true if it may be anybody's`;
}

function hasField({ send }: CommandStep, field: string): boolean {
  return field in asRecord(asRecord(send.definition.schema)['shape']);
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
