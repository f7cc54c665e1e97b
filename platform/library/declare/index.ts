// The exports of `tradewind` that need only packages/. After a change, run `make docs` to regenerate ../generated/.

export { z } from 'zod';

// These exports declare contracts, which are all that services know of each other.
export {
  contract,
  withLocalCommands,
  type CommandType,
  type Contract,
  type DataOf,
  type EventIn,
  type EventType,
} from '@tradewind/messages/contract.ts';
export { versions } from '@tradewind/messages/versions.ts';
export { personal } from '@tradewind/messages/personal.ts';
export { id, int64 } from '@tradewind/messages/id.ts';
export { textLine } from '@tradewind/chassis/http/fields.ts';
export { parseExactJson } from '@tradewind/messages/large-integers.ts';
export { MAX_AMOUNT, money, type Money } from '@tradewind/messages/money.ts';
export { formatMoney } from '@tradewind/messages/format-money.ts';
export type { Duration } from '@tradewind/messages/duration.ts';

// These exports declare a system, its services, and their parts.
export { system } from '@tradewind/declaration/system.ts';
export { standIn } from '@tradewind/declaration/stand-in.ts';
export { service, type DeclaredService } from '@tradewind/declaration/service.ts';
export { aggregate } from '@tradewind/declaration/parts/aggregate.ts';
export { worker } from '@tradewind/declaration/parts/worker.ts';
export { saga } from '@tradewind/sagas/saga.ts';
export { schedule } from '@tradewind/sagas/schedules/schedule.ts';
export { on } from '@tradewind/declaration/reactions/on.ts';
export { ask } from '@tradewind/declaration/questions/ask.ts';
export { answer } from '@tradewind/declaration/questions/answer.ts';
export type { QueryOf } from '@tradewind/views/declared-view.ts';
export type { ViewedEvent } from '@tradewind/views/definition.ts';
export { view } from '@tradewind/views/view.ts';
export { tables } from '@tradewind/tables/tables.ts';
export { projection } from '@tradewind/tables/projection/projection.ts';
export { query } from '@tradewind/tables/query/query.ts';
export { post } from '@tradewind/declaration/routes/post.ts';
export { get } from '@tradewind/declaration/routes/route.ts';
export { route } from '@tradewind/declaration/routes/own-route.ts';
export type {
  Lookups as RouteContext,
  OwnRequest as RouteRequest,
} from '@tradewind/declaration/routes/own-route-types.ts';
export { identify } from '@tradewind/declaration/identify/identify.ts';
export { webhook } from '@tradewind/declaration/webhooks/webhook.ts';
export { source } from '@tradewind/declaration/sources/source.ts';
export { remote } from '@tradewind/declaration/programs/remote.ts';
export { upstream } from '@tradewind/declaration/programs/upstream.ts';
export { counter } from '@tradewind/declaration/parts/counter.ts';
export { port } from '@tradewind/declaration/parts/port.ts';
export { settings } from '@tradewind/declaration/parts/settings.ts';
export { Refusal } from '@tradewind/messages/decider.ts';
export { RetryAfter } from '@tradewind/declaration/workers/retries.ts';
export { invariant } from '@tradewind/ledger/invariant.ts';
export { workload, type Visitor } from '@tradewind/declaration/workload.ts';

// These exports are for hand-written parts.
export { part } from '@tradewind/declaration/parts/custom.ts';
export { handler, type CommandContext } from '@tradewind/declaration/parts/handler.ts';
export { callerOf, router } from '@tradewind/declaration/express/router.ts';
export type { Part, PartContext, Port, PortDefinition } from '@tradewind/declaration/part.ts';
export type { PartWrite } from '@tradewind/declaration/routes/own-route-types.ts';
export type { ImpliedLevel, Review } from '@tradewind/declaration/recovery.ts';
export type { Envelope, Lineage, NewEvent } from '@tradewind/messages/envelope.ts';
export type { SagaFormat, SagaSubject } from '@tradewind/sagas/definition.ts';
export { defineRoute, type Caller } from '@tradewind/chassis/http/route.ts';
export { Problem } from '@tradewind/chassis/http/problem.ts';

// These exports are for hand-written invariants.
export { audit, type Finding } from '@tradewind/ledger/audit.ts';
export { Breaches } from '@tradewind/ledger/breaches.ts';
export type { OwnSource } from '@tradewind/ledger/sources.ts';
