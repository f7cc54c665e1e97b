import type { Channel } from 'amqplib';
import { DEFAULT_RETRY, type Binding, type QueueSpec, type RetryPolicy, type Topology } from '../port.ts';
import type { ExchangeKind } from '../routing.ts';
import {
  topologyDiffersError,
  exchangeUnknownError,
  describeRetryPolicy,
  queueUnknownError,
  retryPolicyOf,
} from '../topology.ts';
import { asTasksError, inequivalenceOf, refusalOf, type Inequivalence } from './failure.ts';
import {
  bucketsForPolicy,
  deadQueue,
  deadQueueOptions,
  exchangeOptions,
  movesExchange,
  encodeRetryPolicy,
  decodeRetryPolicy,
  queueOptions,
  retryQueue,
  retryQueueOptions,
} from './layout.ts';
import type { RequestChannel } from './request-channel.ts';

export interface QueueSettings {
  policy: RetryPolicy;
  temporary: boolean;
}

const POLICY_ARGUMENT = 'x-dead-letter-routing-key';
/**
 * The argument name that is reported when an exclusive queue belongs to another connection. It is no real argument:
 * servers report that case by a separate error.
 */
const OWNER = 'owner';

/** Declares topologies, and remembers what this client declared or asked for. */
export class TopologyClient {
  readonly #requests: RequestChannel;
  readonly #kinds = new Map<string, ExchangeKind | 'unknown'>();
  readonly #queues = new Map<string, QueueSettings>();
  readonly #exchanges = new Map<string, ExchangeKind>();
  readonly #declared = new Map<string, QueueSpec>();
  readonly #bindings = new Map<string, Binding>();
  readonly #retryQueues = new Map<string, number>();

  constructor(requests: RequestChannel) {
    this.#requests = requests;
  }

  /** Queues that this client declared or asked for. */
  get queues(): ReadonlyMap<string, QueueSettings> {
    return this.#queues;
  }

