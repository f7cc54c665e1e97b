import { execFile } from 'node:child_process';
import path from 'node:path';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const UP_WITHIN_S = 180;

/** A Docker Compose project: its name, its folder and its ports. */
export interface ComposeProject {
  /** The prefix of the project's containers, volumes and network. */
  name: string;
  /** The folder with the files that `compose.yaml` mounts. */
  folder: string;
  ports: ServerPorts;
}

/** The ports on 127.0.0.1 at which the servers listen. */
export interface ServerPorts {
  kafka: number;
  rabbitmq: number;
  management: number;
  postgres: number;
}

export const defaultPorts: ServerPorts = { kafka: 29_092, rabbitmq: 25_671, management: 25_673, postgres: 25_432 };

/** The environment variable that sets each server port. */
export const portVariables: Record<keyof ServerPorts, string> = {
  kafka: 'KAFKA_PORT',
  rabbitmq: 'RABBITMQ_PORT',
  management: 'RABBITMQ_MANAGEMENT_PORT',
  postgres: 'POSTGRES_PORT',
};

export const serverNames = ['kafka', 'rabbitmq', 'postgres'] as const;

/**
 * Starts the containers that are not running, and resolves when all are healthy.
 * @param definitionsDigest RabbitMQ's container is recreated when this changes.
 * @throws Error in one line
 */
export async function composeUp(project: ComposeProject, definitionsDigest: string): Promise<void> {
  await compose(
    project,
    definitionsDigest,
    'up',
    '--detach',
    '--wait',
    '--wait-timeout',
    String(UP_WITHIN_S),
    '--quiet-pull',
  );
}

/** Removes containers and network, and with `volumes` all data. @throws Error in one line */
export async function composeDown(
  { name }: Pick<ComposeProject, 'name'>,
  { volumes }: { volumes: boolean },
): Promise<void> {
  // Finds containers by their labels, without compose.yaml: the files that it mounts may be gone.
  await runDocker(
    ['compose', '--project-name', name, 'down', '--timeout', '20', ...(volumes ? ['--volumes'] : [])],
    process.env,
    '/',
  );
}

/**
 * Returns the ids of the project's running containers, by server.
 * @throws Error in one line
 */
export async function findRunningContainers(project: ComposeProject): Promise<Map<string, string>> {
  const format = '{{.Label "com.docker.compose.service"}} {{.ID}}';
  const lines = await docker(
    'ps',
    '--no-trunc',
    '--filter',
    `label=com.docker.compose.project=${project.name}`,
    '--format',
    format,
  );
  return new Map(
    lines
      .split('\n')
      .filter(Boolean)
      .map((line) => line.split(' ') as [string, string]),
  );
}

function compose(
  { name, folder, ports }: ComposeProject,
  definitionsDigest: string,
  ...args: string[]
): Promise<string> {
  const variables = Object.fromEntries(
    Object.entries(portVariables).map(([server, variable]) => [variable, String(ports[server as keyof ServerPorts])]),
  );
  return runDocker(
    ['compose', '--project-name', name, '--file', path.join(ROOT, 'compose.yaml'), '--progress', 'plain', ...args],
    {
      ...process.env,
      ...variables,
      TRADEWIND_COMPOSE: folder,
      TRADEWIND_DEFINITIONS: definitionsDigest,
    },
  );
}

/**
 * Runs the docker command.
 * @returns its output.
 * @throws Error in one line
 */
export function docker(...args: string[]): Promise<string> {
  return runDocker(args, process.env);
}

function runDocker(args: string[], env: NodeJS.ProcessEnv, cwd = ROOT): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('docker', args, { env, cwd, maxBuffer: 16_000_000 }, (error, stdout, stderr) => {
      if (!error) return resolve(stdout.trim());
      reject(
        new Error(
          error.signal
            ? `docker was interrupted (${error.signal})`
            : summarizeDockerError(error.code === 'ENOENT' ? 'ENOENT' : stderr || stdout || error.message),
          { cause: error },
        ),
      );
    });
  });
}

const KNOWN_ERRORS: [RegExp, string][] = [
  [/^ENOENT$/, 'this needs Docker with its compose plugin, and `docker` is not on the PATH'],
  [
    /is not a docker command|unknown (flag|shorthand).*(project-name|'compose')|unknown command.*compose/,
    'this needs the compose plugin of Docker, version 2.20 or newer',
  ],
  [
    /cannot connect to the docker daemon|error during connect|is the docker daemon running/i,
    "Docker's engine is not running; start it first",
  ],
  [/permission denied.*docker(\.sock| daemon| API)/i, "this user may not use Docker's engine"],
];

/**
 * Summarises Docker's output in one line: our own advice for a known error, or else the line that reports the error.
 */
export function summarizeDockerError(said: string): string {
  const known = KNOWN_ERRORS.find(([pattern]) => pattern.test(said));
  if (known) return known[1];
  const port =
    /(?:bind|allocated|listen)[^\n]*?:(\d+)[^\n]*(?:already in use|already allocated|failed)|:(\d+) failed: port is already allocated/i.exec(
      said,
    );
  if (port) return portInUseMessage(Number(port[1] ?? port[2]));
  const lines = said
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line && !line.startsWith('#'));
  return `docker: ${lines.findLast((line) => /error|unhealthy|exited|failed/i.test(line)) ?? lines.at(-1) ?? 'it failed'}`;
}

export function portInUseMessage(port: number, variable?: string): string {
  return `port ${port} is in use by another program; choose another with ${variable ?? Object.values(portVariables).join('=, ')}=`;
}
