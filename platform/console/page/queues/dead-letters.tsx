import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import type { CommandReport } from '@tradewind/core/commands/report.ts';
import { deadLettersPath, describeReport, reportPath } from '@tradewind/core/commands/dead-letters/describe.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { useEffect, useRef, useState } from 'preact/hooks';
import { href, toQuery } from '../address.ts';
import { ApiProblem, ask, call } from '../api.ts';
import type { PageProps } from '../extension.d.ts';
import { countOf, formatCount } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Filter } from '../parts/find.tsx';
import { Empty, Failure, Panel, Tabs } from '../parts/layout.tsx';
import { Pager } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { Archives, useArchivingServices } from './archive.tsx';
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
const REPORTS_AT_ONCE = 5;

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
  const queues = status?.queues.filter(({ dead }) => dead !== 0);
  return (
    <>
      <p class="lead" role="status">
        {told ||
          'A command that fails on every attempt waits here. Correct the cause and redrive it. If its saga still waits and the cause will stay, end the step on the page of the saga: archiving does not end it. One that is superseded needs nothing, and is archived once its saga has ended.'}
      </p>
      {queues?.length === 0 ? (
        <Empty>There is no dead letter.</Empty>
      ) : (
        <Filter values={{ search }} at={(values) => href(['dead-letters'], values)} />
      )}
      {queues?.map(({ queue, dead }) => (
        <Queue
          key={queue}
          queue={queue}
          dead={dead}
          search={search}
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
  cursor: string | undefined;
  tell(text: string): void;
}

function Queue({ queue, dead, search, cursor, tell }: QueueProps) {
  const path = `dead-letters/${encodeURIComponent(queue)}`;
  const page = path + toQuery({ search, cursor });
  const { value, error, refresh } = usePolled(
    () =>
      ask<{ letters: DeadLetter[]; nextCursor?: string; cutAt?: number }>(page, 'GET', DEADLINE_MS).catch(
        pointTo(`list --queue ${queue}`),
      ),
    60_000,
    page,
  );
  // Reading dead letters moves them, so they are reloaded seldom, and when their number changes.
  const counted = useRef(dead);
  useEffect(() => {
    if (counted.current !== dead) refresh();
    counted.current = dead;
  }, [dead]);
  const redrive = async (id?: string) => {
    const { redriven } = await ask<{ redriven: number }>(
      id === undefined ? `${path}/redrive` : `${path}/${encodeURIComponent(id)}/redrive`,
      'POST',
      DEADLINE_MS,
    ).catch(pointTo(`redrive ${queue} ${id ?? '--all'}`));
    tell(`${countOf(redriven, 'command')} put back into ${queue}.`);
    refresh();
  };
  const { letters = [], nextCursor, cutAt } = value ?? {};
  const canArchive = useArchivingServices().some((service) => queue.startsWith(`${service}.`));
  const reportOf = useReports(queue, canArchive ? letters : []);
  const archive = (ids?: string[]) => requestArchive(queue, ids).then((text) => text && (tell(text), refresh()));
  const superseded = letters.filter((letter) => reportOf(letter).superseded).map(({ id }) => id);
  const aside = !search && <QueueActions redrive={redrive} archive={canArchive && archive} superseded={superseded} />;
  return (
    <Panel title={queue} aside={aside}>
      <Failure error={error} />
      {value && letters.length === 0 && <Empty>There is none{search && ' with this text'}.</Empty>}
      <ul class="entries">
        {letters.map(({ id, ...letter }) => (
          <StuckMessage
            key={id}
            {...letter}
            note={describeReport(reportOf(letter))}
            isSettled={reportOf(letter).superseded !== undefined}
          >
            <WaitingSaga {...reportOf(letter)} />
            <Action run={() => redrive(id)}>Redrive</Action>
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
  redrive(): Promise<void>;
  archive: false | ((ids?: string[]) => Promise<unknown>);
  superseded: string[];
}) {
  const { redrive, archive, superseded } = props;
  return (
    <div class="actions">
      <Action run={() => redrive()}>Redrive all</Action>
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

/** Polls what has become of the commands of these dead letters. A service that does not answer leaves them unmarked. */
function useReports(queue: string, letters: DeadLetter[]): (letter: Pick<DeadLetter, 'envelope'>) => CommandReport {
  const paths = [...new Set(letters.map(({ envelope }) => reportPath(queue, envelope)))];
  const read = async (path: string) => [path, await call<CommandReport>('GET', path).catch(() => ({}))] as const;
  const { value } = usePolled(
    async () => new Map(await mapInBatches(paths, REPORTS_AT_ONCE, read)),
    15_000,
    paths.join(),
  );
  return ({ envelope }) => value?.get(reportPath(queue, envelope)) ?? {};
}

/** Asks for a reason, and archives these dead letters or all. @returns what to tell, unless the operator backs out */
async function requestArchive(queue: string, ids: string[] | undefined): Promise<string | undefined> {
  const which = ids ? countOf(ids.length, 'dead letter') : 'all dead letters';
  const reason = prompt(
    `This archives ${which} of ${queue} for good. A saga that still waits sends its command again. Why do you archive?`,
  );
  if (reason === null) return undefined;
  const body = { queue, reason, ...(ids ? { ids } : { all: true }) };
  const { archived, complete } = await call<{ archived: number; complete: boolean }>(
    'POST',
    `${deadLettersPath(queue)}/archive`,
    { body },
  );
  return `${countOf(archived, 'dead letter')} archived from ${queue}.${complete ? '' : ' There are more.'}`;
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