  /** Retry queues that this client created, each with the queue it belongs to. */
  get retryQueues(): { name: string; queue: string }[] {
    return [...this.#retryQueues.keys()].map((name) => ({ name, queue: name.slice(0, name.lastIndexOf('.retry.')) }));
  }

  /**
   * Declares a topology. It checks first, so a refused topology leaves nothing behind, unless another client declares
   * at the same time.
   */
  async declare(topology: Topology): Promise<void> {
    await this.#check(topology);
    await this.#create(topology);
    for (const { name, kind } of topology.exchanges) {
      this.#kinds.set(name, kind);
      this.#exchanges.set(name, kind);
    }
    for (const queue of topology.queues) {
      this.#declared.set(queue.name, queue);
      this.#queues.set(queue.name, { policy: retryPolicyOf(queue), temporary: queue.temporary === true });
    }
    for (const binding of topology.bindings) this.#bindings.set(JSON.stringify(binding), binding);
  }

  /** Declares temporary queues on a new connection: the server deleted them with the old one. */
  async redeclareTemporary(): Promise<void> {
    for (const [name, { temporary }] of this.#queues) if (temporary) await this.redeclare(name);
  }

  /** Declares a queue again, with its bindings, if this client declared it. */
  async redeclare(queue: string): Promise<void> {
    const spec = this.#declared.get(queue);
    if (!spec) return;
    for (const { name } of this.retryQueues.filter((each) => each.queue === queue)) this.#retryQueues.delete(name);
    const bindings = [...this.#bindings.values()].filter((binding) => binding.queue === queue);
    const exchanges = [...new Set(bindings.map(({ exchange }) => exchange))].flatMap((name) => {
      const kind = this.#exchanges.get(name);
      return kind ? [{ name, kind }] : [];
    });
    await this.#create({ exchanges, queues: [spec], bindings });
  }

  /**
   * Returns the settings of a queue, whoever declared it.
   * @throws CodedError `queue-unknown`, for a temporary queue of another client too
   */
  async findQueue(name: string): Promise<QueueSettings> {
    await this.assertQueueExists(name);
    const known = this.#queues.get(name);
    if (known) return known;
    const queue = { policy: await this.#askPolicy(name), temporary: false };
    this.#queues.set(name, queue);
    return queue;
  }

  /**
   * Checks that a queue exists.
   * @throws CodedError `queue-unknown`, for a temporary queue of another client too
   */
  async assertQueueExists(name: string): Promise<void> {
    const found = await this.#requests.find((channel) => channel.checkQueue(name));
    if (found === undefined) throw queueUnknownError(name);
    if (found === 'locked') throw queueUnknownError(name, 'is temporary and belongs to another process');
  }

  /**
   * Checks that an exchange exists, and returns its kind, or `unknown` if that has not been asked yet.
   * @throws CodedError `exchange-unknown`
   */
  async findExchange(name: string): Promise<ExchangeKind | 'unknown'> {
    const known = this.#kinds.get(name);
    if (known) return known;
    if ((await this.#requests.find((channel) => channel.checkExchange(name))) === undefined)
      throw exchangeUnknownError(name);
    this.#kinds.set(name, 'unknown');
    return 'unknown';
  }

  /** Finds an exchange's kind by declaring it as direct: the refusal names the kind that it has. */
  async findExchangeKind(name: string): Promise<ExchangeKind> {
    const known = this.#kinds.get(name);
    if (known && known !== 'unknown') return known;
    const difference = await this.#difference((channel) => channel.assertExchange(name, 'direct', exchangeOptions));
    const kind = (difference?.argument === 'type' ? difference.current : 'direct') as ExchangeKind;
    this.#kinds.set(name, kind);
    return kind;
  }

  /** Drops an exchange's cached kind, since it may have been deleted or declared with another kind. */
  forgetExchange(name: string): void {
    this.#kinds.delete(name);
  }

  async createRetryQueue(queue: string, bucket: number): Promise<void> {
    const temporary = this.#queues.get(queue)?.temporary === true;
    const name = retryQueue(queue, bucket);
    await this.#ask((channel) => channel.assertQueue(name, retryQueueOptions(queue, temporary)));
    if (!temporary) await this.#ask((channel) => channel.bindQueue(name, movesExchange(queue), String(bucket)));
    this.#retryQueues.set(name, bucket);
  }

  hasRetryQueue(queue: string, bucket: number): boolean {
    return this.#retryQueues.has(retryQueue(queue, bucket));
  }

  /** Deletes a temporary queue of this client, with its retry queues and dead letters. */
  async dropQueue(queue: string): Promise<void> {
    this.#queues.delete(queue);
    this.#declared.delete(queue);
    for (const [key, binding] of this.#bindings) if (binding.queue === queue) this.#bindings.delete(key);
    const buckets = this.retryQueues.filter((each) => each.queue === queue).map(({ name }) => name);
    for (const name of [queue, deadQueue(queue), ...buckets]) {
      this.#retryQueues.delete(name);
      await this.#ask((channel) => channel.deleteQueue(name));
    }
  }

  async #check({ exchanges, queues, bindings }: Topology): Promise<void> {
    for (const exchange of exchanges)
      if (await this.#requests.find((channel) => channel.checkExchange(exchange.name)))
        await this.#declareExchange(exchange);
    for (const queue of queues)
      if (await this.#requests.find((channel) => channel.checkQueue(queue.name))) await this.#declareQueue(queue);
    for (const { exchange, queue } of bindings) {
      const [ours, theirs] = [
        exchanges.some(({ name }) => name === exchange),
        queues.some(({ name }) => name === queue),
      ];
      if (!ours && !(await this.#requests.find((channel) => channel.checkExchange(exchange))))
        throw exchangeUnknownError(exchange);
      if (!theirs && !(await this.#requests.find((channel) => channel.checkQueue(queue))))
        throw queueUnknownError(queue);
    }
  }

  async #create({ exchanges, queues, bindings }: Topology): Promise<void> {
    for (const exchange of exchanges) await this.#declareExchange(exchange);
    for (const queue of queues) await this.#createQueue(queue);
    for (const { exchange, queue, pattern } of bindings)
      await this.#ask((channel) => channel.bindQueue(queue, exchange, pattern));
  }

  /** Creates a queue after its retry and dead-letter queues, so that when the queue exists, so does all the rest. */
  async #createQueue(spec: QueueSpec): Promise<void> {
    const { name, temporary = false } = spec;
    const [dead, moves] = [deadQueue(name), movesExchange(name)];
    await this.#ask((channel) => channel.assertQueue(dead, deadQueueOptions(temporary)));
    if (!temporary) {
      await this.#ask((channel) => channel.assertExchange(moves, 'direct', exchangeOptions));
      for (const key of ['dead', encodeRetryPolicy(retryPolicyOf(spec))])
        await this.#ask((channel) => channel.bindQueue(dead, moves, key));
    }
    await this.#declareQueue(spec);
    if (temporary) return;
    await this.#ask((channel) => channel.bindQueue(name, moves, 'due'));
    // Retry queues are created now, not when needed: a server that is killed soon after it created a queue may lose it,
    // with its messages.
    for (const bucket of bucketsForPolicy(retryPolicyOf(spec))) await this.createRetryQueue(name, bucket);
  }

  /**
   * Declares one exchange.
   * @throws CodedError `topology-differs`
   */
  async #declareExchange({ name, kind }: Topology['exchanges'][number]): Promise<void> {
    const difference = await this.#difference((channel) => channel.assertExchange(name, kind, exchangeOptions));
    if (difference?.argument === 'type')
      throw topologyDiffersError(`exchange ${name} is ${difference.current}, not ${kind}`);
    if (difference)
      throw topologyDiffersError(`exchange ${name} differs in ${difference.argument}: it has ${difference.current}`);
  }

  /**
   * Declares one queue.
   * @throws CodedError `topology-differs`
   */
  async #declareQueue(spec: QueueSpec): Promise<void> {
    const { name, temporary = false } = spec;
    const options = queueOptions(name, retryPolicyOf(spec), temporary);
    const difference = await this.#difference((channel) => channel.assertQueue(name, options));
    if (difference?.argument === OWNER)
      throw topologyDiffersError(`queue ${name} is ${await this.#describeOwner(name, temporary)}`);
    if (difference?.argument === POLICY_ARGUMENT)
      throw topologyDiffersError(
        `queue ${name} retries by ${describePolicyCode(difference.current)}, not ${describeRetryPolicy(retryPolicyOf(spec))}`,
      );
    if (difference)
      throw topologyDiffersError(`queue ${name} differs in ${difference.argument}: it has ${difference.current}`);
  }

  async #describeOwner(queue: string, temporary: boolean): Promise<string> {
    if (!temporary) return 'temporary, not lasting';
    const found = await this.#requests.find((channel) => channel.checkQueue(queue));
    return found === 'locked' ? 'temporary and belongs to another process' : 'lasting, not temporary';
  }

  /**
   * Finds an existing queue's retry policy by declaring it with the default one: a refusal names the policy that it
   * has.
   */
  async #askPolicy(name: string): Promise<RetryPolicy> {
    const difference = await this.#difference((channel) =>
      channel.assertQueue(name, queueOptions(name, DEFAULT_RETRY, false)),
    );
    if (!difference) return DEFAULT_RETRY;
    const policy = difference.argument === POLICY_ARGUMENT ? decodeRetryPolicy(difference.current) : undefined;
    if (!policy) throw topologyDiffersError(`queue ${name} was not declared as a queue of tasks`);
    return policy;
  }

  /**
   * Runs a declaration, and returns how the existing object differs: in an argument, or by belonging to another
   * connection.
   */
  async #difference(declare: (channel: Channel) => Promise<unknown>): Promise<Inequivalence | undefined> {
    try {
      await this.#requests.run(declare);
      return undefined;
    } catch (error) {
      const difference = inequivalenceOf(error);
      if (difference) return difference;
      if (refusalOf(error).code === 405) return { argument: OWNER, current: 'another connection' };
      throw asTasksError(error);
    }
  }

  async #ask(request: (channel: Channel) => Promise<unknown>): Promise<void> {
    try {
      await this.#requests.run(request);
    } catch (error) {
      throw asTasksError(error);
    }
  }
}

function describePolicyCode(code: string): string {
  const policy = decodeRetryPolicy(code);
  return policy ? describeRetryPolicy(policy) : code;
}
