import { call, formatCount, RebuildPanel, type Rebuild } from 'tradewind/console';

interface Generation {
  entries: number;
  digest: string;
}

interface HistoryRebuild extends Omit<Rebuild, 'comparison' | 'generations'> {
  comparison?: { equal: boolean; live: Generation; candidate: Generation; differing: number; examples: string[] };
  generations: { name: string; orders: number; records: number }[];
}

/** The page for the generations of order-history, which is hand-written and not a declared view. */
export function ReadModelPage() {
  return (
    <>
      <p class="lead">order-history folds the log into a row and an audit trail for each order.</p>
      <RebuildPanel base="/history" load={() => call<HistoryRebuild>('GET', '/history/rebuild').then(toRebuild)} />
    </>
  );
}

function toRebuild({ comparison, generations, ...progress }: HistoryRebuild): Rebuild {
  const describe = ({ entries, digest }: Generation) => `${formatCount(entries)} audit entries, digest ${digest}`;
  return {
    ...progress,
    generations: generations.map(({ name, orders, records }) => ({ name, rows: orders, records })),
    ...(comparison && {
      comparison: { ...comparison, live: describe(comparison.live), candidate: describe(comparison.candidate) },
    }),
  };
}
