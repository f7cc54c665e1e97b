// The import `tradewind/console`, for a system's own pages. docs/operate/console.md explains it, and kit.ts implements it.
import type { ComponentChildren, FunctionComponent } from 'preact';

export interface PageProps {
  /** The segments of the address after the page's own: `['b1']` for `#/guests/b1`. */
  rest: string[];
  query: URLSearchParams;
}

export interface ConsolePage {
  /** The first segment of its address: lower-case letters, digits and hyphens. */
  path: string;
  title: string;
  Page: FunctionComponent<PageProps>;
  /** The name of a saga whose instances this page shows at `#/PATH/ID`. The console links there. */
  showsSaga?: string;
}

/** Declares pages. Make the result the default export of the file that the system's option `console` names. */
export function pages(list: ConsolePage[]): ConsolePage[];

/** The address of a page: `href(['guests', id], { state: 'open' })`. Empty values of the query are left out. */
export function href(segments: string[], query?: Record<string, string | undefined>): string;

export interface CallOptions {
  /** Sent as JSON. */
  body?: unknown;
  /** The `Idempotency-Key` of a write. Default: a new one. */
  key?: string;
  /** How long the whole answer may take. Default: 12,000. */
  deadlineMs?: number;
}

/**
 * Calls the public API as an operator, under the path prefix that the console has. A write is traced.
 * @throws Error for any answer but 2xx, with the problem's detail, and when no answer comes in time.
 */
export function call<Body = unknown>(method: string, path: string, options?: CallOptions): Promise<Body>;

/** Whether a call may have taken effect though it failed. @param before whether that was so of an earlier attempt. */
export function isUncertain(error: unknown, before: boolean): boolean;

export interface Polled<T> {
  /** The last answer. It stays through errors. */
  value?: T;
  /** Why the value is missing, or why it is out of date and since when. Show it with `Failure`. */
  error?: string;
  /** Asks again now. */
  refresh(): void;
}

/** Loads again `everyMs` after each answer and soon after a failure, while the page is visible. Another `key` starts afresh. */
export function usePolled<T>(load: () => Promise<T>, everyMs: number | ((last: T) => number), key?: unknown): Polled<T>;

/** What the system's `counts` route answered last, and when, in epoch milliseconds. */
export function useCounts(): { at: number; counts: Record<string, Record<string, number>> } | undefined;

export type Tone = 'good' | 'busy' | 'bad' | 'quiet';

export interface PanelProps {
  title: string;
  /** Beside the title. */
  aside?: ComponentChildren;
  children?: ComponentChildren;
}
/** A card with a heading. */
export const Panel: FunctionComponent<PanelProps>;

export interface TableProps {
  /** Its name for screen readers. */
  label: string;
  /** A column of numbers is written `{ number: 'total' }`. */
  columns: (string | { number: string })[];
  /** Undefined while they load. */
  rows: { key: string; cells: ComponentChildren[] }[] | undefined;
  /** Shown in the place of no rows. */
  empty: ComponentChildren;
}
export const Table: FunctionComponent<TableProps>;

export interface PagerProps {
  /** Of the page that is shown; undefined for the first. */
  cursor: string | undefined;
  next: string | undefined;
  /** The address of the page that begins at a cursor. */
  at(cursor?: string): string;
}
/** Links to the next page of a list, and back to its first. */
export const Pager: FunctionComponent<PagerProps>;

export interface FilterProps {
  /** The current values, by the names of the fields. */
  values: Record<string, string | undefined>;
  /** The address of the list with other values. */
  at(values: Record<string, string>): string;
  /** Is told what the fields hold, also before the filter is applied. An action on all that match must go by that. */
  onType?(values: Record<string, string>): void;
}
/** Fields that narrow a list. */
export const Filter: FunctionComponent<FilterProps>;

export interface LookupProps {
  label: string;
  /** The address of the page of an id. */
  at(id: string): string;
}
/** A field that leads to the page of an id. */
export const Lookup: FunctionComponent<LookupProps>;

export interface TabsProps {
  label: string;
  tabs: { title: string; href: string; current: boolean; count?: number | undefined }[];
}
/** Links that choose what a page shows. */
export const Tabs: FunctionComponent<TabsProps>;

export const Badge: FunctionComponent<{ tone: Tone; children: ComponentChildren }>;

/** Shows an error, if there is one. */
export const Failure: FunctionComponent<{ error: string | undefined }>;

export interface ActionProps {
  run(): Promise<unknown>;
  /** A question that the user must confirm first. */
  confirm?: string;
  primary?: boolean;
  disabled?: boolean;
  /** Its name for screen readers, where its text alone does not tell it from others. */
  label?: string;
  children: ComponentChildren;
}
/** A button that runs once at a time, and shows why it failed. */
export const Action: FunctionComponent<ActionProps>;

export interface ChartProps {
  /** What it shows, for screen readers. */
  label: string;
  series: string[];
  /** The newest value of each series, at a time in epoch milliseconds. The chart keeps five minutes of them. */
  point: { at: number; values: number[] } | undefined;
}
export const Chart: FunctionComponent<ChartProps>;

/** The panel with the traces of a correlation id, or with one trace. */
export const Trace: FunctionComponent<{ id: string }>;

/** The answer of `GET …/rebuild` of a view. */
export interface Rebuild {
  state: 'never' | 'running' | 'differs' | 'failed' | 'done' | 'discarding' | 'discarded';
  records: number;
  total: number;
  startedAt?: string;
  error?: { detail: string };
  /** `live` and `candidate`: the number of rows, or a description. */
  comparison?: {
    equal: boolean;
    live: number | string;
    candidate: number | string;
    differing: number;
    leftOut?: number;
    examples: string[];
  };
  generations: { name: string; version?: number; rows: number; records: number }[];
  version?: number;
}

export interface RebuildProps {
  /** The path beneath which `/rebuild` and `/retired` are. */
  base: string;
  /** For a hand-written read model whose `GET` answers in another shape. */
  load?(): Promise<Rebuild>;
  /** Set if a rebuild empties the live rows, and so cannot be discarded. */
  inPlace?: boolean;
}
/** The panel that rebuilds a view. */
export const RebuildPanel: FunctionComponent<RebuildProps>;

export function formatCount(n: number | null | undefined): string;
/** With the date, unless that is today. */
export function formatTime(time: string | number): string;
/** To the millisecond. */
export function formatExactTime(time: string | number): string;
