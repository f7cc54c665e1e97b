import type { JobKind } from '../clock.ts';
import type { WorkScan } from '../scheduler/work-scan.ts';

/** What an adapter builds its clauses from. */
export interface ScanContext {
  /** An expression of the time, in epoch milliseconds, before which work counts as due. */
  soon: string;
  /** Makes a value a parameter of the statement, and returns its placeholder. */
  bind(value: unknown): string;
}

/** One way in which a job of an adapter can have work. The texts are SQL. */
export interface WorkClause {
  /** The kinds of the jobs that this work wakes. Without any, it only keeps the process awake. */
  kinds: JobKind[];
  /** The name of the job. Default: the service that has the adapter. */
  name?: string;
  /** The rest of a `select` that has a row if there is work, such as `from queues where …`. */
  source: string;
  /** With a stamp, a row means work only if its stamp differs from that of the scan before. */
  stamp?: string;
  /**
   * For jobs that need not poll, since the scan tells them what a poll would find. They rest, and `tell` gets the name of
   * each row with the JSON of `detail`.
   */
  inPlaceOf?: { kind: JobKind; detail: string; tell(name: string, detail: unknown): void };
  /** For an adapter that learns from each scan. A row means work only if `isWork` says so of the JSON of its `detail`. */
  judged?: { detail: string; isWork(detail: unknown): boolean };
}

/** How an adapter on PostgreSQL tells which of its polls would find something. */
export interface PendingWork extends Pick<WorkScan, 'hasWorkElsewhere'> {
  /** The database in which the clauses are evaluated. */
  url: string;
  /**
   * Builds the clauses. They name each table with its schema, and none gets slower as the history grows. Each call returns
   * the same kinds in the same order.
   */
  toClauses(context: ScanContext): WorkClause[];
}

/** A row that a scan has found: the index of its clause, the name of its job, its stamp, and its detail. */
export type FoundWork = [clause: number, name: string | null, stamp: string | null, detail?: unknown];

/** Evaluates an SQL expression of a JSON array of `FoundWork`, given the values of its parameters. */
export type FindWork = (question: { found: string; values: unknown[] }) => Promise<FoundWork[]>;

/** An adapter, with the service that it belongs to. The brokers belong to none. */
export interface WorkSource {
  service?: string;
  work: PendingWork;
}

/** Creates the scan that asks all these adapters of one database by one statement. */
export function scanDatabase(sources: WorkSource[], findWork: FindWork): WorkScan {
  const stamps = new Map<string, string>();
  return {
    kinds: toQuestion(sources, 0).clauses.flatMap(({ kinds, inPlaceOf }) => kinds.concat(inPlaceOf?.kind ?? [])),
    async find(soon) {
      const { clauses, ...question } = toQuestion(sources, soon);
      const found = await findWork(question);
      const news = found
        .filter(([at, , , detail]) => clauses[at]?.judged?.isWork(detail) ?? true)
        .filter(([at, name, stamp]) => stamp === null || stamp !== stamps.get(`${at} ${name}`));
      return news.map(([at, name, stamp, detail]) => {
        const { kinds = [], service = '', inPlaceOf } = clauses[at] ?? {};
        if (stamp !== null) stamps.set(`${at} ${name}`, stamp);
        inPlaceOf?.tell(name ?? service, detail);
        return kinds.map((kind) => ({ kind, name: name ?? service }));
      });
    },
    hasWorkElsewhere: async () =>
      (await Promise.all(sources.flatMap(({ work }) => work.hasWorkElsewhere?.() ?? []))).includes(true),
  };
}

function toQuestion(sources: WorkSource[], soon: number) {
  const values: unknown[] = [soon];
  const context = { soon: '$1::float8', bind: (value: unknown) => `$${values.push(value)}` };
  const clauses = sources.flatMap(({ service, work }) => work.toClauses(context).map((each) => ({ ...each, service })));
  const selects = clauses.map(
    ({ name = 'null', stamp, inPlaceOf, judged, source }, at) =>
      `select json_build_array(${at}, ${name}, ${stamp ? `md5(coalesce(${stamp}, ''))` : 'null'}, ${(inPlaceOf ?? judged)?.detail ?? 'null'}) ${source}`,
  );
  // The server refuses a parameter that a statement does not mention.
  const all = ['select null::json where $1::float8 is null', ...selects].join('\n union all ');
  return { clauses, found: `to_json(array(${all}))`, values };
}
