import type { Envelope } from '@tradewind/messages/envelope.ts';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { PageProps } from '../extension.d.ts';
import { href, toQuery } from '../address.ts';
import { ApiProblem, ask } from '../api.ts';
import { countOf, formatCount } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Filter } from '../parts/find.tsx';
import { Empty, Failure, Panel } from '../parts/layout.tsx';
import { Pager } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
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

/** The page that lists dead letters, the commands that failed on every attempt, by queue. */
export function DeadLettersPage({ query }: PageProps) {
  const { search, queue: paged, cursor } = Object.fromEntries(query);
  const { status } = usePlatform();
  const [told, tell] = useState('');
  const queues = status?.queues.filter(({ dead }) => dead !== 0);
  return (
    <>
      <p class="lead" role="status">
        {told || 'A command that fails on every attempt waits here. Mend the cause, then redrive it.'}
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
  return (
    <Panel title={queue} aside={!search && <Action run={() => redrive()}>Redrive all</Action>}>
      <Failure error={error} />
      {value && letters.length === 0 && <Empty>There is none{search && ' with this text'}.</Empty>}
      <ul class="entries">
        {letters.map(({ id, ...letter }) => (
          <StuckMessage key={id} {...letter}>
            <Action run={() => redrive(id)}>Redrive</Action>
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
