import pg from 'pg';

/** A statement without parameters and rows. It has no name where statements cannot be prepared. */
export interface Preface {
  name: string;
  text: string;
}

/** The members of the driver's `Query` that its types leave out. */
interface QueryInternals extends pg.Query {
  name?: string;
  text: string;
  hasBeenParsed(connection: pg.Connection): unknown;
  prepare(connection: pg.Connection): void;
  handleCommandComplete(message: unknown, connection: pg.Connection): void;
}

type QueryClass<Instance> = new (statement: pg.QueryConfig) => Instance;
const Query = pg.Query as QueryClass<pg.Query> as QueryClass<QueryInternals>;

/** The prefaces that each connection has prepared. A connection on which a preface fails is not used again. */
const prepared = new WeakMap<pg.Connection, Set<string>>();

/**
 * A statement that is sent together with its prefaces, before one Sync message. The server runs them in one transaction,
 * and so on one server connection of a pooler, at the cost of one round trip.
 */
export class PrefacedQuery extends Query {
  readonly queryMode = 'extended';
  readonly #prefaces: Preface[];
  #completed = 0;

  constructor(prefaces: Preface[], statement: pg.QueryConfig) {
    super(statement);
    this.#prefaces = prefaces;
  }

  override prepare(connection: pg.Connection): void {
    const known = prepared.get(connection) ?? new Set();
    for (const { name, text } of this.#prefaces) {
      if (!known.has(name)) {
        connection.parse({ name, text, types: [] }, true);
        if (name !== '') prepared.set(connection, known.add(name));
      }
      connection.bind({ statement: name }, true);
      connection.execute({}, true);
    }
    // Over TLS, PgBouncer stalls on a named statement's text that begins within its buffer of 4 KB and ends beyond it. So the
    // text is sent by a write of its own, which PgBouncer reads into an empty buffer.
    if (this.name && !this.hasBeenParsed(connection)) {
      connection.stream.uncork();
      connection.stream.cork();
    }
    super.prepare(connection);
  }

  override handleCommandComplete(message: unknown, connection: pg.Connection): void {
    this.#completed += 1;
    if (this.#completed > this.#prefaces.length) super.handleCommandComplete(message, connection);
  }
}
