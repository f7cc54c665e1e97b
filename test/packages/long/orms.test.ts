import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startPostgres, type PostgresServer } from '@tradewind/run/start/postgres/server.ts';
import { InstallFolder } from '../install-folder.ts';

// Installs each library from the registry, and runs a projection, a query, a step and a start with it: `make test-orms`.

/** The application has another version of the driver than Tradewind, as most will. */
const PACKAGES =
  'pg@8.16.3 drizzle-orm@0.45.4 kysely@0.29.10 prisma@7.10.1 @prisma/client@7.10.1 @prisma/adapter-pg@7.10.1';

const COMMON = `
  import pg from 'pg';
  const pool = new pg.Pool({ connectionString: process.env['DATABASE_URL'] });
  export const close = () => pool.end();
  type Given = { pool: pg.Pool; schema: string };
  type Db = ReturnType<typeof orm>;
  type Table = 'sums' | 'notes';`;

const LIBRARIES = {
  pg: `
    export const orm = ({ pool }: Given) => pool;
    export const add = (db: Db, table: Table, id: string, n: number) =>
      db.query(\`insert into \${table} as t (id, n) values ($1, $2) on conflict (tenant, id) do update set n = t.n + $2\`, [id, n]);
    export const list = (db: Db, table: Table) => db.query(\`select * from \${table}\`);
    export const page = (db: Db, limit: number, offset: number) =>
      db.query('select * from notes order by n limit $1 offset $2', [limit, offset]);
    export async function inOwnTransaction(work: (transaction: pg.PoolClient) => Promise<void>) {
      const client = await pool.connect();
      await client.query('begin');
      await work(client).then(() => client.query('commit')).finally(() => client.query('rollback').then(() => client.release()));
    }`,
  drizzle: `
    import { sql } from 'drizzle-orm';
    import { drizzle } from 'drizzle-orm/node-postgres';
    import { integer, pgTable, text } from 'drizzle-orm/pg-core';
    const of = (table: Table) => pgTable(table, { tenant: text(), id: text().notNull(), n: integer().notNull() });
    export const orm = ({ pool }: Given) => drizzle(pool);
    export const add = (db: Db, table: Table, id: string, n: number, t = of(table)) =>
      db.transaction((inner) => inner.insert(t).values({ id, n }).onConflictDoUpdate({ target: [t.tenant, t.id], set: { n: sql\`\${t.n} + \${n}\` } }));
    export const list = (db: Db, table: Table) => db.select().from(of(table));
    export const page = (db: Db, limit: number, offset: number) =>
      db.select().from(of('notes')).orderBy(of('notes').n).limit(limit).offset(offset);
    export const inOwnTransaction: Db['transaction'] = (work) => drizzle(pool).transaction(work);`,
  kysely: `
    import { Kysely, PostgresDialect, sql, type Generated, type Transaction } from 'kysely';
    type Database = Record<Table, { tenant: Generated<string>; id: string; n: number }>;
    export const orm = ({ pool }: Given) => new Kysely<Database>({ dialect: new PostgresDialect({ pool }) });
    export const add = (db: Db, table: Table, id: string, n: number) =>
      db.transaction().execute((inner) => inner.insertInto(table).values({ id, n })
        .onConflict((on) => on.columns(['tenant', 'id']).doUpdateSet({ n: sql\`\${sql.table(table)}.n + \${n}\` })).execute());
    export const list = (db: Db, table: Table) => db.selectFrom(table).selectAll().execute();
    export const page = (db: Db, limit: number, offset: number) =>
      db.selectFrom('notes').selectAll().orderBy('n').limit(limit).offset(offset).execute();
    export const inOwnTransaction = (work: (transaction: Transaction<Database>) => Promise<void>) =>
      orm({ pool, schema: 'public' }).transaction().execute(work);`,
  prisma: `
    import { PrismaPg } from '@prisma/adapter-pg';
    import { PrismaClient, type Prisma } from './generated/client.ts';
    export const orm = ({ pool, schema }: Given) => new PrismaClient({ adapter: new PrismaPg(pool, { schema }) });
    export const add = (db: Db, table: Table, id: string, n: number) =>
      db.$transaction(async (inner) => {
        await inner[table as 'sums'].createMany({ data: [{ id, n: 0 }], skipDuplicates: true });
        await inner[table as 'sums'].updateMany({ where: { id }, data: { n: { increment: n } } });
      });
    export const list = (db: Db, table: Table) => db[table as 'sums'].findMany();
    export const page = (db: Db, limit: number, offset: number) =>
      db.$transaction([db.notes.count(), db.notes.findMany({ orderBy: { n: 'asc' }, take: limit, skip: offset })]).then(([, rows]) => rows);
    const own = orm({ pool, schema: 'public' });
    export const inOwnTransaction = (work: (transaction: Prisma.TransactionClient) => Promise<void>) => own.$transaction(work);`,
};

const toModel = (name: string) =>
  `model ${name} {\n tenant String @default(dbgenerated())\n id String\n n Int\n @@id([tenant, id])\n}`;
const PRISMA_SCHEMA = [
  'generator client {\n provider = "prisma-client"\n output = "generated"\n importFileExtension = "ts"\n}',
  'datasource db {\n provider = "postgresql"\n}',
  ...['sums', 'notes'].map(toModel),
].join('\n');

const project = new InstallFolder();
let postgres: PostgresServer;

beforeAll(async () => {
  project.install('--ignore-scripts', String(process.env['TRADEWIND_TEST_TARBALL']), ...PACKAGES.split(' '));
  project.write('app.ts', readFileSync(new URL('orm-app.ts.txt', import.meta.url), 'utf8'));
  project.write('schema.prisma', PRISMA_SCHEMA);
  // Prisma would download its engine for migrations, which `generate` does not need, and look for updates.
  Object.assign(project.env, { PRISMA_SCHEMA_ENGINE_BINARY: '/usr/bin/true', CHECKPOINT_DISABLE: '1' });
  project.runSync('node_modules/.bin/prisma', 'generate');
  postgres = await startPostgres({ folder: path.join(project.folder, 'postgres'), say: () => undefined });
  await postgres.createDatabases(Object.keys(LIBRARIES));
}, 600_000);
afterAll(async () => {
  await postgres?.stop();
  await project.remove();
});

test.each(Object.entries(LIBRARIES))(
  '%s runs a projection, a query, an export, a step and a start, with their types',
  (name, code) => {
    project.write('orm.ts', COMMON + code);
    project.env['DATABASE_URL'] = postgres.url(name);
    expect(project.runSync(process.execPath, 'app.ts')).toBe('done\n');
    expect(
      project.typeErrors(...'--strict --skipLibCheck --module nodenext --allowImportingTsExtensions app.ts'.split(' ')),
    ).toEqual([]);
  },
);
