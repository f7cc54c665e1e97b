import { commandQueues, exchangeDeclaration, exchanges, notificationsQueue } from '@tradewind/contracts/topology.ts';
import { serviceNames, type ServiceName } from '@tradewind/access/service-names.ts';
import { deadQueue, exchangeOptions } from '@tradewind/tasks/rabbitmq/layout.ts';
import { serviceAccess } from '@tradewind/access/service-access.ts';
import { hashRabbitPassword, type Passwords, type ServerUser } from './accounts.ts';

export const VHOST = 'tradewind';

/** Regular expressions over the names of queues and exchanges. */
interface RabbitPermissions {
  configure: string;
  write: string;
  read: string;
}

const NOTHING = '^$';
/** Queues, and what stands beside each. */
const ANY_QUEUE = '(customers|inventory|payments|notifications|orders)\\..*';

/** Users with hashes of their passwords, what each may do, and the exchanges that rights are given on: to be loaded at each start of the server. */
export function rabbitDefinitions(passwords: Passwords): object {
  const user = (name: ServerUser, tags: string[] = []) => ({
    name,
    tags,
    limits: {},
    password_hash: hashRabbitPassword(passwords('rabbitmq', name)),
    hashing_algorithm: 'rabbit_password_hashing_sha256',
  });
  const services = serviceNames.filter((name) => serviceAccess[name].tasks);
  const allowed = (name: ServerUser, permissions: RabbitPermissions) => ({ user: name, vhost: VHOST, ...permissions });
  return {
    vhosts: [{ name: VHOST }],
    users: [
      ...services.map((name) => user(name)),
      user('operator', ['monitoring']),
      user('ledger', ['monitoring']),
      user('admin', ['administrator']),
    ],
    permissions: [
      ...services.map((name) => allowed(name, rabbitPermissions(name))),
      // Queue depths come from the management API, which the tag allows: some servers let only a user who may delete a queue ask it for its depth.
      allowed('operator', { configure: NOTHING, write: only(`${ANY_QUEUE}\\.moves`), read: only(ANY_QUEUE) }),
      // AMQP has no way to browse: to read dead letters is to take them and return them. And whoever asks how many messages are ready needs
      // some right on the queue: to write, without an exchange to read, allows nothing else.
      allowed('ledger', {
        configure: NOTHING,
        write: only(
          ...[...Object.values(commandQueues), notificationsQueue].map((queue) => queue.replaceAll('.', '\\.')),
        ),
        read: only(deadQueue(notificationsQueue).replaceAll('.', '\\.')),
      }),
      allowed('admin', { configure: '.*', write: '.*', read: '.*' }),
    ],
    exchanges: Object.keys(exchanges).map((name) => exchange(name as keyof typeof exchanges)),
    topic_permissions: [
      {
        user: 'orders',
        vhost: VHOST,
        exchange: exchanges.notifications,
        write: '^order\\.(confirmed|cancelled)\\.',
        read: NOTHING,
      },
    ],
  };
}

/** RabbitMQ does not start if a permission names an exchange that does not exist. Services declare the same exchange later. */
function exchange(key: keyof typeof exchanges): object {
  const { name, kind: type } = exchangeDeclaration(key);
  const { durable, autoDelete: auto_delete, internal } = exchangeOptions;
  return { name, vhost: VHOST, type, durable, auto_delete, internal, arguments: {} };
}

/** A service may configure what it declares. It cannot send the commands of other services or read their queues. */
export function rabbitPermissions(service: ServiceName): RabbitPermissions {
  const { tasks } = serviceAccess[service];
  if (!tasks) return { configure: NOTHING, write: NOTHING, read: NOTHING };
  const own = `${tasks.queues.replaceAll('.', '\\.')}.*`;
  const names = (kinds: string[]) =>
    kinds.map((kind) => exchanges[kind as keyof typeof exchanges].replaceAll('.', '\\.'));
  // What failed of a temporary queue goes back to it by the default exchange.
  const byName = service === 'orders' ? ['amq\\.default'] : [];
  return {
    configure: only(own, ...names([...tasks.binds, ...tasks.publishes])),
    write: only(own, ...names(tasks.publishes), ...byName),
    read: only(own, ...names(tasks.binds)),
  };
}

function only(...patterns: string[]): string {
  return `^(${patterns.join('|')})$`;
}
