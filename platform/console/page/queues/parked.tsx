import type { Envelope } from '@tradewind/messages/envelope.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { PageProps } from '../extension.d.ts';
import { href, toQuery } from '../address.ts';
import { call } from '../api.ts';
import { countOf, formatCount, formatTime } from '../format.ts';
import { Action, askReason } from '../parts/action.tsx';
import { Filter } from '../parts/find.tsx';
import { Empty, Failure, Panel, Tabs, Unknown } from '../parts/layout.tsx';
import { Pager } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { StuckMessage } from './stuck-message.tsx';

/** The number of keys on a page. */
const PAGE_SIZE = 25;
/** The most parked records that the route lists. It has no cursor, so later records are found by their key. */
const MAX_LISTED = 1_000;

interface ParkedRecord {
  id: string;
  key: string;
  code: string;
  reason: string;
  attempts: number;
  lastAt: string;
  dropped?: { by: string; reason: string; at: string };
  envelope: Partial<Envelope>;
}

/** A redrive: how many records it has taken, and the ids of those that were listed. */
interface Redriven {
  count: number;
  ids: string[];
}

/** The page of parked log records. Without a group in the address, it shows the first group that has some. */
export function ParkedPage({ rest: [named], query }: PageProps) {
  const { system, status } = usePlatform();
  const groups = system.services.flatMap((service) =>
    service.groups.filter(({ parks }) => parks).map(({ name }) => name),
  );
  const parkedIn = (name: string) => status?.groups.find((each) => each.group === name)?.parked;
  // The page stays with that group when its last record is gone.
  const first = useRef<string>(undefined);
  first.current ??= groups.find(parkedIn);
  const group = named ?? first.current ?? groups[0];
  if (group === undefined) return <Empty>No consumer of this system parks records.</Empty>;
  if (!groups.includes(group)) return <Unknown what="consumer group" name={group} />;
  const tabs = groups.map((each) => ({
    title: each,
    href: href(['parked', each]),
    current: each === group,
    count: parkedIn(each),
  }));
  return (
    <>
      <p class="lead">
        An event that a consumer cannot handle waits here, with the later ones of its key. All others go on.
      </p>
      <Tabs label="Consumer groups" tabs={tabs} />
      <Lot key={group} group={group} query={query} />
    </>
  );
}

/** Loads the keys of the page that the address asks for, the one that failed last first. The cursor is the number of keys before it. */
function useKeys(group: string, query: URLSearchParams) {
  const { key, cursor } = Object.fromEntries(query);
  const state = query.get('state') === 'dropped' ? 'dropped' : 'parked';
  const path = `/parked/${group}${toQuery({ state, key, limit: String(MAX_LISTED) })}`;
  const { value, error, refresh } = usePolled(
    () => call<{ records: ParkedRecord[] }>('GET', path),
    ({ records }) => 2_000 + 5 * records.length,
    path,
  );
  const all = value && [...Map.groupBy(value.records, (record) => record.key).values()].reverse();
  const listed = all?.length ?? 0;
  // A page whose keys are all gone gives way to the last one that has some.
  const end = Math.min(Number(cursor) || 0, PAGE_SIZE * Math.floor(Math.max(0, listed - 1) / PAGE_SIZE)) + PAGE_SIZE;
  const next = listed > end ? String(end) : undefined;
  const { records = [] } = value ?? {};
  return { state, key, cursor, records, keys: all?.slice(end - PAGE_SIZE, end), next, error, refresh };
}

/** Says what has become of the records of a redrive, by those that are still listed. */
function describeRedrive({ count, ids }: Redriven, records: ParkedRecord[]): string {
  if (count === 0) return 'Nothing was redriven: no such record is parked any more.';
  if (records.some(({ id }) => ids.includes(id)))
    return `${countOf(count, 'record')} will be handled again. One that fails again stays here.`;
  return `${countOf(count, 'record')} ${count === 1 ? 'was' : 'were'} handled again.`;
}

