import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { reportPath } from '@tradewind/core/commands/dead-letters/describe.ts';
import type { CommandReport } from '@tradewind/core/commands/report.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { call } from '../api.ts';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { findSaga } from '../search/find.ts';

const REPORTS_AT_ONCE = 5;

type Letter = { envelope: Envelope };

/** Polls what has become of the commands of these dead letters. A service that does not answer leaves them unmarked. */
export function useReports(queue: string, letters: Letter[]): (letter: Letter) => CommandReport {
  const sagas = usePlatform().system.sagas.map(({ name }) => name);
  const commands = new Map(letters.map(({ envelope }) => [reportPath(queue, envelope), envelope]));
  const read = async ([path, envelope]: [string, Envelope]) => {
    const report = await call<CommandReport>('GET', path).catch((): CommandReport => ({}));
    const saga = report.saga ?? (report.superseded ? undefined : await findWaiting(sagas, envelope));
    return [path, { ...report, saga }] as const;
  };
  const { value } = usePolled(
    async () => new Map(await mapInBatches([...commands], REPORTS_AT_ONCE, read)),
    15_000,
    [...commands.keys()].join(),
  );
  return ({ envelope }) => value?.get(reportPath(queue, envelope)) ?? {};
}

/** Asks the sagas which of them waits for a command. Its receiver knows that only if both run in one process. */
async function findWaiting(sagas: string[], { id, correlationid }: Envelope): Promise<CommandReport['saga']> {
  for (const name of sagas) {
    const story = await findSaga(name, correlationid).catch(() => undefined);
    if (story?.waits?.some(({ command }) => command?.id === id)) return { name, id: correlationid, hasEnded: false };
  }
  return undefined;
}
