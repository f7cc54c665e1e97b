import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { conditionUnsupported, hasNoVersion } from '@tradewind/chassis/http/preconditions.ts';
import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import type { RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import { refuseExpired } from '@tradewind/event-store/horizon.ts';
import { IdempotentResponses, type RecoveredRequest } from '@tradewind/event-store/idempotent-responses.ts';
import type { StoredResponse } from '@tradewind/event-store/port.ts';
import { eventsOf } from '@tradewind/event-store/stream-pages.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { isAggregate, type Aggregate } from '../../aggregates/aggregate.ts';
import { commitCommand, checkOwned, exists } from '../../aggregates/runtime/commit-command.ts';
import { keepRefusal } from '../../http/keep-refusal.ts';
import { isOwnedBy, ownerBy, toLineage } from '../../http/write-request.ts';
import { AFTER_HEADER, decodeWrite, encodeWrite } from '../../http/write-token.ts';
import type { PartContext } from '../../parts/part.ts';
import { checkAbsent } from '../../sagas/routes/accept.ts';
import { createStartCheck } from '../../sagas/routes/check-start.ts';
import { giveReply, isUncountedReply } from '../../sagas/routes/give-reply.ts';
import { checkCancellable } from '../../sagas/routes/saga-routes.ts';
import { isSaga, type Saga } from '../../sagas/saga.ts';
import { foldOf } from '../../state/fold.ts';
import { isolate } from '../../state/isolation.ts';
import { isTablesWrite, type TablesWrite, type TablesWritten } from '../../tables/write.ts';
import type { OwnRequest, OwnRoute, Written } from '../own-route-types.ts';
import { toAnswer } from './answer.ts';
import { createLookups, ownerOf } from './lookups.ts';
import { withHeaders, type Answered } from './outcome.ts';
import { commitByPart, isPartWrite } from './part-write.ts';
import { readWrite, type RouteWrite } from './read-write.ts';
import { detailsOf } from './replies.ts';
import { commitToTables } from './tables-write.ts';

/** Marks a stored response that only names its write. Its value is the number of that write's events. */
const REFERS = 'tradewind-events';

/** Marks a stored response whose body is the result of a write to tables, from which the answer is made again. */
const OF_TABLES = 'tradewind-tables';

/** Marks a stored response whose body is bytes, in Base64. */
const IN_BASE64 = 'tradewind-base64';

/** A write as the store has it. */
interface Place {
  stream: string;
  version: number;
}

/** One request on its way. `keep` is set if it has a key. */
interface Call {
  request: RouteRequest;
  asked: OwnRequest;
  keep: ((response: RouteResponse) => StoredResponse) | undefined;
  /** Gets the write before its commit. */
  note: (written: Written | TablesWritten) => void;
}

/** Commits the writes of one route, each once for its key, and makes their answers. */
export class RouteWrites {
  readonly #own: OwnRoute;
  readonly #context: PartContext;
  readonly #targets: (Aggregate | Saga)[];
  readonly #startChecks: Map<Saga, ReturnType<typeof createStartCheck>>;
  readonly #responses: IdempotentResponses;
  readonly #problems: ProblemKinds;
  /** The refusals that an aggregate has decided, on a state that may change. */
  readonly #decided = new WeakSet<Refusal>();

  constructor(own: OwnRoute, context: PartContext, problems: ProblemKinds) {
    this.#problems = problems;
    this.#own = own;
    this.#context = context;
    this.#targets = own.uses.filter((each) => isAggregate(each) || isSaga(each));
    this.#startChecks = new Map(
      own.uses.filter(isSaga).map((each) => [each, createStartCheck(context, each.definition)]),
    );
    this.#responses = new IdempotentResponses(context.store);
  }

  /** @returns with `written` if this request has made the write, and is no repeat */
  async respond(request: RouteRequest, asked: OwnRequest): Promise<Answered> {
    const { idempotency: key } = request;
    let written: Answered['written'];
    const call = { request, asked, keep: undefined, note: (made: Answered['written']) => void (written = made) };
    if (!key) return { response: await this.#write(call), written };
    let checked: Promise<void> | undefined;
    // The commit finds a used key too, so a request that looks nothing up saves this read.
    const before = () => (checked ??= this.#responses.checkUnused(key));
    const response = await this.#responses.respondOnce(
      key,
      this.#context.runtime.clock.now(),
      (keep) =>
        this.#write({ ...call, keep: (made) => keep(toStorable(made)) }, before).catch((error: unknown) =>
          this.#keepOrThrow(error, request, keep),
        ),
      (recovered) => this.#remake(recovered, call),
    );
    if (!response.headers?.['idempotent-replay']) return { response, written };
    if (!response.headers[OF_TABLES]) return { response: await this.#toReplay(response, call) };
    const result = response.body as TablesWritten;
    return { response: withHeaders(this.#show(result, call), { 'idempotent-replay': 'true' }), written: result };
  }

  /** Reads the write of a token from its stream, as `answer` has got it; undefined if that is gone. */
  async load(after: string | undefined): Promise<Written | undefined> {
    const write = after === undefined ? undefined : decodeWrite(after);
    return write && this.#load(write);
  }

  /** Stores a refusal under its request's key, if an aggregate has decided it or the route says so. */
  #keepOrThrow(
    error: unknown,
    { requestId }: RouteRequest,
    keep: Parameters<typeof keepRefusal>[2],
  ): Promise<RouteResponse> {
    if (isUncountedReply(error))
      return keepRefusal(this.#context, mapErrorToProblem(error, this.#problems, requestId).response, keep);
    if (!(error instanceof Refusal)) throw error;
    const { response } = mapErrorToProblem(error, this.#problems, requestId);
    const { kept = this.#decided.has(error) && response.status < 500 } = asRecord(this.#own.refusals?.[error.code]);
    if (!kept) throw error;
    return keepRefusal(this.#context, response, keep);
  }

  #rethrowDecided(error: unknown): never {
    if (error instanceof Refusal) this.#decided.add(error);
    throw error;
  }

  async #write(call: Call, before?: () => Promise<void>): Promise<RouteResponse> {
    const { request, asked, keep } = call;
    const lookups = createLookups(this.#own, this.#context, request, { before });
    const returned = await this.#own.write?.(asked, lookups);
    if (isPartWrite(returned)) return commitByPart(this.#own, returned, call, (result) => this.#show(result, call));
    if (isTablesWrite(returned))
      return this.#toTables(returned, call).catch((error: unknown) => this.#rethrowDecided(error));
    const write = readWrite(this.#own, returned, request.tenant);
    if (write)
      return write.type === 'command'
        ? this.#send(write, call).catch((error: unknown) => this.#rethrowDecided(error))
        : this.#toSaga(write, call);
    const response = this.#answer(undefined, call);
    if (keep) await this.#context.store.append([], { response: keep(response) });
    return response;
  }

  #send(
    { aggregate, id, command, hasOwner }: Extract<RouteWrite, { type: 'command' }>,
    call: Call,
  ): Promise<RouteResponse> {
    const { request, keep } = call;
    const { caller, headers, checkVersion } = request;
    const guard = { owner: ownerOf(this.#own, aggregate) };
    if (hasOwner && !isOwnedBy(caller, guard, command.data)) throw actsForAnother();
    const versionOf = (found: { version: number; state: unknown }) => (exists(aggregate, found) ? found.version : 0);
    return commitCommand(this.#context, {
      aggregate,
      command,
      lineage: toLineage(id, request),
      check(before) {
        checkOwned(aggregate, { caller, guard, id }, before);
        checkVersion?.(versionOf(before));
      },
      respond: ({ before, opened, after, events, hasNoPeople }) => {
        if (checkVersion && versionOf(opened) === 0 && headers['if-match'] !== undefined) throw hasNoVersion();
        const owned = { ...asRecord(after.state), [aggregate.rules.id]: unscopedId(id) };
        if (before.version === 0 && events.length > 0 && !isOwnedBy(caller, guard, owned)) throw actsForAnother();
        const written = { ...this.#toWritten(after), version: after.version, state: isolate(after.state), events };
        const response = this.#answer(written, call);
        // Only the people in a commit's own events seal its response, and an older state may show others.
        const mayLeak = this.#context.personal !== undefined && !hasNoPeople;
        const reference = { status: 200, headers: { [REFERS]: String(events.length) }, body: { after: written.after } };
        return { response, stored: keep?.(mayLeak ? reference : response) };
      },
    });
  }

  /** Only the result is stored, since an answer may repeat personal values of its request, and no key would seal them. */
  async #toTables(write: TablesWrite, call: Call): Promise<RouteResponse> {
    let response: RouteResponse = { status: 204 };
    await commitToTables(this.#own, this.#context, { write, request: call.request }, (result) => {
      response = this.#show(result, call);
      call.note(result);
      return call.keep?.({ status: 200, headers: { [OF_TABLES]: 'true' }, body: result });
    });
    return response;
  }

  async #toSaga(write: Exclude<RouteWrite, { type: 'command' }>, call: Call): Promise<RouteResponse> {
    const { request, keep } = call;
    const { saga, id } = write;
    const { caller, headers } = request;
    const [sagas, guard] = [this.#context.use(saga), { owner: ownerOf(this.#own, saga) }];
    checkSagaConditions(write.type, headers);
    let response: RouteResponse = { status: 202 };
    const options = {
      cause: toLineage(id, request),
      respond: (place: Place) => {
        response = this.#answer(this.#toWritten(place), call);
        return keep?.(response);
      },
    };
    if (write.type === 'reply') {
      const { event, data } = write;
      if (guard.owner !== undefined && guard.owner in asRecord(data) && !isOwnedBy(caller, guard, data))
        throw actsForAnother();
      await giveReply(sagas, id, { event, data, caller, guards: guard }, options);
      return response;
    }
    if (write.type === 'cancel') {
      await sagas.cancel(id, 'requested', {
        ...options,
        check: (state) => checkCancellable(sagas, state, caller, guard),
      });
      return response;
    }
    if (!isOwnedBy(caller, guard, write.input)) throw actsForAnother();
    if (this.#context.personal) await this.#context.personal.checkNotErased(saga.definition.input, write.input);
    await sagas.startParsed(write.input, {
      ...options,
      owner: ownerBy(caller, guard),
      check: (state) => (checkAbsent(sagas, state), this.#startChecks.get(saga)?.(caller, id, write.input)),
    });
    return response;
  }

  #answer(written: Written | undefined, call: Call): RouteResponse {
    const response = this.#show(written, call);
    if (!written) return response;
    call.note(written);
    return { ...response, headers: { ...response.headers, [AFTER_HEADER]: written.after } };
  }

  #show(result: unknown, call: Call): RouteResponse {
    return toAnswer(this.#own, this.#context, result, call);
  }

  /** Makes the answer to a request again whose events a recovery has brought back; undefined if they do not suffice. */
  async #remake({ events, ...place }: RecoveredRequest, call: Call) {
    if (this.#targetOf(place.stream)) return this.#answerAgain(place, events.length, call);
    const write = await this.#own.write?.(call.asked, createLookups(this.#own, this.#context, call.request, {}));
    const result = isPartWrite(write) ? write.recover?.(events) : undefined;
    return result === undefined ? undefined : this.#show(result, call);
  }

  async #toReplay(stored: RouteResponse, call: Call): Promise<RouteResponse> {
    const { [REFERS]: count, [IN_BASE64]: isEncoded, ...headers } = stored.headers ?? {};
    const place = count === undefined ? undefined : decodeWrite(String(asRecord(stored.body)['after']));
    if (place) {
      const response = (await this.#answerAgain(place, Number(count), call)) ?? refuseExpired();
      return { ...response, headers: { ...response.headers, 'idempotent-replay': 'true' } };
    }
    if (isEncoded) return { ...stored, headers, body: Buffer.from(String(stored.body), 'base64') };
    return { ...stored, body: await this.#openBody(stored) };
  }

  async #openBody({ status, body }: RouteResponse): Promise<unknown> {
    if (Buffer.isBuffer(body)) return body;
    // The store keeps an absent body as null.
    if (body === null && !detailsOf(this.#own.answers[status] ?? null).body) return undefined;
    // A hand-written route that had this key before may have stored values that it had sealed itself.
    return (await this.#context.personal?.openWithin(body)) ?? body;
  }

  /** Makes the answer to an earlier write from its stream; undefined if that is gone. */
  async #answerAgain(place: Place, count: number, call: Call): Promise<RouteResponse | undefined> {
    const written = await this.#load(place, count);
    return written && this.#answer(written, call);
  }

  /** @param count the number of the write's events. Default: those that have the cause of the last one. */
  async #load(place: Place, count?: number): Promise<Written | undefined> {
    const target = this.#targetOf(place.stream);
    if (!target || !isAggregate(target)) return target && this.#toWritten(place);
    const folded = await this.#foldUpTo(target, place, count);
    return folded && { ...this.#toWritten(place), ...folded };
  }

  async #foldUpTo(target: Aggregate, { stream, version }: Place, count: number | undefined) {
    const decoder = new Decoder(Object.values(this.#context.contract.events));
    const { initial, evolve } = foldOf(target.rules);
    let [state, events, cause] = [initial, [] as Named[], undefined as string | undefined];
    for await (const stored of eventsOf(this.#context.store, stream)) {
      const [event, { streamversion = 0, causationid }] = [decoder.decode(stored), stored];
      const begins = count === undefined ? causationid !== cause : streamversion <= version - count + 1;
      if (begins) events = [];
      events.push(event);
      [state, cause] = [evolve(state, event), causationid];
      if (streamversion === version) return { version, state, events };
    }
    return undefined;
  }

  #targetOf(stream: string): Aggregate | Saga | undefined {
    return this.#targets.find(({ storedAs }) => stream.startsWith(`${storedAs}-`));
  }

  #toWritten({ stream, version }: Place): Written {
    const id = unscopedId(stream.slice(`${this.#targetOf(stream)?.storedAs}-`.length));
    return { id, after: encodeWrite({ service: this.#context.contract.service, stream, version }) };
  }
}

/** A store keeps a body as JSON. */
function toStorable(response: RouteResponse): RouteResponse {
  const { headers, body } = response;
  if (!Buffer.isBuffer(body)) return response;
  return { ...response, headers: { ...headers, [IN_BASE64]: 'true' }, body: body.toString('base64') };
}

function actsForAnother(): Problem {
  return new Problem('forbidden', 'A customer acts for themselves only.');
}

/** A saga has no entity tag. A start never replaces a saga, so it keeps `If-None-Match` by itself. */
function checkSagaConditions(type: RouteWrite['type'], headers: RouteRequest['headers']): void {
  if (headers['if-match'] !== undefined) throw hasNoVersion();
  if (type !== 'start' && headers['if-none-match'] !== undefined) throw conditionUnsupported('If-None-Match');
}
