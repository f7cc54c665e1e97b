import { ComposeSystem } from '../../test/bed/topologies/compose.ts';
import { EmbeddedSystem } from '../../test/bed/topologies/embedded.ts';
import type { ServedSystem } from '../../test/bed/topologies/serve.ts';
import { dumpCommands, replaceCommands } from '../restore/dumps.ts';

export type Launched = ServedSystem | ComposeSystem | EmbeddedSystem;

const DATABASES = ['shows', 'sales', 'billing', 'customers', 'office'];

/** Returns a dump of all databases of the tickets, as text. */
export async function dumpOf(system: Launched): Promise<string> {
  if (!(system instanceof EmbeddedSystem)) return system.dump();
  const dumps = [...DATABASES, 'brokers'].map((name) => system.project.run('pg_dump', system.databaseUrl(name)));
  return (await Promise.all(dumps)).join('\n');
}

/** Backs the databases of the tickets up, without the personal keys. @returns what restores them */
export function backUp(system: Launched): Promise<() => Promise<unknown>> {
  if (system instanceof ComposeSystem) return backUpContainer(system);
  return system instanceof EmbeddedSystem ? backUpFolder(system) : backUpDatabase(system);
}

async function backUpContainer({ containers }: ComposeSystem) {
  const login = 'export PGUSER=postgres PGPASSWORD="$(cat "$POSTGRES_PASSWORD_FILE")"';
  const run = (commands: string[]) =>
    containers.find(({ name }) => name === 'postgres')!.exec('sh', '-ec', [login, ...commands].join('\n'));
  await run(dumpCommands(DATABASES));
  return () => run(replaceCommands(DATABASES));
}

async function backUpFolder(system: EmbeddedSystem) {
  await system.project.tradewind('backup', 'saved');
  return async () => {
    await system.stop();
    await system.project.tradewind('restore', 'saved', '--replace');
    await system.start();
  };
}

async function backUpDatabase({ project, processes }: ServedSystem) {
  const shell = project.with({ PGOPTIONS: '-c tradewind.all_tenants=on' });
  const url = project.env.DATABASE_URL!;
  await shell.run('pg_dump', '--enable-row-security', '--format=custom', '--file=saved.dump', url);
  return async () => {
    await Promise.all(processes.map((each) => each.stop()));
    await shell.run('psql', '--command', 'drop owned by current_user cascade', url);
    await shell.run('pg_restore', '--exit-on-error', '--dbname', url, 'saved.dump');
    await Promise.all(processes.map((each) => each.start()));
    await project.tradewind('workers', 'resume', '--all');
  };
}
