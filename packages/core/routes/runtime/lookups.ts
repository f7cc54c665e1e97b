import type { Caller, RouteRequest } from '@tradewind/chassis/http/route.ts';
import { validate } from '@tradewind/chassis/http/validation.ts';
import { traceFields, withLogger } from '@tradewind/chassis/log-fields.ts';
import { refuseExpired } from '@tradewind/event-store/horizon.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { describePart } from '../../parts/describe-part.ts';
import { isAggregate, type Aggregate } from '../../aggregates/aggregate.ts';
import { exists } from '../../aggregates/runtime/commit-command.ts';
import { dependOn, dependOnAnything } from '../../http/runtime/live/live-route.ts';
import { TIME } from '../../http/runtime/live/protocol.ts';
import { isOwnedBy, toRuleCaller } from '../../http/write-request.ts';
import type { Part, PartContext } from '../../parts/part.ts';
import { isStreamId } from '../../parts/stream-id.ts';
import { toProgress } from '../../sagas/routes/saga-routes.ts';
import { isSaga, type Saga } from '../../sagas/saga.ts';
import { isolate } from '../../state/isolation.ts';
import { storeOf } from '../../tables/definition.ts';
import type { Query } from '../../tables/query/definition.ts';
import { snapshotFor } from '../../tables/query/snapshot.ts';
import { isView, type ReadOptions, type View, type ViewReader } from '../../views/declared-view.ts';
import { DEFAULT_PAGE_SIZE } from '../../views/reading/paging.ts';
import { refuseQuery, restrict } from '../../views/reading/routes.ts';
import type { AggregateReader, Lookups, OwnRoute, QueryReader, Usable } from '../own-route-types.ts';
import { isSharedIn } from '../own-route.ts';
import { changeSourceOf } from './live.ts';

interface Timing {
  /** The writes that views and queries must show. */
  after?: string | undefined;
  /** Is awaited before each lookup. */
  before?(): Promise<void>;
}

/** What the reader of one part knows of the request. */
interface Scope extends Pick<RouteRequest, 'caller' | 'tenant' | 'deadline'>, Pick<Timing, 'after'> {
  context: PartContext;
  owner: string | undefined;
}

type Looking = Pick<OwnRoute, 'method' | 'path' | 'uses' | 'owner' | 'shared'>;
type Lookup = (...given: never[]) => Promise<unknown>;

/** Returns the field that binds customers to their own data in a used part; undefined if the route shares that part. */
export function ownerOf(own: Looking, used: Usable): string | undefined {
  return isSharedIn(own, used) ? undefined : own.owner;
}

/** Creates what the functions of a route get for one request. */
export function createLookups(
  own: Looking,
  context: PartContext,
  request: RouteRequest,
  { after, before }: Timing,
): Lookups {
  const { clock, random } = context.runtime;
  const { caller, tenant, deadline } = request;
  const inOrder = (lookup: Lookup): Lookup => (before ? (...given) => before().then(() => lookup(...given)) : lookup);
  const use = (used: Usable): unknown => {
    if (!own.uses.includes(used))
      throw new TypeError(`${own.method} ${own.path} needs ${describePart(used)} in its "uses"`);
    dependOn(() => (changeSourceOf(used) === TIME ? [TIME] : []));
    const reader = readerOf(used, { context, caller, tenant, deadline, after, owner: ownerOf(own, used) });
    if (!reader) return context.use(used as Part);
    if (typeof reader === 'function') return inOrder(reader as Lookup);
    return Object.fromEntries(Object.entries(reader).map(([name, each]: [string, Lookup]) => [name, inOrder(each)]));
  };
  return withRequestLogger(
    { use: use as Lookups['use'], newId: () => random.id(), now: () => clock.now() },
    context,
    request,
  );
}

export function withRequestLogger<Given extends object>(
  given: Given,
  { runtime }: PartContext,
  { requestId, traceparent }: RouteRequest,
): Given & Pick<Lookups, 'logger'> {
  return withLogger(given, runtime.logger, () => ({ requestId, ...traceFields(traceparent) }));
}

/** Waits until each view and query that a route uses shows the writes of `after`. */
export async function awaitReadModels(own: OwnRoute, context: PartContext, options: ReadOptions): Promise<void> {
  for (const used of own.uses) {
    if (isView(used)) await awaitView(used, context.use(used), options);
    if (used.kind !== 'query' || !storeOf(context, (used as Query).tables)) continue;
    for (const each of (used as Query).projections) await context.use(each).awaitWrites(options);
  }
}

