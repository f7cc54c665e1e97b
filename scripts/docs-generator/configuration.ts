import { commandSettings } from '@tradewind/core/commands/handler.ts';
import { orphansConfig } from '@tradewind/core/parts/stored-names.ts';
import { keyStoreSetting } from '@tradewind/core/privacy/settings.ts';
import { sagaSettings } from '@tradewind/core/sagas/settings.ts';
import { viewSettings } from '@tradewind/core/views/shared-parts.ts';
import { continuityConfig } from '@tradewind/event-store/continuity/finding.ts';
import { pruningConfig } from '@tradewind/event-store/pruning.ts';
import { gatewayConfigOf } from '@tradewind/gateway/config.ts';
import {
  logLayoutConfig,
  databaseConfig,
  logConfig,
  peersConfig,
  processConfig,
  sharingConfig,
  tasksConfig,
  topicsConfig,
} from '@tradewind/host/config.ts';
import { oneDatabaseConfig } from '@tradewind/run/running-system/one-database/config.ts';
import { serveConfig } from '@tradewind/run/serve/config.ts';
import { z } from 'zod';

/** The toolkit's variables, by what a process has. A variable is shown in the first section that has it. */
const SECTIONS: Record<string, z.ZodRawShape> = {
  'Every service': processConfig,
  'A database': databaseConfig,
  'An event store': { ...pruningConfig, ...continuityConfig, ...orphansConfig },
  'The log': { ...logConfig, ...topicsConfig },
  'The work queue': tasksConfig,
  Commands: commandSettings.shape,
  Sagas: { ...sagaSettings.shape, ...sharingConfig },
  Views: viewSettings.shape,
  'Personal data and tenants': keyStoreSetting,
  'Calls to other services': peersConfig,
  Gateway: gatewayConfigOf({ services: [] }).shape,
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
  'Calls to other services': [
    '',
    'Each service that is called has a variable `NAME_URL`, such as `ROOMS_URL`. The gateway calls all.',
  ],
};

interface Property {
  description?: string;
  default?: unknown;
  enum?: unknown[];
}

/** Renders docs/reference/configuration.md: the toolkit's variables, and then those that the shop's processes add. */
export function configurationPage(configurations: Record<string, z.ZodObject>): string {
  const sections = listSections(configurations);
  return [
    '# Configuration',
    '',
    'Generated from the schemas by `make docs`.',
    '',
    'A process is configured only by environment variables, and reads those of the parts that its services have. Your own [settings](/docs/build/workers.md#settings) come on top. An empty',
    'variable counts as absent. If variables are invalid, the process names them, without their values, and ends with code 2. A',
    'server that refuses the credentials ends it in the same way (see `ON_START_REFUSED`). If a server does not answer within `START_WITHIN_MS`, the process ends with code 1.',
    '[The command line](/platform/cli/README.md) and [the operator](/operator/README.md) have variables of their own.',
    ...sections.flatMap(({ title, table }) => ['', `## ${title}`, '', ...table, ...(NOTES[title] ?? [])]),
    '',
    '## On one PostgreSQL',
    '',
    'These variables are read by `serve`.',
    '',
    ...rows(z.object({ ...oneDatabaseConfig, ...logLayoutConfig, ...serveConfig })),
    '',
    "[`tradewind serve`](/docs/operate/serve.md) also reads the variables of its services' parts, `KAFKA_PARTITIONS`, and [the gateway's](#gateway) for tokens and admission.",
    '',
    '## The example shop',
    '',
    'Each of its services is a process, `node services/NAME/main.ts` (Node 26, as in `node_modules/.bin`), with these further variables or other defaults.',
    ...Object.entries(configurations).flatMap(([name, config]) => {
      const shown = sections.flatMap(({ table, users }) => (users.includes(name) ? table.slice(2) : []));
      const own = rows(config).filter((row) => !shown.includes(row));
      return own.length > 2 ? ['', `### ${name}`, '', ...own] : [];
    }),
    '',
  ].join('\n');
}

/** Lists each section with its table, and with the processes that read all of them. */
function listSections(configurations: Record<string, z.ZodObject>) {
  const seen = new Set<string>();
  return Object.entries(SECTIONS).map(([title, shape]) => {
    const variables = Object.keys(shape).filter((variable) => !seen.has(variable) && seen.add(variable));
    const users = Object.entries(configurations).flatMap(([name, config]) =>
      variables.every((each) => each in config.shape) ? [name] : [],
    );
    return { title, table: rows(z.object(shape), (variable) => variables.includes(variable)), users };
  });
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
