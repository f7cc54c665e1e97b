import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { accessOf, taskTopologyOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { reloadingAuthority } from '@tradewind/host/certificate-authority.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Topology } from '@tradewind/tasks/port.ts';
import { openRabbitIntake, type TaskIntake } from '@tradewind/tasks/rabbitmq/intake.ts';
import { openBrokers, requireDatabaseUrl } from '../running-system/brokers.ts';
import { databasesOf } from '../running-system/databases.ts';
import type { Destination } from './ends.ts';
import { Session } from './session.ts';

/** A database of the new servers, reached as the service that owns it. */
export interface NewDatabase {
  name: string;
  owner: string;
  session: Session;
}

/** Open connections to the servers that a system moves to. */
export interface NewServers extends Destination {
  databases: NewDatabase[];
  log: Log;
  /** The queues of each service that has some, reached as that service. */
  queues: { topology: Topology; intake: TaskIntake }[];
  close(): Promise<void>;
}

/** Connects to the new servers, and writes nothing. @throws Error in one line */
export async function openNewServers(system: System, destination: Destination): Promise<NewServers> {
  const { access } = destination;
  const opened: { close(): Promise<void> }[] = [];
  const keep = <Opened extends (typeof opened)[number]>(each: Opened) => (opened.push(each), each);
  const close = async () => void (await Promise.allSettled(opened.splice(0).map((each) => each.close())));
  try {
    const databases: NewDatabase[] = [];
    for (const { name, owner } of databasesOf(system)) {
      const url = requireDatabaseUrl(access(owner).databases, name);
      databases.push({ name, owner, session: keep(await Session.open(url, 'write')) });
    }
    const senders = system.services.filter((each) => accessOf(each).tasks);
    if (!senders[0]) throw new Error(`the system ${system.name} has no events and no commands to move`);
    const { log } = keep(await openBrokers(access(senders[0].name)));
    const queues: NewServers['queues'] = [];
    for (const service of senders) {
      const topology = taskTopologyOf(service);
      if (topology.queues.length > 0) queues.push({ topology, intake: keep(await openIntake(service, destination)) });
    }
    return { ...destination, databases, log, queues, close };
  } catch (error) {
    await close();
    throw error;
  }
}

function openIntake({ name }: DeclaredService, { access }: Destination): Promise<TaskIntake> {
  const reach = access(name);
  if (reach.topology === 'embedded') throw new Error('a move needs Kafka and RabbitMQ');
  const { url, caFile } = reach.operator.rabbitmq;
  const tls = caFile === undefined ? {} : reloadingAuthority('the authority of RabbitMQ', caFile);
  return openRabbitIntake({ url, tls, name: 'move', clock, random });
}
