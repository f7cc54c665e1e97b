import type { CommandReport } from '@tradewind/core/commands/report.ts';
import { deadLettersPath, describeReport } from '@tradewind/core/commands/dead-letters/describe.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { useEffect, useRef, useState } from 'preact/hooks';
import { href, toQuery } from '../address.ts';
import { ApiProblem, ask, call } from '../api.ts';
import type { PageProps } from '../extension.d.ts';
import { countOf, formatCount } from '../format.ts';
import { Action, askReason } from '../parts/action.tsx';
import { Filter } from '../parts/find.tsx';
import { Empty, Failure, Panel, Tabs } from '../parts/layout.tsx';
import { Pager } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { Archives, useArchivingServices } from './archive.tsx';
import { Deaths } from './deaths.ts';
import { useReports } from './reports.ts';
import { StuckMessage } from './stuck-message.tsx';

interface DeadLetter {
  id: string;
  reason: string;
  attempts: number;
  at: number;
  envelope: Envelope;
}

/** The timeout for reading dead letters. RabbitMQ moves each message to show it, which takes long for thousands. */
const DEADLINE_MS = 60_000;
const GONE = 'Somebody else has redriven or archived it meanwhile. If it dies again, it is listed here anew.';

/** The page that lists dead letters, the commands that failed on every attempt, by queue. */
export function DeadLettersPage({ query }: PageProps) {
  const isArchive = query.get('state') === 'archived';
  const tabs = [
    { title: 'dead', href: href(['dead-letters']), current: !isArchive },
    { title: 'archived', href: href(['dead-letters'], { state: 'archived' }), current: isArchive },
  ];
  return (
    <>
      <Tabs label="States" tabs={tabs} />
      {isArchive ? <Archives query={query} /> : <Queues query={query} />}
    </>
  );
}

function Queues({ query }: Pick<PageProps, 'query'>) {
  const { search, queue: paged, cursor } = Object.fromEntries(query);
  const { status } = usePlatform();
  const [told, tell] = useState('');
  const [typed, setTyped] = useState(search);
  const { current: deaths } = useRef(new Deaths());
  // The queue that the address names comes first.
  const queues = status?.queues
    .filter(({ dead }) => dead !== 0)
    .sort((one, other) => Number(other.queue === paged) - Number(one.queue === paged));
  return (
    <>
      <p class="lead" role="status">
        {told ||
          'A command that fails on every attempt waits here. Correct the cause and redrive it. If its saga still waits and the cause will stay, end the step on the page of the saga: archiving does not end it. One that is superseded needs nothing, and is archived once its saga has ended.'}
      </p>
      {queues?.length === 0 ? (
        <Empty>There is no dead letter.</Empty>
      ) : (
        <Filter
          values={{ search }}
          at={(values) => href(['dead-letters'], values)}
          onType={(values) => setTyped(values['search'])}
        />
      )}
      {queues?.map(({ queue, dead }) => (
        <Queue
          key={queue}
          queue={queue}
          dead={dead}
          search={search}
          isNarrowed={Boolean(search || typed)}
          deaths={deaths}
          cursor={queue === paged ? cursor : undefined}
          tell={tell}
        />
      ))}
    </>
  );
}

interface QueueProps {
  queue: string;
  dead: number | null;
  search: string | undefined;
  /** Whether a search is applied or typed. An action on all would then reach more than the operator means. */
  isNarrowed: boolean;
  deaths: Deaths;
  cursor: string | undefined;
  tell(text: string): void;
}

