import type { Envelope } from '@tradewind/messages/envelope.ts';
import { useState } from 'preact/hooks';
import { ApiProblem, ask } from '../api.ts';
import { countOf } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Empty, Failure, Panel } from '../parts/layout.tsx';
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

/** Commands that failed on every attempt, by queue. */
export function DeadLettersPage() {
  const { status } = usePlatform();
  const [told, tell] = useState('');
  const queues = status?.queues.filter(({ dead }) => dead !== 0);
  return (
    <>
      <p class="lead" role="status">
        {told || 'A command that fails on every attempt waits here. Mend the cause, then redrive it.'}
      </p>
      {queues?.length === 0 && <Empty>There is no dead letter.</Empty>}
      {queues?.map(({ queue, dead }) => (
        <Queue key={queue} queue={queue} dead={dead} tell={tell} />
      ))}
    </>
  );
}

function Queue({ queue, dead, tell }: { queue: string; dead: number | null; tell(text: string): void }) {
  const path = `dead-letters/${encodeURIComponent(queue)}`;
  // RabbitMQ moves messages to show them, so they are read again only when their number changes.
  const { value, error, refresh } = usePolled(
    () => ask<{ letters: DeadLetter[] }>(path).catch(pointTo(`list --queue ${queue}`)),
    60_000,
    dead,
  );
  const redrive = async (id?: string) => {
    const { redriven } = await ask<{ redriven: number }>(
      id === undefined ? `${path}/redrive` : `${path}/${encodeURIComponent(id)}/redrive`,
      'POST',
    ).catch(pointTo(`redrive ${queue} ${id ?? '--all'}`));
    tell(`${countOf(redriven, 'command')} put back into ${queue}.`);
    refresh();
  };
  const { letters = [] } = value ?? {};
  return (
    <Panel title={queue} aside={<Action run={() => redrive()}>Redrive all</Action>}>
      <Failure error={error} />
      <ul class="entries">
        {letters.map(({ id, ...letter }) => (
          <StuckMessage key={id} {...letter}>
            <Action run={() => redrive(id)}>Redrive</Action>
          </StuckMessage>
        ))}
      </ul>
      {letters.length > 0 && letters.length < (dead ?? 0) && (
        <p class="quiet">These are the oldest {letters.length}.</p>
      )}
    </Panel>
  );
}

/** In a cluster the console's user may not touch the services' queues; that of the command line may. */
function pointTo(command: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof ApiProblem) || error.status !== 403) throw error;
    throw new Error(`${error.message}. Use the command line: tradewind dead-letters ${command}`);
  };
}
