import { existsSync } from 'node:fs';
import path from 'node:path';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { composeVariables } from '@tradewind/deploy/compose.ts';
import { loadProject } from '@tradewind/deploy/project.ts';
import { readOwnerAccess } from '@tradewind/kubernetes/connection-info.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import { composeConfig } from '@tradewind/run/compose/config.ts';
import { composeProjectOf, startCompose, withComposeServers } from '@tradewind/run/compose/platform.ts';
import { serveUntilStopped } from '@tradewind/run/compose/serve.ts';
import { findRunningContainers, serverNames } from '@tradewind/run/compose/servers/docker.ts';
import { composeOwnerAccess } from '@tradewind/run/compose/servers/owner-access.ts';
import type { Destination } from '@tradewind/run/move/ends.ts';
import type { Inventory } from '@tradewind/run/move/inventory.ts';
import type { ServingTerminal } from '@tradewind/run/os/serve-until-signal.ts';
import { ACKNOWLEDGEMENTS_FILE } from '@tradewind/run/running-system/data-folder.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';

/** The two parts of a move, between which the new services are started. */
export interface Stages {
  copy(): Promise<void>;
  switchOver(servicesWithinMs: number): Promise<void>;
}

/** The servers that `--to` names. */
export interface Site {
  /** Returns how the servers are reached. They must have been set up. */
  destination(): Destination;
  /** Whether this process would have to create the servers first. */
  isNew: boolean;
  /** Whether the servers can be asked without starting anything. */
  isUp(): Promise<boolean>;
  /** Runs `work` while the servers are up, and no service of this machine runs on them. */
  withServers(work: () => Promise<void>): Promise<void>;
  /** Runs a whole move. Where this process runs the new services, it then serves until it is told to end. */
  arrive(stages: Stages): Promise<void>;
}

const COMPOSE_STARTS_WITHIN_MS = 90_000;

/** The servers that variables name. Their services are started by somebody else. @throws CodedError `config-invalid` */
export function environmentSite(system: LoadedSystem, env: NodeJS.ProcessEnv): Site {
  const access = readOwnerAccess(databasesOf(system), env);
  for (const { name } of system.services.filter(({ needs }) => needs.store)) access(name);
  const destination = {
    name: `the servers with Kafka at ${env.KAFKA_BROKERS}`,
    access,
    env,
    personalKeys: env.NEW_PERSONAL_KEYS_URL || undefined,
    acknowledgementsFile: path.resolve(env.ACKNOWLEDGED_BREACHES_FILE || ACKNOWLEDGEMENTS_FILE),
  };
  return {
    destination: () => destination,
    isNew: false,
    isUp: () => Promise.resolve(true),
    withServers: (work) => work(),
    arrive: ({ copy, switchOver }) => copy().then(() => switchOver(Infinity)),
  };
}

/** The containers and processes of `tradewind deploy --topology compose`. @throws Error in one line */
export async function composeSite(
  system: LoadedSystem,
  given: NodeJS.ProcessEnv,
  { topics }: Pick<Inventory, 'topics'>,
  terminal: ServingTerminal,
): Promise<Site> {
  const env = { ...composeVariables(await loadProject(system.file), []), ...given };
  const partitions = (topic: string) => topics.find(({ name }) => name === topic)?.partitions ?? PARTITIONS;
  const options = { ...composeConfig(system, env), system, partitions, say: terminal.say };
  const { data, ports } = options;
  const project = composeProjectOf(options);
  return {
    destination: () => ({
      name: `the compose project ${project.name} in ${data}`,
      access: composeOwnerAccess(system, data, ports),
      env,
      personalKeys: localKeysUrl(data, env),
      acknowledgementsFile: path.join(data, ACKNOWLEDGEMENTS_FILE),
    }),
    isNew: !existsSync(project.folder),
    isUp: async () => (await findRunningContainers(project)).size === serverNames.length && existsSync(project.folder),
    withServers: (work) => withComposeServers(options, work),
    async arrive({ copy, switchOver }) {
      const whileStarting = () => switchOver(COMPOSE_STARTS_WITHIN_MS);
      await serveUntilStopped(await startCompose({ ...options, beforeServices: copy, whileStarting }), terminal);
    },
  };
}
