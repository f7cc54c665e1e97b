import { oneDatabaseConfig } from '@tradewind/running-system/one-database/config.ts';
import { pruningConfig } from '@tradewind/event-store/pruning.ts';
import { serveConfig } from '@tradewind/serve/config.ts';
import {
  logLayoutConfig,
  databaseConfig,
  logConfig,
  processConfig,
  tasksConfig,
  topicsConfig,
} from '@tradewind/service-runner/config.ts';
import { z } from 'zod';

const SHARED = {
  'Every service': processConfig,
  'A database': databaseConfig,
  'An event store': pruningConfig,
  'The log': { ...logConfig, ...topicsConfig },
  'The work queue': tasksConfig,
};

/** The text that applies to every `…DATABASE_URL`. */
const CONNECTIONS = `
Of the variables that PostgreSQL's own programs read, only \`PGUSER\`, \`PGPASSWORD\` and \`PGDATABASE\` count, and only if the URL leaves them out.
\`?options=-c%20search_path%3DNAME\` and the like are passed on. The settings that a service relies on, such as \`synchronous_commit\`, are set on each connection
afterwards, and override those options.

[\`serve\`](/docs/operate/serve.md#the-database) works behind a pooler in transaction mode. For a separate service, PgBouncer must run with \`pool_mode = session\`, because services set parameters, prepare statements, LISTEN, and keep advisory locks beyond a
transaction. PgBouncer needs no \`ignore_startup_parameters\`, unless the URL has \`options\`. Options that it ignores have no effect.`;
/** The text about OpenTelemetry's variables, which its SDK reads. */
const TRACES =
  '\nThe variables of OpenTelemetry, such as `OTEL_EXPORTER_OTLP_ENDPOINT`, turn on [traces](/docs/operate/monitoring.md#traces).';
const NOTES: Record<string, string[]> = {
  'Every service': TRACES.split('\n'),
  'A database': CONNECTIONS.split('\n'),
};

interface Property {
  description?: string;
  default?: unknown;
  enum?: unknown[];
}

/** Renders docs/reference/configuration.md: every environment variable of every service's process. */
export function configurationPage(configurations: Record<string, z.ZodObject>): string {
  const common = new Set(Object.values(SHARED).flatMap((shape) => Object.keys(shape)));
  return [
    '# Configuration',
    '',
    'Generated from the schemas by `make docs`.',
    '',
    'Each service is a process, `node services/NAME/main.ts` (Node 24, as in `node_modules/.bin`), that is configured only by environment variables. An empty',
    'variable counts as absent. If a variable is invalid, the process prints one line, without the value, and ends with code 2. A',
    'server that refuses the credentials ends it in the same way (see `ON_START_REFUSED`). If a server does not answer within `START_WITHIN_MS`, the process ends with code 1.',
    ...Object.entries(SHARED).flatMap(([title, shape]) => [
      '',
      `## ${title}`,
      '',
      ...usedBy(configurations, Object.keys(shape)),
      ...rows(z.object(shape)),
      ...(NOTES[title] ?? []),
    ]),
    '',
    '## On one PostgreSQL',
    '',
    'Of `serve`.',
    '',
    ...rows(z.object({ ...oneDatabaseConfig, ...logLayoutConfig, ...serveConfig })),
    '',
    "[`tradewind serve`](/docs/operate/serve.md) also reads each service's own settings, `KAFKA_PARTITIONS`, and [the gateway's](#gateway) for tokens and admission.",
    '',
    '## Of one service',
    ...Object.entries(configurations).flatMap(([name, config]) => [
      '',
      `### ${name}`,
      '',
      ...rows(config, (variable) => !common.has(variable)),
    ]),
    '',
  ].join('\n');
}

function usedBy(configurations: Record<string, z.ZodObject>, variables: string[]): string[] {
  const users = Object.entries(configurations)
    .filter(([, { shape }]) => variables.every((variable) => variable in shape))
    .map(([name]) => name);
  return users.length === Object.keys(configurations).length ? [] : [`Of ${users.join(', ')}.`, ''];
}

function rows(config: z.ZodObject, wanted: (variable: string) => boolean = () => true): string[] {
  const { properties = {}, required = [] } = z.toJSONSchema(config, { io: 'input', unrepresentable: 'any' }) as {
    properties?: Record<string, Property>;
    required?: string[];
  };
  const lines = Object.entries(properties)
    .filter(([variable]) => wanted(variable))
    .map(
      ([variable, property]) =>
        `| \`${variable}\` | ${cell(property.description)} | ${valueOf(property, required.includes(variable))} |`,
    );
  return ['| Variable | Meaning | Default |', '|---|---|---|', ...lines];
}

function valueOf({ default: fallback, enum: choices }: Property, required: boolean): string {
  if (required && fallback === undefined) return '*must be given*';
  const chosen = fallback === undefined ? '' : `\`${String(fallback)}\``;
  const allowed = choices && `one of ${choices.map((each) => `\`${String(each)}\``).join(', ')}`;
  return [chosen, allowed].filter(Boolean).join('; ');
}

function cell(text = ''): string {
  return text.replaceAll('|', '\\|');
}
