import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type { CreatedName } from '../migrating/created-names.ts';
import { KINDS } from './kinds.ts';

/** An object of the database that the user's SQL has made or changed. */
export interface Member {
  catalog: string;
  oid: number;
  /** False for a table that somebody else has made. A policy would hide its rows from that program. */
  isMade: boolean;
}

/** The schema of the user's tables, and that of our own beside them. */
export interface Schemas {
  schema: string;
  own: string;
}

export const MEMBERS = 'json_to_recordset($1) as m (catalog regclass, oid oid, "isMade" bool)';
/** What `initdb` has made has a lower OID. */
const FIRST_OID = 16_384;
const WHOLE_RELATION = `relkind not in ('i', 'I', 't', 'c') and relpersistence <> 't'`;

/** The server knows an object by the catalogue that lists it, except for a large object. */
const classOf = (catalog: string) => (catalog === 'pg_largeobject_metadata' ? 'pg_largeobject' : catalog);

const CATALOGS = `
  select relname as name from pg_class c join pg_attribute on attrelid = c.oid and attname = 'oid'
  where relnamespace = 'pg_catalog'::regnamespace and relkind = 'r' and relname <> all($1) and has_table_privilege(c.oid, 'select')`;

/**
 * Whether this transaction, or one of its savepoints, has written a row. No other open transaction's rows are visible. A
 * frozen row keeps its id, which may seem to lie in the future, where the server must not be asked about it.
 */
const isWritten = (row: string) => {
  const id = `(pg_current_xact_id()::text::int8 + age(pg_current_xact_id()::xid) - age(${row}.xmin))`;
  const next = 'pg_snapshot_xmax(pg_current_snapshot())::text::int8';
  return `case when age(${row}.xmin) > (select age(pg_current_xact_id()::xid)) then false
    when ${id} < ${next} then pg_xact_status(${id}::text::xid8) = 'in progress' else ${id} < ${next} + 100000 end`;
};

/** A table's row in the catalogue is written for many reasons, and the dependency of its row type only when it is made. */
const WRITTEN_RELATIONS = `
  select 'pg_class' as catalog, c.oid, made.is as "isMade" from pg_class c,
    lateral (select c.relkind = 'S' or exists (
      select from pg_depend d where (d.classid, d.objid, d.deptype) = ('pg_type'::regclass, c.reltype, 'i') and ${isWritten('d')}) as is) made
  where c.oid in (select relation from pg_locks where pid = pg_backend_pid() and mode !~ '^(AccessShare|Row)')
    and c.oid >= ${FIRST_OID} and ${WHOLE_RELATION}
    and (made.is or c.relnamespace = to_regnamespace(quote_ident($1)) or ${Object.entries(KINDS.partsOfTables)
      .map(([catalog, table]) => {
        const isUsers = catalog === 'pg_trigger' ? 'not tgisinternal' : 'true';
        return `exists (select from ${catalog} p where ${table} = c.oid and ${isUsers} and ${isWritten('p')})`;
      })
      .join(' or ')})`;

/** Finds the tables and functions of the schema `$1`, and those with the names `$2`. */
const BY_NAME = `
  select catalog, o.oid, nspname = $1 or named."isCertain" as "isMade"
  from (select 'pg_class' as catalog, oid, relnamespace as space, relname as name from pg_class where ${WHOLE_RELATION}
      union all select 'pg_proc', oid, pronamespace, proname from pg_proc where oid >= ${FIRST_OID}) o
    join pg_namespace n on n.oid = o.space
    left join json_to_recordset($2) as named (catalog text, schema text, name text, "isCertain" bool) using (catalog, name)
  where nspname = $1 or nspname = named.schema`;

/** The objects for which a service's tables answer: those of their schema, and what their SQL has made anywhere else. */
export class Inventory {
  readonly #connection: Connection;
  readonly #schemas: Schemas;
  readonly #catalogs: string[];
  readonly #members = new Map<string, Member>();

