import type { ArchivedLetter } from '@tradewind/core/commands/dead-letters/schemas.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { href, toQuery } from '../address.ts';
import { call } from '../api.ts';
import { formatTime } from '../format.ts';
import { Empty, Failure, Panel } from '../parts/layout.tsx';
import { Pager } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { StuckMessage } from './stuck-message.tsx';

/** Returns the names of the services that can archive their dead letters. */
export function useArchivingServices(): string[] {
  return usePlatform().system.services.flatMap(({ name, topic, queues, parts }) =>
    topic !== undefined && (queues.length > 0 || parts.some(({ kind }) => kind === 'saga')) ? name : [],
  );
}

/** Lists the archived dead letters of each service, newest first. */
export function Archives({ query }: { query: URLSearchParams }) {
  const { service: paged, cursor } = Object.fromEntries(query);
  return (
    <>
      {useArchivingServices().map((service) => (
        <Archive key={service} service={service} cursor={service === paged ? cursor : undefined} />
      ))}
    </>
  );
}

function Archive({ service, cursor }: { service: string; cursor: string | undefined }) {
  const path = `/dead-letters/${service}/archive${toQuery({ cursor })}`;
  const { value, error } = usePolled(
    () => call<{ letters: ArchivedLetter[]; nextCursor?: string }>('GET', path),
    10_000,
    path,
  );
  const at = (page: string | undefined) => href(['dead-letters'], { state: 'archived', service, cursor: page });
  return (
    <Panel title={service}>
      <Failure error={error} />
      {value?.letters.length === 0 && <Empty>None is archived.</Empty>}
      <ul class="entries">
        {value?.letters.map(({ queue, id, error: reason, attempts, diedAt, archived, envelope }) => (
          <StuckMessage
            key={`${queue} ${id} ${diedAt}`}
            envelope={envelope as Partial<Envelope>}
            reason={reason}
            attempts={attempts}
            at={diedAt}
            note={`Archived by ${describePrincipal(archived.by)}, ${formatTime(archived.at)}: ${archived.reason}`}
            isSettled
          />
        ))}
      </ul>
      <Pager cursor={cursor} next={value?.nextCursor} at={at} />
    </Panel>
  );
}
