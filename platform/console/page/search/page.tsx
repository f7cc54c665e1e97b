import { href, SEARCH_PATH } from '../address.ts';
import type { PageProps } from '../extension.d.ts';
import { Empty, Failure, Panel } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { WithTenant } from '../parts/tenants.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { findById } from './find.ts';

const MAX_SUMMARY_LENGTH = 200;

/** Lists everything that has the id of the address. */
export function SearchPage({ rest: [id] }: PageProps) {
  return id === undefined ? <Empty>Enter an id above.</Empty> : <Results id={id} />;
}

function Results({ id }: { id: string }) {
  const { system } = usePlatform();
  const { value: found } = usePolled(() => findById(system, id), 10_000, id);
  const table = (
    <Table
      label="What has this id"
      columns={['found', 'summary']}
      rows={found?.hits.map(({ kind, name, address, summary }) => ({
        key: address,
        cells: [
          <a href={address}>{`${kind} ${name}`.trim()}</a>,
          summary.length > MAX_SUMMARY_LENGTH ? `${summary.slice(0, MAX_SUMMARY_LENGTH).toWellFormed()}…` : summary,
        ],
      }))}
      empty="No saga, aggregate, row of a view or recent trace has this id."
    />
  );
  return (
    <Panel title={id}>
      <Failure error={found?.silent[0] && `These did not answer, and were not searched: ${found.silent.join(', ')}.`} />
      {found?.hits.length === 0 ? (
        <WithTenant id={id} at={(scoped) => href([SEARCH_PATH, scoped])}>
          {table}
        </WithTenant>
      ) : (
        table
      )}
    </Panel>
  );
}
