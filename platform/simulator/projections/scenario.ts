import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { inspect } from 'node:util';
import type { Projection } from '@tradewind/core/tables/projection/definition.ts';
import type { Query } from '@tradewind/core/tables/query/definition.ts';
import { readRows } from '@tradewind/core/tables/query/rows.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { show, showValue, Story } from '@tradewind/simulation/given/story.ts';
import { simulate } from '../simulate-in-test.ts';
import { toDelivery, type Delivery } from './deliveries.ts';
import type { ScratchTables } from './scratch-tables.ts';
import { checkSoundness, toErasure } from './soundness.ts';

type Source = () => Delivery[] | Promise<Delivery[]>;

const WHOLE_AND_SORTED = {
  depth: null,
  maxArrayLength: null,
  maxStringLength: null,
  breakLength: Infinity,
  sorted: true,
};
const ALL_ROWS = { limit: 1_000_000, offset: 0 };

/** A given-when-then test of one projection. Scenarios are immutable. Each assertion makes a database, so await it. */
export class ProjectionScenario {
  readonly #projection: Projection;
  readonly #story: Story;
  readonly #sources: readonly Source[];

  private constructor(projection: Projection, story: Story, sources: readonly Source[]) {
    this.#projection = projection;
    this.#story = story;
    this.#sources = sources;
  }

  static of(projection: Projection): ProjectionScenario {
    return new ProjectionScenario(projection, new Story(`the projection ${projection.name}`), []);
  }

  /**
   * Adds an event, which is skipped if it has no handler.
   * @param from the event's contract, if two have an event of that name.
   */
  when(event: Named, { from, tenant }: { from?: Contract; tenant?: string } = {}): ProjectionScenario {
    const known = this.#story.findEvent(
      this.#projection.handlers.map((each) => each.event),
      event,
      from,
    );
    if (!known) return this.#with('skipped', show(event), () => []);
    const parsed = this.#story.parse(event, known.definition);
    return this.#with('when', show(parsed), () => [
      toDelivery(known, parsed.data, { id: `event ${this.#sources.length}`, tenant }),
    ]);
  }

  /** Adds the erasure of a person. */
  whenErased(id: string, { tenant }: { tenant?: string } = {}): ProjectionScenario {
    return this.#with('erased', id, () => [toErasure(scopedId(tenant, id), `event ${this.#sources.length}`)]);
  }

  /** Adds the log that a seed of the simulation leaves. @param file of the system, as `simulate` takes it. */
  whenSimulated(file: string | URL, { seed = 1 }: { seed?: number } = {}): ProjectionScenario {
    return this.#with('when', `the log of seed ${seed}`, async () => {
      const { topics, handlers } = this.#projection;
      const log = (await readLogOf(file, seed)).filter(({ topic }) => topics.includes(topic));
      const isHandled = ({ envelope }: Delivery) =>
        handlers.some(({ event }) => envelope.type.startsWith(`${event.definition.type}.v`));
      return log.some(isHandled)
        ? log
        : this.#story.fail(`handles no event of seed ${seed}, so nothing would be tested`);
    });
  }

  /** Asserts that a table has these rows, in any order. Only the columns that they name are compared. */
  thenRows(table: string, expected: readonly Record<string, unknown>[]): Promise<void> {
    const columns = [...new Set(expected.flatMap((row) => Object.keys(row)))];
    const pick = (row: Record<string, unknown>) =>
      columns.length > 0 ? Object.fromEntries(columns.map((each) => [each, row[each]])) : row;
    const toLines = (rows: typeof expected) => rows.map((row) => inspect(pick(row), WHOLE_AND_SORTED)).sort();
    return this.#onTables(async (tables, log) => {
      await tables.refill(log);
      const rows = await tables.rowsOf(table);
      const unknown = columns.find((each) => rows.some((row) => !(each in row)));
      if (unknown)
        this.#story.fail(`has no column ${unknown} in ${table}, but ${Object.keys({ ...rows[0] }).join(', ')}`);
      const [wanted, actual] = [toLines(expected), toLines(rows)];
      if (wanted.join() !== actual.join()) this.#story.mismatch(`has other rows in ${table}`, wanted, actual);
    });
  }

  /** Asserts that a query finds these rows, in this order. */
  thenQuery<Input, Row>(
    query: Query<Input, Row>,
    input: NoInfer<Input>,
    expected: readonly NoInfer<Row>[],
    { tenant }: { tenant?: string } = {},
  ): Promise<void> {
    return this.#onTables(async (tables, log) => {
      await tables.refill(log);
      const reading = {
        query,
        input: query.input.parse(input),
        caller: { id: 'test', roles: ['operator'], tenant: tenant ?? tables.tenant },
      };
      const rows = await tables.folding.store.transact('read', (transaction) =>
        readRows(transaction, reading, ALL_ROWS),
      );
      this.#story.expectValue(
        `gives the query ${query.name} other rows for ${showValue(input)}`,
        'rows',
        expected,
        rows,
      );
    });
  }

  /** Asserts that the rows depend neither on repeats nor on the order of a log's streams, and that erasures leave nothing. */
  thenSound(): Promise<void> {
    return this.#onTables((tables, log) => checkSoundness(tables, log, this.#story));
  }

  #with(label: string, text: string, source: Source): ProjectionScenario {
    return new ProjectionScenario(this.#projection, this.#story.with(label, [text]), [...this.#sources, source]);
  }

  async #onTables(check: (tables: ScratchTables, log: Delivery[]) => Promise<void>): Promise<void> {
    // Tests of other parts need no driver.
    const { ScratchTables } = await import('./scratch-tables.ts');
    const log = (await Promise.all(this.#sources.map(async (source) => source()))).flat();
    await ScratchTables.with(this.#projection, (tables) => check(tables, log));
  }
}

async function readLogOf(file: string | URL, seed: number): Promise<Delivery[]> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-'));
  try {
    const log = path.join(folder, 'log.jsonl');
    await simulate(file, { seed, log });
    return readFileSync(log, 'utf8')
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line) as Delivery);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
