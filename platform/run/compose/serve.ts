import { describePartners, partnersOf } from '@tradewind/core/systems/partners.ts';
import { loadSystemFile } from '../loader/load-system.ts';
import type { ServingTerminal } from '../os/serve-until-signal.ts';
import { consoleLink } from '../running-system/console-secret.ts';
import type { Environment } from '../running-system/local-config.ts';
import { composeConfig } from './config.ts';
import { StartCancelled } from './fleet/fleet.ts';
import { startCompose, type ComposePlatform } from './platform.ts';

/**
 * Starts the system that a file declares on servers in containers, and serves until it is told to end.
 * @throws Error in one line
 */
export async function serveCompose(file: string, env: Environment, terminal: ServingTerminal): Promise<void> {
  const system = await loadSystemFile(file);
  for (const line of describePartners(partnersOf(system))) terminal.say(line);
  try {
    await serveUntilStopped(await startCompose({ ...composeConfig(system, env), system, ...terminal }), terminal);
  } catch (error) {
    if (!(error instanceof StartCancelled)) throw error;
    terminal.say('The services were stopped before they were ready.');
  }
}

/** Says where a started platform is reached, and stops its services when it is told to end. */
export async function serveUntilStopped(
  platform: ComposePlatform,
  { say, stopRequested }: ServingTerminal,
): Promise<void> {
  const { ports } = platform.project;
  say(
    [
      `Tradewind is up: ${consoleLink(platform)}  (API documents at ${platform.origin}/docs, Ctrl-C stops the services)`,
      ...platform.services.map(
        ({ name, url, admin, pid }) => `  ${name.padEnd(14)} ${url}   metrics ${admin}/metrics   pid ${pid}`,
      ),
      `  ${'RabbitMQ'.padEnd(14)} https://127.0.0.1:${ports.management}   user operator, password in ${platform.project.folder}/passwords.json`,
    ].join('\n'),
  );
  await stopRequested;
  await platform.stop();
  say(
    `The services have stopped. Kafka, RabbitMQ and PostgreSQL stay up for the next start; \`docker compose --project-name ${platform.project.name} down --volumes\` removes them with their data.`,
  );
}
