import { startCompose, type ComposePlatform } from '@tradewind/run/compose/platform.ts';
import type { ComposeContainer } from '@tradewind/run/compose/servers/containers.ts';
import { composeDown, docker } from '@tradewind/run/compose/servers/docker.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { openBrokers } from '@tradewind/run/running-system/brokers.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { prepareShopOnCompose } from '../../test/bed/shop.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { dumpCommands, replaceCommands } from './dumps.ts';
import type { Site } from './site.ts';

const KAFKA_DATA = '/var/lib/kafka/log';

export interface ComposeSite extends Site {
  /** Like `backUp`, but the backup is loaded into the existing database, whose connections stay open. */
  backUpForLoadInPlace(database: string): Promise<() => Promise<void>>;
  /**
   * Copies Kafka's files while it is frozen, as a snapshot of its disk would.
   * @returns a function that restores them
   */
  backUpKafkaVolume(): Promise<() => Promise<void>>;
  /** Kills Kafka, empties its volume, and starts it again. */
  loseKafkaVolume(): Promise<void>;
}

/** Starts the shop on servers in containers, as `make up-compose` does. */
export async function openComposeSite(bed: Bed): Promise<ComposeSite> {
  const [port = 0] = await findFreePorts(1);
  const options = { ...(await prepareShopOnCompose('restore', bed.folder)), port };
  bed.defer(() => composeDown({ name: options.project! }, { volumes: true }));
  let running: ComposePlatform | undefined = await startCompose(options);
  const { folder, containers } = running;
  const [kafka, postgres] = ['kafka', 'postgres'].map((name) => containers.find((each) => each.name === name)!);
  const restartKafka = (command: string) => restartAfter(kafka!, command).then(() => waitForBrokers(folder));
  const site: ComposeSite = {
    folder,
    async backUp(databases) {
      await run(postgres!, dumpCommands(databases));
      return () => run(postgres!, replaceCommands(databases));
    },
    async backUpForLoadInPlace(database) {
      await run(postgres!, dumpCommands([database]));
      return () =>
        run(postgres!, [`pg_restore --clean --single-transaction --dbname ${database} /tmp/${database}.dump`]);
    },
    async blockLog() {
      await kafka!.pause();
      return () => kafka!.unpause();
    },
    async backUpKafkaVolume() {
      await kafka!.pause();
      await runOnVolume(kafka!, `cp -a ${KAFKA_DATA} ${KAFKA_DATA}.saved`).finally(() => kafka!.unpause());
      return () => restartKafka(`rm -r ${KAFKA_DATA} && mv ${KAFKA_DATA}.saved ${KAFKA_DATA}`);
    },
    loseKafkaVolume: () => restartKafka(`rm -r ${KAFKA_DATA}`),
    startServices: async () => void (running = await startCompose(options)),
    async stopServices() {
      await running?.stop();
      running = undefined;
    },
  };
  bed.defer(site.stopServices);
  return site;
}

/** Runs shell commands in PostgreSQL's container, as its superuser. */
async function run(postgres: ComposeContainer, commands: string[]): Promise<void> {
  const login = 'export PGUSER=postgres PGPASSWORD="$(cat "$POSTGRES_PASSWORD_FILE")"';
  await postgres.exec('sh', '-ec', [login, ...commands].join('\n'));
}

/** Kills a container, changes its volume by a shell command, and starts it again. */
async function restartAfter(container: ComposeContainer, command: string): Promise<void> {
  await container.kill();
  await runOnVolume(container, command);
  await container.start();
}

function waitForBrokers(folder: string): Promise<void> {
  const answer = () =>
    openBrokers(readAnnouncement(folder)!).then(
      (brokers) => brokers.close().then(() => true),
      () => false,
    );
  return waitUntil('Kafka to answer', answer, { everyMs: 500 });
}

async function runOnVolume({ id }: ComposeContainer, command: string): Promise<void> {
  const image = await docker('inspect', '--format', '{{.Image}}', id);
  await docker('run', '--rm', '--network=none', `--volumes-from=${id}`, '--entrypoint=sh', image, '-ec', command);
}
