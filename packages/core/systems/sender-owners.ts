import { nameOf, type CommandType } from '@tradewind/messages/contract.ts';
import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import { ownedFieldsOf } from '../aggregates/aggregate-routes.ts';
import { isAggregate, type Aggregate } from '../aggregates/aggregate.ts';
import { hasField, type Reach } from '../commands/owner.ts';
import type { Part } from '../parts/part.ts';
import { isReaction } from '../reactions/reaction.ts';
import { isOwnRoute, isSharedIn } from '../routes/own-route.ts';
import type { CommandStep, SagaDefinition } from '../sagas/definition.ts';
import { isSaga } from '../sagas/saga.ts';
import { chooserOf } from '../sagas/step-flow.ts';
import { isSchedule } from '../schedules/part.ts';
import type { DeclaredService } from '../services/service.ts';

/** A route by which customers start a saga as its owners. */
interface OwnedStart {
  path: string;
  field: string;
  saga: SagaDefinition;
}

/** A step, a reaction or a schedule, with the aggregate that gets its command. */
interface Sender extends Reach {
  /** Such as `the step take`. */
  title: string;
  send: CommandType;
  aggregate: Aggregate;
  declaredAt: Error | undefined;
}

/**
 * Refuses a saga's step, a reaction or a schedule if it is not clear whether its command may reach another customer's aggregate.
 * @throws CodedError `declaration-invalid`
 */
export function checkSenderOwners(services: readonly DeclaredService[]): void {
  const parts = services.flatMap((each) => each.parts);
  const aggregates = parts.filter(isAggregate);
  const check = (sending: Omit<Sender, 'aggregate'>, findUnbound: (sender: Sender) => string | undefined) => {
    const aggregate = aggregates.find(({ commands }) => commands.some((each) => isSame(each, sending.send)));
    if (!aggregate || sending.shared) return;
    const sender = { ...sending, aggregate };
    const fault = sender.owner === undefined ? findUnbound(sender) : findUnknown(sender);
    if (fault) throw declarationErrors.error('declaration-invalid', fault, { cause: sender.declaredAt });
  };
  for (const start of parts.flatMap(ownedStartsOf))
    for (const step of forwardStepsOf(start.saga))
      check(toSending(step), (sender) => findUnboundAfterRequest(start, step, sender, parts));
  for (const { title, steps } of sagasWithoutCaller(parts))
    for (const step of steps)
      check(toSending(step), (sender) =>
        findUnboundAfterEvent(`the saga ${title} starts on an event or a schedule`, sender, parts),
      );
  for (const sending of [...services.flatMap(sendingReactionsOf), ...sendingSchedulesOf(parts)])
    check(sending, (sender) => findUnboundAfterEvent('an event acts for no customer', sender, parts));
}

function toSending({ name, send, owner, shared, declaredAt }: CommandStep): Omit<Sender, 'aggregate'> {
  return { title: `the step ${name}`, send, owner, shared, declaredAt };
}

function sendingReactionsOf({ name: service, parts }: DeclaredService): Omit<Sender, 'aggregate'>[] {
  return parts
    .filter(isReaction)
    .flatMap(({ definition: { name, reach, commandIn } }) =>
      reach ? { ...reach, title: `the reaction ${name}`, send: commandIn(service) } : [],
    );
}

/** No request can choose the ids of a schedule that no event starts. */
function sendingSchedulesOf(parts: readonly Part[]): Omit<Sender, 'aggregate'>[] {
  return parts
    .filter(isSchedule)
    .flatMap(({ definition: { name, target, each } }) =>
      'send' in target && (each ?? target.reach.owner)
        ? { ...target.reach, title: `the schedule ${name}`, send: target.send }
        : [],
    );
}

/** Lists the fields by which routes keep customers from reading another's aggregate. */
function readGuardsOf(aggregate: Aggregate, parts: readonly Part[]): string[] {
  return parts.flatMap(({ readsOwned, uses }) => (readsOwned && uses?.includes(aggregate) ? readsOwned : []));
}

function sagasWithoutCaller(parts: readonly Part[]): { title: string; steps: CommandStep[] }[] {
  const scheduled = parts.flatMap(({ kind, uses = [] }) => (kind === 'schedule' ? uses : []));
  return parts
    .filter(isSaga)
    .filter((saga) => scheduled.includes(saga) || saga.definition.triggers.some(({ type }) => type === 'start'))
    .map(({ definition }) => ({ title: definition.title, steps: forwardStepsOf(definition) }));
}

/** Lists the fields by which routes keep customers from changing another's aggregate. */
function guardsOf(aggregate: Aggregate, parts: readonly Part[]): string[] {
  return parts.flatMap((part) => ownerOfWrites(part, aggregate) ?? []);
}

function findUnknown({ title, owner = '', aggregate }: Sender): string | undefined {
  const [fields, what] = ownedFieldsOf(aggregate.rules);
  return fields.includes(owner) ? undefined : `${title} has the owner ${owner}, which is not a field of ${what}`;
}

function findUnboundAfterRequest(
  { path, field }: OwnedStart,
  step: CommandStep,
  sender: Sender,
  parts: readonly Part[],
) {
  const { aggregate } = sender;
  const [fields] = ownedFieldsOf(aggregate.rules);
  const guards = guardsOf(aggregate, parts);
  const isClear = hasField(step.send, field) && chooserOf(step) !== 'unclear';
  if (isClear && [aggregate.rules.id, ...guards].includes(field)) return undefined;
  const candidate = fields.includes(field) ? field : [...guards, ...readGuardsOf(aggregate, parts)][0];
  return candidate && `${path} has the owner ${field}, and ${describeChoice(sender, candidate)}`;
}

/** An event does not say for whom it acts, but a customer's request may have chosen its ids. */
function findUnboundAfterEvent(cause: string, sender: Sender, parts: readonly Part[]) {
  const { aggregate, send } = sender;
  const guards = [...guardsOf(aggregate, parts), ...readGuardsOf(aggregate, parts)];
  const fields = guards.filter((each) => each !== aggregate.rules.id);
  const field = fields.find((each) => hasField(send, each)) ?? fields[0];
  return field && `${cause}, and ${describeChoice(sender, field)}`;
}

function describeChoice({ title, send, aggregate }: Sender, field: string): string {
  const withField = hasField(send, field) ? '' : ` (without a customer, the command needs that field too)`;
  return `${title} sends ${nameOf(send)} to any ${aggregate.rules.name}: give it owner: '${field}' if that must be the customer's own${withField}, or shared: true if it may be anybody's`;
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
