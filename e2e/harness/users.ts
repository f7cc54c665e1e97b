import { readFileSync } from 'node:fs';
import path from 'node:path';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
import type { Log } from '@tradewind/log/port.ts';
import { serviceEnvironment, type ServerConnections } from '@tradewind/run/compose/fleet/environment.ts';
import type { ComposePlatform } from '@tradewind/run/compose/platform.ts';
import { createServerAccess, toServerConnections } from '@tradewind/run/compose/servers/access.ts';
import { openPasswords, userNamesOf, type Passwords } from '@tradewind/run/compose/servers/accounts.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { openRabbitTasks } from '@tradewind/tasks/rabbitmq/tasks.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';

/** Connects to a platform's servers as one of their users, to test what each may not do. */
export class ServerUsers {
  readonly #platform: ComposePlatform;
  readonly #opened: { close(): Promise<void> }[] = [];

  constructor(platform: ComposePlatform) {
    this.#platform = platform;
  }

  /**
   * Opens the log as one user.
   * @param passwords default: the right ones.
   * @throws what the adapter throws
   */
  async log(user: string, passwords?: Passwords): Promise<Log> {
    const access = this.#access(passwords);
    const {
      kafka: { brokers, username, password },
    } = access.brokers(user);
    return this.#keep(
      await openKafkaLog({
        brokers,
        clientId: 'test',
        tls: { ca: readFileSync(access.caFile, 'utf8') },
        sasl: { mechanism: 'plain', username, password },
        clock,
        random,
      }),
    );
  }

  async tasks(user: string, passwords?: Passwords): Promise<Tasks> {
    const access = this.#access(passwords);
    const {
      rabbitmq: { url, management },
    } = access.brokers(user);
    return this.#keep(
      await openRabbitTasks({
        url,
        management,
        tls: { ca: readFileSync(access.caFile, 'utf8') },
        name: 'test',
        clock,
        random,
        timeoutMs: 5_000,
      }),
    );
  }

  /**
   * Returns the environment for one more process of a service.
   * @param change changes the process's settings for servers
   */
  environment(
    service: string,
    change: (servers: Extract<ServerConnections, { type: 'servers' }>) => ServerConnections,
  ): Record<string, string> {
    const { services, folder } = this.#platform;
    const servers = toServerConnections(this.#access(), this.#generated(), 'kafkajs');
    if (servers.type !== 'servers') throw new Error('the platform has no servers');
    const origins = Object.fromEntries(
      serviceNames.map((name) => [name, services.filter((each) => each.service === name).map(({ url }) => url)]),
    );
    return serviceEnvironment(
      service,
      { port: 0, adminPort: 0 },
      {
        servers: change(servers),
        origins,
        jwksFile: path.join(folder, 'jwks.json'),
        console: '',
        logLevel: 'warn',
        system: shop,
        secret: '',
      },
    );
  }

  async close(): Promise<void> {
    await Promise.all(this.#opened.map((each) => each.close()));
  }

  #keep<Opened extends { close(): Promise<void> }>(opened: Opened): Opened {
    this.#opened.push(opened);
    return opened;
  }

  #generated(passwords?: Passwords): { passwords: Passwords; caFile: string } {
    const {
      project: { folder },
    } = this.#platform;
    return { passwords: passwords ?? openPasswords(folder, userNamesOf(shop)), caFile: path.join(folder, 'ca.pem') };
  }

  #access(passwords?: Passwords) {
    return createServerAccess(this.#generated(passwords), this.#platform.project.ports);
  }
}