function Lot({ group, query }: { group: string; query: URLSearchParams }) {
  const base = `/parked/${group}`;
  const { state, key, cursor, records, keys, next, error, refresh } = useKeys(group, query);
  const at = (values: Record<string, string | undefined>) => href(['parked', group], { state, key, ...values });
  const [redriven, setRedriven] = useState<Redriven>();
  const [typed, setTyped] = useState(key);
  const redrive = async (chosen: (string | undefined)[]) => {
    const ids = records.filter((each) => chosen.includes(each.key) || chosen.includes(undefined)).map(({ id }) => id);
    let sum = 0;
    for (const each of chosen)
      sum += (await call<{ records: number }>('POST', `${base}/redrive`, { body: { key: each } })).records;
    setRedriven({ count: sum, ids });
    refresh();
  };
  const redriveAll = async () => {
    const path = base + toQuery({ state, key: typed, limit: String(MAX_LISTED) });
    const { records: found, complete } = await call<{ records: ParkedRecord[]; complete: boolean }>('GET', path);
    const which = `${complete ? '' : 'at least '}${countOf(found.length, 'record')}${typed ? ` of ${typed}` : ''}`;
    if (confirm(`Have ${group} handle ${which} again?`))
      await redrive(typed ? [...new Set(found.map((record) => record.key))] : [undefined]);
  };
  const drop = async (record: ParkedRecord) => {
    const reason = askReason('A dropped record is never handled, and this cannot be undone. Why do you drop it?');
    if (reason !== undefined) await call('POST', `${base}/${record.id}/drop`, { body: { reason } }).then(refresh);
  };
  const aside = (
    <>
      <Filter values={{ key }} at={at} onType={(values) => setTyped(values['key'])} />
      {state === 'parked' && records[0] && <Action run={redriveAll}>Redrive all…</Action>}
    </>
  );
  const states = ['parked', 'dropped'].map((each) => ({
    title: each,
    href: at({ state: each }),
    current: each === state,
  }));
  return (
    <Panel title={group} aside={aside}>
      <Tabs label="States" tabs={states} />
      <Failure error={error} />
      <p role="status">{redriven && state === 'parked' && describeRedrive(redriven, records)}</p>
      {keys?.length === 0 && (
        <Empty>
          No record {key && 'of this key or id '}is {state}.
        </Empty>
      )}
      <ul class="entries">
        {keys?.map((ofKey) => (
          <ParkedKey key={ofKey[0]?.key} records={ofKey} redrive={() => redrive([ofKey[0]?.key])} drop={drop} />
        ))}
      </ul>
      {records.length === MAX_LISTED && (
        <p class="quiet">Only the oldest {formatCount(MAX_LISTED)} are listed. Find a later one by its key.</p>
      )}
      <Pager cursor={cursor} next={next} at={(page) => at({ cursor: page })} />
    </Panel>
  );
}

interface Acts {
  redrive(): Promise<void>;
  drop(record: ParkedRecord): Promise<void>;
}

/** Shows the oldest record of a key, which holds the others back. Those are listed on request. */
function ParkedKey({ records: [first, ...later], redrive, drop }: Acts & { records: ParkedRecord[] }) {
  const [isOpen, setOpen] = useState(false);
  if (!first) return null;
  const rest = later.length > 0 && (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{countOf(later.length, 'later event')} of this key</summary>
      <ul class="entries">
        {isOpen && later.map((record) => <ParkedMessage key={record.id} record={record} drop={drop} />)}
      </ul>
    </details>
  );
  return <ParkedMessage record={first} redrive={redrive} drop={drop} more={rest} />;
}

function ParkedMessage({
  record,
  redrive,
  drop,
  more,
}: Pick<Acts, 'drop'> & Partial<Acts> & { record: ParkedRecord; more?: ComponentChildren }) {
  const { key, envelope, code, reason, attempts, lastAt, dropped } = record;
  return (
    <StuckMessage
      orderKey={key}
      envelope={envelope}
      reason={`${code}: ${reason}`}
      attempts={attempts}
      at={lastAt}
      more={more}
    >
      {dropped ? (
        <span>
          Dropped by {describePrincipal(dropped.by)}, {formatTime(dropped.at)}: {dropped.reason}
        </span>
      ) : (
        <>
          {redrive && (
            <Action primary run={redrive}>
              Redrive its key
            </Action>
          )}
          <Action run={() => drop(record)}>Drop…</Action>
        </>
      )}
    </StuckMessage>
  );
}
