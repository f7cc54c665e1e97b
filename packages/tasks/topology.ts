import { DEFAULT_RETRY, tasksErrors, type Binding, type QueueSpec, type RetryPolicy, type Topology } from './port.ts';
import { matchBindings, type ExchangeKind } from './routing.ts';

export interface DeclaredExchange {
  kind: ExchangeKind;
  bindings: Pick<Binding, 'queue' | 'pattern'>[];
}

export interface DeclaredQueue {
  retry: RetryPolicy;
  /** The session that a temporary queue is deleted with. */
  owner?: number;
}

/** Exchanges, queues and bindings that a broker has. */
export interface DeclaredTopology {
  exchanges: Map<string, DeclaredExchange>;
  queues: Map<string, DeclaredQueue>;
}

/**
 * Returns the part of a topology that does not exist yet.
 * @param session may declare its own temporary queues again.
 * @throws CodedError `topology-differs` · `exchange-unknown` and `queue-unknown` when a binding names what neither side
 * has
 */
export function findMissingTopology(known: DeclaredTopology, wanted: Topology, session: number): Topology {
  const exchanges = wanted.exchanges.filter(({ name, kind }) => {
    const is = known.exchanges.get(name)?.kind;
    if (is !== undefined && is !== kind) throw topologyDiffersError(`exchange ${name} is ${is}, not ${kind}`);
    return is === undefined;
  });
  const queues = wanted.queues.filter((queue) => {
    const is = known.queues.get(queue.name);
    if (is) assertSameQueue(is, queue, session);
    return is === undefined;
  });
  const ours = {
    exchanges: new Set(exchanges.map(({ name }) => name)),
    queues: new Set(queues.map(({ name }) => name)),
  };
  const bindings = wanted.bindings.filter(({ exchange, queue, pattern }) => {
    if (!known.exchanges.has(exchange) && !ours.exchanges.has(exchange)) throw exchangeUnknownError(exchange);
    if (!known.queues.has(queue) && !ours.queues.has(queue)) throw queueUnknownError(queue);
    return known.exchanges.get(exchange)?.bindings.some((is) => is.queue === queue && is.pattern === pattern) !== true;
  });
  return { exchanges: uniqueByName(exchanges), queues: uniqueByName(queues), bindings };
}

function uniqueByName<Named extends { name: string }>(all: Named[]): Named[] {
  return [...new Map(all.map((each) => [each.name, each])).values()];
}

function assertSameQueue({ retry, owner }: DeclaredQueue, wanted: QueueSpec, session: number): void {
  const { name, temporary = false } = wanted;
  if (temporary !== (owner !== undefined))
    throw topologyDiffersError(`queue ${name} is ${temporary ? 'lasting, not temporary' : 'temporary, not lasting'}`);
  if (owner !== undefined && owner !== session)
    throw topologyDiffersError(`queue ${name} is temporary and belongs to another process`);
  const [is, shall] = [describeRetryPolicy(retry), describeRetryPolicy(retryPolicyOf(wanted))];
  if (is !== shall) throw topologyDiffersError(`queue ${name} retries by ${is}, not ${shall}`);
}

export function describeRetryPolicy({ attempts, delayMs, factor, maxDelayMs }: RetryPolicy): string {
  return `${attempts} attempts, ${delayMs} ms × ${factor}ⁿ, ${maxDelayMs} ms at most`;
}

export function retryPolicyOf({ retry = DEFAULT_RETRY }: QueueSpec): RetryPolicy {
  return retry;
}

/**
 * Queues that a message goes to: none, perhaps, from a topic or fanout exchange.
 * @throws CodedError `exchange-unknown` · `unroutable`
 */
export function routeToQueues(known: DeclaredTopology, exchange: string, routingKey: string): string[] {
  const found = known.exchanges.get(exchange);
  if (!found) throw exchangeUnknownError(exchange);
  const queues = matchBindings(found.kind, found.bindings, routingKey);
  if (queues.length === 0 && found.kind === 'direct')
    throw tasksErrors.error('unroutable', `${exchange} has no binding for ${routingKey}`);
  return queues;
}

/**
 * Looks up a queue.
 * @throws CodedError `queue-unknown`
 */
export function requireQueue<Queue>(known: { queues: Map<string, Queue> }, name: string): Queue {
  const queue = known.queues.get(name);
  if (!queue) throw queueUnknownError(name);
  return queue;
}

/**
 * Checks that a session may use a queue.
 * @throws CodedError `queue-unknown` for a temporary queue of another session
 */
export function assertOwnQueue(name: string, { owner }: DeclaredQueue, session: number): void {
  if (owner !== undefined && owner !== session)
    throw queueUnknownError(name, 'is temporary and belongs to another process');
}

/**
 * Returns a topology for each temporary queue, with its bindings. Temporary queues are deleted when their session ends,
 * so each new session must declare them again.
 */
export function splitTemporaryQueues({ queues, bindings }: Topology): Map<string, Topology> {
  return new Map(
    queues
      .filter((queue) => queue.temporary)
      .map((queue) => [
        queue.name,
        { exchanges: [], queues: [queue], bindings: bindings.filter((binding) => binding.queue === queue.name) },
      ]),
  );
}

/** Channel of the wakeups that say that a queue may have messages. */
export const queueChannel = (queue: string): string => `queue:${queue}`;

export function exchangeUnknownError(name: string): Error {
  return tasksErrors.error('exchange-unknown', `exchange ${name} was never declared`);
}

export function queueUnknownError(name: string, why = 'was never declared'): Error {
  return tasksErrors.error('queue-unknown', `queue ${name} ${why}`);
}

export function topologyDiffersError(how: string): Error {
  return tasksErrors.error('topology-differs', how);
}
