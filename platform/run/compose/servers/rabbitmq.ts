import { accessOf, taskTopologyOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Exchange } from '@tradewind/messages/names.ts';
import { DEFAULT_RETRY } from '@tradewind/tasks/port.ts';
import { deadQueue, deadQueueOptions, exchangeOptions, queueOptions } from '@tradewind/tasks/rabbitmq/layout.ts';
import { hasOwnQueue, queuesOf } from '@tradewind/core/commands/queues.ts';
import { hashRabbitPassword, type Passwords } from './accounts.ts';

export const VHOST = 'tradewind';

/** A RabbitMQ user's permissions, as regular expressions over the names of queues and exchanges. */
interface RabbitPermissions {
  configure: string;
  write: string;
  read: string;
}

const NOTHING = '^$';
/** Matches the queues of every service, also in other releases, with their retry and dead-letter queues. */
const ANY_QUEUE = '(?!amq\\.|tradewind\\.)[^.]+\\..*';

/**
 * Builds the definitions that RabbitMQ loads at each start: users with password hashes, their permissions, and the
 * exchanges that these refer to.
 */
export function rabbitDefinitions(system: System, passwords: Passwords): object {
  const user = (name: string, tags: string[] = []) => ({
    name,
    tags,
    limits: {},
    password_hash: hashRabbitPassword(passwords('rabbitmq', name)),
    hashing_algorithm: 'rabbit_password_hashing_sha256',
  });
  const services = system.services.filter((each) => accessOf(each).tasks);
  const allowed = (name: string, permissions: RabbitPermissions) => ({ user: name, vhost: VHOST, ...permissions });
  return {
    vhosts: [{ name: VHOST }],
    users: [
      ...services.map(({ name }) => user(name)),
      user('operator', ['monitoring']),
      user('ledger', ['monitoring']),
      user('admin', ['administrator']),
    ],
    permissions: [
      ...services.map((each) => allowed(each.name, rabbitPermissions(each))),
      // `operator` reads queue depths from the management API, which its tag `monitoring` allows. Over AMQP, some
      // RabbitMQ versions tell a queue's depth only to a user who may delete the queue.
      allowed('operator', { configure: NOTHING, write: only(`${ANY_QUEUE}\\.moves`), read: only(ANY_QUEUE) }),
      // AMQP cannot browse, so reading dead letters means taking them and requeuing them. Counting ready messages needs
      // some permission on the queue: `write` is harmless, since binding a queue also needs `read` on an exchange.
      allowed('ledger', {
        configure: NOTHING,
        write: only(...services.flatMap(({ needs }) => queuesOf(needs)).map(({ name }) => literal(name))),
        read: only(...services.flatMap(({ needs }) => needs.queues).map(({ name }) => literal(deadQueue(name)))),
      }),
      allowed('admin', { configure: '.*', write: '.*', read: '.*' }),
    ],
    exchanges: uniqueByName(services.flatMap((each) => taskTopologyOf(each).exchanges)).map(defineExchange),
    topic_permissions: services.flatMap((each) => topicPermissions(each, system)),
  };
}

/**
 * Defines the queues of the commands that a system sends to external services, as their owners will declare them. Without
 * its queue, a command would stay in the sender's outbox, and slow down the others there.
 */
export function externalQueues({ services, external = [] }: System): { queues?: object[]; bindings?: object[] } {
  const sent = services.flatMap(({ needs }) => needs.sends).filter(hasOwnQueue);
  const theirs = sent.filter((command) => external.some(({ service }) => service === command.service));
  const commands = uniqueByName(theirs.map(({ queue, exchange }) => ({ name: queue, source: exchange.name })));
  if (commands.length === 0) return {};
  return {
    queues: commands.flatMap(({ name }) => [
      { name: deadQueue(name), auto_delete: false, ...deadQueueOptions(false) },
      { name, auto_delete: false, ...queueOptions(name, DEFAULT_RETRY, false) },
    ]),
    bindings: commands.map(({ name, source }) => ({
      source,
      destination: name,
      destination_type: 'queue',
      routing_key: name,
      arguments: {},
    })),
  };
}

/**
 * Predefines an exchange, since RabbitMQ does not start if a permission names one that does not exist. Services declare
 * it again later.
 */
function defineExchange({ name, kind: type }: Exchange): object {
  const { durable, autoDelete: auto_delete, internal } = exchangeOptions;
  return { name, vhost: VHOST, type, durable, auto_delete, internal, arguments: {} };
}

/**
 * Derives a service's RabbitMQ permissions. It may configure what it declares, but cannot send the commands of other
 * services or read their queues.
 */
export function rabbitPermissions(declared: DeclaredService): RabbitPermissions {
  const { tasks } = accessOf(declared);
  if (!tasks) return { configure: NOTHING, write: NOTHING, read: NOTHING };
  const own = `${literal(tasks.queues)}.*`;
  const [binds, publishes] = [tasks.binds.map(literal), tasks.publishes.map(literal)];
  // A failed message of a temporary queue is returned to it through the default exchange.
  const byName = hasTemporaryQueues(declared) ? [literal('amq.default')] : [];
  return {
    configure: only(own, ...binds, ...publishes),
    write: only(own, ...publishes, ...byName),
    read: only(own, ...binds),
  };
}

/** Whether a service binds a temporary queue in each process, as it does for a command that has no durable queue. */
function hasTemporaryQueues({ needs: { handles, queues } }: DeclaredService): boolean {
  return handles.some((each) => !hasOwnQueue(each) && !queues.some(({ command }) => command === each));
}

/**
 * Builds a service's permissions on topic exchanges: it may use the routing keys that the system's queues are bound to.
 */
function topicPermissions({ name: user, needs }: DeclaredService, { services }: System): object[] {
  const bindings = services.flatMap((each) => taskTopologyOf(each).bindings);
  const exchanges = uniqueByName(needs.sends.map(({ exchange }) => exchange)).filter(({ kind }) => kind === 'topic');
  return exchanges.flatMap(({ name: exchange }) => {
    const write = keysOf(bindings.filter((each) => each.exchange === exchange).map(({ pattern }) => pattern));
    return write === undefined ? [] : [{ user, vhost: VHOST, exchange, write, read: NOTHING }];
  });
}

/**
 * Turns binding patterns into a regular expression, such as `^order\.(confirmed|cancelled)\.` for `order.confirmed.*`
 * and `order.cancelled.*`; undefined for patterns of other forms.
 */
function keysOf(patterns: string[]): string | undefined {
  const parts = patterns.map((pattern) => /^((?:[\w-]+\.)*)([\w-]+)\.\*$/.exec(pattern) ?? []);
  const head = parts[0]?.[1];
  if (head === undefined || parts.some(([, each]) => each !== head)) return undefined;
  return `^${literal(head)}(${[...new Set(parts.map(([, , word]) => word))].join('|')})\\.`;
}

function uniqueByName<Named extends { name: string }>(all: Named[]): Named[] {
  return [...new Map(all.map((each) => [each.name, each])).values()];
}

function literal(name: string): string {
  return name.replaceAll(/[^\w-]/g, '\\$&');
}

function only(...patterns: string[]): string {
  return `^(${patterns.join('|')})$`;
}
