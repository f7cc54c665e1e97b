/** What the budget counts, with the heading of each column. */
export const HEADINGS = {
  statements: 'statements',
  rows: 'rows written',
  wal: 'WAL, KB',
  buffers: 'buffers',
  allocated: 'allocated, KB',
  promises: 'promises',
  requests: 'Kafka requests',
  published: 'records published',
  fetched: 'records fetched',
  messages: 'RabbitMQ messages',
} as const;

export type Column = keyof typeof HEADINGS;
export const COLUMNS = Object.keys(HEADINGS) as Column[];

/** A column is absent where the topology lacks its server. */
export type Counts = Partial<Record<Column, number>>;

/** The work in some time, by its origin: a kind of statement or of request, a process, or the WAL. */
export type Sample = Map<string, Counts>;

export function addTo(sample: Sample, origin: string, more: Counts): void {
  const sums = sample.getOrInsert(origin, {});
  for (const [column, count] of entriesOf(more)) sums[column] = (sums[column] ?? 0) + count;
}

export function entriesOf<Value>(cells: Partial<Record<Column, Value>>): [Column, Value][] {
  return Object.entries(cells) as [Column, Value][];
}
