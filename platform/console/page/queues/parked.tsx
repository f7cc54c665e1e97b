import type { Envelope } from '@tradewind/messages/envelope.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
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

const PAGE_SIZE = 100;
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

/** Loads the page of parked records that the address asks for. The cursor is the number of records before it. */
function useRecords(group: string, query: URLSearchParams) {
  const { key, cursor } = Object.fromEntries(query);
  const state = query.get('state') === 'dropped' ? 'dropped' : 'parked';
  const wanted = Number(cursor) || 0;
  const path = `/parked/${group}${toQuery({ state, key, limit: String(Math.min(wanted + PAGE_SIZE + 1, MAX_LISTED)) })}`;
  const { value, error, refresh } = usePolled(() => call<{ records: ParkedRecord[] }>('GET', path), 2_000, path);
  const listed = value?.records.length ?? 0;
  // A page whose records are all gone gives way to the last one that has some.
  const end = Math.min(wanted, PAGE_SIZE * Math.floor(Math.max(0, listed - 1) / PAGE_SIZE)) + PAGE_SIZE;
  const records = value?.records.slice(end - PAGE_SIZE, end);
  const next = listed > end ? String(end) : undefined;
  return { state, key, cursor, records, next, isCut: listed === MAX_LISTED, error, refresh };
}

function Lot({ group, query }: { group: string; query: URLSearchParams }) {
  const base = `/parked/${group}`;
  const { state, key, cursor, records, next, isCut, error, refresh } = useRecords(group, query);
  const at = (values: Record<string, string | undefined>) => href(['parked', group], { state, key, ...values });
  const [told, tell] = useState('');
  const [typed, setTyped] = useState(key);
  const redrive = async (keys: (string | undefined)[]) => {
    let sum = 0;
    for (const each of keys)
      sum += (await call<{ records: number }>('POST', `${base}/redrive`, { body: { key: each } })).records;
    tell(
      sum > 0
        ? `${countOf(sum, 'record')} will be handled again. One that fails again stays here.`
        : 'Nothing was redriven: no such record is parked any more.',
    );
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
      {state === 'parked' && records?.[0] && <Action run={redriveAll}>Redrive all…</Action>}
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
      <p role="status">{told}</p>
      {records?.length === 0 && (
        <Empty>
          No record {key && 'of this key or id '}is {state}.
        </Empty>
      )}
      <ul class="entries">
        {records?.map((record) => (
          <ParkedMessage
            key={record.id}
            record={record}
            redrive={() => redrive([record.key])}
            drop={() => drop(record)}
          />
        ))}
      </ul>
      {isCut && <p class="quiet">Only the oldest {formatCount(MAX_LISTED)} are listed. Find a later one by its key.</p>}
      <Pager cursor={cursor} next={next} at={(page) => at({ cursor: page })} />
    </Panel>
  );
}

function ParkedMessage(props: { record: ParkedRecord; redrive(): Promise<void>; drop(): Promise<void> }) {
  const { key, envelope, code, reason, attempts, lastAt, dropped } = props.record;
  return (
    <StuckMessage orderKey={key} envelope={envelope} reason={`${code}: ${reason}`} attempts={attempts} at={lastAt}>
      {dropped ? (
        <span>
          Dropped by {describePrincipal(dropped.by)}, {formatTime(dropped.at)}: {dropped.reason}
        </span>
      ) : (
        <>
          <Action run={props.redrive}>Redrive its key</Action>
          <Action run={props.drop}>Drop…</Action>
        </>
      )}
    </StuckMessage>
  );
}