  private constructor(connection: Connection, schemas: Schemas, catalogs: string[]) {
    this.#connection = connection;
    this.#schemas = schemas;
    this.#catalogs = catalogs;
  }

  static async open(connection: Connection, schemas: Schemas): Promise<Inventory> {
    const values = [[...KINDS.harmless, ...Object.keys(KINDS.partsOfTables)]];
    const { rows } = await connection.query<{ name: string }>({ text: CATALOGS, values });
    return new Inventory(
      connection,
      schemas,
      rows.map(({ name }) => name),
    );
  }

  /** The members as the parameter of `MEMBERS`. Some may have been dropped since they were added. */
  get json(): string {
    return JSON.stringify([...this.#members.values()]);
  }

  /**
   * Adds what is in the schema, and what was recorded.
   * @param created what earlier migrations say that they create, since a stored history may lack their objects.
   */
  async addExisting(created: CreatedName[] = []): Promise<void> {
    const { schema, own } = this.#schemas;
    await this.#add(BY_NAME, schema, JSON.stringify(created));
    const unqualified = created.filter((each) => each.schema === undefined);
    const wanted = `
      select catalog, identity, is_made from ${own}.objects
      union all select catalog, quote_ident(name), true from json_to_recordset($1) as named (catalog text, name text)`;
    const lookups = this.#catalogs.map(
      (
        each,
      ) => `select w.catalog, o.oid, w.is_made as "isMade" from wanted w join ${each} o on w.catalog = '${classOf(each)}'
        and w.identity = (pg_identify_object('${classOf(each)}'::regclass, o.oid, 0)).identity
        where o.oid >= ${FIRST_OID} and exists (select from wanted where catalog = '${classOf(each)}')`,
    );
    await this.#add(`with wanted as (${wanted}) ${lookups.join(' union all ')}`, JSON.stringify(unqualified));
  }

  /** Adds what the open transaction has made or changed. @returns whether there is any such object */
  addWritten(): Promise<boolean> {
    const others = this.#catalogs
      .filter((each) => each !== 'pg_class')
      .map(
        (each) => `select '${classOf(each)}', oid, true from ${each} o where oid >= ${FIRST_OID} and ${isWritten('o')}`,
      );
    const text = `select * from (${[WRITTEN_RELATIONS, ...others].join(' union all ')} offset 0) written
      where (pg_identify_object(catalog::regclass, oid, 0)).schema is distinct from quote_ident($2)`;
    return this.#add(text, this.#schemas.schema, this.#schemas.own);
  }

  /** Records the members outside of the schema by their names, which a dump keeps. */
  async save(): Promise<void> {
    const { schema, own } = this.#schemas;
    const text = `
      with now as (
        select m.catalog::text, o.identity, m."isMade" as is_made from ${MEMBERS}, pg_identify_object(m.catalog, m.oid, 0) o
        where o.identity is not null and o.schema is distinct from quote_ident($2) and ${isOwnObject('m.catalog', 'm.oid')}),
      gone as (delete from ${own}.objects where (catalog, identity, is_made) not in (table now))
      insert into ${own}.objects table now on conflict do nothing`;
    await this.#connection.query({ text, values: [this.json, schema] });
  }

  async #add(text: string, ...values: string[]): Promise<boolean> {
    const { rows } = await this.#connection.query<Member>({ text, values });
    for (const member of rows) {
      const key = `${member.catalog} ${member.oid}`;
      if (!this.#members.get(key)?.isMade) this.#members.set(key, member);
    }
    return rows.length > 0;
  }
}

/** Returns the SQL for whether an object stands for itself, and is no part of an extension or of a type. */
export function isOwnObject(catalog: string, oid: string): string {
  return `not exists (select from pg_depend e where (e.classid, e.objid, e.objsubid) = (${catalog}, ${oid}, 0)
    and (e.deptype = 'e' or e.deptype = 'i' and e.refclassid = 'pg_type'::regclass))`;
}

export function createInventoryTable(own: string): string {
  return `create table ${own}.objects (catalog text, identity text, is_made bool, primary key (catalog, identity, is_made))`;
}