function Queue({ queue, dead, search, isNarrowed, deaths, cursor, tell }: QueueProps) {
  const path = `dead-letters/${encodeURIComponent(queue)}`;
  const page = path + toQuery({ search, cursor });
  const { value, error, refresh } = usePolled(
    () =>
      ask<{ letters: DeadLetter[]; nextCursor?: string; cutAt?: number }>(page, 'GET', DEADLINE_MS).catch(
        pointTo(`list --queue ${queue}`),
      ),
    () => (deaths.isWatching() ? 2_000 : 60_000),
    page,
  );
  // Reading dead letters moves them, so they are reloaded seldom, when their number changes, and for a while after an action.
  const counted = useRef(dead);
  useEffect(() => {
    if (counted.current !== dead) refresh();
    counted.current = dead;
  }, [dead]);
  const report = (text: string) => (deaths.watch(), tell(text), refresh());
  const redrive = async (id?: string) => {
    const { redriven } = await ask<{ redriven: number }>(
      id === undefined ? `${path}/redrive` : `${path}/${encodeURIComponent(id)}/redrive`,
      'POST',
      DEADLINE_MS,
    ).catch(pointTo(`redrive ${queue} ${id ?? '--all'}`));
    report(redriven > 0 ? `${countOf(redriven, 'command')} put back into ${queue}.` : `Nothing was redriven. ${GONE}`);
  };
  const { letters = [], nextCursor, cutAt } = value ?? {};
  const canArchive = useArchivingServices().some((service) => queue.startsWith(`${service}.`));
  const reportOf = useReports(queue, canArchive ? letters : []);
  const archive = (ids?: string[]) => requestArchive(queue, ids).then((text) => text && report(text));
  const superseded = letters.filter((letter) => reportOf(letter).superseded).map(({ id }) => id);
  const aside = !isNarrowed && (
    <QueueActions queue={queue} dead={dead} redrive={redrive} archive={canArchive && archive} superseded={superseded} />
  );
  return (
    <Panel title={queue} aside={aside}>
      <Failure error={error} />
      {value && letters.length === 0 && <Empty>There is none{search && ' with this text'}.</Empty>}
      <ul class="entries">
        {letters.map(({ id, ...letter }) => (
          <StuckMessage
            key={id}
            {...letter}
            note={
              describeReport(reportOf(letter)) ??
              (deaths.isRepeated(letter) ? 'It was redriven, and has died again.' : undefined)
            }
            isSettled={reportOf(letter).superseded !== undefined}
          >
            <WaitingSaga {...reportOf(letter)} />
            <Action primary={!describeReport(reportOf(letter))} run={() => redrive(id)}>
              Redrive
            </Action>
            {canArchive && <Action run={() => archive([id])}>Archive…</Action>}
          </StuckMessage>
        ))}
      </ul>
      {cutAt && (
        <p class="quiet">
          Only the oldest {formatCount(cutAt)} were read. <code>tradewind dead-letters list</code> reads more.
        </p>
      )}
      <Pager cursor={cursor} next={nextCursor} at={(at) => href(['dead-letters'], { search, queue, cursor: at })} />
    </Panel>
  );
}

function QueueActions(props: {
  queue: string;
  dead: number | null;
  redrive(): Promise<void>;
  archive: false | ((ids?: string[]) => Promise<unknown>);
  superseded: string[];
}) {
  const { queue, dead, redrive, archive, superseded } = props;
  const all = dead === null ? 'all dead letters' : countOf(dead, 'dead letter');
  return (
    <div class="actions">
      <Action
        run={() => redrive()}
        confirm={`Put ${all} back into ${queue}? Each command runs again, even if its saga has ended.`}
      >
        Redrive all…
      </Action>
      {archive && superseded.length > 0 && (
        <Action run={() => archive(superseded)}>Archive {formatCount(superseded.length)} superseded…</Action>
      )}
      {archive && <Action run={() => archive()}>Archive all…</Action>}
    </div>
  );
}

/** Links to the saga that still waits for a dead letter's command, where its step can be ended by hand. */
function WaitingSaga({ saga, superseded }: CommandReport) {
  return saga && !saga.hasEnded && !superseded ? <a href={href(['sagas', saga.name, saga.id])}>Open its saga</a> : null;
}

/** Asks for a reason, and archives these dead letters or all. @returns what to tell, unless the operator backs out */
async function requestArchive(queue: string, ids: string[] | undefined): Promise<string | undefined> {
  const which = ids ? countOf(ids.length, 'dead letter') : 'all dead letters';
  const reason = askReason(
    `This archives ${which} of ${queue} for good. A saga that still waits sends its command again. Why do you archive?`,
  );
  if (reason === undefined) return undefined;
  const body = { queue, reason, ...(ids ? { ids } : { all: true }) };
  const { archived, complete } = await call<{ archived: number; complete: boolean }>(
    'POST',
    `${deadLettersPath(queue)}/archive`,
    { body },
  );
  if (archived === 0) return `Nothing was archived. ${GONE}`;
  const missed = ids && archived < ids.length ? ' Somebody else has redriven or archived the others.' : '';
  return `${countOf(archived, 'dead letter')} archived from ${queue}.${complete ? missed : ' There are more.'}`;
}

/**
 * Points the user to a command if access is refused: in a cluster, only the command line may touch the services'
 * queues.
 */
function pointTo(command: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof ApiProblem) || error.status !== 403) throw error;
    throw new Error(`${error.message}. Use the command line: tradewind dead-letters ${command}`);
  };
}
