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
export { renamed } from '@tradewind/messages/renamed.ts';
export { versions } from '@tradewind/messages/versions.ts';
export { personal } from '@tradewind/messages/personal.ts';
export { id, int64 } from '@tradewind/messages/id.ts';
export { textLine } from '@tradewind/chassis/http/fields.ts';
export { parseExactJson } from '@tradewind/messages/large-integers.ts';
export { MAX_AMOUNT, money, type Money } from '@tradewind/messages/money.ts';
export { formatMoney } from '@tradewind/messages/format-money.ts';
export type { Duration } from '@tradewind/messages/duration.ts';

// These exports declare a system, its services, and their parts.
export { system } from '@tradewind/core/systems/system.ts';
export { standIn } from '@tradewind/core/systems/stand-in.ts';
export { service, type DeclaredService } from '@tradewind/core/services/service.ts';
export { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
export { worker } from '@tradewind/core/workers/worker.ts';
export { saga } from '@tradewind/core/sagas/saga.ts';
export { schedule } from '@tradewind/core/schedules/schedule.ts';
export { on } from '@tradewind/core/reactions/on.ts';
export { ask } from '@tradewind/core/questions/ask.ts';
export { answer } from '@tradewind/core/questions/answer.ts';
export type { QueryOf } from '@tradewind/core/views/declared-view.ts';
export type { ViewedEvent } from '@tradewind/core/views/definition.ts';
export { view } from '@tradewind/core/views/view.ts';
export { tables } from '@tradewind/core/tables/tables.ts';
export { projection } from '@tradewind/core/tables/projection/projection.ts';
export { query } from '@tradewind/core/tables/query/query.ts';
export { post } from '@tradewind/core/routes/post.ts';
export { get } from '@tradewind/core/http/route.ts';
export { route } from '@tradewind/core/routes/own-route.ts';
export type { Lookups as RouteContext, OwnRequest as RouteRequest } from '@tradewind/core/routes/own-route-types.ts';
export { identify } from '@tradewind/core/identify/identify.ts';
export { webhook } from '@tradewind/core/webhooks/webhook.ts';
export { source } from '@tradewind/core/sources/source.ts';
export { remote } from '@tradewind/core/programs/remote.ts';
export { upstream } from '@tradewind/core/programs/upstream.ts';
export { counter } from '@tradewind/core/parts/counter.ts';
export { port } from '@tradewind/core/parts/port.ts';
export { settings } from '@tradewind/core/parts/settings.ts';
export { Refusal } from '@tradewind/messages/decider.ts';
export { CallFailure, RetryAfter } from '@tradewind/core/workers/retries.ts';
export { invariant } from '@tradewind/upkeep/ledger/invariant.ts';
export { workload, type Visitor } from '@tradewind/core/systems/workload.ts';

// These exports are for hand-written parts.
export { part } from '@tradewind/core/parts/custom.ts';
export { handler, type CommandContext } from '@tradewind/core/commands/handler.ts';
export { callerOf, router } from '@tradewind/core/routes/express/router.ts';
export type { Part, PartContext, Port, PortDefinition } from '@tradewind/core/parts/part.ts';
export type { PartWrite } from '@tradewind/core/routes/own-route-types.ts';
export type { ImpliedLevel, Review } from '@tradewind/core/parts/recovery.ts';
export type { Envelope, Lineage, NewEvent } from '@tradewind/messages/envelope.ts';
export type { SagaFormat, SagaSubject } from '@tradewind/core/sagas/definition.ts';
export { defineRoute, type Caller } from '@tradewind/chassis/http/route.ts';
export { Problem } from '@tradewind/chassis/http/problem.ts';

// These exports are for hand-written invariants.
export { audit, type Finding } from '@tradewind/upkeep/ledger/audit.ts';
export { Breaches } from '@tradewind/upkeep/ledger/breaches.ts';
export type { OwnSource } from '@tradewind/upkeep/ledger/sources.ts';