/** No row or entry has the empty key, so this lookup only waits. */
async function awaitView({ fold: { appendsTo } }: View, reader: ViewReader, options: ReadOptions): Promise<void> {
  if (appendsTo === undefined) await reader.get('', options);
  else await reader.list({ ...options, where: { [appendsTo]: '' } });
}

/** Returns the lookups of a declared part; undefined for a part whose value the route gets as it is. */
function readerOf(used: Usable, scope: Scope): object | undefined {
  if (isAggregate(used)) return readAggregate(used, scope);
  if (isSaga(used)) return readSaga(used, scope);
  if (isView(used)) return readView(scope.context.use(used), scope);
  if (used.kind === 'query') return readQuery(used as Query, scope);
  return used.kind === 'ask' ? scope.context.use(used as Part<Lookup>) : undefined;
}

function readAggregate(aggregate: Aggregate, { context, caller, owner }: Scope): AggregateReader {
  const running = context.use(aggregate);
  const load: AggregateReader['load'] = async (id) => {
    if (!isStreamId(id)) return undefined;
    const { stream, version, state, hasExpired } = await running.load(id);
    dependOn(() => [stream]);
    if (hasExpired) refuseExpired();
    const isShown =
      exists(aggregate, { version, state }) &&
      isOwnedBy(caller, { owner }, { ...asRecord(state), [aggregate.rules.id]: id });
    return isShown ? { id, version, state: isolate(state) } : undefined;
  };
  return {
    load,
    find(field, value) {
      // Any aggregate may take the value next.
      dependOnAnything();
      return running.findId(field, value).then((id) => (id === undefined ? undefined : load(id)));
    },
  };
}

function readSaga(saga: Saga, { context, caller, tenant, owner }: Scope) {
  const sagas = context.use(saga);
  return {
    async load(id: string) {
      if (!isStreamId(id)) return undefined;
      const { stream, state, hasExpired } = await sagas.loadVersioned(scopedId(tenant, id));
      dependOn(() => [stream]);
      if (hasExpired) refuseExpired();
      const isShown = state.status !== 'absent' && isOwnedBy(caller, { owner }, sagas.inputOf(state));
      return isShown ? structuredClone(toProgress(sagas, id, state)) : undefined;
    },
  };
}

function readView(reader: ViewReader, { caller, owner, after, deadline }: Scope): ViewReader {
  const read = async <Options extends ReadOptions, Result>(
    options: Options | undefined,
    none: Result,
    run: (options: Options) => Promise<Result>,
  ): Promise<Result> => {
    const where = restrict(options?.where ?? {}, { owner }, caller);
    const given = { deadline, ...options, where, after: options?.after ?? after } as Options;
    return where ? run(given).catch(refuseQuery) : none;
  };
  return {
    get: (key, options) => read(options, undefined, (given) => reader.get(key, given)),
    list: (options) => read(options, { items: [] }, (given) => reader.list(given)),
    totals: (name, options) => read(options, { items: [] }, (given) => reader.totals(name, given)),
  };
}

function readQuery(query: Query, { context, caller, owner, after, deadline }: Scope): QueryReader {
  return async (given, { limit = DEFAULT_PAGE_SIZE, offset = 0 } = {}) => {
    const fields = ownInput(query, asRecord(given), owner, caller);
    if (!fields) return query.single ? undefined : [];
    const reading = { query, input: validate(query.input, fields, 'query'), caller: toRuleCaller(caller) };
    const inSnapshot = snapshotFor(context, reading, { after, deadline }, (row) => row);
    const rows = await inSnapshot(({ read }) => read(query.single ? { limit: 1, offset: 0 } : { limit, offset }));
    const owned = rows.filter((row) => isOwnedBy(caller, { owner }, row));
    if (query.single) return owned[0];
    if (owned.length < rows.length)
      throw new Error(`the query ${query.name} has found a row of another owner: filter by ${owner}`);
    return rows;
  };
}

/** Fills the owner into a query's input. @returns undefined if a customer asks for the rows of someone else */
function ownInput(
  { input }: Query,
  fields: Readonly<Record<string, unknown>>,
  owner: string | undefined,
  caller: Caller,
) {
  return owner !== undefined && owner in input.shape ? restrict(fields, { owner }, caller) : fields;
}
